package io.github.indexercoordinator.magento.plan;

/**
 * A summary of the {@code cron_schedule} rows of Magento's indexer cron jobs, relative to a given time.
 *
 * @param begun the number of jobs that have started since that time
 * @param due the number of jobs that were due by that time and are still pending
 * @param error the error message of one of the started jobs that has failed; may be empty
 */
public record CronJobs(long begun, long due, boolean failed, String error) {
    /** Used if {@code cron_schedule} is not read, or cannot be read. */
    static final CronJobs UNKNOWN = new CronJobs(0, 0, false, "");
}
