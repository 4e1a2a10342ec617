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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node's connections follow a store's host name that now resolves to a different writable server. That server
 * may lack locks that are in use, so the store then reports a data loss.
 *
 * <p>Addresses cannot prove a move, because one server can have several. If DNS no longer returns the address of an open
 * connection, a new connection therefore sets a temporary marker, and the open connections try to read it. This also
 * works through proxies, on cloned servers, and without the permission to query a server's identity.
 */
public final class NameWatch {
    private static final Logger LOG = LoggerFactory.getLogger(NameWatch.class);

    private final Vertx vertx;
    private final Probe probe;
    private final List<Connection> connections;
    private final MoveDamping damping = new MoveDamping();

    /** Opens temporary connections to the server that the host name currently resolves to. */
    interface Probe {
        String host();

        /**
         * Sets the marker, calls {@code read}, and removes the marker. Fails unless the server is writable and has kept
         * the marker throughout.
         */
        <T> Future<T> withMarker(String marker, Supplier<Future<T>> read);
    }

    /**
     * @param peer empty while the connection is down, and for a Unix socket
     * @param follow reconnects by name
     */
    record Connection(
            Supplier<Optional<InetAddress>> peer,
            Function<String, Future<Boolean>> seesMarker,
            Consumer<LinkFailure> follow) {}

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

    /**
     * Checks the name once, and returns whether any connection has followed it. Calls must use one context, and must not
     * overlap. Never fails: a check with a failed lookup or probe does not count.
     */
    public Future<Boolean> check() {
        return findStranded().map(this::follow).otherwise(cause -> {
            LOG.debug("cannot check whether the name of a lock store has moved", cause);
            return false;
        });
    }

    private boolean follow(List<OpenConnection> stranded) {
        if (stranded.isEmpty()) {
            damping.stayed();
            return false;
        }
        if (!damping.moved()) {
            return false;
        }
        String move = probe.host() + " has moved from " + stranded.get(0).peer().getHostAddress()
                + " to a different writable server";
        LOG.warn("{}; reconnecting, as after a data loss", move);
        stranded.forEach(open -> open.connection().follow().accept(LinkFailure.unknown(move)));
        return true;
    }

    private record OpenConnection(InetAddress peer, Connection connection) {}

    /** Finds the connections that are proved to lead to a different server than the name does. */
    private Future<List<OpenConnection>> findStranded() {
        if (openConnections().isEmpty()) {
            return Future.succeededFuture(List.of());
        }
        return Link.resolveAll(vertx, probe.host()).compose(answers -> {
            List<OpenConnection> outdated = openConnections().stream()
                    .filter(connection -> !answers.contains(connection.peer()))
                    .toList();
            if (outdated.isEmpty()) {
                return Future.succeededFuture(List.of());
            }
            String marker = UUID.randomUUID().toString();
            return probe.withMarker(marker, () -> withoutMarker(marker, outdated));
        });
    }

    private List<OpenConnection> openConnections() {
        return connections.stream()
                .flatMap(connection ->
                        connection.peer().get().map(peer -> new OpenConnection(peer, connection)).stream())
                .toList();
    }

    private Future<List<OpenConnection>> withoutMarker(String marker, List<OpenConnection> outdated) {
        Context context = vertx.getOrCreateContext();
        Future<List<OpenConnection>> found = Future.all(outdated.stream()
                        .map(open -> open.connection().seesMarker().apply(marker))
                        .toList())
                .map(seen -> IntStream.range(0, outdated.size())
                        .filter(index -> !seen.<Boolean>resultAt(index))
                        .mapToObj(outdated::get)
                        .toList());
        // The connections of the local socket reply on a different Vert.x instance.
        return Future.fromCompletionStage(found.toCompletionStage(), context);
    }
}
