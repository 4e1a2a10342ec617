package io.github.indexercoordinator.bench;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** Measures the heartbeat delays of many runs from their events. Thread-safe. */
final class Beats {
    private static final long LATE_MILLIS = 1000;

    private final long intervalMillis;
    private final Map<String, Long> last = new HashMap<>();
    private long count;
    private long late;
    private long longestDelayMillis;
    private long lost;

    Beats(long intervalMillis) {
        this.intervalMillis = intervalMillis;
    }

    synchronized void add(JsonObject event) {
        long now = Instant.parse(event.getString("at")).toEpochMilli();
        switch (event.getString("event")) {
            case "lock-won" -> last.put(event.getString("indexer"), now);
            case "heartbeat" -> beat(event.getString("indexer"), now);
            case "lock-lost" -> lost++;
            default -> {}
        }
    }

    private void beat(String indexer, long now) {
        Long before = last.put(indexer, now);
        long lateness = before == null ? 0 : now - before - intervalMillis;
        count++;
        longestDelayMillis = Math.max(longestDelayMillis, lateness);
        late += lateness > LATE_MILLIS ? 1 : 0;
    }

    synchronized long lost() {
        return lost;
    }

    synchronized long count() {
        return count;
    }

    /** The number of heartbeats that were more than a second late. */
    synchronized long late() {
        return late;
    }

    /** The longest heartbeat delay, in milliseconds. */
    synchronized long longestDelayMillis() {
        return longestDelayMillis;
    }
}
