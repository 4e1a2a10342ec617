package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.Timetable;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Detects when the slots of one schedule become due, by a wall clock that may jump. Each slot is reported at most once,
 * unless the clock is set back to before it. Not thread-safe.
 */
final class SlotWatch {
    /**
     * A slot that is detected this late counts as missed, because the operator would not expect a run long after its
     * scheduled time.
     */
    static final Duration MAX_LATENESS = Duration.ofMinutes(1);

    private final Timetable schedule;
    private Instant due;
    private Instant lastPoll;

    /** Watches for slots after {@code from}. A slot at exactly that time is not reported. */
    SlotWatch(Timetable schedule, Instant from) {
        this.schedule = schedule;
        due = schedule.next(from);
        lastPoll = from;
    }

    /** The result of a poll that found at least one slot. */
    sealed interface Observation {
        /** A slot is due. If several became due since the last poll, this is the newest. */
        record Due(Instant slot) implements Observation {}

        /** All slots from {@code first} on were detected too late to run. */
        record Missed(Instant first) implements Observation {}
    }

    /** Checks the schedule at the given time. Empty if no slot has become due since the previous call. */
    Optional<Observation> poll(Instant now) {
        Instant slot = due;
        boolean setBack = now.isBefore(lastPoll);
        lastPoll = now;
        if (setBack || !now.isBefore(due)) {
            due = schedule.next(now);
        }
        if (now.isBefore(slot)) {
            return Optional.empty();
        }
        return Optional.of(
                lastBefore(now).<Observation>map(Observation.Due::new).orElseGet(() -> new Observation.Missed(slot)));
    }

    private Optional<Instant> lastBefore(Instant now) {
        Instant last = null;
        for (Instant slot = schedule.next(now.minus(MAX_LATENESS)); !slot.isAfter(now); slot = schedule.next(slot)) {
            last = slot;
        }
        return Optional.ofNullable(last);
    }
}
