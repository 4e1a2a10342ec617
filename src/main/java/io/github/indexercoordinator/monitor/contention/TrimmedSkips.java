package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.monitor.contention.CountedSkips.HourlyCount;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Skip;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds a job's skips whose events have been trimmed from the Redis stream, but which the hourly counters still
 * include.
 */
final class TrimmedSkips {
    /**
     * The skip reasons that are reported from the counters alone. For other reasons, only the event shows whether a
     * skip was routine.
     */
    static final Set<String> REASONS = Set.of(
            SkipReason.PAUSED.label(),
            SkipReason.DISABLED.label(),
            SkipReason.UNAVAILABLE.label(),
            SkipReason.GIVEN_UP.label());

    private final JobTimeline timeline;
    private final Instant oldestEvent;

    /** The skip events that remain of the hour in which the stream starts, which may be partly trimmed. */
    private final List<Skip> retained;

    TrimmedSkips(JobTimeline timeline) {
        this.timeline = timeline;
        oldestEvent = timeline.extent().oldestSkip();
        retained = timeline.skips().stream()
                .filter(skip -> hourOf(skip).isBefore(oldestEvent))
                .toList();
    }

    /** Whether the stream has lost any skip of this job. */
    boolean exist() {
        return timeline.counted().byHour().entrySet().stream()
                .filter(hour -> hour.getKey().isBefore(oldestEvent))
                .anyMatch(hour -> hour.getValue() > retainedIn(hour.getKey()).size());
    }

    /** One period for each reason and series of consecutive hours. */
    List<SkipPeriod> periods() {
        if (!exist()) {
            return List.of();
        }
        return REASONS.stream().flatMap(reason -> periods(reason).stream()).toList();
    }

    private List<SkipPeriod> periods(String reason) {
        List<SkipPeriod> periods = new ArrayList<>();
        triggersByHour(reason).forEach((hour, count) -> {
            Instant from = hour;
            long triggers = count;
            if (!periods.isEmpty() && periods.get(periods.size() - 1).to().equals(hour)) {
                SkipPeriod previous = periods.remove(periods.size() - 1);
                from = previous.from();
                triggers += previous.triggers();
            }
            Instant to = Collections.min(List.of(hour.plus(1, ChronoUnit.HOURS), oldestEvent));
            periods.add(new SkipPeriod(SkipPeriod.Kind.COUNTED, reason, from, to, triggers));
        });
        return periods;
    }

    /**
     * The minimum number of trimmed triggers in each hour. Every node may have skipped the same triggers, so this is
     * the largest count of one node, not the sum.
     */
    private Map<Instant, Long> triggersByHour(String reason) {
        Map<Instant, Long> triggers = new TreeMap<>();
        for (HourlyCount counter : timeline.counted().unusual()) {
            if (!counter.reason().equals(reason) || !counter.hour().isBefore(oldestEvent)) {
                continue;
            }
            long trimmed = counter.count() - eventsOf(counter);
            if (trimmed > 0) {
                triggers.merge(counter.hour(), counter.node().isPresent() ? trimmed : 1, Math::max);
            }
        }
        return triggers;
    }

    private long eventsOf(HourlyCount counter) {
        return retainedIn(counter.hour()).stream()
                .filter(skip -> skip.reason().label().equals(counter.reason()))
                .filter(skip -> counter.node().map(skip.node()::equals).orElse(true))
                .count();
    }

    private List<Skip> retainedIn(Instant hour) {
        return hour.equals(oldestEvent.truncatedTo(ChronoUnit.HOURS)) ? retained : List.of();
    }

    private static Instant hourOf(Skip skip) {
        return skip.at().truncatedTo(ChronoUnit.HOURS);
    }
}
