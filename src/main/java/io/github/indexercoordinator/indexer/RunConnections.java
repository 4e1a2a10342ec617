package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.TcpConnection;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.store.link.DatabaseSessions.Peer;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records a command's database connections, so that its statements can be killed after it has exited. A <em>scan</em>
 * lists the command's TCP connections, and <em>identification</em> finds their sessions in the database.
 *
 * <p>The connections are scanned before the node signals the command. They are also scanned at each renewal, because
 * the guard may kill the command while the node is frozen. Does nothing without a database. Used from the job's
 * context.
 */
public final class RunConnections {
    private static final Logger LOG = LoggerFactory.getLogger(RunConnections.class);
    /** Limits the memory of a long run that reconnects often. Open sessions do not count toward the limit. */
    private static final int MAX_EARLIER_SESSIONS = 1000;

    private final Optional<DatabaseSessions> database;
    private final Timers timers;
    private final Set<TcpConnection> unidentified = ConcurrentHashMap.newKeySet();
    /** The identified sessions, in the order in which they were last seen. The list is replaced on each change. */
    private volatile List<Session> sessions = List.of();

    /**
     * The connections that were last looked up in the database. A scan that finds the same ones does not repeat the
     * lookup.
     */
    private volatile Set<TcpConnection> lastExamined = Set.of();

    /** The connections of the last lookup that found a session for each. */
    private volatile Set<TcpConnection> lastIdentified = Set.of();

    private volatile boolean cutOff;
    private volatile boolean incomplete;
    private volatile boolean hidden;

    RunConnections(Optional<DatabaseSessions> database, Timers timers) {
        this.database = database;
        this.timers = timers;
    }

    /** Records the command's current connections in the background. */
    void record(GuardedProcess command) {
        database.ifPresent(server -> scan(command, server)
                .compose(found -> identifyIfChanged(found.open(), server))
                .onFailure(cause -> LOG.debug("cannot read the connections of a command", cause)));
    }

    /**
     * The result of a scan.
     *
     * @param open the connections to the database
     * @param complete whether all other connections are known not to lead to the database
     */
    private record Scan(Set<TcpConnection> open, boolean complete) {}

    private static Future<Scan> scan(GuardedProcess command, DatabaseSessions server) {
        return command.connections().map(found -> {
            Map<Peer, Set<TcpConnection>> byPeer = found.stream()
                    .collect(Collectors.groupingBy(
                            connection -> server.classify(connection.remote()), Collectors.toSet()));
            return new Scan(byPeer.getOrDefault(Peer.DATABASE, Set.of()), !byPeer.containsKey(Peer.UNKNOWN));
        });
    }

    private Future<?> identifyIfChanged(Set<TcpConnection> open, DatabaseSessions server) {
        if (open.isEmpty() || open.equals(lastExamined)) {
            return Future.succeededFuture();
        }
        return identify(open, server);
    }

    /**
     * Finds the database sessions of these connections by their ports. That works only while a connection is open,
     * because another client may use the same port later.
     */
    private Future<?> identify(Set<TcpConnection> open, DatabaseSessions server) {
        unidentified.addAll(open);
        return server.identify(open.stream().map(TcpConnection::local).collect(Collectors.toSet()))
                .map(found -> {
                    found.ifPresent(this::remember);
                    if (found.filter(all -> all.size() == open.size()).isPresent()) {
                        unidentified.removeAll(open);
                        lastIdentified = open;
                    }
                    lastExamined = open;
                    return found;
                });
    }

    private synchronized void remember(Set<Session> open) {
        List<Session> earlier =
                sessions.stream().filter(session -> !open.contains(session)).toList();
        int excess = Math.max(0, earlier.size() - MAX_EARLIER_SESSIONS);
        sessions = Stream.concat(earlier.stream().skip(excess), open.stream()).toList();
    }

    /**
     * Records and identifies the command's connections before it is signaled, because only an open connection
     * identifies a session that is running another account's routine. Completes on any thread, and never fails.
     *
     * @param timeout the limit for each scan, and for the lookup that a new connection needs
     */
    Future<Void> recordBeforeInterrupt(GuardedProcess command, Duration timeout) {
        if (database.isEmpty()) {
            return Future.succeededFuture();
        }
        DatabaseSessions server = database.get();
        return within(timeout, () -> scanBeforeInterrupt(command, server))
                .compose(found -> {
                    if (lastIdentified.containsAll(found.open())) {
                        return Future.succeededFuture(found);
                    }
                    // The command can open further connections during the lookup.
                    return within(timeout, () -> identify(found.open(), server))
                            .transform(done -> within(timeout, () -> scanBeforeInterrupt(command, server)));
                })
                .transform(last -> {
                    if (last.failed() || !last.result().complete()) {
                        incomplete = true;
                    }
                    return Future.succeededFuture();
                });
    }

    private <T> Future<T> within(Duration timeout, Supplier<Future<T>> step) {
        Promise<T> result = Promise.promise();
        timers.after(timeout, () -> result.tryFail("timed out"));
        try {
            step.get().onComplete(result::tryComplete, result::tryFail);
        } catch (RuntimeException | Error noThread) {
            result.tryFail(noThread); // The command must be stopped even without a scan.
        }
        return result.future();
    }

    private Future<Scan> scanBeforeInterrupt(GuardedProcess command, DatabaseSessions server) {
        return scan(command, server).map(found -> {
            if (!found.open().isEmpty()) {
                markCutOff();
            }
            if (!lastIdentified.containsAll(found.open())) {
                unidentified.addAll(found.open());
            }
            return found;
        });
    }

    /** Declares that the command was cut off, that is, stopped or killed before it could wait for its statements. */
    void markCutOff() {
        cutOff = true;
    }

    /** Declares that a process was cut off, and that its job is configured to connect through a Unix socket. */
    void markCutOffOverSocket() {
        // If a TCP connection was seen, the job's environment has selected TCP instead of the socket.
        if (database.isPresent() && unidentified.isEmpty() && sessions.isEmpty()) {
            hidden = true;
        }
    }

    /** Whether a process may have left a session on a Unix socket, which the node cannot see. */
    boolean areHidden() {
        return hidden;
    }

    /** Whether the command was stopped, or one of its processes was interrupted while the run was connected. */
    boolean wereCutOff() {
        return cutOff;
    }

    /** Whether a process was interrupted without a finished scan, so that it may have left unknown sessions. */
    boolean areIncomplete() {
        return incomplete;
    }

    /** Whether the command was never seen connected to the database, and no session can have been missed. */
    boolean isEmpty() {
        return unidentified.isEmpty() && sessions.isEmpty() && !incomplete && !hidden;
    }

    /** The sessions that were identified while their connections were open. */
    Set<Session> sessions() {
        return Set.copyOf(sessions);
    }

    /** The connections whose sessions may be missing from {@link #sessions}. */
    Set<TcpConnection> unidentified() {
        return Set.copyOf(unidentified);
    }
}
