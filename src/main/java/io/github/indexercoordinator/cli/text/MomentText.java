package io.github.indexercoordinator.cli.text;

import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.monitor.status.Terminal;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Formats the events around a moment. Every node receives each trigger, so identical events in the same second, such as
 * skips, are merged into one line.
 */
public final class MomentText {
    /**
     * How far to read before and after the moment. A time such as 03:10 means that whole minute, and the previous
     * trigger may explain what happened in it.
     */
    public static final Duration AROUND = Duration.ofMinutes(2);

    private MomentText() {}

    /**
     * Returns the lines that describe the events around a moment.
     *
     * @param events ordered oldest first
     */
    public static List<String> lines(Instant moment, List<JsonObject> events) {
        if (events.isEmpty()) {
            return List.of(
                    "No events in the " + AROUND.toMinutes() + " min before and after " + TimeText.absolute(moment)
                            + ": nothing was triggered, or the history no longer covers that time.");
        }
        Map<String, String> nodes = new LinkedHashMap<>();
        events.forEach(
                event -> nodes.merge(mergeKey(event), EventText.of(event, "node"), (one, other) -> one + ", " + other));
        return nodes.entrySet().stream()
                .map(line -> Terminal.text(line.getKey().replace("\n", " " + line.getValue() + ": ")))
                .toList();
    }

    /**
     * Returns the event's time, to the second, and its description. A newline between them marks where the nodes are
     * inserted.
     */
    private static String mergeKey(JsonObject event) {
        return EventText.at(event) + "\n" + EventText.of(event, "indexer") + " " + EventText.what(event)
                + timeIntoRun(event);
    }

    private static String timeIntoRun(JsonObject event) {
        // Use whole seconds, because the nodes receive the same trigger milliseconds apart.
        return event.getValue("intoRunMs") instanceof Number into
                ? ", " + into.longValue() / 1000 + " s into its run"
                : "";
    }
}
