package io.github.indexercoordinator.cli.text;

import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.monitor.status.Terminal;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Words what happened around a moment; the skips of one second, of which one trigger is heard by every node, are one line. */
public final class MomentText {
    /** A minute's name stands for all of it, and the firing before it may say why. */
    public static final Duration AROUND = Duration.ofMinutes(2);

    private MomentText() {}

    /**
     * The lines that describe the events around a moment.
     *
     * @param events the oldest first
     */
    public static List<String> lines(Instant moment, List<JsonObject> events) {
        if (events.isEmpty()) {
            return List.of(
                    "No events in the " + AROUND.toMinutes() + " min before and after " + TimeText.absolute(moment)
                            + ": nothing was triggered, or the history no longer covers that time.");
        }
        Map<String, String> nodes = new LinkedHashMap<>();
        events.forEach(
                event -> nodes.merge(what(event), EventText.of(event, "node"), (one, other) -> one + ", " + other));
        return nodes.entrySet().stream()
                .map(line -> Terminal.text(line.getKey().replace("\n", " " + line.getValue() + ": ")))
                .toList();
    }

    /** The second and what happened in it, with a place between for who was in it. */
    private static String what(JsonObject event) {
        return EventText.at(event) + "\n" + EventText.of(event, "indexer") + " " + EventText.what(event) + into(event);
    }

    private static String into(JsonObject event) {
        // To the second: nodes that hear one trigger differ by milliseconds.
        return event.getValue("intoRunMs") instanceof Number into
                ? ", " + into.longValue() / 1000 + " s into its run"
                : "";
    }
}
