package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.ApplicationLock;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.ProcessFinder;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.StandInMagento;
import io.github.indexercoordinator.testing.StandInShop;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests nodes that reindex a shop: how they report the results of Magento's commands, and how they repair the
 * {@code working} status that a dead run leaves behind.
 */
@Tag("slow")
final class MagentoIT {
    private static final String PRICE = "catalog_product_price";

    @TempDir
    @SuppressWarnings("NullAway.Init") // set before each test
    Path folder;

    private final RedisProcess redis = new RedisProcess();
    private final List<Node> nodes = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set before each test
    private StandInShop shop;

    @SuppressWarnings("NullAway.Init") // set before each test
    private StandInMagento magento;

    @BeforeEach
    void openShop() throws Exception {
        redis.start();
        shop = StandInShop.open(MariadbProcess.shared(), "nodes", "m2_", redis.port());
        magento = shop.deploy(folder.resolve("web1"));
    }

    @AfterEach
    void stop() throws Exception {
        for (Node node : nodes) {
            node.stop();
        }
        redis.close();
    }

    private Node node() throws Exception {
        return node("web1", "");
    }

    private Node node(String name, String more) throws Exception {
        Configuration read = Fleet.configuration(name, """
                redis: { waitAfterStart: false, uris: ["%s"], commandTimeout: 1s }
                mysql: { uri: "%s", commandTimeout: 1s }
                lock: { ttl: 8s, heartbeat: 1s, killGrace: 1s }
                defaults: { directory: "%s", command: [bin/magento, "indexer:reindex", "{indexer}"] }
                indexers:
                  catalog_product_price: { group: catalog %s }
                  catalogsearch_fulltext: { group: catalog }
                  index_cron:
                    command: [bin/magento, "cron:run", "--group=index", "--bootstrap=standaloneProcessStarted=1"]
                    group: catalog
                  views: { command: [bin/php, update-views.php] }
                """.formatted(redis.uri(), shop.uri(), magento.root(), more));
        Node node = Node.withProcesses(ofShop(read));
        nodes.add(node);
        node.deploy();
        node.awaitReady();
        return node;
    }

    private Configuration ofShop(Configuration read) {
        MagentoSettings shopSettings = new MagentoSettings(
                magento.root(),
                /* discover= */ false,
                "m2_",
                "",
                Map.of(),
                Map.of(),
                Duration.ZERO,
                Duration.ZERO,
                /* opcache= */ false,
                /* keepUnchangedListings= */ false,
                /* monitorCron= */ false,
                List.of(),
                /* databaseSocket= */ false,
                List.of(),
                ApplicationLock.ON,
                Optional.empty());
        return new Configuration(
                read.file(),
                read.node(),
                read.namespace(),
                read.redis(),
                read.mysql(),
                Optional.of(shopSettings),
                read.lock(),
                read.triggers(),
                read.events(),
                read.history(),
                read.stop(),
                read.http(),
                read.door(),
                read.log(),
                read.indexers(),
                read.hash(),
                read.warnings(),
                read.maxRuns(),
                read.notifications(),
                read.settings(),
                read.minNodes(),
                read.output());
    }

    private static JsonObject run(Node node, String id) throws Exception {
        return run(node, PRICE, id);
    }

    private static JsonObject run(Node node, String indexer, String id) throws Exception {
        node.request(indexer, id);
        return node.events().await(node.events().count("lock-won", indexer), "released", indexer).stream()
                .filter(event -> id.equals(event.getString("triggerId")))
                .findFirst()
                .orElseThrow();
    }

    private static void assertEnded(String outcome, String detail, JsonObject released) {
        assertEquals(outcome, released.getString("outcome"), released::encode);
        assertEquals(detail, String.valueOf(released.getString("detail")), released::encode);
    }

    @Test
    void reindexThatExitsWith0WithoutRebuildingIsRepeated() throws Exception {
        magento.misbehave(PRICE, "no-op");
        assertEnded("succeeded", "null", run(node(), "t-1"));
        assertEquals(1, shop.builds(PRICE));
        assertEquals(List.of(), shop.faults());
    }

    @Test
    void failureDetailAppearsInHistoryStatusAndMetrics() throws Exception {
        Node node = node();
        shop.execute("DROP TABLE @PREFIX@catalog_product_index_price_replica");
        assertEnded("failed", "needs-repair", run(node, "t-1"));
        assertEquals(1, shop.builds(PRICE));
        String history = node.http("GET", "/api/history?indexer=" + PRICE).body();
        assertTrue(history.contains("\"detail\":\"needs-repair\""), history);
        JsonObject status =
                new JsonObject(node.http("GET", "/api/indexers/" + PRICE).body());
        assertEquals("needs-repair", status.getString("lastDetail"), status::encode);
        assertEquals(0, status.getInteger("backlog"), status::encode);
        String metrics = node.http("GET", "/metrics").body();
        assertTrue(metrics.contains("indexer_backlog{indexer=\"" + PRICE + "\"} 0.0"), metrics);
        assertTrue(
                metrics.contains("indexer_run_failed_total{detail=\"needs-repair\",indexer=\"" + PRICE + "\"} 1.0"),
                metrics);
    }

    @Test
    void deadlockIsRetriedUnderTheSameLease() throws Exception {
        magento.misbehave(PRICE, "deadlock", "lock-wait");
        Node node = node();
        assertEnded("succeeded", "null", run(node, "t-1"));
        assertEquals(3, shop.builds(PRICE));
        assertEquals(1, node.events().count("lock-won", PRICE));
    }

    @Test
    void runFailsAfterThreeDeadlocks() throws Exception {
        magento.misbehave(PRICE, "deadlock", "deadlock", "deadlock");
        assertEnded("failed", "retryable", run(node(), "t-1"));
        assertEquals(3, shop.builds(PRICE));
    }

    @Test
    void reindexWaitsWhileAnotherProcessHasTheIndexerWorking() throws Exception {
        shop.execute("UPDATE @PREFIX@indexer_state SET status = 'working' WHERE indexer_id = '" + PRICE + "'");
        Node node = node();
        node.request(PRICE, "t-1");
        eventually(
                "it has looked",
                () -> node.httpWithToken("GET", "/api/runs/" + runId(node) + "/output")
                        .contains("Skipping."));
        shop.execute("UPDATE @PREFIX@indexer_state SET status = 'invalid' WHERE indexer_id = '" + PRICE + "'");
        assertEnded("succeeded", "null", node.events().first("released", PRICE));
    }

    private static String runId(Node node) throws Exception {
        return node.events().first("lock-won", PRICE).getString("runId");
    }

    @Test
    void nextRunRepairsTheIndexerAfterAFatalError() throws Exception {
        magento.misbehave(PRICE, "fatal");
        Node node = node();
        assertEnded("failed", "null", run(node, "t-1"));
        assertEquals("working", shop.state(PRICE));
        JsonObject next = run(node, "t-2");
        assertEnded("succeeded", "null", next);
        assertEquals(new JsonArray().add(PRICE), next.getJsonArray("repaired"));
        assertEquals("valid", shop.state(PRICE));
        assertEquals(List.of(), shop.faults());
    }

    @Test
    void viewUpdateThatDiedInCronResumesWithoutARebuild() throws Exception {
        shop.execute("UPDATE @PREFIX@catalog_product_entity SET price = 5 WHERE entity_id = 7");
        magento.misbehave("view-" + PRICE, "die");
        Node node = node();
        assertEnded("failed", "null", run(node, "index_cron", "t-1"));
        JsonObject next = run(node, "index_cron", "t-2");
        assertEnded("succeeded", "null", next);
        assertEquals(new JsonArray().add(PRICE), next.getJsonArray("repaired"));
        assertEquals(List.of(), shop.faults());
        assertEquals(0, shop.builds(PRICE), "the index was not built anew");
        assertEquals(
                List.of("5.000000"),
                shop.query("SELECT price FROM @PREFIX@catalog_product_index_price WHERE entity_id = 7"));
    }

    @Test
    void changesAreIndexedWhileAnotherIndexerOfTheGroupIsRebuilt() throws Exception {
        magento.misbehave("catalogsearch_fulltext", "hang");
        Node node = node();
        node.request("catalogsearch_fulltext", "t-1");
        eventually("it builds", () -> shop.state("catalogsearch_fulltext").equals("working"));
        assertPriceChangeIndexed(node, "t-2", "null");
        assertEquals("working", shop.state("catalogsearch_fulltext"));
        assertEquals(0, node.events().count("released", "catalogsearch_fulltext"));
    }

    private void assertPriceChangeIndexed(Node node, String id, String repaired) throws Exception {
        shop.execute("UPDATE @PREFIX@catalog_product_entity SET price = 5 WHERE entity_id = 7");
        JsonObject released = run(node, "views", id);
        assertEnded("succeeded", "null", released);
        assertEquals(repaired, String.valueOf(released.getJsonArray("repaired")));
        assertEquals(
                List.of("5.000000"),
                shop.query("SELECT price FROM @PREFIX@catalog_product_index_price WHERE entity_id = 7"));
    }

    @Test
    void backlogAboveWhenBehindInvalidatesTheIndex() throws Exception {
        shop.execute("UPDATE @PREFIX@catalog_product_entity SET price = 5 WHERE entity_id < 10");
        Node node = node("web1", ", whenBehind: 8");
        assertEnded("succeeded", "null", run(node, "views", "t-1"));
        assertEquals("invalid", shop.state(PRICE));
        assertEquals(
                List.of("0"), shop.query("SELECT version_id FROM @PREFIX@mview_state WHERE view_id = '" + PRICE + "'"));
    }

    @Test
    void killedViewUpdateIsRepairedAndRepeatedInTheSameRun() throws Exception {
        magento.misbehave("view-" + PRICE, "die");
        assertPriceChangeIndexed(node(), "t-1", "[\"" + PRICE + "\"]");
    }

    @Test
    void failedMagentoCronJobFailsTheRun() throws Exception {
        shop.execute("UPDATE @PREFIX@indexer_state SET status = 'invalid' WHERE indexer_id = '" + PRICE + "'");
        magento.misbehave(PRICE, "fail");
        assertEnded("failed", "job-failed", run(node(), "index_cron", "t-1"));
    }

    @Test
    void nodeStopEndsTheWaitForAWorkingIndexerWithoutAnotherAttempt() throws Exception {
        shop.execute("UPDATE @PREFIX@indexer_state SET status = 'working' WHERE indexer_id = '" + PRICE + "'");
        Node node = node();
        node.request(PRICE, "t-1");
        String output = "/api/runs/" + runId(node) + "/output";
        eventually("it has tried twice", () -> node.httpWithToken("GET", output).split("Skipping", -1).length >= 3);
        nodes.remove(node);
        node.stop();
        assertEnded("interrupted", "null", node.events().first("released", PRICE));
        assertEquals(0, shop.builds(PRICE));
        assertEquals("working", shop.state(PRICE), "somebody else's mark stands");
    }

    @Test
    void nextRunRepairsTheIndexerAfterATimeout() throws Exception {
        magento.misbehave(PRICE, "hang");
        Node node = node("web1", ", timeout: 12s");
        assertEnded("timed-out", "null", run(node, "t-1"));
        assertEquals("working", shop.state(PRICE));
        assertEnded("succeeded", "null", run(node, "t-2"));
        assertEquals(List.of(), shop.faults());
    }

    @Test
    void handoffRunRepairsTheInterruptedIndexer() throws Exception {
        magento.misbehave(PRICE, "hang");
        Node first = node();
        Node second = node("web2", "");
        first.request(PRICE, "t-1");
        eventually("it builds", () -> shop.state(PRICE).equals("working"));
        first.stop();
        nodes.remove(first);
        JsonObject released = second.events().first("released", PRICE);
        assertEnded("succeeded", "null", released);
        assertEquals(new JsonArray().add(PRICE), released.getJsonArray("repaired"));
        assertEquals("handoff", second.events().first("lock-won", PRICE).getString("reason"));
        assertEquals(List.of(), shop.faults());
    }

    @Test
    void leftoverProcessesAndSessionsOfAReindexEndBeforeTheRelease() throws Exception {
        magento.misbehave(PRICE, "fork");
        JsonObject released = run(node(), "t-1");
        assertEnded("failed", "null", released);
        long sessions = shop.query("SHOW PROCESSLIST").stream()
                .filter(line -> line.contains("INSERT INTO m2_"))
                .count();
        assertEquals(0, sessions);
        assertEquals(List.of(), ProcessFinder.of("INDEXER_RUN_ID=" + released.getString("runId")));
    }
}
