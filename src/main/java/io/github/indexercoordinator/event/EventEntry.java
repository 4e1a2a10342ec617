package io.github.indexercoordinator.event;

import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;

/**
 * An event's JSON with its position in a stored history or in {@link RecentEvents}. The JSON is not validated, and may
 * come from a different version or an external client.
 *
 * @param json must not be modified
 */
public record EventEntry(EventId id, JsonObject json) {
    private static final List<String> ORDER_IN_RUN = List.of("lock-won", "lock-lost", "released");
    private static final int POSITIONS_PER_TYPE = 1_000_000;

    /**
     * Creates an entry for an event whose source assigns no ids. The id is derived from the given time and the event's
     * contents. Within one millisecond, {@code lock-won} sorts before {@code lock-lost} and {@code released}.
     */
    public static EventEntry at(long epochMillis, JsonObject json) {
        EventEntry event = new EventEntry(EventId.NONE, json);
        long type = ORDER_IN_RUN.indexOf(event.name()) + 1L;
        long count = type * POSITIONS_PER_TYPE + Math.floorMod(event.digest(), POSITIONS_PER_TYPE);
        return new EventEntry(new EventId(epochMillis, count), json);
    }

    /** Like {@link #at}, but uses the time in the event's {@code at} field, or 0 if that is malformed. */
    public static EventEntry atItsOwnTime(JsonObject json) {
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

    /** Returns a key that is the same for all copies of one event, whichever source they were read from. */
    public String identity() {
        return RecentEvents.EncodedEvent.identity(json, json::encode);
    }

    /** Returns a hash of the {@link #identity} (FNV-1a), which takes less memory in a set than the identity itself. */
    public long digest() {
        String identity = identity();
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < identity.length(); i++) {
            hash = (hash ^ identity.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }

    /** Whether the event belongs to the given run, or revokes that run's lock. */
    public boolean belongsToRun(String runId) {
        return runId.equals(json.getValue("runId"))
                || (name().equals("lock-revoked")
                        && String.valueOf(json.getValue("holderOwner")).endsWith(":" + runId));
    }

    /** The event's name, such as {@code lock-won}; empty if the JSON has none. */
    public String name() {
        return json.getValue("event") instanceof String name ? name : "";
    }

    public boolean isAbout(String job) {
        return job.equals(json.getValue("indexer"));
    }

    public boolean isSkipOrRejection() {
        return name().equals("skipped") || name().equals("trigger-rejected");
    }
}
