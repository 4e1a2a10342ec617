package io.github.indexercoordinator.monitor.rules;

import java.util.Locale;

/** Why a problem is no longer listed. */
public enum Resolution {
    /** There is evidence that the problem's subject works again. */
    RECOVERED,
    /** The problem's job, node or run no longer exists, or the setting that caused the problem has changed. */
    REMOVED,
    /** The problem has turned into a different problem. */
    REPLACED,
    /** The problem is listed only for a limited time, and may still exist. */
    EXPIRED,
    /** The problem may still be recorded in a store that the node cannot read, so it stays open. Never published. */
    UNKNOWN;

    /** The name in JSON. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
