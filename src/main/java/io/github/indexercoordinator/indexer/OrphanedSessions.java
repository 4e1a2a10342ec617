package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.guard.TcpConnection;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.store.link.DatabaseSessions.Leftovers;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Identifies and kills the database sessions of processes that have exited, and decides whether their end is confirmed.
 * The caller decides how long to keep trying. Use it from the host's context.
 */
final class OrphanedSessions {
    private static final String UNSCANNED = "its connections could not be read before it was stopped";
    private static final String HIDDEN =
            "this node cannot see statements that were sent through a Unix socket; run doctor for the remedy";
    private static final String REFUSED = "the MySQL user lacks the privileges to kill its statements";

    private final WorkHost host;
    private final DatabaseSessions database;
    private final RunConnections connections;
    private final Set<Session> sessions;
    private final Set<TcpConnection> unidentified;

    /** As of the database's last answer. */
    private Optional<Session> inMaintenance = Optional.empty();

    private Set<Session> refused = Set.of();
    private Optional<String> whyUnidentifiable = Optional.empty();

    OrphanedSessions(WorkHost host, RunConnections connections) {
        this.host = host;
        this.connections = connections;
        database = host.database().orElseThrow();
        // In this order, a connection that is being identified appears in at least one of the two.
        unidentified = new HashSet<>(connections.unidentified());
        sessions = new HashSet<>(connections.sessions());
    }

    /** Makes one attempt, and returns whether the database has answered a request to kill. Never fails. */
    Future<Boolean> kill() {
        return Future.succeededFuture()
                .compose(now -> identify())
                .compose(identified -> killIdentified())
                .otherwise(false);
    }

    private Future<?> identify() {
        if (unidentified.isEmpty() || whyUnidentifiable.isPresent()) {
            return Future.succeededFuture();
        }
        return host.onContext(database.identifyClosed(Set.copyOf(unidentified)))
                .andThen(found -> {
                    if (found.succeeded()) {
                        identified(found.result());
                    } else if (DatabaseSessions.isRefusal(found.cause())) {
                        whyUnidentifiable = Optional.of(REFUSED);
                    }
                })
                .otherwiseEmpty();
    }

    private void identified(Optional<Set<Session>> found) {
        if (found.isEmpty() && connections.wereCutOff()) {
            whyUnidentifiable = Optional.of(DatabaseSessions.UNIDENTIFIABLE);
        } else {
            found.ifPresent(sessions::addAll);
            unidentified.clear();
        }
    }

    private Future<Boolean> killIdentified() {
        if (sessions.isEmpty()) {
            return Future.succeededFuture(false);
        }
        return host.onContext(database.kill(Set.copyOf(sessions))).map(remaining -> {
            sessions.retainAll(remaining.sessions());
            refused = remaining.refused();
            inMaintenance = remaining.inMaintenance();
            return true;
        });
    }

    /** Leaves the remaining sessions to attempts in the background, unless the database has shown them to be futile. */
    void killLater(String job, String runId) {
        if (!knownOnesAreGone() && whyFutile().isEmpty()) {
            database.killLater(new Leftovers(job, runId, Set.copyOf(sessions), Set.copyOf(unidentified)));
        }
    }

    /** Whether no statement of the processes can be running. */
    boolean haveEnded() {
        return knownOnesAreGone() && whyFutile().isEmpty();
    }

    boolean knownOnesAreGone() {
        return sessions.isEmpty() && unidentified.isEmpty();
    }

    boolean areUnidentifiable() {
        return whyUnidentifiable.isPresent();
    }

    Optional<Session> inMaintenance() {
        return inMaintenance;
    }

    /** Why the end stays unconfirmed, once nothing is left to identify, to kill or to wait for. */
    Optional<String> whyFutile() {
        if (knownOnesAreGone() && connections.areHidden()) {
            return Optional.of(HIDDEN);
        }
        if (knownOnesAreGone()) {
            return connections.areIncomplete() ? Optional.of(UNSCANNED) : Optional.empty();
        }
        boolean futile = (unidentified.isEmpty() || areUnidentifiable())
                && refused.containsAll(sessions)
                && inMaintenance.isEmpty();
        return futile ? Optional.of(whyUnidentifiable.orElse(REFUSED)) : Optional.empty();
    }
}
