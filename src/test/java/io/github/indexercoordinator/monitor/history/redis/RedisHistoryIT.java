package io.github.indexercoordinator.monitor.history.redis;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.monitor.contention.ContentionReading;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.github.indexercoordinator.store.redis.EventNames;
import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RedisHistoryIT {
    private static final EventNames NAMES = new EventNames("indexer:events", "indexer:history", new DatabaseTag(0));

    private static final int MAX_LENGTH = 10;

    private final RedisProcess server = new RedisProcess();
    private final Vertx vertx = Vertx.vertx();

    @SuppressWarnings("NullAway.Init") // set before each test
    private RedisProbe redis;

    @SuppressWarnings("NullAway.Init") // set before each test
    private History history;

    @SuppressWarnings("NullAway.Init") // set before each test
    private History trimmed;

    @BeforeEach
    void start() throws Exception {
        server.start();
        redis = new RedisProbe(vertx, server.uri());
        // Denies INFO. Otherwise the server would count as restarted, because the entries are older than it is.
        server.command("ACL", "SETUSER", "default", "-info", "-xrange");
        RedisLink link = closedWith(
                vertx,
                new RedisLink(
                        vertx,
                        RedisAddress.of(server.uri(), Duration.ofSeconds(5), "history"),
                        new Random(1),
                        LinkListener.NONE),
                RedisLink::close);
        history = new RedisHistory(
                link::send,
                NAMES,
                new Configuration.HistorySettings(NAMES.stream(), 50_000, Duration.ofDays(36_500)),
                Optional.empty());
        trimmed = new RedisHistory(
                link::send,
                NAMES,
                new Configuration.HistorySettings(NAMES.stream(), MAX_LENGTH, Duration.ofDays(36_500)),
                Optional.empty());
    }

    @AfterEach
    void stop() {
        answer(vertx.close());
        server.close();
    }

    @Test
    void eventsAreNewestFirstAndIncludeSkipsOnlyOnRequest() throws Exception {
        append(NAMES.stream(), "1000-0", "price", "lock-won");
        append(NAMES.skips(), "1000-5", "price", "skipped");
        append(NAMES.stream(), "2000-0", "price", "released");

        assertEquals(List.of("released", "lock-won"), events(Optional.empty(), 0, 9, false));
        assertEquals(List.of("released", "skipped", "lock-won"), events(Optional.empty(), 0, 9, true));
        assertEquals(List.of("released", "skipped"), events(Optional.empty(), 0, 2, true));
        assertEquals(List.of("released"), events(Optional.empty(), 2000, 9, true));
    }

    @Test
    void nextPageContinuesWhereThePreviousPageEnded() throws Exception {
        append(NAMES.stream(), "1000-0", "price", "lock-won");
        append(NAMES.skips(), "1000-5", "price", "skipped");
        append(NAMES.stream(), "2000-0", "price", "released");

        History.Page first = page(Optional.empty(), 2);
        History.Page second = page(first.next(), 2);

        assertEquals(List.of("released", "skipped"), names(first));
        assertEquals(List.of("lock-won"), names(second));
        assertEquals(Optional.empty(), second.next());
    }

    @Test
    void aTrimmedStreamIsCompleteOnlySinceItsOldestEntry() throws Exception {
        for (int millis = 1000; millis < 1000 + MAX_LENGTH; millis++) {
            append(NAMES.stream(), millis + "-0", "price", "released");
        }
        History.Query query = new History.Query(Optional.of("stock"), Instant.ofEpochMilli(500), 9, false);

        assertThat(answer(trimmed.read(query)).completeSince()).contains(Instant.ofEpochMilli(1001));
        assertThat(answer(trimmed.read(query.olderThan(new EventId(1002, 0)))).complete())
                .isFalse();
        assertThat(answer(trimmed.read(new History.Query(Optional.of("stock"), Instant.ofEpochMilli(1001), 9, false)))
                        .complete())
                .isTrue();
    }

    @Test
    void anEmptiedServerIsCompleteOnlySinceItsFirstEntry() throws Exception {
        History.Query query = new History.Query(Optional.empty(), Instant.ofEpochMilli(500), 1, true);
        assertThat(answer(history.read(query)).complete()).isFalse();

        append(NAMES.stream(), "1000-7", "price", "lock-won");
        append(NAMES.stream(), "2000-0", "price", "released");

        History.Page first = answer(history.read(query));
        assertThat(first.completeSince()).contains(Instant.ofEpochMilli(1001));
        assertThat(answer(history.read(query.olderThan(first.next().orElseThrow())))
                        .completeSince())
                .contains(Instant.ofEpochMilli(1001));
        assertThat(answer(history.read(new History.Query(Optional.empty(), Instant.ofEpochMilli(1001), 9, true)))
                        .complete())
                .isTrue();
    }

    @Test
    void contentionReportWarnsOfMissingEventsOnAnEmptiedServer() throws Exception {
        append(NAMES.stream(), "1000-0", "price", "lock-won");
        ContentionReading contention = new ContentionReading(List.of(), history, () -> Instant.ofEpochSecond(9));

        assertThat(answer(contention.read(Instant.ofEpochMilli(500))).partial())
                .singleElement()
                .asString()
                .startsWith("events before 1970-01-01T00:00:01.001Z may be missing");
        assertThat(answer(contention.read(Instant.ofEpochMilli(1001))).partial())
                .isEmpty();
    }

    @Test
    void aQueryWithoutAStartIsCompleteIfItsPageIsFull() throws Exception {
        append(NAMES.stream(), "1000-0", "price", "lock-won");
        append(NAMES.stream(), "2000-0", "price", "released");

        assertThat(page(Optional.empty(), 1).complete()).isTrue();
        assertThat(page(Optional.empty(), 9).complete()).isFalse();
    }

    @Test
    void entriesFromBeforeARedisRestartDoNotProveCompleteness() throws Exception {
        append(NAMES.stream(), "1000-0", "price", "lock-won");
        server.command("ACL", "SETUSER", "default", "+info");

        assertThat(page(Optional.empty(), 9).completeSince().orElseThrow())
                .isAfter(Instant.now().minus(Duration.ofHours(1)));
    }

    private History.Page page(Optional<EventId> before, int limit) {
        return answer(history.read(new History.Query(Optional.empty(), Instant.EPOCH, before, limit, true)));
    }

    private static List<String> names(History.Page page) {
        return page.events().stream().map(EventEntry::name).toList();
    }

    @Test
    void eventsOfOneJobAreFoundAmongThousandsOfOthers() throws Exception {
        append(NAMES.stream(), "1-0", "stock", "lock-won");
        redis.command(
                "EVAL",
                "for i = 2, 1800 do redis.call('XADD', KEYS[1], i, 'event', ARGV[1]) end",
                1,
                NAMES.stream(),
                "{\"event\":\"released\",\"indexer\":\"price\"}");

        assertEquals(List.of("lock-won"), events(Optional.of("stock"), 0, 9, false));
        assertEquals(1799, events(Optional.of("price"), 0, 5000, false).size());
    }

    @Test
    void streamEntriesThatAreNotEventsAreIgnored() throws Exception {
        append(NAMES.stream(), "1-0", "price", "of-a-later-version");
        redis.command("XADD", NAMES.stream(), "2-0", "event", "{half");
        redis.command("XADD", NAMES.stream(), "3-0", "another", "program");

        assertEquals(List.of("of-a-later-version"), events(Optional.empty(), 0, 9, false));
    }

    /** Otherwise, any client that can write to the stream could exhaust the reader's memory. */
    @Test
    void oversizedOrNestedEventsAreIgnored() throws Exception {
        append(NAMES.stream(), "1-0", "price", "lock-won");
        List<String> parts = Collections.nCopies(Limits.EVENT_PARTS + 1, "x");
        for (Object large : List.of("x".repeat(Limits.EVENT_BYTES), parts, new JsonObject(), List.of(List.of()))) {
            redis.command(
                    "XADD",
                    NAMES.stream(),
                    "*",
                    "event",
                    event("large").put("more", large).encode());
        }

        assertEquals(List.of("lock-won"), events(Optional.empty(), 0, 9, false));
    }

    private static JsonObject event(String name) {
        return new JsonObject().put("event", name).put("indexer", "price");
    }

    @Test
    void historyReadFailsIfRedisIsDown() throws Exception {
        assertEquals(List.of(), events(Optional.empty(), 0, 9, false));
        server.close();

        assertThrows(LinkFailure.class, () -> events(Optional.empty(), 0, 9, false));
    }

    private void append(String stream, String id, String indexer, String event) throws Exception {
        JsonObject json =
                new JsonObject().put("event", event).put("indexer", indexer).put("later", true);
        redis.command("XADD", stream, id, "event", json.encode());
    }

    private List<String> events(Optional<String> indexer, long since, int limit, boolean skips) {
        History.Page page = answer(history.read(new History.Query(indexer, Instant.ofEpochMilli(since), limit, skips)));

        return names(page);
    }
}
