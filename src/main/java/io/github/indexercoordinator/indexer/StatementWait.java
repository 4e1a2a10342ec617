package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.MaintenanceWait;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Kills the database sessions of a run whose processes have exited, and waits until they are gone, the lease has ended
 * or an operator has freed the lock. The lease is renewed only while the database's last response shows a session in
 * table maintenance, because killing that session could damage the table.
 *
 * <p>Statements are left running if they cannot be identified or killed, if they may outlast the lease, or if this JVM
 * must exit. The wait then ends at once, so that the run's result is stored, and the locks are left to expire. However
 * the wait ends, attempts to kill the remaining sessions continue in the background unless they are known to be futile.
 * Use it from the context of its {@link WorkHost}.
 */
final class StatementWait {
    private static final Logger LOG = LoggerFactory.getLogger(StatementWait.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** Used for long waits, such as for table maintenance, which can take hours. */
    private static final Duration SLOW_POLL_INTERVAL = Duration.ofMillis(500);

    private static final String EXITING = "its holder is exiting before its statements have ended";

    private final WorkHost host;
    private final Lease lease;
    private final String lock;
    private final LastRun run;
    private final OrphanedSessions sessions;
    private final Promise<Void> done = Promise.promise();

    private boolean attempted;
    private boolean abandoned;
    private boolean maintenanceLogged;
    private boolean renewalEnded;
    private Duration nextLockCheck;

    /** @param lease the run's lease, whose renewals must already be stopped */
    StatementWait(WorkHost host, Lease lease, String lock, LastRun run, RunConnections connections) {
        this.host = host;
        this.lease = lease;
        this.lock = lock;
        this.run = run;
        sessions = new OrphanedSessions(host, connections);
        nextLockCheck = host.clock().now().plus(SLOW_POLL_INTERVAL);
    }

    /**
     * Starts the wait, and completes when {@link Lease#release} may be called. Makes one attempt to kill the sessions
     * even if the lease has ended. Never fails.
     */
    Future<Void> start() {
        poll();
        return done.future().andThen(ended -> sessions.killLater(lock, run.id()));
    }

    boolean haveStatementsEnded() {
        return sessions.haveEnded();
    }

    /** Reports that the lease is lost. The sessions are still killed, but the lease is not renewed again. */
    void leaseLost() {
        renewalEnded = true;
        lease.stop();
    }

    /** Stops waiting for the remaining statements, but not before the first attempt to kill them. */
    void abandon() {
        abandoned = true;
        if (attempted) {
            leaveStatements(EXITING);
        }
    }

    private void poll() {
        sessions.kill()
                .andThen(answered -> {
                    if (Boolean.TRUE.equals(answered.result())) {
                        renewDuringMaintenance();
                    }
                })
                .compose(killed -> wasFreed())
                .onComplete(freed -> pollAgainOrEnd(Boolean.TRUE.equals(freed.result())));
    }

    private void renewDuringMaintenance() {
        Optional<Session> inMaintenance = sessions.inMaintenance();
        if (inMaintenance.isEmpty() || renewalEnded) {
            lease.stop();
            return;
        }
        long session = inMaintenance.get().id();
        if (!maintenanceLogged) {
            maintenanceLogged = true;
            describe(LogLine.at(LOG, Level.WARN))
                    .addKeyValue("session", session)
                    .log("waiting for the stopped run's table maintenance, because killing it could damage the table;"
                            + " release --force --now ends the wait");
        }
        lease.resume(ledger -> MaintenanceWait.record(ledger, run, session));
    }

    private Future<Boolean> wasFreed() {
        Duration now = host.clock().now();
        if (sessions.knownOnesAreGone() || now.compareTo(nextLockCheck) < 0) {
            return Future.succeededFuture(false);
        }
        nextLockCheck = now.plus(SLOW_POLL_INTERVAL);
        return host.onContext(new LockOperations(host.stores()).status(lock)).map(this::wasFreed);
    }

    /**
     * Whether an operator has freed the run's lock. A revocation raises the fencing token, which distinguishes it from
     * a store that has lost the lock.
     */
    private boolean wasFreed(LockStatus status) {
        return status.storeErrors().isEmpty()
                && status.ledger().fence() > run.fence()
                && status.holders().values().stream()
                        .flatMap(Optional::stream)
                        .noneMatch(
                                holder -> OwnerToken.runId(holder.ownerToken()).equals(run.id()));
    }

    private void pollAgainOrEnd(boolean freed) {
        attempted = true;
        boolean expired = host.clock().now().compareTo(lease.validUntil()) >= 0;
        Optional<String> whyFutile = sessions.whyFutile();
        if (sessions.haveEnded()) {
            end();
        } else if (whyFutile.isPresent()) {
            leaveStatements(whyFutile.get());
        } else if (expired || freed) {
            describe(LogLine.at(LOG, Level.ERROR))
                    .log("the command's statements may still be running in the database; its lock "
                            + (expired ? "has expired" : "was freed"));
            end();
        } else if (abandoned) {
            leaveStatements(EXITING);
        } else {
            boolean slow =
                    sessions.areUnidentifiable() || sessions.inMaintenance().isPresent();
            host.timers().after(slow ? SLOW_POLL_INTERVAL : POLL_INTERVAL, this::poll);
            if (lease.isAboutToEnd() && (sessions.inMaintenance().isEmpty() || renewalEnded)) {
                leaveStatements("its statements may outlast the lease");
            }
        }
    }

    private void end() {
        lease.stop();
        done.tryComplete();
    }

    private void leaveStatements(String reason) {
        if (!done.future().isComplete()) {
            describe(LogLine.at(LOG, Level.WARN)).log("the stopped run keeps its lock until it expires: " + reason);
            renewalEnded = true;
            lease.letExpire();
            done.complete();
        }
    }

    private LoggingEventBuilder describe(LoggingEventBuilder event) {
        return event.addKeyValue("indexer", lock).addKeyValue("run", run.id());
    }
}
