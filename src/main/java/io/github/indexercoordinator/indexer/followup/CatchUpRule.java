package io.github.indexercoordinator.indexer.followup;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.lock.FollowUp;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerSlot;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Implements {@code catchUp} for one job: triggers the newest slot of its schedule if no node handled that slot, for
 * example because all were down. Not thread-safe.
 */
final class CatchUpRule {
    /**
     * How long a slot is left to the regular schedule before it is caught up. Both use the same trigger id, so
     * triggering the slot twice is harmless.
     */
    private static final Duration GRACE = Duration.ofSeconds(3);

    private final Timetable schedule;
    private final Duration window;

    // The newest slot is cached, because evaluating a cron expression is too slow to repeat at every poll.
    private Optional<Instant> newestSlot = Optional.empty();
    private Instant cachedFrom = Instant.MIN;
    private Instant cachedUntil = Instant.MIN;

    private CatchUpRule(Timetable schedule, Duration window) {
        this.schedule = schedule;
        this.window = window;
    }

    /** Empty if the job does not catch up. */
    static Optional<CatchUpRule> of(IndexerSettings job) {
        Duration window = job.policy().catchUp();
        return Timetable.activeOf(job)
                .filter(schedule -> !window.isZero())
                .map(schedule -> new CatchUpRule(schedule, window));
    }

    /** Returns the baseline that the ledger should hold: the time before which no slot is caught up. */
    CatchUpBaseline baseline(Ledger ledger, Instant now) {
        return CatchUpBaseline.in(ledger).updatedFor(schedule, ledger.pause(), now);
    }

    Optional<Trigger> due(LockStatus job, Instant now) {
        Ledger ledger = job.ledger();
        return newestSlot(now)
                .filter(slot -> !slot.isAfter(now.minus(GRACE)) && !slot.isBefore(now.minus(window)))
                .filter(slot -> slot.isAfter(baseline(ledger, now).since()))
                .filter(slot -> slot.toEpochMilli() * 1000 > ledger.pause().untilMicros())
                .filter(slot -> ledger.wantOf(idOf(slot)).isEmpty())
                .filter(slot -> !SlotCall.hasTaken(ledger, idOf(slot)))
                .filter(slot -> FollowUp.catchUpOf(slot).neededIn(ledger))
                .map(slot -> Trigger.ofFollowUp(job.name(), idOf(slot), FollowUp.catchUpOf(slot)));
    }

    private String idOf(Instant slot) {
        return TriggerSlot.ofScheduled(slot, schedule);
    }

    private Optional<Instant> newestSlot(Instant now) {
        if (now.isBefore(cachedFrom) || !now.isBefore(cachedUntil)) {
            newestSlot = search(now);
            cachedFrom = now;
            cachedUntil = schedule.next(now);
        }
        return newestSlot;
    }

    /**
     * Finds the newest slot in the catch-up window. Uses binary search, because a schedule can only compute the next
     * slot, and the window may hold thousands.
     */
    private Optional<Instant> search(Instant now) {
        Instant found = schedule.next(now.minus(window));
        if (found.isAfter(now)) {
            return Optional.empty();
        }
        Instant limit = now;
        while (Duration.between(found, limit).toSeconds() > 0) {
            Instant middle = found.plus(Duration.between(found, limit).dividedBy(2));
            Instant next = schedule.next(middle);
            if (next.isAfter(now)) {
                limit = middle;
            } else {
                found = next;
            }
        }
        return Optional.of(found);
    }
}
