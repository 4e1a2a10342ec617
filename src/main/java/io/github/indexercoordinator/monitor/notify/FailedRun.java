package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The details of a failed run that a notification includes.
 *
 * @param exitCode empty if the command did not start or did not exit by itself
 * @param lastLines the last lines of its masked output
 */
record FailedRun(String id, Duration duration, Optional<Integer> exitCode, List<String> lastLines) {
    private static final int MAX_LINES = 20;

    /** Leaves room for the other fields in a shared record. */
    private static final int MAX_BYTES = 12_000;

    private static final int MAX_LINE_LENGTH = 500;

    static FailedRun of(Released end, String output) {
        List<String> all = ShortOutput.overwritten(output).lines().toList();
        List<String> last = all.stream()
                .skip(Math.max(0, all.size() - MAX_LINES))
                .map(PrintableText::withoutColors)
                .map(line -> ShortOutput.line(line, MAX_LINE_LENGTH))
                .toList();
        while (new JsonArray(last).toBuffer().length() > MAX_BYTES) {
            last = last.subList(1, last.size());
        }
        return new FailedRun(end.run().runId(), end.duration(), end.exitCode(), last);
    }

    FailedRun withoutOutput() {
        return new FailedRun(id, duration, exitCode, List.of());
    }

    /** The form in shared records and in the webhook's document. */
    JsonObject toJson() {
        return new JsonObject()
                .put("runId", id)
                .put("durationMs", duration.toMillis())
                .put("exitCode", exitCode.orElse(null))
                .put("lastLines", new JsonArray(lastLines));
    }

    static FailedRun fromJson(JsonObject json) {
        JsonFields fields = new JsonFields(json);
        return new FailedRun(
                fields.text("runId"),
                Duration.ofMillis(json.getValue("durationMs") instanceof Number millis ? millis.longValue() : 0),
                json.getValue("exitCode") instanceof Number code ? Optional.of(code.intValue()) : Optional.empty(),
                fields.list("lastLines", String.class));
    }
}
