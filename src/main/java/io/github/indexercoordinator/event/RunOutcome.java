package io.github.indexercoordinator.event;

/**
 * How a run ended. This is not an enum, because a newer node may record an outcome that this version does not know. An
 * unknown outcome keeps its label and equals no constant. Both {@link #completed} and {@link #isCutShort} are false for
 * it.
 *
 * @param label the name in events, ledgers and metrics, such as {@code timed-out}
 * @param neverStarted true only for {@link #NEVER_STARTED}
 */
public record RunOutcome(String label, boolean neverStarted) {
    /** No outcome is recorded: the run is in progress, or its node died. */
    public static final RunOutcome NONE = of("");

    public static final RunOutcome SUCCEEDED = of("succeeded");
    public static final RunOutcome FAILED = of("failed");
    public static final RunOutcome TIMED_OUT = of("timed-out");
    public static final RunOutcome LOCK_LOST = of("lock-lost");
    public static final RunOutcome INTERRUPTED = of("interrupted");

    /**
     * The rebuild of a Magento index was left for a later run. The run's trigger is no longer pending, but the run
     * counts as neither a success nor a failure.
     */
    public static final RunOutcome DEFERRED = of("deferred");

    /** The locks were freed before the command started. Only in ledgers; the event says {@link #INTERRUPTED}. */
    public static final RunOutcome NEVER_STARTED = new RunOutcome(INTERRUPTED.label, /* neverStarted= */ true);

    /** The run's node died too many times, so it is not repeated again. No node publishes this outcome. */
    public static final RunOutcome GIVEN_UP = of("given-up");

    /** An operator revoked the lock, so the run is not repeated. Only in ledgers; the event says {@link #LOCK_LOST}. */
    public static final RunOutcome REVOKED = of("revoked");

    /** The stored detail that distinguishes {@link #NEVER_STARTED} from {@link #INTERRUPTED}. */
    public static final String NEVER_STARTED_DETAIL = "never started";

    /** The outcome with this label, known or not. */
    public static RunOutcome of(String label) {
        return new RunOutcome(label, /* neverStarted= */ false);
    }

    /** Returns the outcome that the stored fields {@code outcome} and {@code detail} describe. */
    public static RunOutcome decode(String label, String detail) {
        return label.equals(INTERRUPTED.label) && detail.equals(NEVER_STARTED_DETAIL) ? NEVER_STARTED : of(label);
    }

    /** Whether this is not {@link #NONE}. */
    public boolean isRecorded() {
        return !label.isEmpty();
    }

    public boolean succeeded() {
        return equals(SUCCEEDED);
    }

    public boolean deferred() {
        return equals(DEFERRED);
    }

    /** Whether the command failed or exceeded its timeout. */
    public boolean failedOrTimedOut() {
        return equals(FAILED) || equals(TIMED_OUT);
    }

    /** Whether the command succeeded, failed or timed out. The run's trigger is then no longer pending. */
    public boolean completed() {
        return succeeded() || failedOrTimedOut();
    }

    /** Whether the run was interrupted or lost its lock. It then stays pending, unless it may not be repeated. */
    public boolean isCutShort() {
        return equals(LOCK_LOST) || equals(INTERRUPTED) || neverStarted;
    }

    /** The name that operators see. JSON and metrics use the {@link #label}. */
    public String text() {
        return equals(REVOKED) ? "cancelled" : label;
    }

    @Override
    public String toString() {
        return label;
    }
}
