package io.github.indexercoordinator.lock;

/**
 * The cause of a job's latest failure.
 *
 * @param text one line for the operator, or empty; it may contain secrets that the configuration does not name
 * @param abandoned whether the run was interrupted, and {@code onInterrupt: fail} or {@code exec --slot} prevented its
 *     repetition
 */
public record RunError(String text, boolean abandoned) {
    public static final RunError NONE = of("");

    // A ledger stores only the text, so these two texts must not change.
    static final RunError ABANDONED = new RunError("interrupted and not repeated (onInterrupt: fail)", true);
    static final RunError ABANDONED_SLOT = new RunError("interrupted and not repeated (exec --slot)", true);

    /** The error of a command that failed. */
    public static RunError of(String text) {
        return new RunError(text, /* abandoned= */ false);
    }

    /** The error that a text in a stored ledger describes. */
    static RunError decode(String text) {
        return new RunError(text, text.equals(ABANDONED.text) || text.equals(ABANDONED_SLOT.text));
    }

    @Override
    public String toString() {
        return text;
    }
}
