package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.testing.CurrentStatus;
import io.github.indexercoordinator.testing.PhpRun;
import io.github.indexercoordinator.testing.PhpShop;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades and rolls back two nodes with {@code indexCron}, one at a time and without changing their configuration. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class MagentoUpgradeIT {
    private static final String CRON = "index_cron";
    private static final String PRICE = "catalog_product_price";
    private static final String STOCK = "cataloginventory_stock";
    private static final String SEARCH = "catalogsearch_fulltext";
    private static final String AFTER_PRICES = "after-" + PRICE;
    private static final String PRICE_REBUILD = "rebuild-" + PRICE;
    /** More products than fit in the first slice. */
    private static final int PRODUCTS = 1200;

    /** The schedule almost never fires, so that every run has a known cause. */
    private static final String SETTINGS = """
            magento: { root: ., discover: false, indexCron: true }
            jobs:
              index_cron: { schedule: "0 0 29 2 *", command: [sh, wrapper, update-views.php] }
              catalogrule_rule: { group: catalog }
              catalogrule_product: { group: catalog }
              cataloginventory_stock: { group: catalog }
              inventory: { group: catalog }
              catalog_category_product: { group: catalog }
              catalog_product_category: { group: catalog }
              catalog_product_attribute: { group: catalog }
              catalog_product_price: { group: catalog }
              catalogsearch_fulltext: { group: catalog }
              customer_grid: {}
              warm: { command: [sh, -c, 'echo warm >> var/trace'], after: ['index:catalog_product_price'] }
            """;

    /**
     * Detects overlapping runs of a job with a file lock. PHP inherits the lock, so it also reveals a process that
     * outlives its node.
     */
    private static final String WRAPPER = """
            exec 9>"var/running-$INDEXER_ID"
            flock --nonblock 9 || touch var/overlap
            exec php "$@"
            """;

    @AutoClose
    private final TestStores stores = new TestStores();

    @SuppressWarnings("NullAway.Init") // set before each test
    private PhpShop shop;

    @SuppressWarnings("NullAway.Init") // set before each test
    private JarNode web1;

    @SuppressWarnings("NullAway.Init") // set before each test
    private JarNode web2;

    @BeforeEach
    void openShop(@TempDir Path root) throws Exception {
        shop = PhpShop.open("magento_upgrade", root);
        shop.useTcp(); // Over a Unix socket, a stopped run would keep its lock until it expires.
        shop.set("walker", "standard");
        shop.addStorefront();
        Files.writeString(root.resolve("wrapper"), WRAPPER);
        String settings = stores.yaml(Setup.REDIS) + SETTINGS;
        web1 = new JarNode("web1", root, settings);
        web2 = new JarNode("web2", root, settings);
    }

    @AfterEach
    void stopNodes() {
        web1.stop();
        web2.stop();
    }

    @Test
    void upgradeDuringABacklogLosesNoChange() throws Exception {
        replaceNodesDuringABacklog(Release.LAST.jar(), Release.CURRENT_JAR);
    }

    @Test
    void rollbackDuringABacklogLosesNoChange() throws Exception {
        replaceNodesDuringABacklog(Release.CURRENT_JAR, Release.LAST.jar());
    }

    /** Each restart interrupts a slice whose prices are written, but not yet passed on to search or purged. */
    private void replaceNodesDuringABacklog(Path from, Path to) throws Exception {
        shop.database().execute("""
                INSERT INTO m2_catalog_product_entity (entity_id, sku, price)
                SELECT seq, CONCAT('sku-', seq), 1 FROM seq_201_to_%d""".formatted(PRODUCTS));
        startNodes(from);
        shop.database()
                .execute("INSERT INTO m2_%s_cl (entity_id) SELECT seq FROM seq_1_to_%d".formatted(PRICE, PRODUCTS));
        shop.set("fault-" + AFTER_PRICES, "hold");
        web1.trigger(CRON, "backlog");
        awaitHolds(AFTER_PRICES, 1);
        shop.set("release", "once");
        awaitHolds(AFTER_PRICES, 2);
        assertThat(shop.trace()).as("the first slice is complete").contains("PURGE");

        replaceNodesDuringARun(CRON, AFTER_PRICES, to);
        shop.set("fault-" + AFTER_PRICES, "");
        shop.set("release", "now");
        web1.awaitDone(CRON, "backlog");

        List<String> trace = shop.trace();
        for (int product = 1; product <= PRODUCTS; product++) {
            assertIndexedAndThenPurged(trace, product);
        }
        assertFleetIsSettled();
    }

    /** Replaces both nodes while each runs the job, so that the new jar takes over a run that the old one interrupted. */
    private void replaceNodesDuringARun(String job, String point, Path jar) throws Exception {
        for (int replaced = 0; replaced < 2; replaced++) {
            JarNode interrupted = nodeRunning(job);
            int earlierHolds = holds(point);
            // Either node may get the run if the lock is left to expire, so this one stays down until the other has it.
            interrupted.stop();
            eventually("the other node takes over", Duration.ofMinutes(3), () -> holds(point) > earlierHolds);
            interrupted.start(jar);
            assertThat(nodeRunning(job)).isNotSameAs(interrupted);
        }
    }

    private void awaitHolds(String point, int count) throws Exception {
        pollSlowly("process " + count + " reaches " + point, () -> holds(point) >= count);
    }

    private int holds(String point) throws Exception {
        return Collections.frequency(shop.trace(), "hold " + point);
    }

    private JarNode nodeRunning(String name) throws Exception {
        JsonObject job = web1.get("/api/indexers/" + name);
        return switch (job.getString("holder", "")) {
            case "web1" -> web1;
            case "web2" -> web2;
            default -> throw new AssertionError("no node runs the job: " + job);
        };
    }

    @Test
    void upgradeDuringARebuildCompletesIt() throws Exception {
        replaceNodesDuringARebuild(Release.LAST.jar(), Release.CURRENT_JAR);
    }

    @Test
    void rollbackDuringARebuildCompletesIt() throws Exception {
        replaceNodesDuringARebuild(Release.CURRENT_JAR, Release.LAST.jar());
    }

    /** Each restart interrupts the rebuild while its index is marked as working and its view is suspended. */
    private void replaceNodesDuringARebuild(Path from, Path to) throws Exception {
        shop.set("fault-" + PRICE_REBUILD, "hold");
        shop.setStatus(PRICE, "invalid");
        startNodes(from);
        awaitHolds(PRICE_REBUILD, 1);

        replaceNodesDuringARun(PRICE, PRICE_REBUILD, to);
        changePrice(2, 35);
        shop.set("fault-" + PRICE_REBUILD, "");
        shop.set("release", "now");
        pollSlowly("the rebuild is purged", () -> shop.trace().contains("purge all_" + PRICE));
        pollSlowly(
                "all indexes are valid",
                () -> shop.database()
                        .query("SELECT 1 FROM m2_indexer_state WHERE status <> 'valid'")
                        .isEmpty());
        runIndexCron(web1);

        assertIndexedAndThenPurged(shop.trace(), 2);
        assertFleetIsSettled();
    }

    @Test
    void pendingRepairSurvivesTheUpgradeTheRollbackAndASecondUpgrade() throws Exception {
        startNodes(Release.LAST.jar());
        for (Path jar : List.of(Release.CURRENT_JAR, Release.LAST.jar(), Release.CURRENT_JAR)) {
            shop.set("trace", "");
            replaceNodesWhileARepairWaits(jar);
            runIndexCron(web1);

            // Nodes look for invalid indexes once a minute.
            eventually(
                    "the repair is purged",
                    Duration.ofMinutes(3),
                    () -> shop.trace().contains("purge all_" + SEARCH));
            awaitEndOfRebuilds();
            changePrice(2, 35);
            runIndexCron(web2);
            assertIndexedAndThenPurged(shop.trace(), 2);
            assertFleetIsSettled();
            assertThat(shop.rebuilds())
                    .containsExactly("rebuild " + PRICE, "manual " + STOCK, "rebuild " + PRICE, "rebuild " + SEARCH);
            assertThat(repairRecords()).isEmpty();
        }
    }

    /**
     * Replaces both nodes after they have built the price index during a manual rebuild of its source. The manual
     * rebuild ends after the last restart.
     */
    private void replaceNodesWhileARepairWaits(Path jar) throws Exception {
        shop.set("fault-manual-" + STOCK, "pause");
        PhpRun manual = shop.reindexManually(STOCK);
        try {
            shop.awaitTrace("pause manual-" + STOCK);
            shop.setStatus(PRICE, "invalid");
            eventually(
                    "the prices are purged",
                    Duration.ofMinutes(3),
                    () -> shop.trace().contains("purge all_" + PRICE));
            awaitEndOfRebuilds();
            for (JarNode node : List.of(web1, web2)) {
                node.start(jar);
                runIndexCron(node);
                assertThat(repairRecords()).containsExactly("indexer_coordinator_outdated_" + PRICE);
            }
            shop.set("fault-manual-" + STOCK, "");
            assertThat(manual.exitCode()).isZero();
        } finally {
            manual.kill();
        }
    }

    private void awaitEndOfRebuilds() throws Exception {
        for (String job : List.of(PRICE, SEARCH)) {
            pollSlowly(job + " is idle", () -> web1.get("/api/indexers/" + job).getString("holder") == null);
        }
    }

    private List<String> repairRecords() throws Exception {
        return shop.database()
                .query("SELECT flag_code FROM m2_flag WHERE flag_code REGEXP 'outdated_|pending_|unrepaired_'");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void heldPurgesAreCompletedByTheOtherVersion(boolean rollback) throws Exception {
        shop.addPages();
        Map<String, Object> before = shop.cachedPages();
        startNodes(rollback ? Release.CURRENT_JAR : Release.LAST.jar());
        shop.set("search", "down");
        sellOut(1);
        changePrice(2, 35);
        runIndexCron(web1);

        startNodes(rollback ? Release.LAST.jar() : Release.CURRENT_JAR);
        runIndexCron(web1);
        assertThat(shop.cachedPages()).as("the purges are still held").isEqualTo(before);
        shop.set("search", "");
        runIndexCron(web2);

        assertThat(shop.cachedPages()).isEqualTo(shop.uncachedPages()).containsEntry("product", "2:35");
        assertFleetIsSettled();
    }

    private void startNodes(Path jar) throws Exception {
        web1.start(jar);
        web2.start(jar);
    }

    /** Triggers {@code index_cron} in place of its schedule, and waits for the run. Any node that is up may run it. */
    private static void runIndexCron(JarNode node) throws Exception {
        String id = UUID.randomUUID().toString();
        node.trigger(CRON, id);
        node.awaitDone(CRON, id);
    }

    private void changePrice(int product, int price) throws Exception {
        shop.database()
                .execute("UPDATE m2_catalog_product_entity SET price = %d WHERE entity_id = %d"
                        .formatted(price, product));
        shop.change(PRICE, product);
    }

    private void sellOut(int product) throws Exception {
        shop.database()
                .execute("UPDATE m2_cataloginventory_stock_status SET source_status = 0 WHERE product_id = " + product);
        shop.change(STOCK, product);
    }

    private static void assertIndexedAndThenPurged(List<String> trace, int product) {
        int price = trace.lastIndexOf("index %s %d".formatted(PRICE, product));
        int document = trace.lastIndexOf("index %s %d".formatted(SEARCH, product));
        int purge = trace.lastIndexOf("purge cat_p_" + product);
        assertThat(List.of(price, document, purge))
                .as("the last price, search document and purge of product %d", product)
                .doesNotContain(-1)
                .isSorted();
    }

    /** No work is pending or held, no problem is open, and no two runs of a job have overlapped. */
    private void assertFleetIsSettled() throws Exception {
        pollSlowly("the job that follows the prices has run after their last update", () -> {
            List<String> trace = shop.trace();
            List<String> sinceLastRun = trace.subList(trace.lastIndexOf("warm") + 1, trace.size());
            return sinceLastRun.stream().noneMatch(line -> line.startsWith("index " + PRICE));
        });
        int earlierLines = shop.trace().size();
        runIndexCron(web1);
        assertThat(shop.trace().stream().skip(earlierLines))
                .as("a further run finds no work")
                .noneMatch(line -> line.startsWith("index ") || line.startsWith("purge "));
        assertThat(shop.database().query("SELECT view_id FROM m2_mview_state WHERE status <> 'idle'"))
                .isEmpty();
        assertThat(shop.database().query("SELECT flag_data FROM m2_flag WHERE flag_code = 'indexer_coordinator_purge'"))
                .singleElement()
                .asString()
                .contains("\"tags\":[]");
        for (JarNode node : List.of(web1, web2)) {
            awaitNoProblem(node);
        }
        assertThat(shop.root().resolve("var/overlap")).doesNotExist();
    }

    private static void awaitNoProblem(JarNode node) throws Exception {
        try {
            // Nodes read the shop's records once a minute.
            eventually(
                    "no problem is open",
                    Duration.ofMinutes(2),
                    () -> CurrentStatus.read(() -> node.get("/api/status").encode())
                            .getJsonArray("problems", JsonArray.of())
                            .isEmpty());
        } catch (AssertionError timeout) {
            throw new AssertionError(node.get("/api/status").getValue("problems") + "\n" + node.log(), timeout);
        }
    }
}
