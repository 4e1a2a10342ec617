package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.store.link.ConnectionSettings.parse;

import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.ServerUri;
import io.github.indexercoordinator.config.TlsSettings;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The address and settings of a MySQL session. {@link #toString} omits the password.
 *
 * @param uri {@code mysql[s]://user[:password]@host[:port]/database[?socket=/path]}; a password in the URI overrides
 *     {@code password}
 * @param password called for each new session; returns an empty string if there is no password
 * @param tls the TLS settings for a {@code mysqls://} URI
 * @param timeout the limit for one statement; a statement that exceeds it fails and closes the session
 * @param idleLimit the server closes a session that is idle for longer, which releases its GET_LOCK locks
 * @param name the client name under which the server lists the session
 */
public record MysqlAddress(
        String uri, Supplier<String> password, TlsSettings tls, Duration timeout, Duration idleLimit, String name) {
    private static final int DEFAULT_PORT = 3306;
    private static final String SOCKET = "socket=";

    public MysqlAddress {
        checkAddress(parse(uri));
        if (timeout.isZero() || timeout.isNegative()) {
            throw new IllegalArgumentException("the timeout must be positive, but is " + timeout);
        }
    }

    /** Returns a copy with a different client name. Each role has its own session and name. */
    public MysqlAddress named(String newName) {
        return new MysqlAddress(uri, password, tls, timeout, idleLimit, newName);
    }

    MysqlAddress withTimeout(Duration newTimeout) {
        return new MysqlAddress(uri, password, tls, newTimeout, idleLimit, name);
    }

    /** The Unix socket to connect to instead of the host and port. */
    Optional<String> socket() {
        return Optional.ofNullable(parse(uri).getQuery())
                .filter(query -> query.startsWith(SOCKET))
                .map(query -> query.substring(SOCKET.length()));
    }

    String title() {
        return "MySQL at " + hostAndPort();
    }

    /** The host and port, or the socket path. Contains no credentials, so it is safe to display. */
    public String hostAndPort() {
        return socket().orElseGet(() -> host() + ":" + port());
    }

    /** The database name from the URI. */
    public String database() {
        return decoded(parse(uri).getRawPath().substring(1));
    }

    public String host() {
        return ServerUri.parse(uri).host();
    }

    public int port() {
        return ServerUri.parse(uri).portOr(DEFAULT_PORT);
    }

    public String user() {
        return ServerUri.parse(uri).user();
    }

    String effectivePassword() {
        Secret inAddress = ServerUri.parse(uri).password();
        return inAddress.present() ? inAddress.value() : password.get();
    }

    boolean encrypted() {
        return "mysqls".equals(parse(uri).getScheme());
    }

    /** The idle limit rounded up to whole seconds, which is the unit that the server accepts. */
    public long idleSeconds() {
        return idleLimit.plusMillis(999).toSeconds();
    }

    @Override
    public String toString() {
        return "MysqlAddress[" + hostAndPort() + ", " + name + "]";
    }

    // URLDecoder turns a plus sign into a space, which is correct for a form but not for a URI.
    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static void checkAddress(URI uri) {
        boolean mysql = "mysql".equals(uri.getScheme()) || "mysqls".equals(uri.getScheme());
        if (!mysql || uri.getRawAuthority() == null || uri.getRawPath().length() < 2) {
            throw new IllegalArgumentException(
                    "invalid MySQL address; expected mysql://user@host:port/database, or mysqls:// for TLS");
        }
    }
}
