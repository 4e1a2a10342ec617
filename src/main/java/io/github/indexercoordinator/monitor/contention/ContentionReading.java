package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.SkipCount;
import io.vertx.core.Future;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Reads the contention of these jobs from the history. Never blocks. */
public record ContentionReading(Collection<String> indexers, History history, InstantSource clock) {
    public ContentionReading {
        indexers = List.copyOf(indexers);
    }

    /** Covers the period from this time until now. Fails if the history is unreachable. */
    public Future<Contention> read(Instant since) {
        TimelineCollector timelines = new TimelineCollector(indexers, since);
        Instant until = clock.instant();
        AtomicLong events = new AtomicLong();
        Future<History.Coverage> replayed = history.replay(since, event -> {
            events.incrementAndGet();
            timelines.accept(event.json());
        });
        Future<List<SkipCount>> counted = history.skipCounts(since, until).otherwise(List.of());
        return Future.all(replayed, counted).map(both -> {
            Map<String, JobTimeline> all = timelines.build(until, counted.result());
            List<String> partial = replayed.result()
                    .outage()
                    .map(outage -> List.of("%s: only this node's recent events (%,d) are available"
                            .formatted(outage.reason(), events.get())))
                    .orElseGet(() -> partial(replayed.result(), since, all.values()));
            return new Contention(since, until, partial, all);
        });
    }

    private static List<String> partial(History.Coverage coverage, Instant since, Collection<JobTimeline> timelines) {
        List<String> partial = new ArrayList<>();
        coverage.warning(since, EventJson::timestamp).ifPresent(partial::add);
        long known = timelines.stream()
                .mapToLong(timeline -> Totals.of(timeline).skipped())
                .sum();
        long single = timelines.stream()
                .mapToLong(timeline -> timeline.skips().size())
                .sum();
        if (single < known) {
            partial.add("of %,d skips, the history has details for only the newest %,d".formatted(known, single));
        }
        return partial;
    }
}
