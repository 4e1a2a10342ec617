package io.github.indexercoordinator.node.http;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.testing.DocumentedRedisAcl;
import io.github.indexercoordinator.testing.RedisCluster;
import io.github.indexercoordinator.testing.RedisGroup;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a subscriber of {@code /api/events} can resume on any node, and receives a {@code gap} event if missed
 * events cannot be replayed.
 */
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class EventResumeIT {
    /**
     * Appends numbered events to the streams in rotation, so that many events of different streams share a millisecond.
     */
    private static final String APPEND = """
            for n = 1, ARGV[1] do
              redis.call('XADD', KEYS[n % #KEYS + 1], '*', 'event', '{"event":"numbered","n":' .. n .. '}')
            end""";

    @AutoClose
    private final TestStores stores = new TestStores();

    private final List<Node> nodes = new ArrayList<>();

    @TempDir
    private Path folder;

    private record Node(Vertx vertx, EmbeddedNode embedded) {
        void trigger(String id) {
            answer(vertx.eventBus().request("indexer.trigger", JsonObject.of("indexer", "report", "id", id)));
        }

        SseSubscriber subscribe(String lastId) throws IOException {
            return new SseSubscriber(embedded.httpPort(), lastId);
        }
    }

    @AfterEach
    void stopNodes() {
        for (Node node : nodes) {
            answer(node.embedded().close());
            answer(node.vertx().close());
        }
    }

    @Test
    void eventsDuringARestartAreReplayedOnceWithTheSameIds() throws Exception {
        assertReplayAfterRestart(storeSettings(Setup.REDIS));
    }

    @Test
    void eventReplayWorksOnARedisCluster() throws Exception {
        try (RedisCluster cluster = new RedisCluster(Duration.ofSeconds(15))) {
            cluster.start();
            assertReplayAfterRestart(
                    "redis: { topology: cluster, waitAfterStart: false, uris: %s }\n".formatted(cluster.uris()));
        }
    }

    @Test
    void eventReplayWorksWithSentinel() throws Exception {
        try (RedisGroup group = new RedisGroup()) {
            group.start();
            assertReplayAfterRestart(
                    "redis: { topology: sentinel, sentinelMaster: shop, waitAfterStart: false, uris: %s }\n"
                            .formatted(group.uris()));
        }
    }

    @Test
    void eventReplayWorksWithRedlock() throws Exception {
        try (RedisProcess first = new RedisProcess().start();
                RedisProcess second = new RedisProcess().start();
                RedisProcess third = new RedisProcess().start()) {
            eventually(
                    "the servers are older than the TTL",
                    () -> third.command("INFO", "server").matches("(?s).*uptime_in_seconds:\\d\\d.*"));
            assertReplayAfterRestart("""
                    redis: { topology: redlock, uris: ['%s', '%s', '%s'] }
                    lock: { ttl: 9s, heartbeat: 1s, killGrace: 1s }
                    """.formatted(first.uri(), second.uri(), third.uri()));

            Node node = nodes.get(nodes.size() - 1);
            String lastId = node.subscribe("").lastId();
            first.kill();
            assertThat(node.subscribe(lastId).names(1)).containsExactly("gap unavailable");
            String history =
                    new RawHttp(node.embedded().httpPort()).get("/api/history").body();
            assertThat(new JsonObject(history).getBoolean("complete")).isTrue();
        }
    }

    private void assertReplayAfterRestart(String storeSettings) throws Exception {
        Node first = start("web1", storeSettings);
        Node other = start("web2", storeSettings);
        SharedRecords records = stores.connect(storeSettings).stores().records();
        eventually("both nodes have joined", () -> answer(records.list("node")).size() == 2);
        SseSubscriber before = first.subscribe("");
        SseSubscriber witness = other.subscribe("");
        other.trigger("one");
        assertThat(before.names(2)).containsExactly("lock-won one", "released one");
        answer(first.embedded().close());
        other.trigger("two");
        assertThat(witness.names(4)).endsWith("released two");

        SseSubscriber after = start("web1", storeSettings).subscribe(before.lastId());
        assertThat(after.names(2)).containsExactly("lock-won two", "released two");
        assertThat(after.lastId()).isEqualTo(witness.lastId());
        other.trigger("one");
        assertThat(after.names(1)).containsExactly("skipped one");
    }

    @Test
    void interruptedEventReplayResumesWithoutLossOrDuplicates() throws Exception {
        Node node = start("web1", Setup.REDIS);
        String lastId = node.subscribe("").lastId();
        append(3000);

        List<Integer> received = new ArrayList<>();
        for (int count : List.of(1, 2, 97, 400, 2500)) {
            SseSubscriber subscriber = node.subscribe(lastId);
            for (int i = 0; i < count; i++) {
                received.add(subscriber.next().getInteger("n"));
            }
            lastId = subscriber.lastId();
        }
        assertThat(received.stream().sorted().toList())
                .isEqualTo(IntStream.rangeClosed(1, 3000).boxed().toList());
    }

    @Test
    void changelogRunsAreReplayed() throws Exception {
        Node node = start("web1", Setup.REDIS);
        String lastId = node.subscribe("").lastId();
        append(3);
        node.trigger("one");

        SseSubscriber subscriber = node.subscribe(lastId);

        assertThat(List.of(subscriber.next(), subscriber.next(), subscriber.next()))
                .extracting(event -> event.getInteger("n"))
                .containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void deletedEventsAreReportedByOneGap() throws Exception {
        Node node = start("web1", Setup.REDIS);
        SseSubscriber before = node.subscribe("");
        node.trigger("one");
        assertThat(before.names(2)).endsWith("released one");
        String lastId = before.lastId();
        node.trigger("two");
        // Redis publishes the released event before the node has received the reply, so this trigger may be queued
        // first.
        List<String> events = new ArrayList<>();
        while (!events.contains("released two")) {
            events.addAll(before.names(1));
        }
        stores.redis().command("XTRIM", "indexer:history", "MAXLEN", 1);

        assertThat(node.subscribe(lastId).names(2)).containsExactly("gap expired", "released two");
        assertThat(node.subscribe("1-0").names(2)).containsExactly("gap expired", "released two");
    }

    @Test
    void nodeStreamsItsOwnEventsWhileRedisIsDown() throws Exception {
        Node node = start("web1", Setup.BOTH);
        SseSubscriber subscriber = node.subscribe("");
        stores.redisServer().close();
        assertThat(subscriber.names(1)).containsExactly("store-down redis");

        node.trigger("one");
        assertThat(subscriber.names(2)).containsExactly("lock-won one", "released one");
        assertThat(node.subscribe(subscriber.lastId()).names(1)).containsExactly("gap unavailable");
    }

    @Test
    void nodeRestartWithoutRedisCausesAGap() throws Exception {
        Node node = start("web1", Setup.MEMORY);
        SseSubscriber before = node.subscribe("");
        node.trigger("one");
        assertThat(before.names(2)).endsWith("released one");

        assertThat(start("web1", Setup.MEMORY).subscribe(before.lastId()).names(1))
                .containsExactly("gap expired");
    }

    private void append(int events) throws Exception {
        stores.redis()
                .command(
                        "EVAL",
                        APPEND,
                        3,
                        "indexer:history",
                        "indexer:history:skips",
                        "indexer:history:changelog:views",
                        events);
    }

    private String storeSettings(Setup setup) throws Exception {
        String yaml = stores.yaml(setup).replace("redis://", "redis://coordinator:pw@");
        if (setup != Setup.MEMORY) {
            assertThat(stores.redisServer().command(DocumentedRedisAcl.read())).isEqualTo("OK");
        }
        return yaml;
    }

    private Node start(String name, Setup setup) throws Exception {
        return start(name, storeSettings(setup));
    }

    private Node start(String name, String storeSettings) throws Exception {
        String yaml = storeSettings + """
                node: %s
                http: { port: 0, token: not-a-secret }
                indexers:
                  report: { command: ['true'], directory: . }
                  views: { command: [php, update-views.php], directory: . }
                """.formatted(name);
        Vertx vertx = Vertx.vertx();
        Node node = new Node(vertx, answer(EmbeddedNode.start(vertx, Files.writeString(folder.resolve(name), yaml))));
        nodes.add(node);
        eventually(
                "the node is ready",
                () -> new RawHttp(node.embedded().httpPort())
                                .get("/health/ready")
                                .status()
                        == 200);
        return node;
    }
}
