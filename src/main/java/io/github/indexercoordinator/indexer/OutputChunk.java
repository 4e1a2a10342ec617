package io.github.indexercoordinator.indexer;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * A piece of a run's full output, of limited size.
 *
 * @param node the node that ran the job; empty if unknown
 * @param text whole lines. A line in square brackets marks each place where output was left out.
 * @param next the offset of the next chunk; empty in the last one
 * @param partial a sentence that explains why the chunks together are not the whole output; empty if they are
 */
public record OutputChunk(String node, String text, Optional<Long> next, Optional<String> partial) {
    /** Why the output of a run that has not ended is partial. */
    public static final String STILL_RUNNING = "the run has not ended yet";

    /** A chunk whose output is partial if there are any reasons. */
    public static OutputChunk of(String node, String text, Optional<Long> next, List<String> reasons) {
        String sentence = "The output" + (node.isEmpty() ? "" : " from " + node) + " is partial: "
                + String.join("; ", reasons) + ".";
        return new OutputChunk(node, text, next, reasons.isEmpty() ? Optional.empty() : Optional.of(sentence));
    }

    /** Returns this chunk as JSON, for the HTTP API and for replies to other nodes over Redis. */
    public JsonObject json() {
        JsonObject json = JsonObject.of("node", node, "text", text);
        next.ifPresent(offset -> json.put("next", offset));
        partial.ifPresent(sentence -> json.put("partial", sentence));
        return json;
    }

    /** Reads {@link #json}. Throws {@link ClassCastException} if a field has the wrong type. */
    public static OutputChunk read(JsonObject json) {
        return new OutputChunk(
                json.getString("node", ""),
                json.getString("text", ""),
                Optional.ofNullable(json.getLong("next")),
                Optional.ofNullable(json.getString("partial")));
    }
}
