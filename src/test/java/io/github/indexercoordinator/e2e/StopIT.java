package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.indexercoordinator.testing.Leases;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.Program;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to runs and triggers while a stopping node waits for its runs to end. */
@Tag("slow")
final class StopIT {
    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet = new Fleet(redis);
    private String ttl = "";

    @BeforeEach
    void start(TestInfo test) throws Exception {
        ttl = Leases.ttl(test, "3s");
        redis.start();
        fleet = new Fleet(redis);
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
    }

    @Test
    void runThatEndsWithinTheStopWaitIsNotRepeated() throws Exception {
        Node first = fleet.start("web1", waiting("30m"));
        Node second = fleet.start("web2", waiting("30m"));
        first.request("price", "t-1");
        Command command = first.command("price");
        Future<Void> stopping = first.undeploy();
        isRenewed(first);
        assertEquals("held", second.request("price", "t-2").getString("reason"));
        assertEquals("lock-won", second.request("stock", "t-3").getString("event"));
        second.command("stock").exit(0);
        assertFalse(command.stopped().isComplete(), "it was not waited for");
        command.exit(0);
        answer(stopping);
        assertEquals("succeeded", first.events().first("released", "price").getString("outcome"));
        assertEquals("duplicate", second.request("price", "t-1").getString("reason"));
        assertEquals("lock-won", second.request("price", "t-4").getString("event"));
        second.command("price").exit(0);
        second.events().first("released", "price");
        assertEquals(2, fleet.count("lock-won", "price"));
    }

    @Test
    void triggerQueuedBehindADrainingRunStartsOnAnotherNode() throws Exception {
        String queueing = waiting("30m")
                .replace("directory: /tmp", "directory: /tmp, whenBusy: queue")
                .replace("killGrace: 200ms", "killGrace: 200ms, minInterval: 0s");
        Node first = fleet.start("web1", queueing);
        first.request("price", "t-1");
        Command command = first.command("price");
        Node second = fleet.start("web2", queueing);
        Future<Void> stopping = first.undeploy();
        awaitDraining(first);
        assertEquals("queued", first.request("price", "t-2").getString("event"));
        command.exit(0);
        answer(stopping);
        second.command("price").exit(0);
        assertEquals("t-2", second.events().first("released", "price").getString("triggerId"));
    }

    @Test
    void runThatOutlastsTheStopWaitIsHandedOff() throws Exception {
        Node first = fleet.start("web1", waiting("500ms"));
        Node second = fleet.start("web2", waiting("500ms"));
        JsonObject won = first.request("price", "t-1");
        Command command = first.command("price");
        Future<Void> stopping = first.undeploy();
        isRenewed(first);
        answer(command.stopped());
        command.exit(143);
        answer(stopping);
        JsonObject again = second.events().first("lock-won", "price");
        assertEquals("handoff", again.getString("reason"));
        assertEquals(won.getString("runId"), again.getString("previousRunId"));
        second.command("price").exit(0);
        assertEquals("succeeded", second.events().first("released", "price").getString("outcome"));
    }

    @Test
    void defaultStopWaitsOnlyForTheRunThatWouldNotBeRepeated(@TempDir Path folder) throws Exception {
        NodeProcess node = startWithDefaults(folder);
        try {
            Node other = fleet.deploy("web2", Fleet.settings("60s", "catalog_product_price"));
            other.awaitReady();

            node.process().destroy();

            assertThat(other.events().first("lock-won", "catalog_product_price").getString("reason"))
                    .isEqualTo("handoff");
            assertThat(node.lastLines(100))
                    .filteredOn(line -> line.contains("waiting for the run to finish"))
                    .singleElement(STRING)
                    .contains("indexer=newsletter", "limitMs=600000", "a second signal ends the wait");
            Files.writeString(folder.resolve("go"), "");
            assertThat(node.process().onExit().get(1, TimeUnit.MINUTES).exitValue())
                    .isZero();
            assertThat(folder.resolve("newsletter")).hasContent("started\nsent");
        } finally {
            node.process().destroyForcibly();
        }
    }

    @Test
    void secondSignalEndsTheDefaultWait(@TempDir Path folder) throws Exception {
        NodeProcess node = startWithDefaults(folder);
        try {
            node.process().destroy();
            eventually("the node waits", () -> node.lastLines(100).toString().contains("waiting for the run"));

            node.process().destroy();

            assertThat(node.process().onExit().get(1, TimeUnit.MINUTES).exitValue())
                    .isZero();
            assertThat(folder.resolve("newsletter")).hasContent("started");
            assertThat(node.lastLines(100))
                    .anyMatch(line -> line.contains("newsletter") && line.contains("abandoned=true"));
        } finally {
            node.process().destroyForcibly();
        }
    }

    /** Starts a node with a run of a newsletter, which ends when the file {@code go} exists, and an endless reindex. */
    private NodeProcess startWithDefaults(Path folder) throws Exception {
        NodeProcess node = NodeProcess.start("web1", folder, """
                redis: { waitAfterStart: false, uris: '%s' }
                defaults: { directory: '%s' }
                jobs:
                  newsletter:
                    command: [sh, -c, 'echo started >> newsletter; until [ -e go ]; do sleep 0.1; done; echo sent >> newsletter']
                  catalog_product_price: { command: [sh, -c, 'touch price; exec sleep infinity'] }
                """.formatted(redis.uri(), folder));
        node.awaitReady();
        fleet.trigger("newsletter", "t-1");
        fleet.trigger("catalog_product_price", "t-2");
        eventually(
                "both jobs have started",
                () -> Files.exists(folder.resolve("newsletter")) && Files.exists(folder.resolve("price")));
        return node;
    }

    @Test
    void embeddedNodeInterruptsARunAfterTheShorterDefaultWait() throws Exception {
        Node node = fleet.start("web1", Fleet.settings("60s", "price").replace("onInterrupt: repeat, ", ""));
        node.request("price", "t-1");
        Command command = node.command("price");

        Future<Void> stopping = node.undeploy();

        isRenewed(node);
        assertThat(command.stopped().isComplete()).isFalse();
        command.stopped().await(1, TimeUnit.MINUTES);
        command.exit(143);
        answer(stopping);
        assertThat(node.events().first("released", "price").getBoolean("abandoned"))
                .isTrue();
    }

    @Test
    void drainingNodeStoresTriggersForItsSuccessor() throws Exception {
        Node only = fleet.start("web1", waiting("30m"));
        only.request("price", "t-1");
        Command command = only.command("price");
        Future<Void> stopping = only.undeploy();
        awaitDraining(only);
        fleet.trigger("stock", "t-2");
        assertThat(only.events().first("queued", "stock").getString("reason")).isEqualTo("draining");
        assertEquals(503, only.http("GET", "/health/ready").statusCode());
        command.exit(0);
        answer(stopping);
        assertEquals(0, only.events().count("lock-won", "stock"));
        assertEquals("0", fleet.probe().command("exists", "indexer_lock:price", "indexer_lock:stock"));

        fleet.stop(only);
        Node restarted = fleet.start("web1", waiting("30m"));
        assertThat(restarted.events().first("lock-won", "stock").getString("triggerId"))
                .isEqualTo("t-2");
    }

    @Test
    @Tag(Leases.EXPIRY)
    void drainingNodeServesHttpTriggersAndRenewsSocketLocks(@TempDir Path folder) throws Exception {
        Path socket = folder.resolve("door");
        Node first = fleet.start("web1", waiting("30m") + "door: { socket: " + socket + " }");
        first.request("price", "t-1");
        Command command = first.command("price");
        Node second = fleet.start("web2", waiting("30m"));
        try (Program client = new Program(socket)) {
            assertThat(client.request("lock 0 stock")).startsWith("ok");
            Future<Void> stopping = first.undeploy();
            awaitDraining(first);
            assertThat(first.http("POST", "/api/triggers/stock?id=t-2").statusCode())
                    .isEqualTo(202);

            // Forty heartbeats take longer than the TTL.
            first.events().await(first.events().count("heartbeat", "price") + 40, "heartbeat", "price");
            assertThat(client.request("held")).startsWith("ok");
            assertThat(fleet.holder("stock")).isSameAs(first);
            assertThat(client.request("unlock")).startsWith("ok");

            assertThat(second.events().first("lock-won", "stock").getString("triggerId"))
                    .isEqualTo("t-2");
            command.exit(0);
            answer(stopping);
        }
    }

    @Test
    void drainingNodeLeavesDependentJobsToOtherNodes() throws Exception {
        String settings = waiting("30m").replace("stock: {}", "stock: {}, feed: { after: [stock] }");
        Node first = fleet.start("web1", settings);
        first.request("price", "t-1");
        first.request("stock", "t-2");
        Command price = first.command("price");
        Command stock = first.command("stock");
        Future<Void> stopping = first.undeploy();
        awaitDraining(first);
        stock.exit(0);
        first.events().first("released", "stock");
        isRenewed(first);
        price.exit(0);
        answer(stopping);
        assertThat(first.events().count("queued", "feed")).isZero();

        fleet.stop(first);
        Node second = fleet.start("web2", settings);
        second.command("feed").exit(0);
    }

    @ParameterizedTest(name = "stop.wait: {0}")
    @ValueSource(strings = {"30m", "auto"})
    void stoppingNodeWithoutALockStoreFinishesEveryRunAndRefusesTriggers(String wait) throws Exception {
        Node alone = new Node(Fleet.configuration("web1", waiting(wait) + "redis: { topology: none }"));
        alone.deploy();
        try {
            alone.request("price", "t-1");
            Command command = alone.command("price");
            Future<Void> stopping = alone.undeploy();
            isRenewed(alone);
            assertThat(alone.http("POST", "/api/triggers/stock").statusCode()).isEqualTo(503);
            assertThat(command.stopped().isComplete()).isFalse();
            command.exit(0);
            answer(stopping);
        } finally {
            alone.stop();
        }
    }

    @Test
    void stopThatCannotReleaseALockExplainsItsExitCode(@TempDir Path folder) throws Exception {
        NodeProcess node = NodeProcess.start("web1", folder, """
                redis: { waitAfterStart: false, uris: '%s' }
                lock: { killGrace: 200ms }
                indexers: { price: { command: [sh, -c, 'touch started; exec sleep infinity'], directory: '%s' } }
                defaults: { onInterrupt: repeat }
                """.formatted(redis.uri(), folder));
        try {
            node.awaitReady();
            fleet.trigger("price", "t-1");
            eventually("the job has started", () -> Files.exists(folder.resolve("started")));
            assertThat(redis.command("client", "pause", "60000", "write")).contains("OK");
            node.process().destroy();
            assertThat(node.process().onExit().get(1, TimeUnit.MINUTES).exitValue())
                    .isEqualTo(70);
            assertThat(String.join("\n", node.lastLines(100)))
                    .contains("check that the lock stores are reachable")
                    .doesNotContain("internal error");
        } finally {
            node.process().destroyForcibly();
        }
    }

    private static void awaitDraining(Node node) throws Exception {
        eventually(
                "all jobs are draining",
                () -> !node.http("GET", "/api/indexers").body().contains("\"draining\":false"));
    }

    /** Waits for two more heartbeats of the run of {@code price}. */
    private static void isRenewed(Node node) throws Exception {
        node.events().await(node.events().count("heartbeat", "price") + 2, "heartbeat", "price");
    }

    private String waiting(String wait) {
        return "stop: { wait: %s }%n".formatted(wait)
                + Fleet.settings(ttl, "price", "stock").replace("300ms", "100ms");
    }
}
