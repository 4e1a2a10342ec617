package io.github.indexercoordinator.trigger;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;

/**
 * The time at which a job's schedule, or a crontab line with {@code trigger --slot}, has requested a run.
 *
 * @param grace how long after that time the trigger still waits for the lock stores
 * @param isCall whether the request comes from the command {@code trigger --slot}, which resends it until a node has
 *     decided
 */
public record ScheduledSlot(Instant at, Duration grace, boolean isCall) {
    static ScheduledSlot fromJson(JsonObject json) {
        return new ScheduledSlot(
                Instant.ofEpochMilli(json.getLong("at")),
                Duration.ofMillis(json.getLong("graceMs")),
                json.getBoolean("call", false));
    }

    JsonObject toJson() {
        return JsonObject.of("at", at.toEpochMilli(), "graceMs", grace.toMillis(), "call", isCall);
    }
}
