package io.github.indexercoordinator.indexer;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Grant;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockObservation;
import io.github.indexercoordinator.lock.LockStores.Member;
import io.github.indexercoordinator.lock.LockTerms;
import io.github.indexercoordinator.lock.LockWaiter;
import io.github.indexercoordinator.lock.Race;
import io.github.indexercoordinator.lock.RaceOutcome;
import io.github.indexercoordinator.lock.Reservation;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.lock.SlotRun;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for locks on behalf of {@code exec} or a socket client, and then runs the caller's work as {@link LeasedWork}.
 * It does not count as a run of the job: triggers that arrive meanwhile stay pending. Single use, on the host's context.
 */
public final class Exec implements Lease.Listener {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    // The lock stays idle until the request that is next in line notices the release, so that request polls faster.
    private static final Duration MIN_FAST_POLL = Duration.ofMillis(2);
    private static final Duration MAX_FAST_POLL = Duration.ofMillis(200);

    private final Order order;
    private final WorkHost host;
    private final LedgerMemory memory;
    private final InstantSource wallClock;
    private final Workload workload;
    private final RunEvents events;
    private final LockTerms lockTerms;
    private final LockWaiter waiter;
    private final Race race;
    private final Optional<DeploymentReservation> reservation;
    private final Promise<Result> result = Promise.promise();
    private @Nullable LeasedWork work;
    private boolean slotRun;
    private boolean leaseLost;
    private boolean cancelled;
    private boolean racing;
    private Duration deadline = Duration.ZERO;
    private Duration lastResponse = Duration.ZERO;
    private Duration refreshReservationAt = Duration.ZERO;
    private Duration fastPoll = MIN_FAST_POLL;

    /**
     * A request for locks.
     *
     * @param patience how long to wait for them
     * @param silence how long to keep waiting while the lock stores are down
     * @param resumes whether to continue the run that an earlier process started under the first token
     * @param slot present for {@code exec --slot}
     */
    public record Order(
            LockTarget target,
            Duration patience,
            Duration silence,
            RunInfo info,
            boolean resumes,
            Optional<Slot> slot) {
        /** As long as a trigger waits for the lock stores. */
        private static final Duration SLOT_STORE_PATIENCE = Duration.ofSeconds(2);

        public Order(LockTarget target, Duration patience, Duration silence, RunInfo info, boolean resumes) {
            this(target, patience, silence, info, resumes, Optional.empty());
        }

        /**
         * One try of an {@code exec --slot}. It does not wait for the locks: many calls can pile up, so each repeats its
         * request instead, and holds no connection in between.
         */
        public static Order ofSlot(Configuration configuration, String job, SlotCall call) {
            Slot slot = new Slot(
                    call,
                    Reservation.yieldedToBy(
                            requireNonNull(configuration.indexers().get(job))));
            return new Order(
                    LockTarget.of(configuration, List.of(job)),
                    SLOT_STORE_PATIENCE,
                    SLOT_STORE_PATIENCE,
                    RunInfo.exec(configuration.node()),
                    /* resumes= */ false,
                    Optional.of(slot));
        }
    }

    /** A call of {@code exec --slot}, and the locks that hold it back as they would hold back the job's run. */
    public record Slot(SlotCall call, List<String> yieldsTo) {}

    /** What runs under the locks. */
    public interface Workload {
        /** Starts the work, or attaches to it if the order resumes a run. */
        GuardedProcess start(LastRun run, GuardTerm first) throws CommandStartException;

        /** Reports the run's {@code lock-won} or {@code released} event, whether or not a lock store publishes it. */
        default void happened(CoordinatorEvent event) {}

        /** Reports who has the locks, each time that they are refused and the wait continues. */
        default void waiting(List<Holder> holders) {}

        /** Whether the work has reported how it ended. A socket client that disconnects has not. */
        default boolean hasResult() {
            return true;
        }

        /** Reports that the locks were granted by the other stores only. */
        default void storeMissing(String store, List<String> others) {}

        /** Reports that the lease is lost, just before the work is stopped. */
        default void leaseLost(Lease.Loss how) {}

        /** Reports that all of the work's processes have exited, before the locks are released. */
        default void exited(Ending ending) {}

        /** Reports that the stores were down for too long to record how the work ended. */
        default void resultNotStored() {}

        /** Reports that the command of an {@code exec --slot} is about to start. */
        default void slotRunStarted() {}

        /** Reports the outcome of an {@code exec --slot}, also of one that was resumed. */
        default void slotRunEnded(boolean succeeded) {}
    }

    /** How the request ended. */
    public sealed interface Result {
        /** The work has ended and the locks are released. */
        record Ended(int exitCode, boolean leaseLost) implements Result {}

        /** Another holder still had a lock when the wait ended. */
        record Held(Holder holder) implements Result {}

        /** Too few lock stores can grant a lock. There is a reason if they are up but recovering. */
        record Unanswered(Optional<String> reason) implements Result {}

        /** An {@code exec --slot} did not start, for the reason that {@link SlotCall#decide} has given. */
        record SlotRefused(Decision.Kind kind, Optional<Holder> holder) implements Result {}

        /** The wait was cancelled. */
        record GivenUp() implements Result {}
    }

    /** @param memory what this process knows about the primary lock from earlier requests */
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
                order.target().named(), terms.ttl(), new EventJson(order.info().node()), wallClock);
        // A deployment does not hold the locks of the jobs that were added after its start.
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
        waiter = new LockWaiter(host.stores(), terms.ttl());
        Race.Rule rule = (ledger, triggers, observed, token) -> decide(ledger, observed, token);
        race = new Race(lockTerms, host.stores(), memory, rule, tokens, host.timers(), host.clock(), host.random());
        reservation = order.info().kind() == RunKind.DEPLOYMENT
                ? Optional.of(new DeploymentReservation(host, tokens.get(), terms.ttl()))
                : Optional.empty();
    }

    private Decision.Answer decide(Ledger ledger, LockObservation locks, String token) {
        RunInfo info = order.info().withStart(locks.clockMicros() / 1000);
        if (order.slot().isPresent()) {
            SlotCall call = order.slot().get().call();
            return order.resumes() ? call.resume(ledger, locks, token) : call.decide(ledger, locks, info, token);
        }
        return order.resumes() ? Decision.resume(ledger, locks, token) : waiter.decide(ledger, locks, info, token);
    }

    /**
     * Waits for the locks, runs the work and releases them. Fails with {@link CommandStartException} if the work could
     * not be started. After any other failure the work may still be running, and the locks are left to expire.
     */
    public Future<Result> run() {
        lastResponse = host.clock().now();
        deadline = lastResponse.plus(order.patience());
        acquire();
        return result.future().eventually(this::endReservation);
    }

    private Future<Void> endReservation() {
        return reservation.map(DeploymentReservation::stop).orElseGet(Future::succeededFuture);
    }

    /** Stops waiting for the locks. Does nothing once they are granted. */
    public void cancel() {
        if (work == null && !cancelled && !result.future().isComplete()) {
            cancelled = true;
            if (!racing) {
                giveUp(new Result.GivenUp());
            }
        }
    }

    /** Sends a signal, such as {@code INT}, to the work. Before the grant, cancels the wait. */
    public void signal(String name) {
        if (work == null) {
            cancel();
        } else {
            work.signal(name);
        }
    }

    /** Renews without waiting for the next heartbeat, because a store has reconnected and may have lost the locks. */
    public void renewNow() {
        if (work != null) {
            work.renewNow();
        }
    }

    private void acquire() {
        if (cancelled) {
            return;
        }
        racing = true;
        Future<RaceOutcome> raced = order.resumes() ? race.resume() : race.run(List::of, () -> false);
        raced.onSuccess(outcome -> {
            racing = false;
            if (outcome instanceof RaceOutcome.Granted granted) {
                begin(granted.grant());
            } else if (cancelled) {
                giveUp(new Result.GivenUp());
            } else if (outcome instanceof RaceOutcome.Refused refused) {
                refused(refused);
            } else if (outcome instanceof RaceOutcome.Recovering) {
                lastResponse = host.clock().now();
                unanswered(Optional.of(race.recoveryReason()));
            } else {
                unanswered(Optional.empty());
            }
        });
    }

    private void unanswered(Optional<String> reason) {
        Duration left = timeUntil(shorter(deadline, lastResponse.plus(order.silence())));
        if (left.isZero()) {
            giveUp(new Result.Unanswered(reason));
        } else {
            retryIn(shorter(slowPoll(), left));
        }
    }

    private void refused(RaceOutcome.Refused outcome) {
        lastResponse = host.clock().now();
        Duration left = timeUntil(deadline);
        if (order.slot().isPresent() && !order.resumes()) {
            result.tryComplete(new Result.SlotRefused(outcome.answer().kind(), blocker(outcome)));
        } else if (waiter.yielding()) {
            retryIn(nextFastPoll()); // even past the deadline, because a lock without a holder is never refused
        } else if (left.isZero()) {
            giveUp(outcome.holder()
                    .<Result>map(Result.Held::new)
                    .orElseGet(() -> new Result.Unanswered(Optional.empty())));
        } else if (order.resumes() || outcome.holder().isEmpty()) {
            retryIn(shorter(slowPoll(), left));
        } else {
            Duration latest =
                    shorter(deadline, lastResponse.plus(outcome.blockedFor()).plusMillis(1));
            reservation
                    .map(DeploymentReservation::start)
                    .orElseGet(Future::succeededFuture)
                    .andThen(reserved -> workload.waiting(outcome.holders()))
                    .compose(reserved -> isNextInLine(outcome.holder().get(), left))
                    .onSuccess(next -> retryIn(shorter(next ? nextFastPoll() : slowPoll(), timeUntil(latest))));
        }
    }

    /** A deployment also holds the job's own lock, but only its own lock shows what it is. */
    private static Optional<Holder> blocker(RaceOutcome.Refused outcome) {
        return outcome.holders().stream()
                .filter(holder -> holder.name().equals(Deployment.LOCK))
                .findFirst()
                .or(outcome::holder);
    }

    private Future<Boolean> isNextInLine(Holder holder, Duration patience) {
        Duration now = host.clock().now();
        if (now.compareTo(refreshReservationAt) < 0) {
            return Future.succeededFuture(true);
        }
        return waiter.reserve(order.target().ledgersOf(holder.name()), patience).map(reserved -> {
            if (reserved) {
                refreshReservationAt = now.plus(LockWaiter.RESERVATION_TTL.dividedBy(2));
            } else {
                fastPoll = MIN_FAST_POLL;
            }
            return reserved;
        });
    }

    private Duration nextFastPoll() {
        fastPoll = shorter(fastPoll.multipliedBy(2), MAX_FAST_POLL);
        return fastPoll;
    }

    /** Jitter keeps waiters from polling in step. */
    private Duration slowPoll() {
        return Duration.ofMillis(
                (long) (POLL_INTERVAL.toMillis() * (0.75 + host.random().nextDouble() / 2)));
    }

    private void retryIn(Duration delay) {
        host.timers().after(delay, this::acquire);
    }

    private void giveUp(Result why) {
        // After a failed resume, the work may run until its lease ends. Only its cancellation shows that it is over.
        Future<Void> freed = order.resumes() && !cancelled ? Future.succeededFuture() : race.close();
        freed.onSuccess(free -> result.tryComplete(why));
    }

    private void begin(Grant grant) {
        LastRun run = grant.run();
        LeasedWork leased =
                new LeasedWork(lockTerms, grant, memory, order.target().terms().killGrace(), host, this);
        work = leased;
        slotRun = SlotRun.is(memory.ledger(), run.fence());
        leased.startRenewing();
        workload.happened(events.begun(run, leased.stores()));
        var unused = endReservation();
        if (cancelled) {
            release(leased, run.neverStarted(wallClock.millis()), Optional.empty(), Duration.ZERO)
                    .onSuccess(free -> result.tryComplete(new Result.GivenUp()));
            return;
        }
        List<String> stores = leased.stores();
        host.stores().members().stream()
                .map(Member::name)
                .filter(store -> !stores.contains(store))
                .forEach(store -> workload.storeMissing(store, stores));
        if (slotRun && !order.resumes()) {
            workload.slotRunStarted();
        }
        Duration begun = host.clock().now().minus(workedBeforeResume(run));
        leased.launch(first -> workload.start(run, first)).onComplete(ending -> {
            if (ending.succeeded()) {
                ended(leased, run, ending.result(), host.clock().now().minus(begun));
            } else if (ending.cause() instanceof CommandStartException) {
                release(leased, endOf(run, RunOutcome.FAILED), Optional.empty(), Duration.ZERO)
                        .onSuccess(free -> result.tryFail(ending.cause()));
            } else {
                result.tryFail(ending.cause());
            }
        });
    }

    private Duration workedBeforeResume(LastRun run) {
        long millis = wallClock.millis() - run.info().startedAtMillis();
        return Duration.ofMillis(order.resumes() ? Math.max(0, millis) : 0);
    }

    private void ended(LeasedWork leased, LastRun run, Ending ending, Duration worked) {
        workload.exited(ending);
        boolean stopped = leaseLost || !ending.byItself();
        RunResult own = order.info().kind() == RunKind.EXEC
                ? RunResult.of(ending.exitCode(), order.target().successCodes())
                : RunResult.of(ending.exitCode());
        RunOutcome byExitCode = own.succeeded() ? RunOutcome.SUCCEEDED : RunOutcome.FAILED;
        RunOutcome ownOutcome = workload.hasResult() ? byExitCode : RunOutcome.INTERRUPTED;
        Optional<RunResult> exit = Optional.of(own).filter(code -> workload.hasResult());
        LastRun over = !stopped && ownOutcome.equals(RunOutcome.FAILED)
                ? run.execFailed(ending.exitCode(), wallClock.millis())
                : endOf(run, stopped ? RunOutcome.LOCK_LOST : ownOutcome);
        release(leased, over, exit, worked).onSuccess(free -> {
            if (!leased.isResultStored()) {
                workload.resultNotStored();
            }
            result.tryComplete(new Result.Ended(ending.exitCode(), stopped));
        });
    }

    private LastRun endOf(LastRun run, RunOutcome outcome) {
        return run.execEnded(outcome, wallClock.millis());
    }

    private Future<Boolean> release(LeasedWork leased, LastRun over, Optional<RunResult> exit, Duration worked) {
        return leased.finish().compose(safe -> {
            RunOutcome outcome = over.info().outcome();
            CoordinatorEvent event = events.released(
                    over, leased.stores(), outcome, exit, worked, worked, Optional.empty(), leased.killedChildren());
            workload.happened(event);
            if (!slotRun || over.info().neverStarted()) {
                return leased.release(over, ledger -> ledger.ended(over, false), events.announcement(over, event));
            }
            workload.slotRunEnded(outcome.succeeded());
            Settlement settlement =
                    Settlement.ofSlotRun(over, outcome, order.target().dependents());
            return leased.release(over, settlement.change(), events.announcement(over, event));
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

    private Duration timeUntil(Duration moment) {
        Duration left = moment.minus(host.clock().now());
        return left.isNegative() ? Duration.ZERO : left;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
