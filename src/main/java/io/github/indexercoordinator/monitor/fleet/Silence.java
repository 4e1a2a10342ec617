package io.github.indexercoordinator.monitor.fleet;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Optional;

/**
 * An operator's request to send no notifications about one job, node or lock store for a limited time.
 *
 * @param by who requested the silence
 * @param reason may be empty
 */
public record Silence(Instant until, String by, String reason) {
    /** The fields that a problem has in public JSON, all of them null without a silence. */
    public static JsonObject toJson(Optional<Silence> silence) {
        return new JsonObject()
                .put(
                        "silencedUntil",
                        silence.map(active -> active.until.toString()).orElse(null))
                .put("silencedBy", silence.map(Silence::by).orElse(null))
                .put("silenceReason", silence.map(Silence::reason).orElse(null));
    }

    static Optional<Silence> fromJson(JsonObject json) {
        JsonFields fields = new JsonFields(json);
        return fields.instant("silencedUntil")
                .map(until -> new Silence(until, fields.text("silencedBy"), fields.text("silenceReason")));
    }
}
