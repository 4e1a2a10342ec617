package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.monitor.history.RunHistory;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** Renders {@code runs} in {@code GET /api/overview}. */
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

    /**
     * Summarizes a job's runs. Both the events and the result are ordered newest first. An {@code exec} that locks
     * several jobs does not count as a run.
     */
    static JsonArray of(List<JsonObject> events) {
        List<PublishedEvent> ofThisJob = events.stream()
                .filter(json -> !json.containsKey("scope"))
                .flatMap(json -> EventReader.read(json).stream())
                .toList();
        List<JsonObject> runs =
                RunHistory.of(ofThisJob).stream().map(RunSummaries::summary).toList();
        runs.stream().skip(1).forEach(earlier -> earlier.getMap().putIfAbsent("outcome", "abandoned"));
        return new JsonArray(runs);
    }

    private static JsonObject summary(RunHistory.RecordedRun run) {
        JsonObject summary = new JsonObject();
        run.end().ifPresent(end -> {
            copy(run.latest(), END_FIELDS, summary);
            summary.put("endedAt", end.at().toString());
        });
        run.start().ifPresent(start -> copy(start, START_FIELDS, summary));
        return summary.put("startedAt", run.startedAt().toString());
    }

    private static void copy(PublishedEvent event, List<String> fields, JsonObject summary) {
        for (String field : fields) {
            if (event.json().getValue(field) != null) {
                summary.getMap().putIfAbsent(field, event.json().getValue(field));
            }
        }
    }
}
