package io.github.indexercoordinator.monitor.contention;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimelineJsonTest {
    private final HistoryBuilder history = new HistoryBuilder();

    @Test
    void timelineCountsWonAndSkippedTriggersPerHostAndHour() {
        String run = history.won(ofMinutes(90), "web1");
        history.held(ofMinutes(90), "web2", "web1", ofMillis(4));
        history.held(ofMinutes(91), "web2", "web1", ofMinutes(1));
        history.ended(ofMinutes(92), run, ofMinutes(2));

        JsonObject json = json(history.timeline());
        assertEquals(3, json.getLong("tries"));
        assertEquals(0.667, json.getDouble("share"));
        assertEquals(new JsonObject().put("held", 2L), json.getJsonObject("reasons"));
        assertEquals(
                new JsonObject()
                        .put("node", "web2")
                        .put("tries", 2L)
                        .put("won", 0L)
                        .put("skipped", 2L)
                        .put("queued", 0L)
                        .put("share", 1.0),
                json.getJsonArray("hosts").getJsonObject(1));
        assertEquals(
                new JsonObject()
                        .put("hour", "2026-11-30T01:00:00Z")
                        .put("won", 1L)
                        .put("skipped", 2L),
                json.getJsonArray("perHour").getJsonObject(1));
        assertEquals(24, json.getJsonArray("perHour").size());
        assertEquals(120_000L, json.getJsonObject("runs").getLong("longestMs"));
        assertEquals(1, json.getJsonObject("intoRun").getLong("late"));
        assertEquals(60_000L, json.getJsonObject("intoRun").getLong("maxMs"));
        assertEquals(2, json.getJsonArray("lastSkips").size());
    }

    @Test
    void queuedRunCountsAsWonAfterWaiting() {
        history.waited(ofMinutes(1), "web1");
        history.queuedRunStarted(ofMinutes(2), "web2");
        JsonObject json = json(history.timeline());
        assertEquals(0, json.getLong("won"));
        assertEquals(1, json.getLong("queued"));
        assertEquals(1, json.getLong("wonAfterWaiting"));
        assertEquals(1, json.getLong("tries"));
    }

    @Test
    void storedSlotCountsAsWonAfterWaitingOnlyIfItWasQueued() {
        history.storedSlotStarted(ofMinutes(3), "web2", "00:02");
        history.slotQueued(ofMinutes(2), "web1", "00:02");
        history.storedSlotStarted(ofMinutes(1), "web2", "00:01");

        assertThat(json(history.timeline()).getMap())
                .containsEntry("won", 1L)
                .containsEntry("queued", 1L)
                .containsEntry("wonAfterWaiting", 1L)
                .containsEntry("tries", 2L);
    }

    /** Any Redis client can write to the history, so an event can contain any time. */
    @Test
    void eventsWithImpossibleTimesAreIgnored() {
        for (Instant never : List.of(Instant.MIN, Instant.MAX)) {
            Duration at = Duration.between(HistoryBuilder.START, never);
            history.ended(at, history.won(at, "web1"), Duration.ofMillis(Long.MAX_VALUE));
            history.skipped(at, "web1", "held");
        }
        assertEquals(0, json(history.timeline()).getLong("tries"));
    }

    @Test
    void takeoverCountsAsAWonLock() {
        history.takenOver(ofMinutes(1), "web1", "web2");
        assertEquals(1, json(history.timeline()).getLong("won"));
    }

    @Test
    void revokedLockIsNotReportedAsAForeignHolder() {
        history.held(
                ofMinutes(61), "web1", HistoryBuilder.event().put("holderOwner", "revoked:web3:7:0123456789abcdef"));
        history.countedHeld(Duration.ofHours(1), "web1", Optional.empty(), 1);
        JobTimeline timeline = history.timeline();
        JsonObject json = json(timeline);
        assertEquals(1, json.getLong("skipped"));
        assertEquals("revoked", json.getJsonArray("waits").getJsonObject(0).getString("holder"));
    }

    @Test
    void emptyTimelineHasNoTriesAndNoStatistics() {
        JsonObject json = json(history.timeline());
        assertEquals(0, json.getLong("tries"));
        assertNull(json.getValue("share"));
        assertNull(json.getValue("intervalMs"));
        assertNull(json.getValue("intoRun"));
        assertEquals(1, json.getJsonArray("verdicts").size());
    }

    @Test
    void countersSupplySkipsThatTheHistoryHasDropped() {
        history.held(ofMinutes(61), "web2", "web1", ofSeconds(1));
        history.countedHeld(Duration.ZERO, "web2", Optional.of("web1"), 7);
        history.countedHeld(Duration.ofHours(-1), "web2", Optional.of("web1"), 100);
        history.countedHeld(Duration.ZERO, "web3", Optional.empty(), 2);
        JobTimeline timeline = history.timeline();

        JsonArray waits = json(timeline).getJsonArray("waits");
        assertEquals(
                new JsonObject()
                        .put("node", "web2")
                        .put("holder", "web1")
                        .put("reason", "held")
                        .put("count", 7L),
                waits.getJsonObject(0));
        assertEquals("foreign", waits.getJsonObject(1).getString("holder"));
        assertEquals(9, json(timeline).getLong("skipped"));
        assertEquals(9, json(timeline).getJsonArray("perHour").getJsonObject(0).getLong("skipped"));
    }

    @Test
    void dashboardGetsTheLatestEventsAndHourlySkipCounts() {
        for (int i = 0; i < 50; i++) {
            history.won(ofMinutes(600 - i), "web1");
        }
        history.held(ofMinutes(90), "web2", "web1", ofMillis(4));
        JsonObject past = new TimelineJson(history.timeline()).past();
        assertEquals(40, past.getJsonArray("events").size());
        assertEquals(
                "run0000000000000", past.getJsonArray("events").getJsonObject(0).getString("runId"));
        assertEquals(1L, past.getJsonArray("skips").getLong(1));
        assertEquals("web2", past.getJsonObject("lastSkip").getString("node"));
    }

    private static JsonObject json(JobTimeline timeline) {
        return new TimelineJson(timeline).write(10);
    }
}
