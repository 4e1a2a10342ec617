package io.github.indexercoordinator.node.http;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.DocumentedRedisAcl;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a subscriber of {@code /api/events} receives either every run or a {@code gap} event, and that the history
 * API reports itself as incomplete accordingly. Two nodes use the documented ACL, and MySQL keeps their jobs running
 * while Redis is down.
 */
@Timeout(value = 150, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class EventCompletenessIT {
    private static final String GAP = "gap expired";

    @AutoClose
    private final TestStores stores = new TestStores();

    @AutoClose
    private final RedisProcess redis;

    @AutoClose
    private final FaultProxy linkOfWeb2;

    private final Path folder;
    private final Node web1;
    private final Node web2;
    private String moreSettings = "";

    EventCompletenessIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        List<String> acl = List.of(DocumentedRedisAcl.read());
        List<String> options = new ArrayList<>(List.of("--dir", folder.toString(), "--user"));
        options.addAll(acl.subList(2, acl.size()));
        redis = new RedisProcess(options.toArray(String[]::new));
        linkOfWeb2 = new FaultProxy("127.0.0.1", redis.port());
        web1 = new Node("web1", redis.port());
        web2 = new Node("web2", linkOfWeb2.port());
    }

    @BeforeEach
    void start() throws Exception {
        redis.start();
        web1.start();
        web2.start();
    }

    @AfterEach
    void stop() {
        web1.stop();
        web2.stop();
    }

    @Test
    void subscriberReceivesEveryRunAndNoGapWithoutFaults() throws Exception {
        assertComplete(true);
        SseSubscriber connected = web1.subscribe("");
        String beforeAll = connected.lastId();

        web1.run("one");
        web2.run("two");
        web2.stop();
        web1.run("three");
        web2.start();
        web2.run("last");

        for (SseSubscriber subscriber : List.of(connected, web2.subscribe(beforeAll))) {
            assertThat(subscriber.namesUntil("released last"))
                    .filteredOn(name -> name.startsWith("released") || name.startsWith("gap"))
                    .containsExactly("released one", "released two", "released three", "released last");
        }
        assertComplete(true);
    }

    @Test
    void trimmingOfReceivedEventsCausesNoGap() throws Exception {
        web1.stop();
        moreSettings = "history: { keep: 10s }\n";
        web1.start();
        redis.command("CONFIG", "SET", "stream-node-max-entries", "1");
        web1.run("trimmed");
        SseSubscriber connected = web1.subscribe("");
        web1.run("received");
        assertThat(connected.namesUntil("released received")).doesNotContain(GAP);
        Instant expiry = Instant.now().plusSeconds(11);
        eventually(
                "these events have expired",
                Duration.ofSeconds(30),
                () -> Instant.now().isAfter(expiry));

        web1.run("next");

        assertThat(web1.subscribe(connected.lastId()).namesUntil("released next"))
                .doesNotContain(GAP);
    }

    @Test
    void aConnectedSubscriberReceivesAGapAndTheLateRunsAfterAnOutage() throws Exception {
        SseSubscriber connected = web1.subscribe("");
        redis.saveAndStop();
        web2.run("during");
        redis.start();

        assertThat(connected.namesUntil("released during", GAP)).containsOnlyOnce("released during");
        assertComplete(false);
    }

    @Test
    void aConnectedSubscriberReceivesAGapIfRedisReturnsEmpty() throws Exception {
        SseSubscriber connected = web1.subscribe("");
        redis.close();
        web2.run("during");
        redis.start();

        assertThat(connected.namesUntil("released during", GAP)).containsOnlyOnce("released during");
    }

    @Test
    void emptyRedisRestartCausesAGapEvenIfAllNodesRestart() throws Exception {
        String position = web1.subscribe("").lastId();
        web2.run("lost");
        web1.stop();
        web2.stop();
        redis.close();
        redis.start();
        web1.start();

        assertGapOnResume(position);
    }

    @Test
    void runsThatAStoppedNodeCouldNotPublishCauseAGap() throws Exception {
        String position = positionAfterARun();
        redis.saveAndStop();
        web2.run("lost");
        web2.stop();
        redis.start();

        assertGapOnResume(position);
        assertComplete(false);
    }

    @Test
    void refusedEventsCauseAGapForConnectedAndResumedSubscribers() throws Exception {
        String position = positionAfterARun();
        SseSubscriber connected = web1.subscribe("");
        redis.command("CONFIG", "SET", "maxmemory", "1");
        web2.run("refused");
        redis.command("CONFIG", "SET", "maxmemory", "0");

        assertThat(connected.namesUntil(GAP)).endsWith(GAP);
        assertGapOnResume(position);
        assertComplete(false);
    }

    @Test
    void redisRestartFromOlderDataCausesAGapEvenIfNoNodeWasUp() throws Exception {
        String position = positionAfterARun();
        web2.stop();
        web1.stop();
        redis.command("SAVE");
        web2.start();
        web2.run("lost");
        web2.stop();
        redis.close();
        redis.start();
        web1.start();

        assertGapOnResume(position);
        assertComplete(false);
    }

    @Test
    void redisOutageOfOneNodeCausesAGapOnAnotherNode() throws Exception {
        SseSubscriber connected = web1.subscribe("");
        linkOfWeb2.refuse(true);
        linkOfWeb2.reset();
        web2.run("lost");

        assertThat(connected.namesUntil(GAP)).doesNotContain("released lost");
        assertComplete(false);
    }

    @Test
    void nodeStoppedWhileCutOffReportsTheGapAfterItsRestart() throws Exception {
        String position = positionAfterARun();
        web1.stop();
        linkOfWeb2.refuse(true);
        linkOfWeb2.reset();
        web2.run("lost");
        web2.stop();
        linkOfWeb2.refuse(false);
        web2.start();
        web1.start();

        assertGapOnResume(position);
        assertComplete(false);
    }

    @Test
    void execOnMysqlAloneCausesAGapEvenIfAnotherRunFollows() throws Exception {
        web2.stop();
        SseSubscriber connected = web1.subscribe("");
        linkOfWeb2.refuse(true);
        try (CoordinatorProcess exec =
                CoordinatorProcess.start(folder, "-c", "web2.yaml", "exec", "web1", "--", "true")) {
            assertThat(exec.exitCode()).as(exec.err()).isZero();
        }
        web1.run("next");

        assertThat(connected.namesUntil(GAP)).endsWith(GAP);
        assertComplete(false);
    }

    private String positionAfterARun() throws Exception {
        SseSubscriber subscriber = web1.subscribe("");
        web2.run("first");
        assertThat(subscriber.namesUntil("released first")).doesNotContain(GAP);
        return subscriber.lastId();
    }

    private void assertGapOnResume(String position) throws Exception {
        eventually(
                "web1 reads from Redis",
                () -> !web1.get("/api/history").encode().contains("unavailable: "));
        SseSubscriber resumed = web1.subscribe(position);
        web1.run("last");
        assertThat(resumed.namesUntil("released last").get(0)).startsWith("gap ");
    }

    private void assertComplete(boolean expected) throws IOException {
        for (String path : List.of("/api/history?since=24h", "/api/contention")) {
            JsonObject answer = web1.get(path);
            assertThat(answer.getBoolean("complete")).as(answer.encode()).isEqualTo(expected);
        }
    }

    /** An embedded node. It runs only the job that has the same name as the node. */
    private final class Node {
        private final String name;
        private final int redisPort;
        private final Set<String> released = ConcurrentHashMap.newKeySet();
        private final List<Running> running = new ArrayList<>();

        private record Running(Vertx vertx, EmbeddedNode embedded) {}

        Node(String name, int redisPort) {
            this.name = name;
            this.redisPort = redisPort;
        }

        void start() throws Exception {
            String yaml = stores.yaml(Setup.MYSQL).replace("redis: { topology: none }\n", "")
                    + """
                    redis: { waitAfterStart: false, uris: ["redis://coordinator:pw@127.0.0.1:%d"], commandTimeout: 5s }
                    node: %s
                    http: { port: 0, token: not-a-secret }
                    indexers:
                      web1: { command: ['true'], directory: ., nodes: [web1] }
                      web2: { command: ['true'], directory: ., nodes: [web2] }
                    """.formatted(redisPort, name);
            Vertx vertx = Vertx.vertx();
            vertx.eventBus().<JsonObject>localConsumer("indexer.events", event -> {
                if (event.body().getString("event").equals("released")) {
                    released.add(event.body().getString("triggerId"));
                }
            });
            Path file = Files.writeString(folder.resolve(name + ".yaml"), yaml + moreSettings);
            running.add(new Running(vertx, answer(EmbeddedNode.start(vertx, file))));
            eventually(
                    name + " is ready",
                    () -> new RawHttp(port()).get("/health/ready").status() == 200);
        }

        void stop() {
            for (Running node : running) {
                answer(node.embedded().close());
                answer(node.vertx().close());
            }
            running.clear();
        }

        void run(String id) throws Exception {
            answer(running.get(0)
                    .vertx()
                    .eventBus()
                    .request("indexer.trigger", JsonObject.of("indexer", name, "id", id)));
            eventually("the run " + id + " has ended", () -> released.contains(id));
        }

        SseSubscriber subscribe(String lastId) throws IOException {
            return new SseSubscriber(port(), lastId);
        }

        JsonObject get(String path) throws IOException {
            return new JsonObject(new RawHttp(port()).get(path).body());
        }

        private int port() {
            return running.get(0).embedded().httpPort();
        }
    }
}
