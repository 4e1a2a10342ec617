package io.github.indexercoordinator.store.redis;

import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An entry in one of the two sorted sets of a job's record. Its text is a JSON array with the main values of one event,
 * which takes a quarter of the event's memory.
 *
 * <p>A result is a run's {@code lock-won} event until its {@code released} event replaces that. A run whose node died
 * therefore keeps its start. A dropped run is a {@code skipped} event without the node and the exact time, so that all
 * nodes which drop the same trigger write the same entry.
 *
 * @param score a result's fencing token, or a dropped run's time in ms since 1970
 */
public record JobRecordEntry(long score, String text) {
    /** The number of results that a job keeps. {@code tell.lua} has this number too. */
    public static final int MAX_RESULTS = 400;

    /** Stands for an event that the record does not keep. */
    static final JobRecordEntry NONE = new JobRecordEntry(0, "");

    // These orders are stored data, so add new fields at the end.
    private static final List<String> RESULT_FIELDS = List.of(
            "runId",
            "node",
            "at",
            "source",
            "triggerId",
            "outcome",
            "exitCode",
            "durationMs",
            "heldMs",
            "slot",
            "by",
            "detail");
    private static final List<String> DROPPED_FIELDS =
            List.of("triggerId", "source", "pausedBy", "pauseReason", "period");

    private static final int MAX_DETAIL_LENGTH = 100;

    /**
     * Whether the record keeps a run of this job. It omits what is not the job's result, and the runs of {@code
     * magento.watch}, which are frequent enough to displace all others.
     */
    private static boolean keeps(String job, CoordinatorEvent.Run run) {
        return !LockKeys.isChosen(job) && run.kind().countsAsResult() && !isFromWatch(run);
    }

    /** Whether this run only updates views or rebuilds invalid indexes, and no user has asked for it. */
    public static boolean isFromWatch(CoordinatorEvent.Run run) {
        return run.by().isEmpty() && isFromWatch(run.source());
    }

    private static boolean isFromWatch(String source) {
        TriggerOrigin origin = TriggerOrigin.of(source);
        return origin == TriggerOrigin.CHANGELOG || origin == TriggerOrigin.REINDEX_REQUIRED;
    }

    /** The entry in the job's results for an event, or {@link #NONE}. */
    static JobRecordEntry ofResult(CoordinatorEvent event, JsonObject json) {
        if (event instanceof LockWon start && keeps(start.indexerId(), start.run())) {
            return of(start.run().fencingToken(), json, RESULT_FIELDS);
        }
        if (event instanceof Released end && keeps(end.indexerId(), end.run())) {
            String detail = end.detail()
                    .map(text -> ShortOutput.line(text, MAX_DETAIL_LENGTH))
                    .orElse(null);
            return of(end.run().fencingToken(), json.copy().put("detail", detail), RESULT_FIELDS);
        }
        return NONE;
    }

    /** The entry in the job's dropped runs. Empty unless a pause has dropped the trigger. */
    static Optional<JobRecordEntry> ofDropped(Skipped skip, JsonObject json) {
        if (skip.pause().isEmpty() || isFromWatch(skip.source())) {
            return Optional.empty();
        }
        return Optional.of(of(skip.at().toEpochMilli(), json.copy().put("period", periodOf(skip)), DROPPED_FIELDS));
    }

    /**
     * Numbers the period in which equal drops count as one: a day for a trigger id, which may be reused every night,
     * and otherwise a minute. It starts shortly before the full minute, because the nodes' clocks differ.
     */
    public static long periodOf(Skipped drop) {
        Duration length = drop.triggerId().isPresent() ? Duration.ofDays(1) : Duration.ofMinutes(1);
        return drop.at().plusSeconds(10).toEpochMilli() / length.toMillis();
    }

    private static JobRecordEntry of(long score, JsonObject event, List<String> fields) {
        JsonArray values = new JsonArray();
        fields.forEach(field -> values.add(event.getValue(field)));
        while (values.hasNull(values.size() - 1)) {
            values.remove(values.size() - 1);
        }
        return new JobRecordEntry(score, values.encode());
    }

    /** The {@code lock-won} or {@code released} event of an entry in the results. Empty if the entry is malformed. */
    public Optional<PublishedEvent> asResult(String job) {
        return event(job, RESULT_FIELDS)
                .filter(json -> json.containsKey("runId"))
                .map(json -> json.put("event", json.getValue("outcome") == null ? "lock-won" : "released")
                        .put("fence", score))
                .flatMap(EventReader::read)
                .map(JobRecordEntry::withAllFields);
    }

    private static PublishedEvent withAllFields(PublishedEvent read) {
        JsonObject json = new EventJson(read.node()).write(read.event()).put("fromRecord", true);
        return new PublishedEvent(read.node(), read.event(), json);
    }

    /** The {@code skipped} event of an entry in the dropped runs. Empty if the entry is malformed. */
    public Optional<Skipped> asDropped(String job) {
        return event(job, DROPPED_FIELDS)
                .map(json -> json.put("event", "skipped")
                        .put("reason", SkipReason.PAUSED.label())
                        .put("at", EventJson.timestamp(Instant.ofEpochMilli(score))))
                .flatMap(json -> EventReader.read(json, Skipped.class));
    }

    private Optional<JsonObject> event(String job, List<String> fields) {
        try {
            JsonArray values = new JsonArray(text);
            JsonObject event = JsonObject.of("v", 1, "indexer", job);
            for (int i = 0; i < Math.min(values.size(), fields.size()); i++) {
                if (!values.hasNull(i)) {
                    event.put(fields.get(i), values.getValue(i));
                }
            }
            return Optional.of(event);
        } catch (DecodeException malformed) {
            return Optional.empty();
        }
    }
}
