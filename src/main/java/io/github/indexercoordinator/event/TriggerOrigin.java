package io.github.indexercoordinator.event;

import java.util.List;

/**
 * The origin of a trigger, for the origins that change how its run is handled. Ledgers and events store the origin as a
 * reserved value of {@code source}. Every other value denotes {@link #ORDINARY}.
 */
public enum TriggerOrigin {
    /** A caller, a schedule, a catch-up or a dependency. */
    ORDINARY(""),
    /** The retry of a failed run. */
    RETRY("retry"),
    /** A node has found new rows in Magento's changelogs. The run only updates views; see also {@link FrequentRuns}. */
    CHANGELOG("changelog"),
    /** Magento has marked the index as invalid. The run rebuilds only what is still invalid. */
    REINDEX_REQUIRED("reindex-required");

    private static final List<TriggerOrigin> RESERVED = List.of(RETRY, CHANGELOG, REINDEX_REQUIRED);

    private final String source;

    TriggerOrigin(String source) {
        this.source = source;
    }

    /** The origin that a stored {@code source} denotes. */
    public static TriggerOrigin of(String source) {
        return RESERVED.stream()
                .filter(origin -> origin.source.equals(source))
                .findFirst()
                .orElse(ORDINARY);
    }

    /** The source to store for a caller's text. A reserved value is prefixed with "trigger:". */
    public static String callerSource(String text) {
        return of(text) == ORDINARY ? text : "trigger:" + text;
    }

    /** The reserved value of {@code source}; empty for {@link #ORDINARY}. */
    public String source() {
        return source;
    }
}
