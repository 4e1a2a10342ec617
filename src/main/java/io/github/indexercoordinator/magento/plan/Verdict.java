package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.magento.plan.OutputSigns.Sign;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** What came of a reindex command: by its exit code, its words, and what Magento's states show. */
enum Verdict {
    SUCCEEDED,
    /** Nothing more is known than that it failed. */
    FAILED,
    /** It tells a success, and something is not built: Magento passes over in silence what somebody else is building. */
    NO_OP,
    /** Magento takes the index for being built by somebody else. */
    MAGENTO_LOCKED,
    /** A deadlock or a lock wait: the next try may go well. */
    RETRYABLE,
    /** A table is missing: no try goes well before somebody has made it. */
    NEEDS_REPAIR,
    /** A job of Magento's cron has failed, whatever its command says. */
    JOB_FAILED,
    /** The views were updated, but invalid indexes cannot be found without Magento's database. */
    NO_DATABASE,
    /** Magento's cron is switched off. */
    CRON_DISABLED;

    /**
     * The table in docs/reference/magento.md.
     *
     * @param built false if Magento's states show that something was not built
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

    /** The same for Magento's cron, whose exit code is always 0. */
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

    /** The word in events; empty where there is no more to say than the outcome does. */
    Optional<String> detail() {
        return this == SUCCEEDED || this == FAILED
                ? Optional.empty()
                : Optional.of(name().toLowerCase(Locale.ROOT).replace('_', '-'));
    }
}
