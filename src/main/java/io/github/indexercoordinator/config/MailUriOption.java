package io.github.indexercoordinator.config;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An unsupported option in a mail server's address, as in {@code smtp://user:password@relay:587?from=cron@example.com}.
 * It must be detected because a URI's login ends at the last {@code @}: {@code example.com} would be taken for the
 * server, and would receive the password.
 *
 * @param server the address before the options
 * @param name the option's name; it is a well-known one, so it is not part of a password and can be printed
 */
public record MailUriOption(ServerUri server, String name) {
    /** The options of common mailers. Any other text after a {@code ?} can be part of a password. */
    private static final String NAMES = "_?(?:(?:default|server|e?mail|envelope|smtps?|auth)[_.-]?){0,3}"
            + "(?:from|to|b?cc|sender|recipients?|reply(?:[_-]?to)?|return[_-]?path|e?mail"
            + "|user|login|pass(?:word)?|name)"
            + "(?:[_-]?(?:addr(?:ess(?:es)?)?|email|name))?"
            + "|(?:use|require|ignore|auto)?[_-]?(?:(?:start)?tls|ssl)|secure|encryption|verify(?:_peer)?"
            + "|auth(?:_mode)?|mode|helo|ehlo|(?:local_)?domain|subject|timeout|pool|ca";

    private static final Pattern ADDRESS = Pattern.compile("(?is)(?<server>smtps?://(?:.*@)?"
            + "(?:[\\w.-]+|\\[[^]]+])(?::[0-9]+)?)/?\\?(?:.*?[&;])??(?<name>" + NAMES + ")(?:\\[\\w*])?=.*");

    /** Finds a known option that follows a complete host in this address. */
    public static Optional<MailUriOption> in(String address) {
        Matcher parts = ADDRESS.matcher(address.strip());
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            ServerUri server = ServerUri.parse(parts.group("server"));
            boolean endsWithPort = address.strip().matches("(?s).*@[^@]+:[0-9]+/?");
            if (endsWithPort && mayBeStartOfLogin(server)) {
                return Optional.empty();
            }
            return Optional.of(new MailUriOption(server, parts.group("name")));
        } catch (IllegalArgumentException noServer) {
            return Optional.empty();
        }
    }

    /**
     * Whether the apparent server could instead be the start of a login, as in {@code cron:123} or {@code cron:p@ss}.
     */
    private static boolean mayBeStartOfLogin(ServerUri server) {
        boolean isPlainWord = server.host().matches("(?!localhost$)[\\w-]+");
        return isPlainWord && (server.user().isEmpty() || server.port() < 0);
    }

    /** The address with the option, but without its value. It parses to the intended host and password. */
    Secret withoutValue() {
        return new Secret(server.encoded() + "?" + name + "=");
    }

    /** Returns the error message, which explains that no mail is sent because of this option and how to fix the URI. */
    public String refusal() {
        return "no mail is sent, because uri has the option ?" + name + "= and options are not supported;"
                + " remove them, and use the keys from, to and tls. In a password, write ? as %3F";
    }
}
