package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes with both Redis and MySQL: while one store is down, the other holds the locks. */
@Tag("slow")
final class FallbackIT {
    private static final JsonArray BOTH = new JsonArray().add("redis").add("mysql");
    private static final JsonArray MYSQL = new JsonArray().add("mysql");
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static final MariadbProcess MARIADB = new MariadbProcess();

    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet = new Fleet(redis);
    private final Vertx vertx = Vertx.vertx();
    private String settings = "";

    @SuppressWarnings("NullAway.Init") // set before each test
    private MysqlProbe mysql;

    @BeforeAll
    static void startMariadb() throws Exception {
        MARIADB.start();
    }

    @AfterAll
    static void stopMariadb() {
        MARIADB.close();
    }

    @BeforeEach
    void start() throws Exception {
        redis.start();
        fleet = new Fleet(redis);
        String uri = MARIADB.uri("fallback" + DATABASES.incrementAndGet());
        mysql = new MysqlProbe(vertx, uri);
        settings = """
                mysql: { uri: "%s", commandTimeout: 500ms }
                %s
                """.formatted(uri, Fleet.settings("3s", "price", "stock"));
    }

    @AfterEach
    void stop() throws Exception {
        MARIADB.thaw();
        redis.start();
        fleet.stop();
        redis.close();
        mysql.close();
        answer(vertx.close());
    }

    /** Starts nodes, and waits until they are also connected to MySQL. */
    private List<Node> nodes(int count) throws Exception {
        int others = mysql.otherSessions().size();
        List<Node> nodes = fleet.start(count, settings);
        eventually("all have a session", () -> mysql.otherSessions().size() >= others + count);
        return nodes;
    }

    @Test
    void runAcquiresAndReleasesItsLockInBothStores() throws Exception {
        List<Node> nodes = nodes(2);
        JsonObject won = nodes.get(0).request("price", "t-1");
        assertEquals(BOTH, won.getJsonArray("stores"));
        assertEquals("held", nodes.get(1).request("price", "t-2").getString("reason"));
        nodes.get(0).command("price").exit(0);
        assertEquals(BOTH, nodes.get(0).events().first("released", "price").getJsonArray("stores"));
        JsonObject next = nodes.get(1).request("price", "t-3");
        assertEquals("lock-won", next.getString("event"));
        assertTrue(next.getLong("fence") > won.getLong("fence"));
        nodes.get(1).command("price").exit(0);
        nodes.get(1).events().first("released", "price");
    }

    @Test
    void runSurvivesARedisOutageLongerThanTheTtl() throws Exception {
        Node node = nodes(1).get(0);
        node.request("price", "t-1");
        Command command = node.command("price");
        redis.kill();
        node.events().first("store-down", null);
        awaitRenewalAfter(node, TTL.plusSeconds(1));
        assertFalse(command.stopped().isComplete(), "the run was ended although MySQL held it");
        redis.start();
        node.events().first("store-up", null);
        fleet.awaitListening();
        eventually(
                "Redis holds it again",
                () -> fleet.probe().command("exists", "indexer_lock:price").equals("1"));
        command.exit(0);
        assertEquals("succeeded", node.events().first("released", "price").getString("outcome"));
        assertEquals(0, node.events().count("lock-lost", "price"));
    }

    @Test
    void runSurvivesAMysqlOutageLongerThanTheTtl() throws Exception {
        Node node = nodes(1).get(0);
        node.request("price", "t-1");
        Command command = node.command("price");
        MARIADB.kill();
        node.events().first("store-down", null);
        awaitRenewalAfter(node, TTL.plusSeconds(1));
        assertFalse(command.stopped().isComplete(), "the run was ended although Redis held it");
        assertEquals("queued", node.request("stock", "t-2").getString("event"));
        MARIADB.start();
        node.events().first("store-up", null);
        command.exit(0);
        node.command("stock").exit(0);
        assertEquals("succeeded", node.events().first("released", "price").getString("outcome"));
        node.events().first("released", "stock");
    }

    @Test
    void aTriggerStartsARunWhileRedisIsDown() throws Exception {
        List<Node> nodes = nodes(2);
        loseRedis(nodes);
        JsonObject won = nodes.get(0).request("price", "t-1");
        assertEquals(MYSQL, won.getJsonArray("stores"));
        JsonObject skipped = nodes.get(1).request("price", "t-1");
        assertEquals("held", skipped.getString("reason"));
        assertEquals("mysql", skipped.getString("store"));
        assertEquals("web1", skipped.getString("holder"));
        nodes.get(0).command("price").exit(0);
        nodes.get(0).events().first("released", "price");
        redis.start();
        fleet.awaitListening();
        assertEquals("duplicate", nodes.get(1).request("price", "t-1").getString("reason"));
        assertEquals(1, fleet.count("lock-won", "price"));
    }

    @Test
    void aTriggerStartsARunWhileRedisIsFrozen() throws Exception {
        Node node = nodes(1).get(0);
        redis.freeze();
        JsonObject won = node.request("price", "t-1");
        assertEquals(MYSQL, won.getJsonArray("stores"));
        redis.thaw();
        node.command("price").exit(0);
        assertEquals("succeeded", node.events().first("released", "price").getString("outcome"));
    }

    @Test
    void nodeStopsWhileAnEventIsStillBeingSentToRedis() throws Exception {
        Node node = nodes(1).get(0);
        node.request("price", "t-1");
        node.command("price").exit(0);
        node.events().first("released", "price");
        fleet.redisLink(node).setLatency(Duration.ofMillis(150));

        assertEquals("duplicate", node.request("price", "t-1").getString("reason"));
        assertThat(node.undeploy().toCompletionStage()).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void nodeCutOffFromRedisSeesTheHeldLockInMysql() throws Exception {
        List<Node> nodes = nodes(2);
        nodes.get(0).request("price", "t-1");
        fleet.cut(nodes.get(1));
        nodes.get(1).events().first("store-down", null);
        JsonObject skipped = nodes.get(1).request("price", "t-2");
        assertEquals("held", skipped.getString("reason"));
        assertEquals("mysql", skipped.getString("store"));
        nodes.get(0).command("price").exit(0);
        nodes.get(0).events().first("released", "price");
    }

    @Test
    void runStopsWhenBothStoresAreDownAndRestartsWhenOneRecovers() throws Exception {
        Node node = nodes(1).get(0);
        node.request("price", "t-1");
        Command command = node.command("price");
        redis.kill();
        MARIADB.freeze();
        answer(command.stopped());
        assertEquals("stores-silent", node.events().first("lock-lost", "price").getString("cause"));
        command.exit(143);
        MARIADB.thaw();
        JsonObject repeated = node.events().await(2, "lock-won", "price").get(1);
        assertEquals("t-1", repeated.getString("triggerId"));
        node.command("price").exit(0);
        node.events().await(2, "released", "price");
    }

    @Test
    void runSurvivesARedisFlushAndRestoresItsLock() throws Exception {
        List<Node> nodes = nodes(2);
        JsonObject won = nodes.get(0).request("price", "t-1");
        fleet.probe().command("flushall");
        assertEquals("held", nodes.get(1).request("price", "t-2").getString("reason"));
        eventually(
                "taken back",
                () -> fleet.probe().command("get", "indexer_lock:price").equals(won.getString("owner")));
        Command command = nodes.get(0).command("price");
        assertFalse(command.stopped().isComplete());
        command.exit(0);
        assertEquals(
                "succeeded", nodes.get(0).events().first("released", "price").getString("outcome"));
    }

    @Test
    void triggerQueuedInRedisRunsOnMysqlWhenRedisIsDown() throws Exception {
        List<Node> nodes = startQueueingNodes();
        long first = nodes.get(0).request("price", "t-1").getLong("fence");
        assertEquals("held", nodes.get(1).request("price", "t-2").getString("reason"));
        loseRedis(nodes);
        nodes.get(0).command("price").exit(0);
        JsonObject next = won(nodes, Set.of("price"), first);
        assertEquals(MYSQL, next.getJsonArray("stores"));
        end(next);
    }

    @Test
    void triggerQueuedInMysqlRunsOnBothStoresWhenRedisRecovers() throws Exception {
        List<Node> nodes = startQueueingNodes();
        loseRedis(nodes);
        long first = nodes.get(0).request("price", "t-1").getLong("fence");
        assertEquals("queued", nodes.get(1).request("price", "t-2").getString("event"));
        redis.start();
        for (Node node : nodes) {
            node.events().first("store-up", null);
            // The store-up event comes from the write connection. The read connection has its own reconnect delay.
            eventually(
                    node.name() + " reads from Redis",
                    () -> node.http("GET", "/api/status").body().contains("\"redis\":{\"held\":true"));
        }
        nodes.get(0).command("price").exit(0);
        JsonObject next = won(nodes, Set.of("price"), first);
        assertEquals("t-2", next.getString("triggerId"));
        assertEquals("queued", next.getString("reason"));
        assertEquals(BOTH, next.getJsonArray("stores"));
        end(next);
    }

    @Test
    void allTriggersWaitingForAGroupRunWhileOnlyMysqlIsUp() throws Exception {
        List<Node> nodes = startQueueingNodes();
        loseRedis(nodes);
        JsonObject price = nodes.get(0).request("price", "t-1");
        assertEquals("group", nodes.get(1).request("stock", "t-2").getString("reason"));
        assertEquals("group", nodes.get(0).request("search", "t-3").getString("reason"));
        assertEquals("held", nodes.get(1).request("price", "t-4").getString("reason"));
        end(price);
        Set<String> triggers = new TreeSet<>();
        long last = price.getLong("fence");
        for (int run = 0; run < 3; run++) {
            JsonObject next = won(nodes, Set.of("price", "stock", "search"), last);
            triggers.add(next.getString("triggerId"));
            last = next.getLong("fence");
            end(next);
        }
        assertEquals(Set.of("t-2", "t-3", "t-4"), triggers);
    }

    private List<Node> startQueueingNodes() throws Exception {
        settings = settings.replace("killGrace: 200ms", "killGrace: 200ms, minInterval: 0s")
                .replace("directory: /tmp", "directory: /tmp, whenBusy: queue")
                .replace("stock: {}", "stock: {}, search: {}")
                .replace("{}", "{ group: catalog }");
        return nodes(2);
    }

    private void loseRedis(List<Node> nodes) throws Exception {
        redis.kill();
        for (Node node : nodes) {
            node.events().first("store-down", null);
            node.awaitOutageOfAllNodes();
        }
    }

    /**
     * Waits until any node starts one of these jobs with a fencing token above {@code after}, and returns the
     * {@code lock-won} event.
     */
    private static JsonObject won(List<Node> nodes, Set<String> indexers, long after) throws Exception {
        eventually(
                "a run of " + indexers,
                () -> wins(nodes, indexers, after).findFirst().isPresent());
        return wins(nodes, indexers, after).findFirst().orElseThrow();
    }

    private static Stream<JsonObject> wins(List<Node> nodes, Set<String> indexers, long after) {
        return nodes.stream()
                .flatMap(node -> indexers.stream().flatMap(indexer -> node.events().of("lock-won", indexer).stream()))
                .filter(won -> won.getLong("fence") > after);
    }

    private void end(JsonObject won) throws Exception {
        Node node = fleet.node(won.getString("node"));
        String indexer = won.getString("indexer");
        node.command(indexer).exit(0);
        eventually(
                "its release is told",
                () -> node.events().of("released", indexer).stream()
                        .anyMatch(released -> won.getLong("fence").equals(released.getLong("fence"))));
    }

    /** Waits for the given time, and then for one more renewal of the lease in the remaining store. */
    private static void awaitRenewalAfter(Node node, Duration time) throws Exception {
        long end = System.nanoTime() + time.toNanos();
        eventually("still held", Duration.ofSeconds(30), () -> System.nanoTime() > end);
        int before = node.events().count("heartbeat", "price");
        eventually("renewed", () -> node.events().count("heartbeat", "price") > before);
    }
}
