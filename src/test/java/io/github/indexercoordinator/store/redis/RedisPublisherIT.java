package io.github.indexercoordinator.store.redis;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.SampleEvents;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisSubscription;
import io.github.indexercoordinator.store.link.RedisSubscription.Channel;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RedisPublisherIT {
    private static final EventNames NAMES = new EventNames("indexer:events", "indexer:history", new DatabaseTag(0));
    private static final EventJson JSON = new EventJson("web1");
    private static final Future<?> NO_RESPONSE = Future.failedFuture("no answer");

    private static final RedisProcess server = new RedisProcess();
    private static final Vertx vertx = Vertx.vertx();
    private static final RedisProbe redis = new RedisProbe(vertx, server.uri());

    private final List<Future<?>> scriptCalls = new ArrayList<>();

    @BeforeAll
    static void startRedis() throws Exception {
        server.start();
    }

    @AfterAll
    static void stopRedis() {
        answer(vertx.close());
        server.close();
    }

    @BeforeEach
    void empty() throws Exception {
        redis.command("FLUSHALL");
        redis.command("CONFIG", "SET", "maxmemory", "0");
    }

    @Test
    void listenersAndTheHistoryGetTheSameJson() throws Exception {
        BlockingQueue<String> received = listen("indexer:events:released:price");

        publish(SampleEvents.released(), 1);

        String json = tagged(JSON.write(SampleEvents.released()));
        assertEquals(json, received.poll(20, TimeUnit.SECONDS));
        assertEquals(List.of(json), entries("indexer:history"));
    }

    @Test
    void streamIsTrimmedToAboutItsMaximumLength() throws Exception {
        publish(SampleEvents.revoked(), 500);

        long length = length("indexer:history");
        // Redis trims a stream in whole macro nodes of 100 entries.
        assertTrue(length >= 100 && length <= 200, "length " + length);
    }

    @Test
    void expiredEntriesAreRemovedExceptTheLastTwo() throws Exception {
        // Redis trims a stream in whole macro nodes of 100 entries.
        redis.command(
                "EVAL",
                "for i = 1, 102 do redis.call('XADD', KEYS[1], i .. '-0', 'event', 'old ' .. i) end",
                1,
                NAMES.stream());

        publish(SampleEvents.released(), 1);

        String published = tagged(JSON.write(SampleEvents.released()));
        assertEquals(List.of("old 101", "old 102", published), entries("indexer:history"));
    }

    @Test
    void onlyTheFirstEntryOfAnIntervalTrimsExpiredEntries() throws Exception {
        redis.command(
                "EVAL",
                "for i = 1, 102 do redis.call('XADD', KEYS[1], i .. '-0', 'event', 'old') end",
                1,
                NAMES.stream());
        // An entry with a future id counts as part of the current trim interval, regardless of when this test runs.
        redis.command("XADD", NAMES.stream(), "9000000000000-0", "event", "recent");

        publish(SampleEvents.released(), 1);

        assertEquals(104, length("indexer:history"));
    }

    @Test
    void skipsAreCountedForAWeekAndKeptOutOfTheRunHistory() throws Exception {
        publish(SampleEvents.skipped(), 2);

        String counts = NAMES.skipCounts(SampleEvents.AT);
        assertEquals("0", redis.command("EXISTS", "indexer:history"));
        assertEquals(2, length("indexer:history:skips"));
        assertEquals("2", redis.command("HGET", counts, "[\"price\",\"web1\",\"held\",\"web2\"]"));
        long ttl = Long.parseLong(redis.command("TTL", counts));
        assertTrue(ttl > 600_000 && ttl <= 604_800, "ttl " + ttl);
    }

    @Test
    void hourlySkipCountersAreLimitedEvenForJobTotals() throws Exception {
        String counts = NAMES.skipCounts(SampleEvents.AT);
        redis.command("EVAL", "for i = 1, 20000 do redis.call('HSET', KEYS[1], i, 1) end", 1, counts);

        publish(SampleEvents.skipped(), 1);

        assertEquals("20001", redis.command("HLEN", counts));
        assertEquals("1", redis.command("HGET", counts, "others"));
    }

    @Test
    void listenersReceiveEventsEvenWhenRedisMemoryIsFull() throws Exception {
        BlockingQueue<String> received = listen("indexer:events:lock-won:price");
        redis.command("CONFIG", "SET", "maxmemory", "1");

        publish(SampleEvents.won(), 1);

        assertEquals(tagged(JSON.write(SampleEvents.won())), received.poll(20, TimeUnit.SECONDS));
    }

    @Test
    void eventsFromAnOutageAreStoredOnceAndInOrder() throws Exception {
        RedisLink link = closedWith(
                vertx, new RedisLink(vertx, options("publisher"), new Random(1), LinkListener.NONE), RedisLink::close);
        AtomicBoolean answersLost = new AtomicBoolean(true);
        RedisPublisher.Script losingReplies = (script, keys, arguments) -> link.run(script, keys, arguments)
                .compose(reply -> answersLost.get() ? NO_RESPONSE : Future.succeededFuture());
        BlockingQueue<Runnable> later = new LinkedBlockingQueue<>();
        RedisPublisher publisher = new RedisPublisher(
                losingReplies, NAMES, JSON, 100, Duration.ofDays(7), RedisPublisherIT::ledger, later::add, () -> {});

        publisher.publish(SampleEvents.won(), false);
        Runnable catchUp = Objects.requireNonNull(later.poll(20, TimeUnit.SECONDS));
        publisher.publish(SampleEvents.lost(), false);
        answersLost.set(false);
        catchUp.run();

        String late = tagged(JSON.write(SampleEvents.lost()).put("late", true));
        List<String> both = List.of(tagged(JSON.write(SampleEvents.won())), late);
        Eventually.eventually(
                "both are there once", () -> entries("indexer:history").equals(both));
        answer(link.close());
    }

    private void publish(CoordinatorEvent event, int times) {
        RedisLink link = closedWith(
                vertx, new RedisLink(vertx, options("publisher"), new Random(1), LinkListener.NONE), RedisLink::close);
        RedisPublisher publisher = new RedisPublisher(
                (script, keys, arguments) -> remember(link.run(script, keys, arguments)),
                NAMES,
                JSON,
                100,
                Duration.ofDays(7),
                RedisPublisherIT::ledger,
                task -> vertx.setTimer(50, due -> task.run()),
                () -> {});
        for (int i = 0; i < times; i++) {
            publisher.publish(event, false);
        }
        scriptCalls.forEach(one -> answer(one.transform(done -> Future.succeededFuture())));
        answer(link.close());
    }

    private static String tagged(JsonObject event) {
        return JsonObject.of("redisDatabase", 0).mergeIn(event).encode();
    }

    private static String ledger(String indexer) {
        return "{indexer_lock:" + indexer + "}:ledger";
    }

    private Future<?> remember(Future<?> one) {
        scriptCalls.add(one);
        return one;
    }

    private static BlockingQueue<String> listen(String channel) throws Exception {
        MessageCollector received = new MessageCollector();
        RedisSubscription subscription = closedWith(
                vertx,
                new RedisSubscription(
                        vertx,
                        options("listener"),
                        new Random(1),
                        List.of(new Channel(channel, false, 1 << 16, received))),
                RedisSubscription::close);
        Eventually.eventually("the subscription is confirmed", subscription::isConfirmed);
        return received.messages;
    }

    private static RedisAddress options(String role) {
        return RedisAddress.of(server.uri(), Duration.ofSeconds(5), role);
    }

    private static long length(String stream) throws Exception {
        return Long.parseLong(redis.command("XLEN", stream));
    }

    private static List<String> entries(String stream) throws Exception {
        Response entries = Objects.requireNonNull(redis.rawCommand("XRANGE", stream, "-", "+"));
        return entries.stream().map(entry -> entry.get(1).get(1).toString()).toList();
    }

    private static final class MessageCollector implements RedisSubscription.Listener {
        private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();

        @Override
        public void confirmed() {}

        @Override
        public void lost(LinkFailure cause) {}

        @Override
        public void message(String channel, Buffer payload) {
            messages.add(payload.toString());
        }

        @Override
        public void oversized(String channel, int bytes) {}
    }
}
