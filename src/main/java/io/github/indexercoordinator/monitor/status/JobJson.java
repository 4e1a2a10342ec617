package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.Timetable;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes whether and when jobs are meant to run, as of one moment. Not thread-safe. */
public final class JobJson {
    private final Instant now;

    /** Many jobs share a schedule, and evaluating one is slow. */
    private final Map<Timetable, Instant> nextSlots = new HashMap<>();

    public JobJson(Instant now) {
        this.now = now;
    }

    public JsonObject write(IndexerSettings job) {
        JobPolicy policy = job.policy();
        return new JsonObject()
                .put("enabled", policy.enabled())
                .put("description", policy.description().isEmpty() ? null : policy.description())
                .put("nextScheduledAt", next(Timetable.activeOf(job)))
                .put("nextExpectedAt", policy.enabled() ? next(Timetable.expectedOf(job)) : null);
    }

    private @Nullable String next(Optional<Timetable> timetable) {
        return timetable
                .map(times -> nextSlots.computeIfAbsent(times, key -> key.next(now)))
                .map(Instant::toString)
                .orElse(null);
    }
}
