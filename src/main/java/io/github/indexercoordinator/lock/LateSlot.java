package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunKind;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * A slot that has waited for the lock stores: a time of a job's schedule, or a call with {@code --slot}. It is decided
 * as of the time at which it was due, because other nodes and operators may have reached the stores meanwhile.
 *
 * <p>A slot of the schedule or of {@code trigger --slot} takes this path:
 * <ol>
 *   <li>{@code trigger.SchedulePoller} or {@code trigger.CallGrace} gives it a time and a grace period.
 *   <li>While the stores are down, {@code indexer.PendingTriggers} keeps the newest slot in memory. A caller repeats
 *       its call to learn the decision.
 *   <li>When the stores are up again, {@link Attempt} waits for the last run's result, if that is missing. For a call,
 *       it also waits for other nodes to restore lost trigger ids.
 *   <li>{@link Decision} drops the slot by the rules in this class, or else queues it.
 *   <li>{@link Reconnects} delays its run, so that another node can restore a run that the stores have lost.
 * </ol>
 *
 * <p>A call of {@code exec --slot} waits in its own process instead, and {@link SlotCall} applies these rules to it.
 *
 * @param at when the slot was due, by the stores' clock
 */
record LateSlot(Instant at) {
    /** How much earlier than this node another one may have started the same slot. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(2);

    /** The trigger's late slot; empty if the trigger is not a slot, or is on time. */
    static Optional<LateSlot> of(TriggerRequest trigger, LockObservation locks) {
        return trigger.slotAt()
                .filter(slotAt -> trigger.isLateSlot(locks.readAt()))
                .map(slotAt -> at(slotAt, locks));
    }

    /** The slot that was due at this time of the boot clock. */
    static LateSlot at(Duration slotAt, LockObservation locks) {
        Instant now = Instant.EPOCH.plus(locks.clockMicros(), ChronoUnit.MICROS);
        return new LateSlot(now.minus(locks.readAt().minus(slotAt)));
    }

    /**
     * Whether a run has started or a {@code cancel} was requested since the slot was due. A
     * {@linkplain PartialRuns partial run} does not count.
     */
    boolean isSupersededIn(Ledger ledger) {
        boolean isWhole = PartialRuns.isLastRunWhole(ledger);
        return isCancelledIn(ledger) || (isWhole && RunStats.of(ledger).startedAtMillis() >= at.toEpochMilli());
    }

    boolean isCancelledIn(Ledger ledger) {
        return !Cancellation.lastRequest(ledger).isBefore(at);
    }

    /**
     * Whether the job's last run, or an {@code exec} of this job alone, was in progress at the slot's time and has
     * completed.
     */
    boolean fellIntoCompletedWork(Ledger ledger) {
        RunStats last = RunStats.of(ledger);
        return last.startedAtMillis() <= at.toEpochMilli() && at.toEpochMilli() < last.completedAtMillis();
    }

    /** Whether the job's last run was in progress at the slot's time, and either still is or has completed. */
    boolean fellIntoLastRun(Ledger ledger, boolean running) {
        RunInfo last = ledger.last().info();
        if (last.kind() != RunKind.JOB || last.startedAtMillis() > at.toEpochMilli()) {
            return false;
        }
        return running || (last.outcome().completed() && last.endedAtMillis() > at.toEpochMilli());
    }

    boolean fellIntoPause(Ledger ledger) {
        return Suspensions.pausesIn(ledger).contains(at);
    }

    /**
     * The earliest time, in µs, at which a run for this slot can have started. A store may have lost that run, and its
     * node may still restore it.
     */
    long earliestRunMicros(LockObservation locks) {
        return Math.min(at.minus(CLOCK_TOLERANCE).toEpochMilli() * 1000, locks.earliestClockMicros());
    }
}
