package io.github.indexercoordinator.magento.plan;

import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Collects the known messages in the output of a Magento command, which show more than its exit code does. Thread-safe.
 */
final class OutputSigns {
    /** A kind of message in the output. */
    enum Sign {
        /**
         * Magento has reported a successful rebuild. It also does so after skipping an index that another process is
         * building.
         */
        SUCCESS,
        /** Magento's own {@code working} mark or lock has prevented a rebuild. */
        LOCKED,
        /** MySQL has reported a deadlock or a lock wait timeout. */
        CONTENTION,
        /** A replica or temporary index table is missing. */
        TABLE_MISSING,
        /** Magento has reported an error for an index, or has skipped it as locked. */
        FAULT,
        /** {@code indexer:status} shows an indexer that is being built. */
        PROCESSING,
        /** Cron is switched off in {@code env.php}. */
        CRON_DISABLED
    }

    private static final Map<Sign, Pattern> PATTERNS = Map.of(
            Sign.SUCCESS,
            Pattern.compile("has been rebuilt successfully in \\d+:\\d\\d:\\d\\d"),
            Sign.LOCKED,
            Pattern.compile("is locked by another reindex process|Could not acquire lock for index"),
            Sign.CONTENTION,
            Pattern.compile(
                    "\\b1213\\b.*[Dd]eadlock|SQLSTATE\\[40001\\]|\\b1205\\b.*[Ll]ock wait timeout|Lock wait timeout exceeded"),
            Sign.TABLE_MISSING,
            Pattern.compile("\\b1146\\b.*'[^']*_(replica|tmp|outdated)'"
                    + "|Table \"[^\"]*_(replica|tmp|outdated)\" does not exist"),
            Sign.PROCESSING,
            Pattern.compile("\\| Processing +\\|"),
            Sign.CRON_DISABLED,
            Pattern.compile("^Cron is disabled"),
            Sign.FAULT,
            Pattern.compile("process error during indexation process|process unknown error|"
                    + "is locked by another reindex process"));

    private final Set<Sign> seen = EnumSet.noneOf(Sign.class);

    synchronized void add(String line) {
        PATTERNS.forEach((sign, pattern) -> {
            if (pattern.matcher(line).find()) {
                seen.add(sign);
            }
        });
    }

    synchronized Set<Sign> all() {
        return Set.copyOf(seen);
    }
}
