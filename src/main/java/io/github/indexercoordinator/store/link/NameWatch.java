package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a store's host name now resolves to a different writable server than the one to which this node is
 * connected.
 *
 * <p>Addresses cannot prove that, because one server can have several. If DNS no longer returns the address of an open
 * connection, a new connection therefore sets a temporary marker, and the open connections try to read it. This also
 * works through proxies, on cloned servers, and without the permission to query a server's identity.
 */
public final class NameWatch {
    private static final Logger LOG = LoggerFactory.getLogger(NameWatch.class);

    /**
     * How many consecutive checks must pass before a move is cleared while the node is still connected to the old
     * address. During a DNS change, lookups can alternate between the old and the new address.
     */
    private static final int CHECKS_UNTIL_RESOLVED = 4;

    private final Vertx vertx;
    private final Probe probe;
    private final List<Connection> connections;
    private volatile Optional<Move> move = Optional.empty();
    private int passedChecks;

    /**
     * A host name that now resolves to a different server.
     *
     * @param previous the address that DNS no longer returns, and to which this node is still connected
     */
    public record Move(String host, InetAddress previous) {}

    /** Opens temporary connections to the server that the host name currently resolves to. */
    interface Probe {
        String host();

        /**
         * Sets the marker, calls {@code read}, and removes the marker. Fails unless the server is writable and has kept
         * the marker throughout.
         */
        <T> Future<T> withMarker(String marker, Supplier<Future<T>> read);
    }

    /** @param peer empty while the connection is down, and for a Unix socket */
    record Connection(Supplier<Optional<InetAddress>> peer, Function<String, Future<Boolean>> seesMarker) {}

    private NameWatch(Vertx vertx, Probe probe, List<Connection> connections) {
        this.vertx = vertx;
        this.probe = probe;
        this.connections = connections;
    }

    /**
     * Watches the connections to a Redis server that is neither found through Sentinel nor part of a cluster.
     *
     * @param keyPrefix the prefix of the marker keys
     * @param subscription empty until it has started. It can stay on the old server after the other connections have
     *     reconnected.
     */
    public static NameWatch ofRedis(
            Vertx vertx,
            RedisAddress address,
            String keyPrefix,
            List<RedisLink> links,
            Supplier<Optional<RedisSubscription>> subscription) {
        RedisNameProbe probe = new RedisNameProbe(vertx, address, keyPrefix);
        List<Connection> connections =
                new ArrayList<>(links.stream().map(probe::connection).toList());
        connections.add(probe.connection(subscription));
        return new NameWatch(vertx, probe, connections);
    }

    /** Watches the sessions with a MySQL server. */
    public static NameWatch ofMysql(Vertx vertx, MysqlAddress address, BootClock clock, List<MysqlLink> links) {
        return new NameWatch(
                vertx,
                new MysqlNameProbe(vertx, address, clock),
                links.stream().map(MysqlNameProbe::connection).toList());
    }

    /** The move that the recent checks have found. May be called from any thread. */
    public Optional<Move> move() {
        return move;
    }

    /**
     * Checks the name once. Calls must use one context, and must not overlap. Never fails: a failed lookup or probe
     * leaves {@link #move} as it is.
     */
    public Future<Void> check() {
        return findMove().transform(found -> {
            if (found.succeeded()) {
                update(found.result());
            } else {
                LOG.debug("cannot check whether the name of a lock store has moved", found.cause());
            }
            return Future.succeededFuture();
        });
    }

    private void update(Optional<Move> found) {
        if (found.isPresent()) {
            move = found;
            passedChecks = 0;
        } else if (move.isPresent()) {
            passedChecks++;
            if (passedChecks >= CHECKS_UNTIL_RESOLVED
                    || !isConnectedTo(move.get().previous())) {
                move = Optional.empty();
            }
        }
    }

    private boolean isConnectedTo(InetAddress address) {
        return openConnections().stream()
                .anyMatch(connection -> connection.peer().equals(address));
    }

    private record OpenConnection(InetAddress peer, Function<String, Future<Boolean>> seesMarker) {}

    private Future<Optional<Move>> findMove() {
        if (openConnections().isEmpty()) {
            return Future.succeededFuture(Optional.empty());
        }
        return Link.resolveAll(vertx, probe.host()).compose(answers -> {
            List<OpenConnection> outdated = openConnections().stream()
                    .filter(connection -> !answers.contains(connection.peer()))
                    .toList();
            if (outdated.isEmpty()) {
                return Future.succeededFuture(Optional.empty());
            }
            String marker = UUID.randomUUID().toString();
            return probe.withMarker(marker, () -> read(marker, outdated));
        });
    }

    private List<OpenConnection> openConnections() {
        return connections.stream()
                .flatMap(connection ->
                        connection.peer().get().map(peer -> new OpenConnection(peer, connection.seesMarker())).stream())
                .toList();
    }

    private Future<Optional<Move>> read(String marker, List<OpenConnection> outdated) {
        Context context = vertx.getOrCreateContext();
        Future<Optional<Move>> found = Future.all(outdated.stream()
                        .map(connection -> connection.seesMarker().apply(marker))
                        .toList())
                .map(seen -> {
                    int first = seen.<Boolean>list().indexOf(false);
                    if (first < 0) {
                        return Optional.empty();
                    }
                    return Optional.of(
                            new Move(probe.host(), outdated.get(first).peer()));
                });
        // The connections of the local socket reply on a different Vert.x instance.
        return Future.fromCompletionStage(found.toCompletionStage(), context);
    }
}
