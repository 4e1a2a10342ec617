package io.github.indexercoordinator.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An address of the form {@code scheme://[user[:password]@]host[:port][/path]}. Unlike {@link java.net.URI}, it accepts
 * underscores in host names and unescaped punctuation in passwords.
 *
 * @param scheme in lower case
 * @param user decoded; empty if there is none
 * @param password decoded
 * @param host an IPv6 address keeps its brackets
 * @param port -1 if there is none
 * @param path everything after the port as written, including any query
 */
public record ServerUri(String scheme, String user, Secret password, String host, int port, String path) {
    static final String ESCAPE_HINT = "in a user name or password, write % as %25, / as %2F and @ as %40";

    // The login ends at the last @ before the path.
    private static final Pattern PARTS =
            Pattern.compile("(?s)(?<scheme>[A-Za-z]+)://(?:(?<login>[^@]*(?:@[^/]*)?)@)?(?<server>[^/?#]*)(?<path>.*)");
    private static final Pattern SERVER =
            Pattern.compile("(?<host>[\\w.-]+|\\[[0-9A-Fa-f:.]+(?:%[\\w.]+)?])(?::(?<port>[0-9]*))?");

    /**
     * Parses an address.
     *
     * @throws IllegalArgumentException with the cause, which never quotes the address
     */
    public static ServerUri parse(String text) {
        Matcher parts = PARTS.matcher(text.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException("the scheme is missing");
        }
        Matcher server = SERVER.matcher(parts.group("server"));
        if (!server.matches() || isMalformedIpv6(server.group("host"))) {
            throw new IllegalArgumentException(
                    parts.group("path").contains("@")
                            ? ESCAPE_HINT
                            : "expected a host name, an IPv4 address or [an IPv6 address], and an optional numeric port");
        }
        String[] login = Objects.requireNonNullElse(parts.group("login"), "").split(":", 2);
        return new ServerUri(
                parts.group("scheme").toLowerCase(Locale.ROOT),
                decode(login[0]),
                login.length > 1 ? new Secret(decode(login[1])) : Secret.NONE,
                server.group("host"),
                parsePort(server.group("port")),
                parts.group("path"));
    }

    public int portOr(int defaultPort) {
        return port < 0 ? defaultPort : port;
    }

    /** The address including its percent-encoded login. Never log it. */
    public String encoded() {
        String login = encode(user) + (password.present() ? ":" + encode(password.value()) : "");
        return scheme + "://" + (login.isEmpty() ? "" : login + "@") + host + (port < 0 ? "" : ":" + port) + path;
    }

    private static boolean isMalformedIpv6(String host) {
        try {
            return host.startsWith("[") && new URI("//" + host).getHost() == null;
        } catch (URISyntaxException e) {
            return true;
        }
    }

    private static int parsePort(@Nullable String digits) {
        if (digits == null || digits.isEmpty()) {
            return -1;
        }
        int port = digits.length() > 9 ? 0 : Integer.parseInt(digits);
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("the port must be from 1 to 65535");
        }
        return port;
    }

    static String decode(String text) {
        try {
            // URLDecoder implements form encoding, in which + means a space.
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException quotesThePassword) {
            throw new IllegalArgumentException(ESCAPE_HINT);
        }
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
