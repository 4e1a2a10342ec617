package io.github.indexercoordinator.monitor.fleet;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The kinds of {@link Problem} that this version reports. {@code docs/reference/problems-and-metrics.md} describes
 * them. A new kind also needs a case in {@code rules.Resolutions}, which defines when a problem counts as resolved.
 */
public enum ProblemKind {
    FAILING,
    HUNG,
    OVERDUE,
    BLOCKED,
    MISSED_RUN,
    INTERRUPTED,
    KILLED_CHILDREN,
    UNEXPECTED_OUTPUT,
    EXEC_FAILED,
    OVERLAP,
    RESTORED_RUN,
    LONG_PAUSE,
    STORE_DOWN,
    NODE_GONE,
    NODE_CRASHED,
    TOO_FEW_NODES,
    NO_NODES,
    DUPLICATE_NODE,
    DATABASE_MISMATCH,
    MAGENTO_SETUP,
    INDEX_INVALID,
    VIEW_STUCK,
    SEARCH_REJECTED,
    MAGENTO_CRON,
    CONFIG_MISMATCH,
    RELOAD_FAILED,
    RESTART_REQUIRED,
    NOTIFY_FAILED,
    PING_FAILED,
    UNREADABLE_STATE,
    /** The sample that {@code notify test} sends. It is never listed. */
    TEST;

    private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** The public name, such as {@code missed-run}. */
    public String label() {
        return label;
    }

    /** Empty for a kind that only a newer version knows. */
    public static Optional<ProblemKind> ofLabel(String label) {
        return Stream.of(values()).filter(kind -> kind.label.equals(label)).findFirst();
    }
}
