package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.TcpConnection;
import io.github.indexercoordinator.guard.TcpTable;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records a command's database connections at each renewal, because the guard may kill it while the node is frozen, and
 * before the node signals it. Does nothing without a database. Used from the job's context.
 */
public final class RunConnections {
    private static final Logger LOG = LoggerFactory.getLogger(RunConnections.class);

    private final Optional<DatabaseSessions> database;
    private final Timers timers;
    private final TcpTable table = new TcpTable(Path.of("/proc"));
    private final Set<TcpConnection> recorded = ConcurrentHashMap.newKeySet();

    RunConnections(Optional<DatabaseSessions> database, Timers timers) {
        this.database = database;
        this.timers = timers;
    }

    /** Records the command's current connections in the background. */
    void record(GuardedProcess command) {
        database.ifPresent(sessions -> scan(command, sessions)
                .onFailure(cause -> LOG.debug("cannot read the connections of a command", cause)));
    }

    private Future<Void> scan(GuardedProcess command, DatabaseSessions sessions) {
        return command.connections().map(found -> {
            found.stream()
                    .filter(connection -> sessions.isDatabase(connection.remote()))
                    .forEach(recorded::add);
            return null;
        });
    }

    /** Completes, on any thread, when the connections are recorded or that has taken too long. Never fails. */
    Future<Void> recordBeforeInterrupt(GuardedProcess command, Duration timeout) {
        if (database.isEmpty()) {
            return Future.succeededFuture();
        }
        Promise<Void> done = Promise.promise();
        timers.after(timeout, done::tryComplete);
        try {
            scan(command, database.get()).onComplete(scanned -> done.tryComplete());
        } catch (RuntimeException | Error noThread) {
            done.tryComplete(); // stopping the command matters more
        }
        return done.future();
    }

    /** Kills the database sessions that the exited command left behind; empty if there can be none. */
    Optional<Future<Boolean>> killSessions(Duration deadline) {
        Set<InetSocketAddress> orphaned = recorded.isEmpty() ? Set.of() : orphanedAddresses();
        return orphaned.isEmpty() ? Optional.empty() : database.map(sessions -> sessions.kill(orphaned, deadline));
    }

    /** A connection that is still open belongs to another process, which has reused the port. */
    private Set<InetSocketAddress> orphanedAddresses() {
        Set<TcpConnection> open = table.all();
        return recorded.stream()
                .filter(connection -> !open.contains(connection))
                .map(TcpConnection::local)
                .collect(Collectors.toSet());
    }
}
