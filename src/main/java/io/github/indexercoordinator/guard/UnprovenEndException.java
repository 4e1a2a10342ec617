package io.github.indexercoordinator.guard;

/** The exit of a run's processes could not be confirmed, so its locks must not be released. */
public final class UnprovenEndException extends Exception {
    private static final long serialVersionUID = 1L;

    public UnprovenEndException(String message) {
        super(message);
    }
}
