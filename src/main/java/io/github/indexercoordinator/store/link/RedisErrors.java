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

    /** Redis before 7 wraps what a command in a script is refused with. */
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
            return answered(message);
        }
        return NEVER_SENT.contains(message) ? LinkFailure.notSent(message) : LinkFailure.of(cause);
    }

    private static LinkFailure answered(String message) {
        // A server that wants a password reads no long command before it has one, and says so in other words.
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
        // A password where the server has none, a database it does not have: its words for them have no code of their
        // own.
        boolean fault = FAULTS.contains(code)
                || message.contains("without any password configured")
                || message.contains("DB index is out of range");
        return new LinkFailure(fault ? Kind.FAULT : Kind.REFUSED, code, FailureText.printable(message));
    }
}
