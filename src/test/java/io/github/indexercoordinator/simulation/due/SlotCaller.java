package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;
import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.indexer.Exec;
import io.github.indexercoordinator.indexer.WorkHost;
import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.trigger.TriggerSlot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One {@code exec --slot} process. Like the real command, it repeats its request while it has to wait. */
final class SlotCaller implements Exec.Workload {
    /** The slot ids differ from those of a schedule, so each slot is a separate due run. */
    private static final TriggerSlot SLOT = new TriggerSlot(Duration.ofSeconds(30));

    /** How long a call without {@code --wait} waits for a lock. */
    static final long DEFAULT_WAIT = 60 * MINUTE;

    private final History history;
    private final World world;
    private final String job;
    private final Host host;
    private final WorkHost workHost;
    private final LedgerMemory memory = new LedgerMemory();
    private final SlotCall call;
    private final long calledAt;
    private final long givesUpAt;
    private final long graceEndsAt;
    private final long length;
    private final Work.Outcome outcome;
    private boolean waiting;
    private boolean isLate;
    /** The time since which the stores have responded to every attempt. */
    private long answeredSince = Work.NEVER;

    private @Nullable Work work;

    SlotCaller(History history, Host host, String job, long wait, long length, Work.Outcome outcome) {
        this.history = history;
        this.job = job;
        world = history.world;
        this.host = host;
        this.length = length;
        this.outcome = outcome;
        LockStores stores = history.stores.lockStores(host, Connection.Role.LOCKS);
        workHost = new WorkHost(stores, Optional.empty(), host, host.clock(), world.random, host.context());
        call = new SlotCall(
                SLOT.id(host.wallClock().instant()), host.clock().now().plus(BootClock.STEP), "");
        calledAt = world.now();
        history.dueRuns.calling(job, call.slotId());
        givesUpAt = calledAt + wait;
        // An explicit --wait has no grace period.
        Duration grace =
                Timetable.graceOfCall(history.settings(job), host.wallClock().instant());
        graceEndsAt = wait != DEFAULT_WAIT ? calledAt : calledAt + grace.toMillis() * MS;
    }

    void run() {
        world.trace("CALL %s of %s", call.slotId(), job);
        attempt();
    }

    private void attempt() {
        long upFor = answeredSince == Work.NEVER ? 0 : world.now() - answeredSince;
        SlotCall next = isLate ? call.late(Duration.ofMillis(upFor / MS)) : call;
        Exec.Order order = Exec.Order.ofSlot(history.configuration(), job, next);
        Exec exec = new Exec(order, workHost, memory, host.wallClock(), host::newToken, this);
        history.execs.put(host, exec);
        exec.run().onSuccess(this::onResult);
    }

    private void onResult(Exec.Result result) {
        world.trace("  CALL %s of %s: %s", call.slotId(), job, result);
        boolean isDown = result.equals(new Exec.Result.Unanswered(Optional.empty()));
        boolean isInGrace = isDown && !waiting && world.now() < graceEndsAt;
        isLate |= isInGrace;
        answeredSince = isDown ? Work.NEVER : Math.min(answeredSince, world.now());
        if (result instanceof Exec.Result.SlotRefused refused) {
            history.facts.count("slot call: " + refused.kind());
            if (!waiting && refused.kind() != Decision.Kind.SETTLED) {
                history.dueRuns.called(job, call.slotId(), refused.kind());
            }
            waiting = refused.kind() == Decision.Kind.WAITS;
        } else if (result instanceof Exec.Result.Unanswered unanswered) {
            waiting |= unanswered.reason().isPresent();
        } else if (work != null) {
            waiting = false;
            history.slotRunReleased(work, result);
        }
        if (isInGrace || result instanceof Exec.Result.AwaitsOtherServers || (waiting && world.now() < givesUpAt)) {
            host.after(Math.min(10 * SECOND, 500 * MS + (world.now() - calledAt) / 10), this::attempt);
        } else {
            if (isDown && history.couldUseRedisAlone(host, calledAt)) {
                history.facts.fault("call refused although Redis was up", call);
            }
            host.exit();
        }
    }

    @Override
    public void leaseLost(Lease.Loss how) {
        history.exclusion.leaseLost(requireNonNull(work).token);
    }

    @Override
    public GuardedProcess start(LastRun run, GuardTerm first) {
        history.facts.count("slot call: GRANTED");
        if (isLate) {
            history.facts.count("late slot call: GRANTED");
        }
        history.pauses.started(job, host);
        Work started = new Work(
                world,
                Work.Kind.EXEC_OF_ONE_JOB,
                List.of(job),
                history.exclusion.locksOf(job),
                host,
                run.ownerToken(),
                first);
        started.slotId = call.slotId();
        history.started(started);
        started.endAfter(length, outcome);
        work = started;
        return started;
    }
}
