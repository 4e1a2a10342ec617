package io.github.indexercoordinator.monitor.fleet.snapshot;

import io.github.indexercoordinator.lock.RunStats;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.store.records.SharedRecord;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each job's {@link Expectation} (since when it has had its current schedule) in the shared records. Confined to
 * one context.
 */
public final class Expectations {
    private static final Logger LOG = LoggerFactory.getLogger(Expectations.class);
    public static final String KIND = "expected";
    private static final Duration KEPT = Duration.ofDays(400);

    private final SharedRecords records;
    private final Map<String, Expectation> byJob = new HashMap<>();
    private List<String> unreadable = List.of();

    /** The expectations from before the last load, in case a store has lost its records since. */
    private Map<String, Expectation> remembered = Map.of();

    private Future<?> writes = Future.succeededFuture();

    public Expectations(SharedRecords records) {
        this.records = records;
        records.validate(
                KIND,
                json -> json.getValue("cadence") instanceof String
                        && new JsonFields(json).instant("since").isPresent());
    }

    public Optional<Expectation> of(String job) {
        return Optional.ofNullable(byJob.get(job));
    }

    public Future<?> load() {
        return records.contents(KIND).onSuccess(all -> {
            unreadable = all.unreadable();
            remembered = Map.copyOf(byJob);
            byJob.clear();
            for (SharedRecord record : all.records()) {
                JsonFields fields = new JsonFields(record.value());
                fields.instant("since")
                        .map(since -> new Expectation(fields.text("cadence"), since, fields.flag("changed")))
                        .ifPresent(expectation -> byJob.put(record.name(), expectation));
            }
        });
    }

    /**
     * Brings the loaded records in line with the jobs. The writes follow in the background, one at a time.
     *
     * @param reloaded whether this node has run with different settings before
     */
    public void update(List<JobStatus> jobs, boolean reloaded, Instant now) {
        Set<String> obsolete = new HashSet<>(byJob.keySet());
        for (JobStatus job : jobs) {
            String cadence = Expectation.cadenceOf(job.settings());
            // An unreadable record is kept. Replacing it would move the due time, and wrongly resolve an overdue
            // problem.
            if (cadence.isEmpty() || unreadable.contains(job.name())) {
                continue;
            }
            obsolete.remove(job.name());
            Optional<Expectation> stored = of(job.name());
            if (stored.filter(known -> known.describes(job.settings())).isEmpty()) {
                // Version 0.1 stored neither expectations nor run statistics. Only after an upgrade from it can earlier
                // runs without a stored expectation be assumed to have had the same schedule.
                boolean changed = reloaded
                        || stored.isPresent()
                        || RunStats.stored(job.lock().ledger()).isPresent();
                Expectation expectation = Optional.ofNullable(remembered.get(job.name()))
                        .filter(known -> known.describes(job.settings()))
                        .orElse(new Expectation(cadence, now, changed));
                byJob.put(job.name(), expectation);
                JsonObject json = JsonObject.of(
                        "cadence", cadence, "since", expectation.since().toString(), "changed", expectation.changed());
                enqueue(() -> records.put(KIND, job.name(), json, KEPT));
            }
        }
        byJob.keySet().removeAll(obsolete);
        obsolete.forEach(job -> enqueue(() -> records.delete(KIND, job)));
    }

    private void enqueue(Supplier<Future<?>> write) {
        writes = writes.transform(previous -> write.get())
                .onFailure(cause -> LOG.debug("could not store a job's expected cadence", cause));
    }
}
