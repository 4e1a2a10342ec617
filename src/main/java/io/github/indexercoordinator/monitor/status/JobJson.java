package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.event.TimeText;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes as JSON whether jobs are enabled and when they are next due, as of one moment. Not thread-safe. */
public final class JobJson {
    private final Instant now;

    /** Caches each schedule's next slot, because many jobs share a schedule and evaluating one is slow. */
    private final Map<Timetable, Instant> nextSlots = new HashMap<>();

    public JobJson(Instant now) {
        this.now = now;
    }

    public JsonObject write(IndexerSettings job) {
        JobPolicy policy = job.policy();
        return new JsonObject()
                .put("enabled", policy.enabled())
                .put("description", policy.description().isEmpty() ? null : policy.description())
                .put("timetable", timetable(job))
                .put("nextScheduledAt", next(Timetable.activeOf(job)))
                .put("nextExpectedAt", policy.enabled() ? next(Timetable.expectedOf(job)) : null);
    }

    /** When the job runs or is expected to, as text; null if its settings do not say. */
    private static @Nullable String timetable(IndexerSettings job) {
        List<String> parts = new ArrayList<>();
        Timetable.of(job).ifPresent(times -> parts.add("runs at " + text(times)));
        if (!job.policy().after().isEmpty()) {
            parts.add("runs after " + String.join(", ", job.policy().after()));
        }
        Timetable.expectedOf(job).ifPresent(times -> parts.add("expected at " + text(times)));
        job.policy().expectEvery().ifPresent(every -> parts.add("expected every " + TimeText.of(every)));
        return parts.isEmpty() ? null : String.join("; ", parts);
    }

    private static String text(Timetable times) {
        return "\"" + times.expression() + "\" (" + times.zone() + ")";
    }

    /** The first time after {@code now} at which the job's settings call for a run; null if they never do. */
    public @Nullable String firstDue(IndexerSettings job) {
        if (!job.policy().enabled()) {
            return null;
        }
        return Stream.of(
                        Timetable.of(job).map(this::nextSlot),
                        Timetable.expectedOf(job).map(this::nextSlot),
                        job.policy().expectEvery().map(now::plus))
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder())
                .map(Instant::toString)
                .orElse(null);
    }

    private @Nullable String next(Optional<Timetable> timetable) {
        return timetable.map(this::nextSlot).map(Instant::toString).orElse(null);
    }

    private Instant nextSlot(Timetable timetable) {
        return nextSlots.computeIfAbsent(timetable, times -> times.next(now));
    }
}
