package io.github.indexercoordinator.config;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Warns about an {@code expectEvery} or {@code expectSchedule} that the job's own schedule cannot meet. */
record ExpectationWarnings(Values values) {
    /**
     * Where the check of a schedule starts. It is a Friday, so that the first slots include a night and a weekend. The
     * date is fixed so that all nodes give the same warnings.
     */
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    private static final Duration SPAN = Duration.ofDays(366);

    /**
     * Limits the slots that are checked, and so the time to load a file. It covers more than a day of one-minute slots.
     */
    private static final int MAX_SLOTS = 1500;

    void check(IndexerSettings job) {
        String id = job.id();
        if (values.isOwn(id, Schema.EXPECT_EVERY)
                && !job.policy().expectSchedules().isEmpty()) {
            values.warn(Schema.EXPECT_EVERY.of(id), "has no effect together with expectSchedule; remove one of them");
        }
        Timetable.of(job).ifPresent(own -> {
            job.policy()
                    .expectEvery()
                    .flatMap(every -> gapLongerThan(every, own))
                    .ifPresent(
                            gap -> values.warn(
                                    values.origin(id, Schema.EXPECT_EVERY),
                                    "is shorter than a gap of " + Durations.show(gap) + " in the schedule of " + id
                                            + ", which will be overdue unless something else triggers it; remove expectEvery to monitor the schedule"));
            Timetable.expectedOf(job)
                    .filter(expected -> !covers(own, expected))
                    .ifPresent(expected -> values.warn(
                            values.origin(id, Schema.EXPECT_SCHEDULE),
                            "expects runs that the schedule of " + id + " does not start, so it will be overdue unless"
                                    + " something else triggers it; remove expectSchedule to monitor the schedule"));
        });
    }

    /**
     * Finds a gap between slots that exceeds the limit. Gaps are measured in local time, because a daylight saving
     * change does not make a job overdue.
     */
    private static Optional<Duration> gapLongerThan(Duration limit, Timetable schedule) {
        return slots(schedule)
                .map(slot -> schedule.schedules().stream()
                        .map(each -> gapAfter(slot, each))
                        .min(Comparator.naturalOrder())
                        .orElseThrow())
                .filter(gap -> gap.compareTo(limit) > 0)
                .findFirst();
    }

    private static Duration gapAfter(Instant slot, Schedule schedule) {
        LocalDateTime local = LocalDateTime.ofInstant(
                slot, schedule.expression().interval().isPresent() ? ZoneOffset.UTC : schedule.zone());
        return Duration.between(local, schedule.expression().next(local));
    }

    private static boolean covers(Timetable own, Timetable expected) {
        return slots(expected).allMatch(slot -> own.next(slot.minusSeconds(1)).equals(slot));
    }

    private static Stream<Instant> slots(Timetable schedule) {
        Instant first = schedule.next(START);
        return Stream.iterate(first, slot -> slot.isBefore(first.plus(SPAN)), schedule::next)
                .limit(MAX_SLOTS);
    }
}
