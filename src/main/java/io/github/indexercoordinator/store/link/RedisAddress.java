package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.store.link.ConnectionSettings.parse;

import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.ServerUri;
import io.github.indexercoordinator.config.TlsSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The address and settings of a Redis connection. {@link #toString} omits the password.
 *
 * @param uri {@code redis[s]://[user:password@]host[:port][/database]} or {@code unix:///path[?db=database]};
 *     credentials in the URI override {@code username} and {@code password}
 * @param username empty for the default user
 * @param password called for each new connection; returns an empty string if there is no password
 * @param tls the TLS settings for a {@code rediss://} URI
 * @param timeout the limit for one command
 * @param name the connection's name in {@code CLIENT LIST}; printable characters without spaces
 */
public record RedisAddress(
        String uri, String username, Supplier<String> password, TlsSettings tls, Duration timeout, String name)
        implements RedisServer {
    private static final int DEFAULT_PORT = 6379;

    public RedisAddress {
        checkAddress(parse(uri));
        if (timeout.isZero() || timeout.isNegative()) {
            throw new IllegalArgumentException("the timeout must be positive, but is " + timeout);
        }
    }

    /** Creates an address with the default TLS settings, and with no credentials other than those in the URI. */
    public static RedisAddress of(String uri, Duration timeout, String name) {
        return new RedisAddress(uri, "", () -> "", TlsSettings.STANDARD, timeout, name);
    }

    /** Returns a copy with a different client name. Each role has its own connection and name. */
    public RedisAddress named(String newName) {
        return new RedisAddress(uri, username, password, tls, timeout, newName);
    }

    /** Returns the address of a different server, with the same database, TLS settings and credentials. */
    RedisAddress at(String host, int port) {
        ServerUri old = ServerUri.parse(uri);
        return at(old.user(), old.password(), host, port);
    }

    /** Returns the address of a different port on the same host. The address of a Unix socket is returned unchanged. */
    RedisAddress atPort(int port) {
        return isUnixSocket(parse(uri)) ? this : at(ServerUri.parse(uri).host(), port);
    }

    /**
     * Like {@link #at(String, int)}, but drops the credentials in the URI, which apply only to the server that the URI
     * names.
     */
    RedisAddress foundAt(String host, int port) {
        return at("", Secret.NONE, host, port);
    }

    private RedisAddress at(String user, Secret secret, String host, int port) {
        ServerUri old = ServerUri.parse(uri);
        String bracketed = host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
        String moved = new ServerUri(old.scheme(), user, secret, bracketed, port, old.path()).encoded();
        return new RedisAddress(moved, username, password, tls, timeout, name);
    }

    Future<ResolvedHost> lookUp(Vertx vertx) {
        if (isUnixSocket(parse(uri))) {
            return Future.succeededFuture(ResolvedHost.AS_WRITTEN);
        }
        return ResolvedHost.lookUp(vertx, ServerUri.parse(uri).host(), ConnectionSettings.connectLimit(timeout));
    }

    /**
     * The same server by its IP address, if its host name contains an underscore, which the Vert.x client rejects.
     * Otherwise empty.
     */
    Optional<RedisAddress> substitute(ResolvedHost host) {
        if (isUnixSocket(parse(uri)) || parse(uri).getHost() != null) {
            return Optional.empty();
        }
        return host.at(ServerUri.parse(uri).portOr(DEFAULT_PORT)).map(ip -> at(ip.hostAddress(), ip.port()));
    }

    @Override
    public String title() {
        return "Redis at " + hostAndPort();
    }

    @Override
    public Future<RedisAddress> locate(Vertx vertx) {
        return Future.succeededFuture(this);
    }

    /** The host and port, or the socket path. Contains no credentials, so it is safe to display. */
    public String hostAndPort() {
        URI parsed = parse(uri);
        if (isUnixSocket(parsed)) {
            return parsed.getPath();
        }
        ServerUri server = ServerUri.parse(uri);
        return server.host() + ":" + server.portOr(DEFAULT_PORT);
    }

    boolean encrypted() {
        return parse(uri).getScheme().equals("rediss");
    }

    @Override
    public String toString() {
        return "RedisAddress[" + hostAndPort() + ", " + name + "]";
    }

    private static boolean isUnixSocket(URI uri) {
        return "unix".equals(uri.getScheme());
    }

    private static void checkAddress(URI uri) {
        boolean redis = "redis".equals(uri.getScheme()) || "rediss".equals(uri.getScheme());
        if (!isUnixSocket(uri) && (!redis || uri.getRawAuthority() == null)) {
            throw new IllegalArgumentException(
                    "invalid Redis address; expected redis://host:port/database, or rediss:// for TLS");
        }
    }
}
