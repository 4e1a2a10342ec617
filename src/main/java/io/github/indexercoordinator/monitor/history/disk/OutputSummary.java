package io.github.indexercoordinator.monitor.history.disk;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * Describes the output of a run that has ended.
 *
 * @param bytes the size of the whole output, including what was not stored
 * @param text the whole output if it is short; empty if the output is in separate files
 * @param omissions why parts of the output were not stored
 */
record OutputSummary(long bytes, long lines, Optional<String> text, List<Omission> omissions) {
    String json() {
        JsonObject json = JsonObject.of("bytes", bytes, "lines", lines);
        text.ifPresent(whole -> json.put("text", whole));
        List<String> reasons = omissions.stream().map(Omission::text).toList();
        return (reasons.isEmpty() ? json : json.put("omissions", new JsonArray(reasons))).encode();
    }

    /** Empty if the text is empty or corrupt. */
    static Optional<OutputSummary> parse(String text) {
        try {
            JsonObject json = new JsonObject(text);
            return Optional.of(new OutputSummary(
                    json.getLong("bytes", 0L),
                    json.getLong("lines", 0L),
                    Optional.ofNullable(json.getString("text")),
                    json.getJsonArray("omissions", new JsonArray()).stream()
                            .map(reason -> Omission.decode(String.valueOf(reason)))
                            .toList()));
        } catch (DecodeException | ClassCastException corrupt) {
            return Optional.empty();
        }
    }
}
