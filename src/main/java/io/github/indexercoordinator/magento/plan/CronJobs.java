package io.github.indexercoordinator.magento.plan;

/**
 * What {@code cron_schedule} shows of the jobs that build indexes and bring views up to date.
 *
 * @param begun how many have begun since a moment
 * @param due how many should have begun before that, and have not
 * @param error what one of those that have begun has said when it failed; may be empty
 */
public record CronJobs(long begun, long due, boolean failed, String error) {
    /** Nobody can say. */
    static final CronJobs UNKNOWN = new CronJobs(0, 0, false, "");
}
