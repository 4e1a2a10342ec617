package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.magento.plan.OutputSigns.Sign;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The result of a reindex command, derived from its exit code, its output and Magento's indexer states. */
enum Verdict {
    SUCCEEDED,
    /** The command failed for an unknown reason. */
    FAILED,
    /** Success was reported, but an index was not built: Magento silently skips one that another process builds. */
    NO_OP,
    /** Magento reports that another process is building the index. */
    MAGENTO_LOCKED,
    /** A deadlock or a lock wait timeout. A retry may succeed. */
    RETRYABLE,
    /** A table is missing. Retries fail until it is created. */
    NEEDS_REPAIR,
    /** A Magento cron job failed, even if the command reported success. */
    JOB_FAILED,
    /** The views were updated, but invalid indexes cannot be found without Magento's database. */
    NO_DATABASE,
    /** Magento's cron is switched off. */
    CRON_DISABLED;

    /**
     * Judges a reindex according to the table of run outcomes in docs/reference/magento-faults.md.
     *
     * @param built false if Magento's states show that an index was not built
     */
    static Verdict of(int exitCode, Set<Sign> signs, boolean built) {
        if (exitCode == 0 && signs.contains(Sign.SUCCESS) && !signs.contains(Sign.FAULT)) {
            return built ? SUCCEEDED : NO_OP;
        }
        if (signs.contains(Sign.TABLE_MISSING)) {
            return NEEDS_REPAIR;
        }
        if (signs.contains(Sign.CONTENTION)) {
            return RETRYABLE;
        }
        return signs.contains(Sign.LOCKED) ? MAGENTO_LOCKED : FAILED;
    }

    /** Judges a run of Magento's cron, which exits 0 even if a job has failed. */
    static Verdict ofCron(int exitCode, Set<Sign> signs, CronJobs jobs) {
        if (exitCode != 0) {
            return FAILED;
        }
        if (signs.contains(Sign.CRON_DISABLED)) {
            return CRON_DISABLED;
        }
        if (jobs.failed()) {
            return JOB_FAILED;
        }
        return jobs.begun() == 0 && jobs.due() > 0 ? NO_OP : SUCCEEDED;
    }

    /** The {@code detail} field of events; empty if it would only repeat the outcome. */
    Optional<String> detail() {
        return this == SUCCEEDED || this == FAILED
                ? Optional.empty()
                : Optional.of(name().toLowerCase(Locale.ROOT).replace('_', '-'));
    }
}
