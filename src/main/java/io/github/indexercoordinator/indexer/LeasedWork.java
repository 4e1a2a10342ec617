package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import io.github.indexercoordinator.guard.HandlerProcess;
import io.github.indexercoordinator.guard.UnprovenEndException;
import io.github.indexercoordinator.lock.Grant;
import io.github.indexercoordinator.lock.KilledChildren;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockTerms;
import io.github.indexercoordinator.lock.MeasuredDuration;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.RunInfo;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Keeps work under a lease from the grant of its locks until their release, for job runs, {@code exec} and clients of
 * the local socket. It renews the lease, passes each new deadline to the running process, and stops the process when
 * the lease is lost.
 *
 * <p>The locks are released only after all processes have exited and their database statements have ended. A statement
 * can outlive a process that was <em>cut off</em>, that is, stopped or killed before it could wait for the reply. If
 * the end of either cannot be confirmed, the lease is left to expire.
 *
 * <p>Not thread-safe: use it from the context of its {@link WorkHost}.
 */
final class LeasedWork implements Lease.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(LeasedWork.class);

    /**
     * How long the scan of a process's database connections may delay a signal. If the scan takes longer, the signal is
     * sent anyway, and the locks are left to expire.
     */
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(2);
    /** The shorter limit that applies after the lease is lost, when stopping the process is more urgent. */
    private static final Duration SCAN_TIMEOUT_WITHOUT_LEASE = Duration.ofMillis(500);

    private static final Duration ROLLBACK_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration ROLLBACK_POLL_INTERVAL = Duration.ofMillis(200);

    private final LockTerms lockTerms;
    private final LastRun run;
    private final Duration killGrace;
    private final WorkHost host;
    private final Lease.Listener owner;
    private final Lease lease;
    private final RunConnections connections;
    private @Nullable GuardedProcess process;
    private @Nullable StatementWait statementWait;
    private Duration scanTimeoutBeforeStop = SCAN_TIMEOUT;
    private Duration recordedAt;
    private boolean mayBeRunning;
    private boolean released;
    private boolean stopping;
    private boolean lossReported;
    private Optional<KilledWork> killedWork = Optional.empty();
    private boolean killedChildren;
    private boolean mayHaveLeftStatements;
    private boolean mustExit;
    private boolean usesDatabaseSocket;

    /** Whether the last process was cut off; see the class comment. */
    private boolean cutOff;

    /** Starts a process with the given deadlines, which each renewal of the lease extends. */
    @FunctionalInterface
    interface Starter {
        GuardedProcess start(GuardTerm first) throws CommandStartException;
    }

    /** @param owner is notified of renewals and of the loss of the lease */
    LeasedWork(
            LockTerms lockTerms,
            Grant grant,
            LedgerMemory memory,
            Duration killGrace,
            WorkHost host,
            Lease.Listener owner) {
        this.lockTerms = lockTerms;
        this.killGrace = killGrace;
        this.host = host;
        this.owner = owner;
        run = grant.run();
        lease = new Lease(lockTerms, grant, host.stores(), memory, host.timers(), host.clock(), host.random(), this);
        connections = new RunConnections(host.database(), host.timers());
        recordedAt = host.clock().now();
    }

    void startRenewing() {
        lease.start();
    }

    /** Renews without waiting for the next heartbeat, because a store may have lost the locks. */
    void renewNow() {
        lease.renewNow();
    }

    /** Applies a change to the job's ledger with the next heartbeat. */
    void amend(UnaryOperator<Ledger> change) {
        lease.amend(change);
    }

    Duration remaining() {
        return lease.validUntil().minus(host.clock().now());
    }

    List<String> stores() {
        return lease.heldIn();
    }

    boolean killedChildren() {
        return killedChildren;
    }

    /** The child processes that were killed after any of the commands, except by a stop. */
    Optional<KilledWork> killedWork() {
        return killedWork;
    }

    /**
     * Declares that the processes connect to the database through a Unix socket. The node cannot see such sessions, so
     * finding none does not prove that no statement is running.
     */
    void expectDatabaseSocket() {
        usesDatabaseSocket = true;
    }

    /** Declares that the work is already running, before {@link #launch} attaches to it. */
    void markRunning() {
        mayBeRunning = true;
    }

    /**
     * Runs one process, and completes when it and all of its children have exited. Fails with {@link
     * CommandStartException} if nothing was started. After any other failure, call {@link #abort}.
     */
    Future<Ending> launch(Starter starter) {
        mayBeRunning = true;
        return host.onContext(start(starter)).andThen(ending -> {
            process = null;
            mayBeRunning = ending.failed() && !(ending.cause() instanceof CommandStartException);
            if (ending.succeeded()) {
                exited(ending.result());
            }
        });
    }

    private Future<Ending> start(Starter starter) {
        try {
            GuardedProcess started = starter.start(GuardTerm.of(lease.validUntil(), killGrace));
            process = started;
            host.onContext(started.aboutToKillChildren())
                    .onComplete(warning -> interrupt(SCAN_TIMEOUT, GuardedProcess::killChildren));
            return started.ended();
        } catch (CommandStartException notStarted) {
            return Future.failedFuture(notStarted);
        } catch (RuntimeException | Error unexpected) {
            // Out of threads or memory, for example. A process may exist, and nothing would report its exit.
            describe(LogLine.at(LOG, Level.ERROR))
                    .setCause(unexpected)
                    .log("unexpected error while starting the command");
            return Future.failedFuture(new UnprovenEndException("cannot start the command: " + unexpected));
        }
    }

    private void exited(Ending ending) {
        killedChildren |= ending.killedChildren();
        KilledWork.of(ending)
                .ifPresent(killed ->
                        killedWork = Optional.of(killedWork.orElse(killed).plus(killed)));
        mayHaveLeftStatements |=
                !ending.byItself() || ending.killedChildren() || ending.exitCode() > RunResult.SIGNAL_EXIT_BASE;
        if (usesDatabaseSocket && ending.killedChildren()) {
            connections.markCutOffOverSocket();
        }
        cutOff = false;
        if (!ending.byItself() || RunResult.of(ending.exitCode()).signal().isPresent()) {
            markCutOff();
        }
        if (!ending.byItself() && !stopping && remaining().compareTo(lockTerms.stopTime()) <= 0) {
            lost(Lease.Loss.EXPIRED); // This JVM was paused, so the guard noticed the expiry first.
        }
    }

    /** Declares that the last process may have been killed, even if its exit code does not show that. */
    void markCutOff() {
        cutOff = true;
        mayHaveLeftStatements = true;
        connections.markCutOff();
        if (usesDatabaseSocket) {
            connections.markCutOffOverSocket();
        }
    }

    /** Records the database connections of the running process, if there is one. */
    void recordConnections() {
        if (process != null) {
            recordedAt = host.clock().now();
            connections.record(process);
        }
    }

    /**
     * Kills the database statements of a process that was cut off, so that the run can start its next process. The
     * lease is renewed meanwhile. Returns whether the statements are confirmed to have ended; if not, {@link #finish}
     * tries again. Never fails.
     */
    Future<Boolean> endStatements() {
        if (!cutOff || connections.isEmpty()) {
            return Future.succeededFuture(true);
        }
        return endStatements(
                new OrphanedSessions(host, connections), host.clock().now().plus(ROLLBACK_TIMEOUT));
    }

    private Future<Boolean> endStatements(OrphanedSessions sessions, Duration deadline) {
        return sessions.kill().compose(answered -> {
            boolean decided = sessions.haveEnded() || sessions.whyFutile().isPresent();
            if (decided || stopping || host.clock().now().compareTo(deadline) >= 0) {
                return Future.succeededFuture(sessions.haveEnded());
            }
            return Future.<Void>future(due -> host.timers().after(ROLLBACK_POLL_INTERVAL, due::complete))
                    .compose(due -> endStatements(sessions, deadline));
        });
    }

    /** Stops the running process, if there is one. */
    void stop() {
        if (!stopping) {
            stopping = true;
            interrupt(scanTimeoutBeforeStop, GuardedProcess::stop);
        }
    }

    /**
     * Abandons a Java handler that is still running after {@code killGrace}. A command needs no such limit, because the
     * guard kills it by then.
     */
    void limitStopTime() {
        if (process instanceof HandlerProcess handler) {
            handler.abandonAfterGrace();
        }
    }

    /** Sends a signal, such as {@code INT}, to the running process, if there is one. */
    void signal(String name) {
        interrupt(SCAN_TIMEOUT, target -> target.signal(name));
    }

    private void interrupt(Duration scanTimeout, Consumer<GuardedProcess> action) {
        GuardedProcess target = process;
        if (target != null) {
            mayHaveLeftStatements = true;
            Future.succeededFuture()
                    .compose(now -> host.onContext(connections.recordBeforeInterrupt(target, scanTimeout)))
                    .andThen(recorded -> action.accept(target))
                    .onFailure(cause -> {
                        describe(LogLine.at(LOG, Level.ERROR))
                                .setCause(cause)
                                .log("cannot stop the command; its guard will when the lease ends");
                        lease.stop();
                    });
        }
    }

    /**
     * Stops renewing, and kills the statements that interrupted processes left in the database. Completes when {@link
     * #release} may be called, as {@link StatementWait} decides. Never fails.
     */
    Future<Void> finish() {
        lease.stop();
        if (!mayHaveLeftStatements || connections.isEmpty() || statementWait != null) {
            return Future.succeededFuture();
        }
        statementWait = new StatementWait(host, lease, lockTerms.names().get(0), run, connections);
        if (mustExit) {
            statementWait.abandon();
        }
        return statementWait.start();
    }

    boolean wasCutOff() {
        return cutOff;
    }

    /**
     * Whether the work is confirmed to have ended, and its lock still blocks the next run. Reads the stores, because an
     * operator may have freed the lock. Call it after {@link #finish}. Never fails.
     */
    Future<Boolean> hasEndedUnderLock() {
        if (mayBeRunning || (statementWait != null && !statementWait.haveStatementsEnded())) {
            return Future.succeededFuture(false);
        }
        return host.onContext(new LockOperations(host.stores())
                        .status(lockTerms.names().get(0)))
                .map(status -> isOnlyHolder(status) && !remaining().isNegative())
                .otherwise(false);
    }

    private boolean isOnlyHolder(LockStatus status) {
        return status.holder().isPresent()
                && status.holders().values().stream()
                        .flatMap(Optional::stream)
                        .allMatch(
                                holder -> OwnerToken.runId(holder.ownerToken()).equals(run.id()));
    }

    /** Whether {@link #finish} has had to wait for statements. */
    boolean hasStatementWait() {
        return statementWait != null;
    }

    /** Ends the current or a later wait for statements, because this JVM must exit. */
    void abandonStatements() {
        mustExit = true;
        if (statementWait != null) {
            statementWait.abandon();
        }
    }

    /** Records the result and releases the locks, as {@link Lease#release} does. Call it after {@link #finish}. */
    Future<Boolean> release(LastRun ended, Duration took, UnaryOperator<Ledger> recordResult, LockEvent event) {
        return lease.release(
                        ledger ->
                                MeasuredDuration.record(recordChildren(recordResult.apply(ledger), ended), ended, took),
                        event)
                .andThen(written -> released = written.succeeded());
    }

    /**
     * Gives up the locks after any step has failed. They are released only if no process can be running, and are
     * otherwise left to expire. Never fails.
     *
     * @param recordFailure calls {@link #finish} and {@link #release}. If it fails, it is called once more, and should
     *     then skip the steps that it has already tried.
     */
    Future<Void> abort(Throwable cause, Supplier<Future<?>> recordFailure) {
        if (!(cause instanceof CommandStartException || cause instanceof UnprovenEndException)) {
            describe(LogLine.at(LOG, Level.ERROR)).setCause(cause).log("internal error in the run; please report it");
        }
        if (mayBeRunning) {
            lease.letExpire(); // The guard stops the process before the lease ends.
            return Future.succeededFuture();
        }
        return tryToRelease(recordFailure)
                .recover(again -> tryToRelease(recordFailure))
                .recover(lasting -> {
                    if (!released) {
                        lease.letExpire();
                    }
                    return Future.succeededFuture();
                });
    }

    private Future<Void> tryToRelease(Supplier<Future<?>> recordFailure) {
        if (released) {
            return Future.succeededFuture();
        }
        return Future.succeededFuture()
                .<Void>compose(now -> recordFailure.get().mapEmpty())
                .andThen(tried -> {
                    if (tried.failed()) {
                        describe(LogLine.at(LOG, Level.ERROR))
                                .setCause(tried.cause())
                                .log("cannot report the run's failure");
                    }
                });
    }

    boolean isResultStored() {
        return lease.isResultStored();
    }

    /**
     * Records in the ledger whether the run left child processes that had to be killed. A failed run is ignored,
     * because its failure is already reported.
     */
    private Ledger recordChildren(Ledger ledger, LastRun ended) {
        RunInfo info = ended.info();
        if (!info.countsAsResult() || info.outcome().failedOrTimedOut()) {
            return ledger;
        }
        if (killedWork.isPresent()) {
            return KilledChildren.record(ledger, ended, killedWork.get().programs());
        }
        return info.outcome().succeeded() ? KilledChildren.clear(ledger, ended) : ledger;
    }

    @Override
    public Runnable renewing(String store) {
        if (isRecordOverdue()) {
            // Renewals are failing. When the lease ends, the guard may kill the process before its connections can be
            // recorded, so record them now.
            recordConnections();
        }
        return owner.renewing(store);
    }

    private boolean isRecordOverdue() {
        Duration limit = lockTerms.heartbeat().multipliedBy(3).dividedBy(2);
        return host.clock().now().minus(recordedAt).compareTo(limit) > 0;
    }

    @Override
    public void renewed(Duration until) {
        if (process != null) {
            process.extend(GuardTerm.of(until, killGrace));
        }
        recordConnections();
        owner.renewed(until);
    }

    @Override
    public void lost(Lease.Loss how) {
        if (statementWait != null) { // the run's outcome is already decided
            statementWait.leaseLost();
            return;
        }
        if (process instanceof HandlerProcess handler) {
            handler.leaseLost();
            lease.stop();
        }
        stopAfter(how);
    }

    /**
     * Whether revoked locks are still renewed. Neither a Java handler nor table maintenance can be killed, so only the
     * locks prevent an overlap with the next run.
     */
    @Override
    public boolean keepsRevokedLocks() {
        return process instanceof HandlerProcess || statementWait != null;
    }

    @Override
    public void revoked() {
        if (statementWait == null) {
            stopAfter(Lease.Loss.REVOKED);
        }
    }

    private void stopAfter(Lease.Loss how) {
        if (how != Lease.Loss.REVOKED) {
            scanTimeoutBeforeStop = SCAN_TIMEOUT_WITHOUT_LEASE;
        }
        try {
            if (!lossReported) {
                lossReported = true;
                owner.lost(how);
            }
        } finally {
            stop();
        }
    }

    private LoggingEventBuilder describe(LoggingEventBuilder event) {
        return event.addKeyValue("indexer", lockTerms.names().get(0)).addKeyValue("run", run.id());
    }
}
