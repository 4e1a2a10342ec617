package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunKind;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * A slot of a job's schedule that has waited for the lock stores. It is decided as of its own time, because other nodes
 * and operators may have reached the stores meanwhile.
 *
 * @param at when the slot came, by the stores' clock
 */
record LateSlot(Instant at) {
    /** How much earlier than this node another one may have started the same slot. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(2);

    /** Empty for any other trigger, and for a slot that is on time. */
    static Optional<LateSlot> of(TriggerRequest trigger, LockObservation locks) {
        Instant now = Instant.EPOCH.plus(locks.clockMicros(), ChronoUnit.MICROS);
        return trigger.slotAt()
                .filter(slotAt -> trigger.isLateSlot(locks.readAt()))
                .map(slotAt -> new LateSlot(now.minus(locks.readAt().minus(slotAt))));
    }

    /** Whether a start or a {@code cancel} has followed the slot. A run of only a part of the work does not count. */
    boolean isSupersededIn(Ledger ledger) {
        if (!PartialRuns.isWhole(ledger, ledger.last().info().request())) {
            return !Cancellation.lastTime(ledger).isBefore(at);
        }
        return !DroppedTrigger.settledUntil(ledger).isBefore(at);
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

    /** The earliest start, in µs, of a run for this slot. A store may have lost that run, which its node restores. */
    long earliestRunMicros(LockObservation locks) {
        return Math.min(at.minus(CLOCK_TOLERANCE).toEpochMilli() * 1000, locks.earliestClockMicros());
    }
}
