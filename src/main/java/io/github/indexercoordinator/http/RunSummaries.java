package io.github.indexercoordinator.http;

import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventReader;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds {@code runs} in {@code GET /api/overview}: one object per run, combined from its two events. */
final class RunSummaries {
    private static final List<String> START_FIELDS = List.of(
            "runId",
            "node",
            "reason",
            "source",
            "triggerId",
            "fence",
            "stores",
            "ttlMs",
            "attempt",
            "previousRunId",
            "previousNode");
    private static final List<String> END_FIELDS =
            List.of("runId", "node", "outcome", "exitCode", "durationMs", "detail", "stores");

    private RunSummaries() {}

    /** Both the events and the result are ordered newest first. An exec of several jobs is no run of this one. */
    static JsonArray of(List<JsonObject> events) {
        Map<Object, JsonObject> runs = new LinkedHashMap<>();
        for (JsonObject json : events) {
            EventReader.read(json).ifPresent(published -> {
                if (published.event() instanceof LockWon start && !json.containsKey("scope")) {
                    merge(runs, json, START_FIELDS).put("startedAt", start.at().toString());
                } else if (published.event() instanceof Released end && !json.containsKey("scope")) {
                    merge(runs, json, END_FIELDS)
                            .put("endedAt", end.at().toString())
                            .getMap()
                            .putIfAbsent("startedAt", end.at().minus(end.held()).toString());
                }
            });
        }
        runs.values().stream().skip(1).forEach(earlier -> earlier.getMap().putIfAbsent("outcome", "abandoned"));
        return new JsonArray(List.copyOf(runs.values()));
    }

    private static JsonObject merge(Map<Object, JsonObject> runs, JsonObject event, List<String> fields) {
        JsonObject run = runs.computeIfAbsent(event.getValue("runId"), id -> new JsonObject());
        for (String field : fields) {
            if (event.getValue(field) != null) {
                run.getMap().putIfAbsent(field, event.getValue(field));
            }
        }
        return run;
    }
}
