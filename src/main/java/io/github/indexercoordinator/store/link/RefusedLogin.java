package io.github.indexercoordinator.store.link;

import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Describes a login that MySQL has refused. All connections of a process get the same error, so they log it at debug
 * level. A node reports the error as the store's outage, and a CLI command prints it once.
 */
public final class RefusedLogin {
    /** The code for an authentication method that the client or the server lacks. */
    static final String UNSUPPORTED_METHOD = "1251";

    private static final Logger LOG = LoggerFactory.getLogger(RefusedLogin.class);
    private static final String REFUSED = ": login refused";
    private static final String WRONG_LOGIN = ", probably because the user or password is wrong";

    private RefusedLogin() {}

    /** Describes a refused login. Empty if the login has failed for a different reason. */
    static Optional<LinkFailure> of(LinkFailure failure, MysqlAddress address) {
        String error = String.valueOf(failure.getMessage());
        String code = error.contains("Unsupported authentication method") ? UNSUPPORTED_METHOD : failure.code();
        return explanation(code, address.user())
                .map(why -> "no session with " + address.title() + REFUSED + why + ": " + error)
                .map(message -> new LinkFailure(LinkFailure.Kind.FAULT, code, message));
    }

    private static Optional<String> explanation(String code, String user) {
        return switch (code) {
            case "1045", "1698" -> Optional.of(WRONG_LOGIN);
            // MySQL picks a random authentication method for an unknown account, even one that is not loaded.
            case "1524", UNSUPPORTED_METHOD ->
                Optional.of(WRONG_LOGIN + " (the user '" + FailureText.printable(user)
                        + "' may not exist for this host, or may need a different authentication method)");
            case "1044", "1049", "1130" -> Optional.of("");
            default -> Optional.empty();
        };
    }

    /** Whether a message, or a text that quotes it, reports a refused login. */
    public static boolean isReportedIn(String text) {
        return text.contains(REFUSED);
    }

    static void log(LinkFailure failure) {
        LOG.debug("{}", failure.getMessage());
    }
}
