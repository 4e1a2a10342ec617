package io.github.indexercoordinator.magento.watch;

import java.time.Instant;
import java.util.Optional;

/**
 * Something that is wrong with Magento's own cron.
 *
 * @param subject a job code, or one of the constants
 * @param message Magento's error message, which is treated as job output; may be empty
 * @param expiresAt when it stops being listed unless the job fails again
 */
public record CronFault(
        String subject,
        String summary,
        String remedy,
        Optional<Instant> since,
        String message,
        Optional<Instant> expiresAt) {
    /** The kind in the fleet's problem list. */
    public static final String KIND = "magento-cron";

    /** The subject if no job starts. */
    static final String CRON = "cron";
    /** The subject if the table cannot be read. */
    static final String TABLE = "cron_schedule";
    /** The subject for the jobs that are not listed individually. */
    static final String MORE_JOBS = "cron_jobs";

    static CronFault unreadable(String reason) {
        return new CronFault(
                TABLE,
                "magento.monitorCron cannot read Magento's cron_schedule table: " + reason,
                "Point mysql.uri at Magento's database, and grant SELECT on cron_schedule.",
                Optional.empty(),
                "",
                Optional.empty());
    }

    /** Whether it concerns all of Magento's cron jobs. */
    public boolean isCritical() {
        return subject.equals(CRON) || subject.equals(TABLE);
    }
}
