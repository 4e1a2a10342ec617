package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.EventJson;
import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * A period in which a job's triggers were skipped or queued for one reason. It contains no text from users, so it can
 * be shown without the HTTP token.
 *
 * @param from the time of the first trigger
 * @param to the time of the last trigger, or the start of the run for which the triggers waited
 * @param triggers the number of triggers; one that several nodes received counts once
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
