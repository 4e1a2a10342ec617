package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.SkipCounts;
import io.vertx.core.Future;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Builds the {@link Contention} report (runs, waits and skips) of these jobs from the history. Never blocks. */
public record ContentionReading(Collection<String> indexers, History history, InstantSource clock) {
    public ContentionReading {
        indexers = List.copyOf(indexers);
    }

    /**
     * Reads the period from {@code since} until now. Without Redis, the report has only one node's recent events, and
     * says so. Fails if no source has events, or if Redis returns the events but not the hourly skip counters.
     */
    public Future<Contention> read(Instant since) {
        TimelineCollector timelines = new TimelineCollector(indexers, since);
        Instant until = clock.instant();
        AtomicLong events = new AtomicLong();
        // The skip counters are read before the events. Otherwise a new skip could be counted without its event, and
        // would seem to have been trimmed from the history.
        Future<?> counted = SkipCounts.read(history, since, until, SkipCounts.MAX_DETAILS, timelines::count);
        Future<History.Coverage> replayed = counted.transform(done -> history.replay(since, event -> {
            events.incrementAndGet();
            timelines.accept(event.json());
        }));
        return replayed.compose(coverage -> {
            if (coverage.outage().isPresent()) {
                String partial = "%s: only this node's recent events (%,d) are available"
                        .formatted(coverage.outage().get().reason(), events.get());
                return Future.succeededFuture(new Contention(
                        since, until, List.of(partial), timelines.build(until, coverage.completeSince())));
            }
            return counted.map(complete -> {
                Map<String, JobTimeline> all = timelines.build(until, coverage.completeSince());
                List<String> partial = partial(coverage, since, all.values(), timelines.skipsWithoutJob());
                return new Contention(since, until, partial, all);
            });
        });
    }

    private static List<String> partial(
            History.Coverage coverage, Instant since, Collection<JobTimeline> timelines, long withoutJob) {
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
        if (withoutJob > 0) {
            partial.add("%,d further skips were counted without their job".formatted(withoutJob));
        }
        return partial;
    }
}
