package io.github.indexercoordinator.trigger;

/** A trigger got no decision from its job. The {@link Reason} says whether it can still cause a run. */
public final class UndecidedTriggerException extends Exception {
    /** The {@code reason} in the HTTP error for {@link Reason#TIMED_OUT}. */
    public static final String HTTP_REASON = "undecided";

    private static final long serialVersionUID = 1L;

    private final Reason reason;

    public enum Reason {
        /** The job is starting or stopping, or could not process the trigger. No run follows. */
        NOT_ACCEPTED,
        /** Too many triggers are waiting. No run follows. */
        OVERLOADED,
        /** The job has received the trigger, and may still run it. */
        TIMED_OUT
    }

    UndecidedTriggerException(Reason reason, String message) {
        // No stack trace, which would dominate the cost of refusing thousands of triggers.
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
