package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.store.link.LinkFailure.Kind;
import io.vertx.redis.client.impl.types.ErrorType;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Understands what Redis, or Vert.x's client for it, says when there is no result. */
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

    /** What a person can do about a fault. */
    static String advice(String code) {
        return switch (code) {
            case "WRONGPASS" ->
                "Redis refuses the login: check the user name and password in the configuration against the server's ACL";
            case "NOAUTH" -> "Redis refuses a login without a password: set redis.password or redis.passwordFile";
            case "TLS" -> "check redis.tls.ca, the host name in redis.uris and the client certificate";
            case LinkFailure.UNFIT -> "check redis.topology, redis.uris and redis.sentinelMaster";
            case CROSS_SLOT -> "use the same namespace on every node";
            case "FILE" -> "make sure the file exists and the node's user can read it";
            case "NOPERM" -> "grant the user this command, key or channel with ACL SETUSER";
            default -> "correct the address, the database number or the password in the configuration";
        };
    }
}
