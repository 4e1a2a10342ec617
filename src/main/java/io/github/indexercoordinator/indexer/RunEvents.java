package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.QueueReason;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.LockTerms;
import io.github.indexercoordinator.trigger.Trigger;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Creates the events about one job's runs and triggers. Immutable. */
public final class RunEvents implements LockTerms.EventFactory {
    private final String indexer;
    private final List<String> locks;
    private final Duration ttl;
    private final EventJson json;
    private final InstantSource wallClock;
    private final Optional<String> slot;

    /**
     * Creates the factory for one job.
     *
     * @param locks the locks that each run holds, starting with the job's own lock
     */
    public RunEvents(List<String> locks, Duration ttl, EventJson json, InstantSource wallClock) {
        this(locks, ttl, json, wallClock, Optional.empty());
    }

    /** @param slot the slot of an {@code exec --slot} */
    RunEvents(List<String> locks, Duration ttl, EventJson json, InstantSource wallClock, Optional<String> slot) {
        this.slot = slot;
        this.indexer = locks.get(0);
        this.locks = List.copyOf(locks);
        this.ttl = ttl;
        this.json = json;
        this.wallClock = wallClock;
    }

    /**
     * Creates the {@code lock-won} event of a run.
     *
     * @param stores the names of the lock stores that hold the lock
     */
    public CoordinatorEvent started(LastRun run, List<String> stores) {
        CoordinatorEvent.LockWon won = run.startEvent(now(), ttl, locks, stores);
        return new CoordinatorEvent.LockWon(
                indexer, won.at(), won.run().inSlot(slot), won.reason(), ttl, won.previous());
    }

    /** Creates the {@code released} event of a run that was not cancelled. */
    public CoordinatorEvent.Released released(
            LastRun run,
            List<String> stores,
            RunOutcome outcome,
            Optional<RunResult> result,
            Duration worked,
            Duration held,
            Optional<String> outputTail,
            boolean killedChildren) {
        return released(run, run, stores, outcome, result, worked, held, outputTail, killedChildren);
    }

    /**
     * Creates the {@code released} event of a run.
     *
     * @param newest the job's newest known run, which shows whether an operator has cancelled this one
     * @param worked how long the run's commands ran
     * @param held how long the lock was held
     */
    CoordinatorEvent.Released released(
            LastRun run,
            LastRun newest,
            List<String> stores,
            RunOutcome outcome,
            Optional<RunResult> result,
            Duration worked,
            Duration held,
            Optional<String> outputTail,
            boolean killedChildren) {
        return new CoordinatorEvent.Released(
                indexer,
                now(),
                run.identity(locks, stores).inSlot(slot),
                outcome.neverStarted() ? RunOutcome.INTERRUPTED : outcome,
                detail(outcome, result, newest.revokerOf(run)),
                result.map(RunResult::repaired).orElse(List.of()),
                result.map(RunResult::exitCode),
                worked,
                held,
                outputTail,
                killedChildren,
                Optional.empty(),
                /* abandoned= */ false,
                List.of());
    }

    private static Optional<String> detail(RunOutcome outcome, Optional<RunResult> result, Optional<String> revoker) {
        if (outcome.equals(RunOutcome.FAILED) || outcome.deferred()) {
            return result.flatMap(RunResult::detail);
        }
        return revoker.filter(name -> outcome.equals(RunOutcome.LOCK_LOST))
                .map(name -> CoordinatorEvent.Released.REVOKED_BY + name);
    }

    CoordinatorEvent renewed(LastRun run, List<String> stores, Duration left) {
        return new CoordinatorEvent.Heartbeat(indexer, now(), run.identity(locks, stores), left);
    }

    CoordinatorEvent lost(LastRun run, List<String> stores, Lease.Loss how) {
        return new CoordinatorEvent.LockLost(indexer, now(), run.identity(locks, stores), label(how));
    }

    CoordinatorEvent skipped(Trigger trigger, SkipReason reason, Optional<Holder> holder, Optional<Duration> waited) {
        return new CoordinatorEvent.Skipped(
                indexer,
                now(),
                trigger.id(),
                trigger.source(),
                reason,
                holder.flatMap(Holder::node),
                holder.map(Holder::ownerToken),
                holder.flatMap(Holder::expiresIn),
                holder.map(Holder::store),
                holder.flatMap(Holder::runningFor),
                waited,
                Optional.empty());
    }

    /** Creates the event for a trigger, or a call of {@code exec --slot}, that a pause has dropped. */
    CoordinatorEvent.Skipped dropped(Optional<String> id, String source, Ledger ledger) {
        return new CoordinatorEvent.Skipped(
                indexer,
                now(),
                id,
                source,
                SkipReason.PAUSED,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(DroppedTrigger.cause(ledger)));
    }

    /** @param since the trigger stays pending until a run with at least this fencing token has completed */
    CoordinatorEvent queued(
            Trigger trigger, QueueReason reason, long since, Optional<Holder> holder, Optional<Duration> remaining) {
        return new CoordinatorEvent.Queued(
                indexer,
                now(),
                trigger.id(),
                trigger.source(),
                reason,
                since,
                holder.flatMap(Holder::node),
                holder.map(Holder::ownerToken),
                remaining,
                holder.map(Holder::store));
    }

    /** The time until a restarted Redis grants these locks. */
    Optional<Duration> restartWaitIn(LockStores stores) {
        return stores.restartWaitLeft(ttl);
    }

    @Override
    public LockEvent lockWon(LastRun run, List<String> stores) {
        return announcement(run, started(run, stores), false);
    }

    @Override
    public LockEvent neverStarted(LastRun run) {
        CoordinatorEvent event = released(
                run,
                List.of(),
                RunOutcome.INTERRUPTED,
                Optional.empty(),
                Duration.ZERO,
                Duration.ZERO,
                Optional.empty(),
                /* killedChildren= */ false);
        return announcement(run, event, true);
    }

    /** Wraps a run's event so that a lock store can publish it in the write that releases the lock. */
    public LockEvent announcement(LastRun run, CoordinatorEvent event) {
        return announcement(run, event, false);
    }

    private LockEvent announcement(LastRun run, CoordinatorEvent event, boolean onlyAfterLockWon) {
        PublishedEvent published = new PublishedEvent(json.node(), event, json.write(event));
        return new LockEvent(
                run.ownerToken(),
                indexer,
                event.name(),
                published.json().encode(),
                onlyAfterLockWon,
                Optional.of(published));
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private Instant now() {
        return wallClock.instant().truncatedTo(ChronoUnit.MILLIS);
    }
}
