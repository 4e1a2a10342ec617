package io.github.indexercoordinator.node.socket;

import java.util.Locale;

/**
 * An error in a socket request that a retry cannot fix. The launcher script requests the error's kind, and chooses its
 * exit code accordingly.
 */
public final class RequestError extends IllegalArgumentException {
    /** The kinds that {@code error-kind} reports. Any other exception is reported as {@code unavailable}. */
    public enum Kind {
        USAGE,
        CONFIGURATION,
        UNSUPPORTED
    }

    private final Kind kind;

    public RequestError(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    static String kindOf(Throwable failure) {
        return failure instanceof RequestError error ? error.kind.name().toLowerCase(Locale.ROOT) : "unavailable";
    }
}
