package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a run and the next trigger behave when Redis is killed, frozen or flushed, or closes connections. */
@Tag("slow")
final class RedisLossIT {
    // This TTL is longer than a Redis restart and a reconnection take on a busy machine.
    private static final String LONG_TTL_SETTINGS = Fleet.settings("10s", "price");
    private static final String SHORT_TTL_SETTINGS = Fleet.settings("2s", "price");

    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet = new Fleet(redis);

    @BeforeEach
    void start() throws Exception {
        redis.start();
        fleet = new Fleet(redis);
    }

    @AfterEach
    void stop() throws Exception {
        redis.thaw();
        fleet.stop();
        redis.close();
    }

    @Test
    void nodeStartsWithoutRedisReportsItAndConnectsLater() throws Exception {
        redis.kill();
        Node node = fleet.deploy("web1", LONG_TTL_SETTINGS);
        assertEquals(200, node.http("GET", "/health/live").statusCode());
        var unready = node.http("GET", "/health/ready");
        assertEquals(503, unready.statusCode());
        assertTrue(unready.body().contains("no lock store responds: redis"), unready.body());
        assertEquals("unavailable", node.request("price", "t-0").getString("reason"));
        redis.start();
        fleet.awaitListening();
        assertTriggerRuns("t-1");
    }

    @Test
    void runContinuesWhenRedisRestartsEmptyWithinTheLease() throws Exception {
        List<Node> nodes = fleet.start(2, LONG_TTL_SETTINGS);
        fleet.trigger("price", "t-1");
        Node holder = fleet.holder("price");
        Command command = holder.command("price");
        JsonObject won = holder.events().first("lock-won", "price");
        // Wait for the other node's skip, because that node reads the lock as soon as it has reconnected.
        other(nodes, holder).events().first("skipped", "price");
        redis.kill();
        redis.start();
        awaitLockRestored(won);
        fleet.awaitListening();
        assertFalse(command.stopped().isComplete());
        command.exit(0);
        assertEquals("succeeded", holder.events().first("released", "price").getString("outcome"));
        assertTriggerRuns("t-2");
        assertEquals(2, fleet.count("lock-won", "price"));
    }

    @Test
    void triggerAfterARedisRestartIsQueuedForOneTtl() throws Exception {
        Node node = fleet.start("web1", LONG_TTL_SETTINGS);
        redis.kill();
        node.events().first("store-down", null);
        Instant restart = Instant.now();
        redis.start();
        fleet.awaitListening();
        assertThat(node.request("price", "t-1").getString("event")).isEqualTo("queued");
        JsonObject won = node.events().first("lock-won", "price");
        assertThat(won.getString("triggerId")).isEqualTo("t-1");
        assertThat(won.getInstant("at")).isAfter(restart.plusSeconds(10));
    }

    @Test
    void runStopsInALongRedisOutageAndIsRepeatedAfterIt() throws Exception {
        Node node = fleet.start("web1", SHORT_TTL_SETTINGS);
        JsonObject won = node.request("price", "t-1");
        Command command = node.command("price");
        redis.kill();
        answer(command.stopped());
        assertEquals("stores-silent", node.events().first("lock-lost", "price").getString("cause"));
        command.exit(143);
        redis.start();
        JsonObject released = node.events().first("released", "price");
        assertEquals("lock-lost", released.getString("outcome"));
        // Redis has lost its data, but the node remembers the interrupted run.
        isRepeated(node, won);
    }

    @Test
    void runContinuesAndRestoresItsLockAfterRedisIsFlushed() throws Exception {
        List<Node> nodes = fleet.start(3, LONG_TTL_SETTINGS);
        JsonObject won = nodes.get(0).request("price", "t-1");
        fleet.probe().command("flushall");
        awaitLockRestored(won);
        assertEquals("held", nodes.get(1).request("price", "t-2").getString("reason"));
        assertEquals("held", nodes.get(2).request("price", "t-2").getString("reason"));
        nodes.get(0).command("price").exit(0);
        assertEquals(
                "succeeded", nodes.get(0).events().first("released", "price").getString("outcome"));
        assertTriggerRuns("t-3");
        assertEquals(2, fleet.count("lock-won", "price"));
    }

    @Test
    void luaScriptsAreSentAgainAfterAScriptFlush() throws Exception {
        Node node = fleet.start("web1", LONG_TTL_SETTINGS);
        JsonObject won = node.request("price", "t-1");
        fleet.probe().command("script", "flush");
        assertRunContinues(node, won);
        fleet.probe().command("script", "flush");
        node.command("price").exit(0);
        node.events().first("released", "price");
        fleet.probe().command("script", "flush");
        assertTriggerRuns("t-2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks", "triggers"})
    void killedRedisConnectionIsReplacedAndTheRunContinues(String role) throws Exception {
        Node node = fleet.start("web1", LONG_TTL_SETTINGS);
        JsonObject won = node.request("price", "t-1");
        String before = id(role);
        fleet.probe().command("client", "kill", "id", before);
        eventually("there is a new one", () -> !id(role).equals(before) && !id(role).isEmpty());
        fleet.awaitListening();
        assertRunContinues(node, won);
        assertEquals(1, of(role).count());
        node.command("price").exit(0);
        node.events().first("released", "price");
        assertTriggerRuns("t-2");
    }

    @Test
    void lockAcquisitionSurvivesAShortRedisPause() throws Exception {
        Node node = fleet.start("web1", LONG_TTL_SETTINGS);
        fleet.probe().command("client", "pause", 1000);
        assertEquals("lock-won", node.request("price", "t-1").getString("event"));
        node.command("price").exit(0);
        node.events().first("released", "price");
        assertTriggerRuns("t-2");
    }

    @Test
    void lockGrantedLateByAFrozenRedisIsReleased() throws Exception {
        Node node = fleet.start("web1", LONG_TTL_SETTINGS);
        redis.freeze();
        try {
            assertEquals("unavailable", node.request("price", "t-1").getString("reason"));
        } finally {
            redis.thaw();
        }
        fleet.awaitListening();
        eventually("the late grant is undone", () -> !locked());
        assertEquals(0, fleet.count("lock-won", "price"));
        assertTriggerRuns("t-2");
    }

    @Test
    void runContinuesThroughAShortRedisFreeze() throws Exception {
        Node node = fleet.start("web1", LONG_TTL_SETTINGS);
        JsonObject won = node.request("price", "t-1");
        redis.freeze();
        eventually(
                "the freeze is noticed", () -> node.http("GET", "/health/ready").statusCode() == 503);
        redis.thaw();
        fleet.awaitListening();
        assertRunContinues(node, won);
        node.command("price").exit(0);
        assertEquals("succeeded", node.events().first("released", "price").getString("outcome"));
        assertTriggerRuns("t-2");
    }

    @Test
    void runStopsInALongRedisFreezeAndIsRepeatedAfterIt() throws Exception {
        Node node = fleet.start("web1", SHORT_TTL_SETTINGS);
        JsonObject won = node.request("price", "t-1");
        Command command = node.command("price");
        redis.freeze();
        answer(command.stopped());
        command.exit(143);
        assertEquals("stores-silent", node.events().first("lock-lost", "price").getString("cause"));
        assertEquals("lock-lost", node.events().first("released", "price").getString("outcome"));
        redis.thaw();
        isRepeated(node, won);
    }

    @Test
    void nodeStopsWhileItsLockRequestIsUnanswered() throws Exception {
        Node node = fleet.start("web1", SHORT_TTL_SETTINGS);
        redis.freeze();
        node.publish("price");
        answer(node.undeploy());
        redis.thaw();
        // Redis executes the buffered request late. The stopped node cannot release that lock, so it expires.
        eventually("nothing is left", () -> !locked() && fleet.probe().connections("indexer-coordinator") == 0);
    }

    /** Checks that the run of {@code t-1} is repeated, and that a new trigger works afterwards. */
    private void isRepeated(Node node, JsonObject won) throws Exception {
        JsonObject repeated = node.events().await(2, "lock-won", "price").get(1);
        assertEquals("t-1", repeated.getString("triggerId"));
        assertTrue(repeated.getLong("fence") > won.getLong("fence"));
        node.command("price").exit(0);
        node.events().await(2, "released", "price");
        fleet.awaitListening();
        assertTriggerRuns("t-2");
    }

    private static Node other(List<Node> nodes, Node node) {
        return nodes.get(0) == node ? nodes.get(1) : nodes.get(0);
    }

    private void awaitLockRestored(JsonObject won) throws Exception {
        eventually(
                "the lock is taken back",
                () -> won.getString("owner").equals(fleet.probe().command("get", "indexer_lock:price")));
    }

    private static void assertRunContinues(Node node, JsonObject won) throws Exception {
        int beats = node.events().count("heartbeat", "price");
        List<JsonObject> all = node.events().await(beats + 2, "heartbeat", "price");
        assertEquals(won.getString("runId"), all.get(all.size() - 1).getString("runId"));
        assertEquals(0, node.events().count("lock-lost", "price"));
    }

    private String id(String role) throws Exception {
        return of(role).map(line -> line.replaceFirst("id=(\\d+) .*", "$1"))
                .findAny()
                .orElse("");
    }

    private Stream<String> of(String role) throws Exception {
        return fleet.probe().command("client", "list").lines().filter(line -> line.contains("/" + role + " "));
    }

    private boolean locked() throws Exception {
        return "1".equals(fleet.probe().command("exists", "indexer_lock:price"));
    }

    /** Publishes a trigger to all nodes, ends its run, and checks that the lock is released. */
    private void assertTriggerRuns(String id) throws Exception {
        fleet.trigger("price", id);
        Node holder = fleet.holder("price");
        int before = holder.events().count("released", "price");
        holder.command("price").exit(0);
        holder.events().await(before + 1, "released", "price");
        assertFalse(locked());
    }
}
