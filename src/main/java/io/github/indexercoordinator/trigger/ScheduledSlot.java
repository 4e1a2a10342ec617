package io.github.indexercoordinator.trigger;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;

/**
 * A time of a job's schedule.
 *
 * @param grace how long after that time its trigger still waits for the lock stores
 */
public record ScheduledSlot(Instant at, Duration grace) {
    static ScheduledSlot fromJson(JsonObject json) {
        return new ScheduledSlot(Instant.ofEpochMilli(json.getLong("at")), Duration.ofMillis(json.getLong("graceMs")));
    }

    JsonObject toJson() {
        return JsonObject.of("at", at.toEpochMilli(), "graceMs", grace.toMillis());
    }
}
