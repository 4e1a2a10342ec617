package io.github.indexercoordinator.node.socket;

import java.util.Locale;

/** A socket request that a retry cannot fix. The launcher asks for its kind, and chooses an exit code from it. */
public final class RequestError extends IllegalArgumentException {
    /** Any other exception is reported as {@code unavailable}. */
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
