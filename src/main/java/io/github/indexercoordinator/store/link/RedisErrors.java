package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.store.link.LinkFailure.Kind;
import io.vertx.redis.client.impl.types.ErrorType;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts the errors of Redis and its client to a {@link LinkFailure}. */
final class RedisErrors {
    private static final String CROSS_SLOT = "CROSSSLOT";
    private static final Set<String> FAULTS = Set.of("WRONGPASS", "NOAUTH", "NOPERM");

    /** Extracts the error code of a command that failed inside a script. Redis before version 7 wraps such errors. */
    private static final Pattern IN_SCRIPT =
            Pattern.compile("^ERR Error running script .*@user_script: ?\\d+: -([A-Z]+) ");

    private static final Set<String> NEVER_SENT =
            Set.of("Connection is closed", "Redis waiting queue is full", "Client is closed");

    private RedisErrors() {}

    static LinkFailure of(Throwable cause) {
        if (cause instanceof LinkFailure failure) {
            return failure;
        }
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof ErrorType
                && !message.startsWith("CONNECTION_CLOSED")
                && !message.startsWith("ILLEGAL_STATE")) {
            return fromErrorReply(message);
        }
        return NEVER_SENT.contains(message) ? LinkFailure.notSent(message) : LinkFailure.of(cause);
    }

    private static LinkFailure fromErrorReply(String message) {
        // A server that requires a password rejects a long command before authentication with a protocol error instead
        // of NOAUTH.
        if (message.contains("Protocol error: unauthenticated")) {
            return new LinkFailure(Kind.FAULT, "NOAUTH", "NOAUTH Authentication required.");
        }
        // Redis Enterprise puts ERR in front of this code.
        if (message.startsWith(CROSS_SLOT) || message.startsWith("ERR " + CROSS_SLOT)) {
            return new LinkFailure(
                    Kind.FAULT,
                    CROSS_SLOT,
                    "the server is sharded (CROSSSLOT); set namespace to a hash tag, such as \"{shop}:\"");
        }
        Matcher inner = IN_SCRIPT.matcher(message);
        String code = inner.find() ? inner.group(1) : message.split(" ", 2)[0];
        // Two faults have no error code of their own: a password for a server that has none, and a database number that
        // is out of range.
        boolean fault = FAULTS.contains(code)
                || message.contains("without any password configured")
                || message.contains("DB index is out of range");
        return new LinkFailure(fault ? Kind.FAULT : Kind.REFUSED, code, FailureText.printable(message));
    }
}
