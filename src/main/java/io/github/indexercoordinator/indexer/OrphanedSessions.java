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
 * Kills the database sessions of a run's exited processes, and decides whether the sessions are confirmed to have
 * ended. A recorded TCP connection must first be <em>identified</em>, that is, matched to its session. The caller
 * decides how long to keep trying. Use it from the context of its {@link WorkHost}.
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

    /** A session that was running table maintenance, according to the database's last response. */
    private Optional<Session> inMaintenance = Optional.empty();

    private Set<Session> refused = Set.of();
    private Optional<String> whyUnidentifiable = Optional.empty();

    OrphanedSessions(WorkHost host, RunConnections connections) {
        this.host = host;
        this.connections = connections;
        database = host.database().orElseThrow();
        // A connection may be identified concurrently. Copying in this order puts it in at least one of the two sets.
        unidentified = new HashSet<>(connections.unidentified());
        sessions = new HashSet<>(connections.sessions());
    }

    /**
     * Makes one attempt to identify and kill the sessions. Returns whether the database responded to a kill request.
     * Never fails.
     */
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
        if (found.isPresent() || !connections.wereCutOff()) {
            found.ifPresent(sessions::addAll);
            unidentified.clear();
        } else if (refused.containsAll(sessions)) {
            // Until the known sessions are killed, one of them may be the cause of the doubt.
            whyUnidentifiable = Optional.of(DatabaseSessions.UNIDENTIFIABLE);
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

    /** Schedules background attempts to kill the remaining sessions, unless further attempts are known to be futile. */
    void killLater(String job, String runId) {
        if (!knownOnesAreGone() && whyFutile().isEmpty()) {
            database.killLater(new Leftovers(job, runId, Set.copyOf(sessions), Set.copyOf(unidentified)));
        }
    }

    /** Whether all statements of the processes are confirmed to have ended. */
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

    /**
     * Returns why further attempts cannot confirm that the statements have ended. Empty if they have ended, or if a
     * session can still be identified, killed or waited for.
     */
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
