package io.github.indexercoordinator.indexer;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Optional;

/**
 * Some lines of what a run has printed.
 *
 * @param from how many lines came before; more than was asked for when those between are kept no longer
 * @param next how many lines there are, to go on from
 * @param text the lines, each with its newline
 * @param silence how long ago the last line came, or the run began; empty: nobody knows any more
 * @param unfinished what a running command has printed after its last newline; a later part has it as a whole line
 */
public record OutputPart(long from, long next, String text, Optional<Duration> silence, String unfinished) {
    public OutputPart(long from, long next, String text, Optional<Duration> silence) {
        this(from, next, text, silence, "");
    }

    /** The same part with a different unfinished line. */
    OutputPart withUnfinished(String line) {
        return new OutputPart(from, next, text, silence, line);
    }

    /** All that is known of an output that gets no longer. */
    public static OutputPart whole(String text) {
        return new OutputPart(0, text.lines().count(), text, Optional.empty());
    }

    /** The same for a node's answer. */
    public JsonObject json() {
        JsonObject json = JsonObject.of("from", from, "next", next, "text", text)
                .put("silentMs", silence.map(Duration::toMillis).orElse(null));
        return unfinished.isEmpty() ? json : json.put("unfinished", unfinished);
    }

    /** Reads it again; anybody may write such answers. */
    public static OutputPart read(JsonObject json) {
        return new OutputPart(
                json.getLong("from", 0L),
                json.getLong("next", 0L),
                json.getString("text", ""),
                Optional.ofNullable(json.getLong("silentMs")).map(Duration::ofMillis),
                json.getString("unfinished", ""));
    }
}
