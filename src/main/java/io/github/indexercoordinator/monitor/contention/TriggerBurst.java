package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.monitor.contention.JobTimeline.Begin;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Skip;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Triggers that arrived together: from cron on several nodes, or from one broadcast that all nodes received.
 *
 * @param at the time of the first trigger
 */
record TriggerBurst(Instant at, List<Begin> begins, List<Skip> skips) {
    /** The maximum length of a burst. It allows for clock skew and differences in command startup time. */
    static final Duration WINDOW = Duration.ofSeconds(5);

    private record Arrival(Instant at, Object event) {}

    /** Groups a job's triggers into bursts, oldest first. */
    static List<TriggerBurst> of(JobTimeline timeline) {
        List<TriggerBurst> bursts = new ArrayList<>();
        arrivals(timeline).sorted(Comparator.comparing(Arrival::at)).forEach(arrival -> {
            if (bursts.isEmpty() || !lastOf(bursts).includes(arrival.at())) {
                bursts.add(new TriggerBurst(arrival.at(), new ArrayList<>(), new ArrayList<>()));
            }
            lastOf(bursts).add(arrival.event());
        });
        return bursts;
    }

    private static Stream<Arrival> arrivals(JobTimeline timeline) {
        return Stream.of(
                        timeline.begins().stream()
                                .filter(Begin::triggered)
                                .map(begin -> new Arrival(begin.at(), begin)),
                        timeline.skips().stream().filter(Skip::triggered).map(skip -> new Arrival(skip.at(), skip)),
                        timeline.waits().stream().map(wait -> new Arrival(wait.at(), wait)))
                .flatMap(arrivals -> arrivals);
    }

    private static TriggerBurst lastOf(List<TriggerBurst> bursts) {
        return bursts.get(bursts.size() - 1);
    }

    private boolean includes(Instant moment) {
        return Duration.between(at, moment).compareTo(WINDOW) <= 0;
    }

    private void add(Object event) {
        if (event instanceof Begin begin) {
            begins.add(begin);
        } else if (event instanceof Skip skip) {
            skips.add(skip);
        }
    }

    /** Whether the burst started a run. */
    boolean served() {
        return !begins.isEmpty();
    }

    /** The nodes that competed for the lock: those that started a run, found the lock held or skipped a duplicate. */
    Set<String> racers() {
        Set<String> nodes = new HashSet<>();
        begins.forEach(begin -> nodes.add(begin.node()));
        skips.stream().filter(Skip::covered).forEach(skip -> nodes.add(skip.node()));
        return nodes;
    }
}
