package io.github.indexercoordinator.monitor.fleet.snapshot;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.lock.Cancellation;
import io.github.indexercoordinator.lock.DisabledMark;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.RunStats;
import io.github.indexercoordinator.lock.Suspensions;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * When a job's next run is expected.
 *
 * @param interval the expected time between two runs
 * @param grace how late the run may start
 */
public record DueTime(Instant at, Duration interval, Duration grace) {
    private static final Duration MAX_GRACE = Duration.ofMinutes(5);

    /** A crontab in local time runs an hour late when daylight saving time ends. */
    private static final Duration CLOCK_CHANGE = Duration.ofHours(1);

    /** The job is overdue after this time. */
    public Instant overdueAt() {
        return at.plus(grace);
    }

    /** Returns this due time with the grace period extended by the given periods, in which the job could not start. */
    public DueTime excusing(Suspensions periods) {
        return new DueTime(at, interval, Duration.between(at, periods.deadline(at, grace)));
    }

    /**
     * Computes when a job's next run is due. The time is counted from the latest of its last start, schedule change,
     * cancellation and enabling. Paused time is not counted. Empty if the job is disabled or expects no runs, if
     * {@code expectation} describes a different schedule, or if there is no time to count from.
     */
    public static Optional<DueTime> of(
            IndexerSettings job, RunStats runs, Ledger ledger, Optional<Expectation> expectation) {
        Optional<Instant> enabledSince = DisabledMark.enabledSince(job, ledger);
        if (enabledSince.isEmpty()
                || Expectation.cadenceOf(job).isEmpty()
                || expectation.filter(known -> !known.describes(job)).isPresent()) {
            return Optional.empty();
        }
        long configuredAt = expectation
                .filter(known -> known.changed() || runs.startedAtMillis() == 0)
                .map(known -> known.since().toEpochMilli())
                .orElse(0L);
        long from = Math.max(
                Math.max(runs.startedAtMillis(), configuredAt),
                Math.max(
                        Cancellation.lastTime(ledger).toEpochMilli(),
                        enabledSince.get().toEpochMilli()));
        if (from == 0) {
            return Optional.empty();
        }
        Suspensions pauses = Suspensions.pausesIn(ledger);
        DueTime due = after(Instant.ofEpochMilli(from), job, pauses);
        // Triggers that arrive during a run are skipped, so after a long run the count starts at its end.
        Instant ended = Instant.ofEpochMilli(runs.endedAtMillis());
        if (ended.isAfter(due.at)) {
            due = after(ended, job, pauses);
        }
        // A trigger that a pause has dropped is reported as a missed run, so the job is overdue only after the next
        // one.
        Optional<Instant> dropped = DroppedTrigger.outstanding(ledger);
        if (dropped.isPresent() && dropped.get().isBefore(due.overdueAt())) {
            DueTime next = after(pauses.deadline(dropped.get(), Duration.ofMillis(1)), job, pauses);
            due = next.overdueAt().isAfter(due.overdueAt()) ? next : due;
        }
        return Optional.of(due);
    }

    private static DueTime after(Instant from, IndexerSettings job, Suspensions pauses) {
        Optional<Duration> every = job.policy().expectEvery();
        if (every.isPresent()) {
            Duration grace = every.get().toHours() >= 2 ? CLOCK_CHANGE.plus(MAX_GRACE) : MAX_GRACE;
            return new DueTime(
                            pauses.deadline(from, every.get()),
                            every.get(),
                            Collections.min(List.of(every.get(), grace)))
                    .excusing(pauses);
        }
        Timetable schedule = Timetable.slotsOf(job).orElseThrow();
        // Skips 30 s, because a run's start can be recorded shortly before its own slot if the node's clock is ahead of
        // the store's.
        Instant slot = schedule.next(from.plusSeconds(30));
        Duration interval = Duration.between(slot, schedule.next(slot));
        return new DueTime(slot, interval, Timetable.graceFor(interval)).excusing(pauses);
    }
}
