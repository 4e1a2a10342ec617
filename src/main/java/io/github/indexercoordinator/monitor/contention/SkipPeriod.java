package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.EventJson;
import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * A period in which a job's triggers started no run, for one reason. It contains no text from users, so it can be shown
 * without the token.
 *
 * @param from the first trigger
 * @param to the last trigger, or the start of the run for which the triggers waited
 * @param triggers a trigger that several nodes received counts once
 */
record SkipPeriod(Kind kind, String reason, Instant from, Instant to, long triggers) {
    enum Kind {
        SKIPPED,
        QUEUED,
        /** Skipped, and known only from hourly counters. The times are outer bounds, and the number is a minimum. */
        COUNTED
    }

    JsonObject json() {
        return new JsonObject()
                .put("reason", reason)
                .put("queued", kind == Kind.QUEUED)
                .put("from", EventJson.timestamp(from))
                .put("to", EventJson.timestamp(to))
                .put("triggers", triggers)
                .put("approximate", kind == Kind.COUNTED);
    }
}
