package io.github.indexercoordinator.trigger;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;

/**
 * The time at which a job's schedule, or a crontab line with {@code trigger --slot}, has asked for a run.
 *
 * @param grace how long after that time its trigger still waits for the lock stores
 * @param isCall whether it is from {@code trigger --slot}, whose caller repeats it until it is decided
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
