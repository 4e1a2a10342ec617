package io.github.indexercoordinator.store.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.SampleEvents;
import io.github.indexercoordinator.store.link.RedisScript;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RedisPublisherTest {
    private static final EventNames NAMES =
            new EventNames("shop1:indexer:events", "shop1:indexer:history", new DatabaseTag(5));
    private static final Future<?> CONNECTION_REFUSED = Future.failedFuture("connection refused");

    private final EventJson json = new EventJson("web1");
    private final List<List<String>> calls = new ArrayList<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Deque<Runnable> later = new ArrayDeque<>();
    private final AtomicInteger discarded = new AtomicInteger();
    private Future<?> answer = Future.succeededFuture();
    private Runnable beforeRun = () -> {};
    private final RedisPublisher publisher = new RedisPublisher(
            this::run,
            NAMES,
            json,
            50_000,
            Duration.ofDays(7),
            indexer -> "ledger:" + indexer,
            later::add,
            discarded::incrementAndGet);

    @BeforeEach
    void collectLog() {
        log.start();
        logger().setLevel(Level.INFO);
        logger().addAppender(log);
    }

    @AfterEach
    void leaveLog() {
        logger().detachAppender(log);
        logger().setLevel(null);
    }

    @Test
    void runEventGoesToItsChannelAndTheHistory() {
        JobRecordEntry result = JobRecordEntry.ofResult(SampleEvents.released(), json.write(SampleEvents.released()));

        publisher.publish(SampleEvents.released(), false);

        assertEquals(
                List.of(
                        List.of("ledger:price", "shop1:indexer:history", "shop1:indexer:history:results:price"),
                        List.of(
                                SampleEvents.TOKEN,
                                "released",
                                "shop1:indexer:events:released:price",
                                JsonObject.of("redisDatabase", 5)
                                        .mergeIn(json.write(SampleEvents.released()))
                                        .encode(),
                                "50000",
                                "604800000",
                                Long.toString(result.score()),
                                result.text())),
                calls);
    }

    @Test
    void bufferedEventIsRetriedAfterAnAttemptHasThrown() {
        answer = CONNECTION_REFUSED;
        publisher.publish(SampleEvents.released(), false);
        beforeRun = () -> {
            throw new IllegalStateException("simulated");
        };

        later.remove().run();

        assertEquals(1, later.size());
    }

    @Test
    void eventWithoutAJobHasAShorterChannel() {
        publisher.publish(SampleEvents.storeDown(), false);

        assertEquals("shop1:indexer:events:store-down", calls.get(1).get(0));
    }

    @Test
    void skipsHaveAStreamOfTheirOwnAndAreCountedByTheHour() {
        publisher.publish(SampleEvents.skipped(), false);

        assertEquals(
                List.of("shop1:indexer:history:skips", "shop1:indexer:history:skips:2026-11-30T16Z"), calls.get(0));
        assertEquals("[\"price\",\"web1\",\"held\",\"web2\"]", calls.get(1).get(4));
    }

    @Test
    void foreignOwnerTokenIsLeftOutOfTheSkipCounter() {
        publisher.publish(SampleEvents.skipped(Optional.empty(), "another-for-each-run"), false);

        assertEquals("[\"price\",\"web1\",\"held\",null]", calls.get(1).get(4));
    }

    @Test
    void rejectionsGoToTheSkipStream() {
        publisher.publish(SampleEvents.rejected(), false);

        assertEquals(List.of("shop1:indexer:history:skips"), calls.get(0));
    }

    @Test
    void eventThatTheStoreHasPublishedIsNotPublishedAgain() {
        publisher.publish(SampleEvents.won(), true);

        assertTrue(calls.isEmpty());
    }

    @Test
    void heartbeatEventsAreNotPublishedToRedis() {
        publisher.publish(SampleEvents.heartbeat(), false);

        assertTrue(calls.isEmpty());
    }

    @Test
    void bufferedEventsAreSentLateInOrderAndBeforeNewerEvents() {
        answer = CONNECTION_REFUSED;
        publisher.publish(SampleEvents.won(), false);
        publisher.publish(SampleEvents.lost(), false);
        calls.clear();

        answer = Future.succeededFuture();
        publisher.publish(SampleEvents.released(), false);
        assertTrue(calls.isEmpty());
        later.remove().run();

        assertEquals(List.of("lock-won late", "lock-lost late", "released late"), publishedEvents());
        assertTrue(later.isEmpty());
    }

    @Test
    void onlyOneBufferedEventIsRetriedWhileRedisIsDown() {
        answer = CONNECTION_REFUSED;
        publishThreeTimes(SampleEvents.won());
        calls.clear();

        later.remove().run();
        later.remove().run();

        assertEquals(List.of("lock-won late", "lock-won late"), publishedEvents());
        assertEquals(1, later.size());
    }

    @Test
    void oldestEventsAreDroppedAndCountedBeyondAThousand() {
        answer = CONNECTION_REFUSED;
        publisher.publish(SampleEvents.lost(), false);
        for (int i = 0; i < 1_000; i++) {
            publisher.publish(SampleEvents.won(), false);
        }
        calls.clear();
        answer = Future.succeededFuture();
        later.remove().run();

        assertEquals(Collections.nCopies(1_000, "lock-won late"), publishedEvents());
        assertEquals(List.of(Level.WARN, Level.WARN), levels());
        assertTrue(log.list.get(0).getFormattedMessage().contains("connection refused"));
        assertTrue(log.list.get(1).getFormattedMessage().contains("1 dropped"));
        assertThat(discarded).hasValue(1);
    }

    @Test
    void eventsThatAreStillBufferedAtAStopAreLoggedAndReported() {
        answer = CONNECTION_REFUSED;
        publisher.publish(SampleEvents.won(), false);
        publisher.publish(SampleEvents.released(), false);
        assertThat(discarded).hasValue(0);

        assertThat(publisher.close().succeeded()).isTrue();
        later.remove().run();

        assertThat(discarded).hasValue(2);
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .endsWith(
                        "stopping before Redis has stored all events: 2 discarded",
                        "discarded the released event of price, run %s (%s): the node is stopping"
                                .formatted(
                                        SampleEvents.released().run().runId(),
                                        SampleEvents.released().outcome().label()));
    }

    @Test
    void eventsAreNotMarkedLateAfterTheBufferHasDrained() {
        answer = CONNECTION_REFUSED;
        publisher.publish(SampleEvents.lost(), false);
        answer = Future.succeededFuture();
        later.remove().run();
        calls.clear();

        publisher.publish(SampleEvents.won(), false);

        assertEquals(List.of("lock-won"), publishedEvents());
    }

    private List<String> publishedEvents() {
        List<String> events = new ArrayList<>();
        for (int i = 1; i < calls.size(); i += 2) {
            String json = calls.get(i).stream()
                    .filter(text -> text.startsWith("{"))
                    .findFirst()
                    .orElseThrow();
            JsonObject event = new JsonObject(json);
            events.add(event.getString("event") + (event.getBoolean("late", false) ? " late" : ""));
        }
        return events;
    }

    private List<Level> levels() {
        return log.list.stream().map(ILoggingEvent::getLevel).toList();
    }

    private void publishThreeTimes(CoordinatorEvent event) {
        for (int i = 0; i < 3; i++) {
            publisher.publish(event, false);
        }
    }

    private Future<?> run(RedisScript script, List<String> keys, List<String> arguments) {
        beforeRun.run();
        calls.add(keys);
        calls.add(arguments);
        return answer;
    }

    private static Logger logger() {
        return (Logger) LoggerFactory.getLogger(RedisPublisher.class);
    }
}
