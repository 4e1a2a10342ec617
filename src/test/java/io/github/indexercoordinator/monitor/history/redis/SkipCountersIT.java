package io.github.indexercoordinator.monitor.history.redis;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.retryUntilSuccess;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.SampleEvents;
import io.github.indexercoordinator.monitor.contention.ContentionReading;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.LedgerHistory;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.github.indexercoordinator.store.redis.EventNames;
import io.github.indexercoordinator.store.redis.RedisPublisher;
import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the hourly skip counters, from the publisher to the contention report. */
class SkipCountersIT {
    private static final EventNames NAMES = new EventNames("indexer:events", "indexer:history", new DatabaseTag(0));
    private static final Instant HOUR = SampleEvents.AT.truncatedTo(ChronoUnit.HOURS);
    private static final Instant NOW = HOUR.plus(Duration.ofMinutes(30));
    private static final Duration WEEK = Duration.ofDays(7);

    private final RedisProcess server = new RedisProcess();
    private final Vertx vertx = Vertx.vertx();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger mostInFlight = new AtomicInteger();
    private final AtomicInteger largestReply = new AtomicInteger();

    @SuppressWarnings("NullAway.Init") // set before each test
    private RedisProbe redis;

    @SuppressWarnings("NullAway.Init") // set before each test
    private RedisLink link;

    @BeforeEach
    void start() throws Exception {
        server.start();
        redis = new RedisProbe(vertx, server.uri());
        RedisAddress address = RedisAddress.of(server.uri(), Duration.ofSeconds(30), "counters");
        link = closedWith(vertx, new RedisLink(vertx, address, new Random(1), LinkListener.NONE), RedisLink::close);
        retryUntilSuccess(() -> answer(link.send(Request.cmd(Command.PING))));
    }

    @AfterEach
    void stop() {
        answer(vertx.close());
        server.close();
    }

    @Test
    void hourAtItsCounterLimitKeepsOneTotalPerJob() throws Exception {
        count(NAMES, HOUR, "stock", "web", 1_000);
        for (int node = 0; node < 20; node++) {
            publishSkipOfPrice("web" + node);
        }
        assertThat(redis.command("HLEN", NAMES.skipCounts(HOUR))).isEqualTo("1001");

        assertThat(job("price", NAMES).getLong("skipped"))
                .as("skips that both the stream and the counters have")
                .isEqualTo(20);
        redis.command("DEL", NAMES.skips());
        JsonObject price = job("price", NAMES);
        assertThat(price.getLong("skipped")).isEqualTo(20);
        assertThat(price.getLong("skippedWithoutNode")).isEqualTo(20);
        assertThat(price.getJsonObject("reasons").getLong("held")).isEqualTo(20);
        assertThat(price.getJsonArray("hosts")).isEmpty();
    }

    @Test
    void skipIsCountedByJobInAnHourThatAnOlderNodeHasFilled() throws Exception {
        count(NAMES, HOUR, "stock", "web", 5_000);
        redis.command("HSET", NAMES.skipCounts(HOUR), "others", 7);
        publishSkipOfPrice("web1");
        redis.command("DEL", NAMES.skips());

        assertThat(job("price", NAMES).getLong("skipped")).isEqualTo(1);
        assertThat(job("stock", NAMES).getLong("skipped")).isEqualTo(5_000);
        assertThat(report("price", NAMES).getJsonArray("partial").encode())
                .contains("7 further skips were counted without their job");
    }

    @Test
    @Tag("gate")
    void largeCountersAreReadInBoundedPieces() throws Exception {
        for (int hour = 0; hour < 24; hour++) {
            count(NAMES, HOUR.minus(hour, ChronoUnit.HOURS), "price", "pod" + hour + "-", 5_000);
        }

        JsonObject price = job("price", NAMES);

        assertThat(price.getLong("skipped")).isEqualTo(24 * 5_000);
        assertThat(mostInFlight.get()).isLessThan(10);
        assertThat(largestReply.get()).isLessThan(100_000);
        assertThat(price.getJsonArray("waits").size()).isLessThanOrEqualTo(10_000);
    }

    @Test
    void skipCountsOfDifferentServersAreNotAddedUp() throws Exception {
        EventNames second = new EventNames("second:events", "second:history", new DatabaseTag(0));
        count(NAMES, HOUR, "price", "web", 3);
        count(NAMES, HOUR, "stock", "web", 1);
        redis.command("HSET", second.skipCounts(HOUR), "[\"price\",\"(other)\",\"held\",\"(other)\"]", 2);
        count(second, HOUR, "stock", "web", 4);

        assertThat(job("price", NAMES, second).getLong("skipped")).isEqualTo(3);
        assertThat(job("stock", NAMES, second).getLong("skipped")).isEqualTo(4);
    }

    @Test
    void unreadableCountersFailTheReport() throws Exception {
        redis.command("SET", NAMES.skipCounts(HOUR), "not a hash");

        assertThatThrownBy(() -> report("price", NAMES))
                .hasStackTraceContaining("cannot read the skip counters")
                .hasStackTraceContaining("WRONGTYPE");
    }

    /**
     * Writes a counter of one skip for each of {@code nodes} nodes, in the publisher's format, but without its limit on
     * the number of counters per hour.
     */
    private void count(EventNames names, Instant hour, String job, String nodePrefix, int nodes) throws Exception {
        String script = """
                for node = 1, ARGV[3] do
                  redis.call('HSET', KEYS[1], cjson.encode({ARGV[1], ARGV[2] .. node, 'held', 'web0'}), 1)
                end
                return 0""";
        redis.command("EVAL", script, 1, names.skipCounts(hour), job, nodePrefix, nodes);
    }

    private void publishSkipOfPrice(String node) {
        RedisPublisher publisher = new RedisPublisher(
                link::run, NAMES, new EventJson(node), 1_000, WEEK, job -> job, retry -> {}, () -> {});
        publisher.publish(SampleEvents.skipped(), false);
        answer(publisher.close());
    }

    private JsonObject job(String job, EventNames... servers) {
        return report(job, servers).getJsonArray("indexers").getJsonObject(0);
    }

    private JsonObject report(String job, EventNames... servers) {
        List<History> histories = Stream.of(servers).map(this::observedHistory).toList();
        History fleet = new FleetHistory(histories, Optional.empty(), LedgerHistory.NONE, FleetHistory.Local.NONE);
        Instant since = NOW.minus(WEEK);
        return answer(new ContentionReading(List.of(job), fleet, () -> NOW).read(since))
                .json(List.of(job), 0);
    }

    private History observedHistory(EventNames names) {
        return new RedisHistory(
                request -> {
                    mostInFlight.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
                    return link.send(request).andThen(reply -> {
                        inFlight.decrementAndGet();
                        largestReply.accumulateAndGet(
                                String.valueOf(reply.result()).length(), Math::max);
                    });
                },
                names,
                new Configuration.HistorySettings(names.stream(), 50_000, WEEK),
                Optional.empty());
    }
}
