package io.github.indexercoordinator.indexer;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Optional;

/**
 * A range of consecutive lines of a run's output.
 *
 * @param from the number of lines that precede this part; greater than requested if the lines in between are no longer
 *     kept
 * @param next the number of lines so far, which is the position for the next read
 * @param text the lines, each with its newline
 * @param silence the time since the last output, or since the start of the run if there was none; empty if unknown
 * @param unfinished the output of a running command after its last newline; a later part repeats it as a whole line
 */
public record OutputPart(long from, long next, String text, Optional<Duration> silence, String unfinished) {
    public OutputPart(long from, long next, String text, Optional<Duration> silence) {
        this(from, next, text, silence, "");
    }

    /** The same part with a different unfinished line. */
    OutputPart withUnfinished(String line) {
        return new OutputPart(from, next, text, silence, line);
    }

    /** Creates a part from all of the stored output of a run that has ended. */
    public static OutputPart whole(String text) {
        return new OutputPart(0, text.lines().count(), text, Optional.empty());
    }

    /** Returns this part as JSON, for a node's response. */
    public JsonObject json() {
        JsonObject json = JsonObject.of("from", from, "next", next, "text", text)
                .put("silentMs", silence.map(Duration::toMillis).orElse(null));
        return unfinished.isEmpty() ? json : json.put("unfinished", unfinished);
    }

    /**
     * Reads the output of {@link #json}. Missing fields get defaults, because the JSON may come from an external
     * client.
     */
    public static OutputPart read(JsonObject json) {
        return new OutputPart(
                json.getLong("from", 0L),
                json.getLong("next", 0L),
                json.getString("text", ""),
                Optional.ofNullable(json.getLong("silentMs")).map(Duration::ofMillis),
                json.getString("unfinished", ""));
    }
}
