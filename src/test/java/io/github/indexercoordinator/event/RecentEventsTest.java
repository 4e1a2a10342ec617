package io.github.indexercoordinator.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Limits;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecentEventsTest {
    private static final EventJson JSON = new EventJson("web1");

    private final RecentEvents recent = new RecentEvents(JSON, InstantSource.fixed(Instant.ofEpochMilli(5)));
    private final List<RecentEvents.EncodedEvent> followed = new ArrayList<>();

    @Test
    void onlyTheNewestThousandEventsAreKept() {
        for (int second = 0; second < Limits.EVENTS + 3; second++) {
            recent.publish(new CoordinatorEvent.StoreUp(Instant.ofEpochSecond(second), "redis"), false);
        }

        List<EventEntry> remembered = recent.oldestFirst();
        assertEquals(Limits.EVENTS, remembered.size());
        assertEquals("5-3", remembered.get(0).id().toString());
        assertEquals("5-1002", remembered.get(999).id().toString());
    }

    @Test
    void heartbeatsReachSubscribersButAreNotStored() {
        Runnable unsubscribe = recent.subscribe(followed::add);
        recent.publish(SampleEvents.heartbeat(), false);
        unsubscribe.run();
        recent.publish(SampleEvents.heartbeat(), false);

        assertTrue(recent.oldestFirst().isEmpty());
        assertEquals(1, followed.size());
        assertTrue(followed.get(0).isHeartbeat());
    }

    @Test
    void ownEventsReceivedBackAreNotStoredTwice() {
        recent.addReceived(JSON.write(SampleEvents.won()));
        recent.publish(SampleEvents.won(), true);
        recent.publish(SampleEvents.released(), false);
        recent.addReceived(JSON.write(SampleEvents.released()).put("late", true));

        assertEquals(List.of("lock-won", "released"), names(recent.oldestFirst()));
    }

    @Test
    void identicalSkipsAtTheSameTimeAreBothKept() {
        recent.publish(SampleEvents.skipped(), false);
        recent.publish(SampleEvents.skipped(), false);

        assertEquals(2, recent.oldestFirst().size());
    }

    @Test
    void eventsOfANewerVersionAreKeptAndMalformedEventsAreDropped() {
        JsonObject later = new JsonObject().put("event", "split").put("v", 2).put("indexer", 7);
        recent.addReceived(later);
        recent.addReceived(new JsonObject());
        recent.addReceived(new JsonObject().put("event", 1));

        assertEquals(
                List.of(later),
                recent.oldestFirst().stream().map(EventEntry::json).toList());
    }

    @Test
    void readerResumesAfterItsLastEvent() {
        recent.publish(SampleEvents.won(), false);
        recent.publish(SampleEvents.lost(), false);
        EventId seen = recent.resumePosition(EventId.parse("5-0"));
        EventId fresh = recent.resumePosition(Optional.empty());
        recent.publish(SampleEvents.released(), false);

        assertEquals(2, recent.after(seen, 10).size());
        assertEquals(1, recent.after(seen, 1).size());
        assertEquals("price", recent.after(fresh, 10).get(0).indexer());
        assertFalse(recent.hasGapAfter(seen));
    }

    @Test
    void readerThatFallsBehindDetectsTheGap() {
        EventId seen = recent.resumePosition(Optional.empty());
        for (int second = 0; second <= Limits.EVENTS; second++) {
            recent.publish(new CoordinatorEvent.StoreUp(Instant.ofEpochSecond(second), "redis"), false);
        }

        assertTrue(recent.hasGapAfter(seen));
        assertFalse(recent.hasGapAfter(recent.resumePosition(Optional.of(seen))));
    }

    private static List<String> names(List<EventEntry> events) {
        return events.stream().map(EventEntry::name).toList();
    }

    @Test
    void totalSizeLimitsTheNumberOfLargeEventsKept() {
        for (int i = 0; i < 100; i++) {
            recent.addReceived(
                    new JsonObject().put("event", "split").put("n", i).put("text", "x".repeat(16_000)));
        }
        assertEquals(Limits.EVENTS_CHARACTERS / 16_100, recent.oldestFirst().size());
    }
}
