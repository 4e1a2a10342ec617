package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The combined times of one or more schedules in the same zone. A time that is in several schedules counts once. */
public record Timetable(List<Schedule> schedules) {
    private static final Duration MIN_GRACE = Duration.ofMinutes(1);
    private static final Duration MAX_GRACE = Duration.ofMinutes(5);

    /** The job's {@code schedule}. */
    public static Optional<Timetable> of(IndexerSettings job) {
        return unlessEmpty(job.schedules());
    }

    /** The job's {@code expectSchedule}. */
    public static Optional<Timetable> expectedOf(IndexerSettings job) {
        return unlessEmpty(job.policy().expectSchedules());
    }

    private static Optional<Timetable> unlessEmpty(List<Schedule> schedules) {
        return schedules.isEmpty() ? Optional.empty() : Optional.of(new Timetable(schedules));
    }

    /** The times at which runs of the job are expected: its {@code expectSchedule}, or else its {@code schedule}. */
    public static Optional<Timetable> slotsOf(IndexerSettings job) {
        return expectedOf(job).or(() -> of(job));
    }

    /** Parses a single cron expression. */
    public static Timetable parse(String expression, ZoneId zone) throws InvalidValueException {
        return new Timetable(List.of(new Schedule(CronExpression.parse(expression), zone)));
    }

    /** How Debian's cron would run these expressions differently. */
    public List<String> differencesFromCron() {
        return schedules.stream()
                .flatMap(schedule -> schedule.differencesFromCron().stream())
                .toList();
    }

    /** The times at which nodes start the job. Empty while it is disabled. */
    public static Optional<Timetable> activeOf(IndexerSettings job) {
        return of(job).filter(times -> job.policy().enabled());
    }

    /** The first time after this moment. */
    public Instant next(Instant after) {
        return schedules.stream()
                .map(schedule -> schedule.next(after))
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * How late the run of this slot may start: the time until the next slot, but at least one and at most five minutes.
     */
    public Duration graceAfter(Instant slot) {
        return graceFor(Duration.between(slot, next(slot)));
    }

    /** Like {@link #graceAfter}, given the time between the slot and the next one. */
    public static Duration graceFor(Duration interval) {
        return Collections.max(List.of(MIN_GRACE, Collections.min(List.of(interval, MAX_GRACE))));
    }

    /** How long a call with {@code --slot} that was made at this time waits for the lock stores. */
    public static Duration graceOfCall(IndexerSettings job, Instant calledAt) {
        return slotsOf(job).map(slots -> slots.graceAfter(calledAt)).orElse(MIN_GRACE);
    }

    public ZoneId zone() {
        return schedules.get(0).zone();
    }

    /**
     * The expressions joined by semicolons, for display and for stored keys. A single expression is returned unchanged.
     */
    public String expression() {
        return schedules.stream()
                .map(schedule -> schedule.expression().toString())
                .collect(Collectors.joining("; "));
    }
}
