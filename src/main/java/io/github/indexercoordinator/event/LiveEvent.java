package io.github.indexercoordinator.event;

import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;

/**
 * An event as this node came to know it.
 *
 * @param id its place among those remembered
 * @param json the event; not to be changed
 */
public record LiveEvent(EventId id, JsonObject json) {
    private static final List<String> ORDER_IN_RUN = List.of("lock-won", "lock-lost", "released");
    private static final int POSITIONS_PER_TYPE = 1_000_000;

    /** An event from a source that assigns no ids. Its position follows from its time and its contents. */
    public static LiveEvent at(long millis, JsonObject json) {
        LiveEvent event = new LiveEvent(EventId.NONE, json);
        long type = ORDER_IN_RUN.indexOf(event.name()) + 1L;
        long count = type * POSITIONS_PER_TYPE + Math.floorMod(event.digest(), POSITIONS_PER_TYPE);
        return new LiveEvent(new EventId(millis, count), json);
    }

    /** Like {@link #at}, with the time that the event states. */
    public static LiveEvent atItsOwnTime(JsonObject json) {
        try {
            return at(
                    Math.max(
                            0,
                            Instant.parse(String.valueOf(json.getValue("at"))).toEpochMilli()),
                    json);
        } catch (DateTimeException | ArithmeticException malformed) {
            return at(0, json);
        }
    }

    /** Equal for the copies of one event in different sources. */
    public String identity() {
        return RecentEvents.Told.identity(json, json::encode);
    }

    /** A hash of the {@link #identity} (FNV-1a), for sets that would otherwise be large. */
    public long digest() {
        String identity = identity();
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < identity.length(); i++) {
            hash = (hash ^ identity.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }

    /** Whether it belongs to this run, or revokes its lock. */
    public boolean ofRun(String runId) {
        return runId.equals(json.getValue("runId"))
                || (name().equals("lock-revoked")
                        && String.valueOf(json.getValue("holderOwner")).endsWith(":" + runId));
    }

    /** The event's name; empty when it has none that can be read. */
    public String name() {
        return json.getValue("event") instanceof String name ? name : "";
    }

    /** Whether it is about this indexer. */
    public boolean about(String indexer) {
        return indexer.equals(json.getValue("indexer"));
    }

    /** Whether it tells that nothing came of a trigger. */
    public boolean skip() {
        return name().equals("skipped") || name().equals("trigger-rejected");
    }
}
