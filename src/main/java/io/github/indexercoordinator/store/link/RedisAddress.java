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
 * Where one connection goes and how long its commands may take. Prints itself without its password.
 *
 * @param uri {@code redis[s]://[user:password@]host[:port][/database]} or {@code unix:///path[?db=database]};
 *     what stands in it wins over the next two
 * @param username empty: the default user
 * @param password asked for each new connection; empty: none
 * @param tls how a {@code rediss://} server is checked
 * @param timeout a command that is not answered within it fails
 * @param name the connection's name in {@code CLIENT LIST}, of printable characters without blanks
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

    /** A connection without credentials of its own and with the default TLS. */
    public static RedisAddress of(String uri, Duration timeout, String name) {
        return new RedisAddress(uri, "", () -> "", TlsSettings.STANDARD, timeout, name);
    }

    /** The same under another name: one connection for each role. */
    public RedisAddress named(String newName) {
        return new RedisAddress(uri, username, password, tls, timeout, newName);
    }

    /** The same database, TLS, and login at another server. */
    RedisAddress at(String host, int port) {
        ServerUri old = ServerUri.parse(uri);
        return at(old.user(), old.password(), host, port);
    }

    /** A different port on the same host. A Unix socket has no port, and stays as it is. */
    RedisAddress atPort(int port) {
        return isUnixSocket(parse(uri)) ? this : at(ServerUri.parse(uri).host(), port);
    }

    /** The same without the login that stands in the address: that is for the servers named there. */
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

    /** The Vert.x client rejects host names with underscores. For those, this is the same server by its IP address. */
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

    /** The server as people may see it: host and port, or the socket path. */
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
