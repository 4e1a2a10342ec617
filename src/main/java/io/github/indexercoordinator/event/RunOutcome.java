package io.github.indexercoordinator.event;

import java.util.Locale;

/** How a run ended. */
public enum RunOutcome {
    SUCCEEDED(true),
    FAILED(true),
    TIMED_OUT(true),
    LOCK_LOST(false),
    INTERRUPTED(false),
    /** Nobody repeats it any more: it was abandoned too often. Stands in records only. */
    GIVEN_UP(false),
    /** Somebody took its lock away, and nobody repeats it. Stands in records only; the run's events say {@link #LOCK_LOST}. */
    REVOKED(false);

    private final boolean completed;

    RunOutcome(boolean completed) {
        this.completed = completed;
    }

    /** Whether the trigger has had its run; otherwise the run is owed again. */
    public boolean completed() {
        return completed;
    }

    /** Whether this label names the outcome of a run that was cut short, and is repeated. */
    public static boolean isCutShort(String label) {
        return LOCK_LOST.label().equals(label) || INTERRUPTED.label().equals(label);
    }

    /** The outcome with this {@link #label}, which must be one of ours. */
    public static RunOutcome of(String label) {
        return valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    /** The name in events and records, {@code timed-out}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
