package io.github.indexercoordinator.monitor.metrics;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventReader;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Exports the time of each job's last success on any node, as far as this node knows. A job's gauge appears with its
 * first known success. Thread-safe.
 */
public final class LastSuccesses {
    /**
     * The allowance for clock skew between nodes. A success dated further ahead is ignored, because it would hide a
     * lack of successes until that time.
     */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    private final MeterRegistry registry;
    private final InstantSource clock;
    private volatile Set<String> indexers;
    private final Map<String, Instant> last = new ConcurrentHashMap<>();

    /** @param indexers the jobs to export; successes of other jobs are ignored */
    public LastSuccesses(MeterRegistry registry, Collection<String> indexers, InstantSource clock) {
        this.registry = registry;
        this.clock = clock;
        this.indexers = Set.copyOf(indexers);
    }

    synchronized void setJobs(Set<String> jobs) {
        indexers = Set.copyOf(jobs);
        last.keySet().retainAll(jobs);
    }

    /** Records a successful run. Ignores a success that is older than the known one, or dated too far in the future. */
    public synchronized void succeeded(String indexer, Instant at) {
        if (!indexers.contains(indexer) || at.isAfter(clock.instant().plus(MAX_CLOCK_SKEW))) {
            return;
        }
        if (last.putIfAbsent(indexer, at) == null) {
            Gauge.builder("indexer.last.success.timestamp", last, all -> seconds(all, indexer))
                    .description("Time of the last successful run on any node")
                    .baseUnit("seconds")
                    .tag("indexer", indexer)
                    .register(registry);
        } else {
            last.merge(indexer, at, LastSuccesses::later);
        }
    }

    /** Receives an event from any node, and records it if it reports a successful run. */
    public void onEvent(JsonObject event) {
        EventReader.read(event, Released.class).ifPresent(this::observe);
    }

    /** Records a parsed event if it reports a successful run. */
    public void observe(CoordinatorEvent event) {
        if (event instanceof Released end
                && end.succeeded()
                && end.run().kind().countsAsResult()
                && end.at().isAfter(Instant.EPOCH)) {
            succeeded(end.indexerId(), end.at());
        }
    }

    /** The jobs for which no success is known. */
    public Collection<String> unknown() {
        return indexers.stream().filter(indexer -> !last.containsKey(indexer)).toList();
    }

    private static double seconds(Map<String, Instant> all, String indexer) {
        return all.getOrDefault(indexer, Instant.EPOCH).toEpochMilli() / 1000.0;
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }
}
