package io.github.indexercoordinator.guard;

/**
 * A command was not started, for example because its directory or a program that the guard needs is missing, or because
 * its deadline had passed.
 */
public final class CommandStartException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Whether the cause is temporary. */
    private final boolean worthRepeating;

    /**
     * Reports a fault that an operator must fix.
     *
     * @param message what is wrong and what to do, without secrets
     */
    public CommandStartException(String message) {
        super(message);
        worthRepeating = false;
    }

    /**
     * Reports a fault that an operator must fix.
     *
     * @param message what is wrong and what to do, without secrets
     * @param cause the underlying error
     */
    public CommandStartException(String message, Throwable cause) {
        super(message, cause);
        worthRepeating = false;
    }

    private CommandStartException(String message, boolean worthRepeating) {
        super(message);
        this.worthRepeating = worthRepeating;
    }

    /**
     * Reports a temporary fault, such as a missed deadline or a guard that died.
     *
     * @param message what is wrong and what to do, without secrets
     * @return an exception that is {@link #worthRepeating}
     */
    public static CommandStartException mishap(String message) {
        return new CommandStartException(message, true);
    }

    /** {@return whether another attempt may succeed without an operator's action} */
    public boolean worthRepeating() {
        return worthRepeating;
    }
}
