package io.github.indexercoordinator.indexer;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import io.github.indexercoordinator.guard.UnprovenEndException;
import io.github.indexercoordinator.lock.CapturedFailure;
import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Grant;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockStores.Member;
import io.github.indexercoordinator.lock.LockTerms;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.Reservation;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.lock.SlotRun;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs work under locks for the {@code exec} command or for a client of the local socket. {@link ExecAcquisition} waits
 * for the locks, and {@link Execution} runs the work and releases them. Triggers that arrive meanwhile stay pending,
 * because the work is not a run of the job's own command.
 *
 * <p>An instance serves one request, on the context of its {@link WorkHost}.
 */
public final class Exec {
    private static final Logger LOG = LoggerFactory.getLogger(Exec.class);

    private final Order order;
    private final WorkHost host;
    private final LedgerMemory memory;
    private final InstantSource wallClock;
    private final Workload workload;
    private final RunEvents events;
    private final LockTerms lockTerms;
    private final ExecAcquisition acquisition;

    private @Nullable Execution execution;

    /**
     * A request for locks.
     *
     * @param waitTimeout how long to wait for the locks
     * @param outageTimeout how long to keep waiting while the lock stores are down
     * @param resumes whether to continue a run that an earlier process started. The {@code tokens} supplier of the
     *     {@link Exec} must then return that run's owner token first.
     * @param slot present for {@code exec --slot}
     */
    public record Order(
            LockTarget target,
            Duration waitTimeout,
            Duration outageTimeout,
            RunInfo info,
            boolean resumes,
            Optional<Slot> slot) {
        /** How long one attempt of an {@code exec --slot} waits for the lock stores. A trigger waits equally long. */
        private static final Duration SLOT_STORE_TIMEOUT = Duration.ofSeconds(2);

        public Order(LockTarget target, Duration waitTimeout, Duration outageTimeout, RunInfo info, boolean resumes) {
            this(target, waitTimeout, outageTimeout, info, resumes, Optional.empty());
        }

        /** The id of the slot of an {@code exec --slot}. A resumed call no longer knows it. */
        Optional<String> slotId() {
            return slot.map(called -> called.call().slotId()).filter(id -> !id.isEmpty());
        }

        /**
         * Creates the request for one attempt of an {@code exec --slot}. The attempt does not wait for the locks,
         * because many calls can pile up. Each caller repeats its request instead, and holds no connection in between.
         */
        public static Order ofSlot(Configuration configuration, String job, SlotCall call) {
            Slot slot = new Slot(
                    call,
                    Reservation.yieldedToBy(
                            requireNonNull(configuration.indexers().get(job))));
            return new Order(
                    LockTarget.of(configuration, List.of(job)),
                    SLOT_STORE_TIMEOUT,
                    SLOT_STORE_TIMEOUT,
                    RunInfo.exec(configuration.node()),
                    /* resumes= */ false,
                    Optional.of(slot));
        }
    }

    /**
     * A call of {@code exec --slot}.
     *
     * @param yieldsTo the locks that delay the call while they are held, as they would delay a run of the job
     */
    public record Slot(SlotCall call, List<String> yieldsTo) {}

    /** What runs under the locks. */
    public interface Workload {
        /**
         * Starts the work, or attaches to it if the order resumes a run.
         *
         * @param first the work's deadlines until the lease is first renewed
         */
        GuardedProcess start(LastRun run, GuardTerm first) throws CommandStartException;

        /** Reports the run's {@code lock-won} or {@code released} event, whether or not a lock store publishes it. */
        default void onRunEvent(CoordinatorEvent event) {}

        /** Reports that a pause has dropped an {@code exec --slot}. No lock store publishes this event. */
        default void dropped(CoordinatorEvent.Skipped event) {}

        /** Reports the current holders after each refused attempt, if the wait continues. */
        default void waiting(List<Holder> holders) {}

        /** Reports, about once a second, that the request waits for a restarted Redis to grant locks. */
        default void delayed(String reason) {}

        /** Whether the work has reported its result. False for a socket client that disconnected without doing so. */
        default boolean hasResult() {
            return true;
        }

        /** Whether the work has ended without starting, because its grant arrived too late. */
        default boolean neverStarted() {
            return false;
        }

        /** Reports that {@code store} is unavailable, so that the locks are held only in {@code others}. */
        default void storeMissing(String store, List<String> others) {}

        /** Reports that the lease is lost, just before the work is stopped. */
        default void leaseLost(Lease.Loss how) {}

        /** Reports that all of the work's processes have exited, before the locks are released. */
        default void exited(Ending ending) {}

        /** The work's output, if it is captured. */
        default Optional<ExecOutput> output() {
            return Optional.empty();
        }

        /**
         * Stores the output of completed work. Called before the result is stored, while the lease is still renewed.
         * Never fails.
         */
        default Future<?> storeOutput(CoordinatorEvent.Released end) {
            return Future.succeededFuture();
        }

        /** Reports that the event for the run's start or end was not published on a Redis server. */
        default void eventNotPublished() {}

        /** Reports that the stores were down for too long to record how the work ended. */
        default void resultNotStored() {}

        /** Reports that the command of an {@code exec --slot} is about to start. */
        default void slotRunStarted() {}

        /** Reports the outcome of an {@code exec --slot}, also of one that was resumed. */
        default void slotRunEnded(boolean succeeded) {}
    }

    /** How the request ended. */
    public sealed interface Result {
        /** The work has ended, and the locks are released or left to expire. */
        record Ended(int exitCode, boolean leaseLost) implements Result {}

        /** Another holder still had a lock when the wait ended. */
        record Held(Holder holder) implements Result {}

        /**
         * Too few lock stores were available to grant a lock. The reason is present if a store responds, but MySQL is
         * missing or earlier holders must first get time to restore their locks.
         */
        record Unanswered(Optional<String> reason) implements Result {}

        /** An {@code exec --slot} did not start. The kind is the decision of {@link SlotCall#decide}. */
        record SlotRefused(Decision.Kind kind, Optional<Holder> holder) implements Result {
            /**
             * Whether the lock is held by a run that has made this call, directly or not. Such a call can never run.
             *
             * @param callingRuns the run ids in the environments of the caller and its ancestors
             */
            public boolean isBlockedBy(Collection<String> callingRuns) {
                return holder.map(held -> OwnerToken.runId(held.ownerToken()))
                        .filter(callingRuns::contains)
                        .isPresent();
            }
        }

        /**
         * An {@code exec --slot} has waited through a store outage. The stores are back, but other servers
         * {@linkplain SlotCall#awaitsOtherServers must first get time} to restore their locks and results.
         */
        record AwaitsOtherServers() implements Result {}

        /** The wait was cancelled, or the grant was not used. */
        record GivenUp() implements Result {}
    }

    /**
     * Creates a request that has not started; see {@link #run}.
     *
     * @param memory what this process knows from earlier requests about the ledger of the
     *     {@linkplain LockTarget#primary first lock}
     */
    public Exec(
            Order order,
            WorkHost host,
            LedgerMemory memory,
            InstantSource wallClock,
            Supplier<String> tokens,
            Workload workload) {
        this.order = order;
        this.host = host;
        this.memory = memory;
        this.wallClock = wallClock;
        this.workload = workload;
        List<String> locks = order.target().locks();
        LockTarget.LeaseTerms terms = order.target().terms();
        events = new RunEvents(
                order.target().named(), terms.ttl(), new EventJson(order.info().node()), wallClock, order.slotId());
        // An exec also waits for the deployment lock, because a deployment does not hold the locks of jobs that were
        // added after it started.
        boolean yields = !order.resumes()
                && Set.of(RunKind.EXEC, RunKind.MULTI_EXEC)
                        .contains(order.info().kind());
        lockTerms = new LockTerms(
                locks,
                order.slot().map(Slot::yieldsTo).orElse(yields ? List.of(Deployment.LOCK) : List.of()),
                terms.ttl(),
                terms.heartbeat(),
                GuardTerm.stoppingTime(terms.killGrace()),
                /* waitsForExternalLocks= */ true,
                /* requiredStore= */ Optional.empty(),
                events);
        acquisition = new ExecAcquisition(order, lockTerms, host, memory, tokens, workload);
    }

    /**
     * Waits for the locks, runs the work and releases them. Fails with {@link CommandStartException} if the work could
     * not be started, and with {@link UnprovenEndException} if it may still be running.
     */
    public Future<Result> run() {
        return acquisition
                .start()
                .compose(grant -> grant.map(this::execute).orElseGet(this::refused))
                .recover(cause -> fail(cause).transform(handled -> Future.failedFuture(cause)))
                .eventually(acquisition::endReservation);
    }

    private Future<Result> refused() {
        Result refusal = acquisition.refusal();
        if (refusal instanceof Result.SlotRefused refused && refused.kind() == Decision.Kind.PAUSED) {
            workload.dropped(events.dropped(order.slotId(), RunKind.EXEC.source(), memory.ledger()));
        }
        return Future.succeededFuture(refusal);
    }

    private Future<Result> execute(Grant grant) {
        Execution granted = new Execution(grant);
        execution = granted;
        granted.begin();
        if (!grant.lockWonPublished()) {
            workload.eventNotPublished();
        }
        var unused = acquisition.endReservation();
        return acquisition.isCancelled() ? granted.releaseUnused() : granted.runWork();
    }

    /**
     * Cleans up after any failure: work that cannot start, processes whose exit cannot be confirmed, or an exception in
     * any step.
     */
    private Future<Void> fail(Throwable cause) {
        Execution granted = execution;
        if (granted != null) {
            return granted.work.abort(cause, () -> granted.releaseAfter(cause));
        }
        LogLine.at(LOG, Level.ERROR)
                .addKeyValue("indexer", order.target().primary())
                .setCause(cause)
                .log("internal error while waiting for the locks; please report it");
        return acquisition.freePartialLocks();
    }

    /** Stops waiting for the locks. Does nothing once they are granted. */
    public void cancel() {
        acquisition.cancel();
    }

    /**
     * Sends a signal, such as {@code INT}, to the work. If this request is waiting for the locks, or for the work's
     * leftover database statements, the call ends that wait instead.
     */
    public void signal(String name) {
        if (execution == null) {
            cancel();
        } else if (!abandonStatements()) {
            execution.work.signal(name);
        }
    }

    /**
     * Stops waiting for the database statements of work that has exited. The result is stored, and the locks are left
     * to expire.
     *
     * @return whether the wait for statements had begun; if not, the call has no effect
     */
    public boolean abandonStatements() {
        if (execution == null || !execution.work.hasStatementWait()) {
            return false;
        }
        execution.work.abandonStatements();
        return true;
    }

    /** Renews without waiting for the next heartbeat, because a store has gone down or has reconnected. */
    public void renewNow() {
        if (execution != null) {
            execution.work.renewNow();
        }
    }

    /** The second half of an {@link Exec}: runs the work under the granted locks, and releases them. */
    private final class Execution implements Lease.Listener {
        private final LastRun run;
        private final LeasedWork work;
        private final boolean slotRun;

        private @Nullable Ending ending;
        private Optional<RunResult> exit = Optional.empty();
        private Duration worked = Duration.ZERO;
        private boolean leaseLost;

        /**
         * Stores the result and releases the locks. Set once the result is decided, so that a repeated release cannot
         * report a different result.
         */
        private @Nullable Supplier<Future<Boolean>> storeResult;

        Execution(Grant grant) {
            run = grant.run();
            work = new LeasedWork(
                    lockTerms, grant, memory, order.target().terms().killGrace(), host, this);
            slotRun = SlotRun.is(memory.ledger(), run.fence());
        }

        void begin() {
            if (order.resumes()) {
                work.markRunning();
            }
            work.startRenewing();
            workload.onRunEvent(events.started(run, work.stores()));
        }

        Future<Result> runWork() {
            List<String> stores = work.stores();
            host.stores().members().stream()
                    .map(Member::name)
                    .filter(store -> !stores.contains(store))
                    .forEach(store -> workload.storeMissing(store, stores));
            if (order.resumes()) {
                worked = Duration.ofMillis(
                        Math.max(0, wallClock.millis() - run.info().startedAtMillis()));
            } else if (slotRun) {
                workload.slotRunStarted();
            }
            Duration startedAt = host.clock().now().minus(worked);
            return work.launch(first -> workload.start(run, first)).compose(reported -> {
                worked = host.clock().now().minus(startedAt);
                ending = reported;
                return exited(reported);
            });
        }

        private Future<Result> exited(Ending ending) {
            if (workload.neverStarted()) {
                return releaseUnused();
            }
            workload.exited(ending);
            boolean stopped = wasStopped(ending);
            int exitCode = exitCode(ending);
            LastRun ended = conclude(ending);
            Future<?> stored = stopped || workload.output().isEmpty()
                    ? Future.succeededFuture()
                    : host.onContext(workload.storeOutput(releasedEvent(ended)));
            return stored.compose(done -> release(ended)).map(released -> {
                if (!work.isResultStored()) {
                    workload.resultNotStored();
                }
                return new Result.Ended(exitCode, stopped);
            });
        }

        Future<Result> releaseUnused() {
            return release(run.neverStarted(wallClock.millis())).map(new Result.GivenUp());
        }

        private boolean wasStopped(Ending ending) {
            return leaseLost || !ending.byItself();
        }

        private List<Integer> successCodes() {
            return order.info().kind() == RunKind.EXEC ? order.target().successCodes() : List.of(0);
        }

        private int exitCode(Ending ending) {
            RunResult own = resultOf(ending);
            if (own.exitCode() != ending.exitCode()) {
                return own.exitCode();
            }
            return KilledWork.exitCode(ending, successCodes(), order.target().waitForChildren());
        }

        /** The result of the command itself, whatever happened to its child processes. */
        private RunResult resultOf(Ending ending) {
            RunResult ofCommand = RunResult.of(ending.exitCode(), successCodes());
            boolean outputLost = workload.output().filter(ExecOutput::isLost).isPresent();
            return ofCommand.succeeded() && outputLost ? ExecOutput.LOST : ofCommand;
        }

        /** Saves the exit code for the release, and returns the run with its outcome. */
        private LastRun conclude(Ending ending) {
            RunResult own = resultOf(ending);
            exit = Optional.of(own).filter(code -> workload.hasResult());
            if (wasStopped(ending)) {
                return endedAs(RunOutcome.LOCK_LOST);
            }
            if (exit.isEmpty()) {
                return endedAs(RunOutcome.INTERRUPTED);
            }
            Optional<KilledWork> killed = work.killedWork();
            if (!own.succeeded()) {
                String kill =
                        killed.map(programs -> " and " + programs.description()).orElse("");
                return run.execFailed("exit code " + own.exitCode() + kill, wallClock.millis());
            }
            if (killed.isPresent() && KilledWork.isFailure(order.target().waitForChildren())) {
                exit = exit.map(killed.get()::fail);
                return run.execFailed(killed.get().description(), wallClock.millis());
            }
            return endedAs(RunOutcome.SUCCEEDED);
        }

        /**
         * Releases the locks after a failure. An {@code Error} is a fault of this JVM, so it does not mark the work as
         * failed.
         */
        Future<?> releaseAfter(Throwable cause) {
            if (storeResult != null) {
                return storeResult.get();
            }
            if (leaseLost) {
                return release(endedAs(RunOutcome.LOCK_LOST));
            }
            if (cause instanceof Error) {
                return release(ending == null ? endedAs(RunOutcome.INTERRUPTED) : conclude(ending));
            }
            return release(endedAs(RunOutcome.FAILED));
        }

        private LastRun endedAs(RunOutcome outcome) {
            return run.execEnded(outcome, wallClock.millis());
        }

        private CoordinatorEvent.Released releasedEvent(LastRun ended) {
            RunOutcome outcome = ended.info().outcome();
            Optional<String> tail = workload.output()
                    .filter(output -> !outcome.succeeded())
                    .map(ExecOutput::eventTail)
                    .filter(text -> !text.isEmpty());
            return events.released(
                    ended,
                    memory.ledger().last(),
                    work.stores(),
                    outcome,
                    exit,
                    worked,
                    worked,
                    tail,
                    work.killedChildren());
        }

        private UnaryOperator<Ledger> withCapturedFailure(UnaryOperator<Ledger> change, LastRun ended) {
            Optional<ExecOutput> output = workload.output();
            if (output.isEmpty()
                    || exit.isEmpty()
                    || !ended.info().countsAsResult()
                    || !ended.info().outcome().failedOrTimedOut()) {
                return change;
            }
            String text = output.get().lastLines().text();
            return ledger -> CapturedFailure.record(change.apply(ledger), ended, text);
        }

        private UnaryOperator<Ledger> recordEnd(LastRun ended) {
            if (!slotRun) {
                return ledger -> ledger.ended(ended, /* completed= */ false);
            }
            if (ended.info().neverStarted()) {
                return ledger -> SlotRun.withdraw(ledger, ended);
            }
            return Settlement.ofSlotRun(
                            ended, ended.info().outcome(), order.target().dependents())
                    .change();
        }

        private Future<Boolean> release(LastRun ended) {
            return work.finish().compose(safe -> {
                RunOutcome outcome = ended.info().outcome();
                CoordinatorEvent event = releasedEvent(ended);
                boolean ranSlot = slotRun && !ended.info().neverStarted();
                UnaryOperator<Ledger> change = recordEnd(ended);
                storeResult = () -> work.release(
                                ended, worked, withCapturedFailure(change, ended), events.announcement(ended, event))
                        .andThen(published -> {
                            if (published.failed() || !published.result()) {
                                workload.eventNotPublished();
                            }
                        });
                workload.onRunEvent(event);
                if (ranSlot) {
                    workload.slotRunEnded(outcome.succeeded());
                }
                return storeResult.get();
            });
        }

        @Override
        public void renewed(Duration until) {
            // Only job runs publish heartbeat events.
        }

        @Override
        public void lost(Lease.Loss how) {
            leaseLost = true;
            workload.leaseLost(how);
        }
    }
}
