package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.cli.reindex.ReindexPreflight;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.time.SystemBootClock;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the attribute index is rebuilt after the category index, on which it depends, although it is not in the
 * group {@code catalog}.
 */
@Tag("slow")
final class RebuildOrderIT extends ReindexFixture {
    private static final String CATEGORIES = "catalog_product_category";
    private static final String CATEGORY_TREE = "catalog_category_product";
    private static final String ATTRIBUTES = "catalog_product_attribute";
    private static final String PRODUCT_RULES = "catalogrule_product";
    private static final String STOCK = "cataloginventory_stock";
    private static final String INVENTORY = "inventory";

    @BeforeEach
    void useTheGroupsOfDiscovery() throws Exception {
        StringBuilder jobs = new StringBuilder(ATTRIBUTES + ": {}\n");
        for (String index : List.of(CATEGORY_TREE, CATEGORIES, PRODUCT_RULES, STOCK, INVENTORY)) {
            jobs.append("  %s: { group: catalog }\n".formatted(index));
        }
        reconfigure("nightly:", jobs + "  nightly:");
    }

    @Test
    void reindexBuildsEachIndexOnceWhileTwoNodesPoll() throws Exception {
        startSettledNode();
        reconfigure("node: web1", "node: web2");
        shop.set("fault-rebuild-" + CATEGORIES, "pause");

        try (CoordinatorProcess reindex = start("reindex")) {
            shop.awaitTrace("pause rebuild-" + CATEGORIES);
            startNode();
            awaitState(GRID, "valid");
            awaitPollOfTheShop();
            assertNotStarted(ATTRIBUTES);
            shop.set("fault-rebuild-" + CATEGORIES, "");

            assertThat(reindex.exitCode()).as(reindex::err).isZero();
            assertThat(reindex.out()).doesNotContain(ATTRIBUTES + ": not rebuilt");
        }
        assertThat(rebuilds())
                .containsSubsequence(CATEGORIES, CATEGORY_TREE, ATTRIBUTES)
                .containsOnlyOnce(RULE, STOCK, PRICE, PRODUCT_RULES, CATEGORIES, CATEGORY_TREE, INVENTORY, SEARCH)
                .containsOnlyOnce(ATTRIBUTES);
    }

    @Test
    void reindexNoWaitLeavesADependentIndexToThePollingNodes() throws Exception {
        startPollingNode();
        shop.set("fault-rebuild-" + CATEGORIES, "pause");

        try (CoordinatorProcess reindex = start("reindex --no-wait " + ATTRIBUTES + " " + CATEGORIES)) {
            assertThat(reindex.exitCode()).as(reindex::err).isZero();
            assertThat(reindex.out()).hasLineCount(1).startsWith("invalidated; the nodes rebuild ");
            assertThat(reindex.err()).contains(ATTRIBUTES + ": the nodes start it after " + CATEGORY_TREE);
        }
        shop.awaitTrace("pause rebuild-" + CATEGORIES);
        awaitPollOfTheShop();
        assertNotStarted(ATTRIBUTES);

        shop.set("fault-rebuild-" + CATEGORIES, "");
        awaitRebuildByThePolls(ATTRIBUTES);
        assertThat(rebuilds()).containsExactly(GRID, CATEGORIES, CATEGORY_TREE, ATTRIBUTES);
    }

    @Test
    void reindexNoWaitTriggersEveryJobIfTheNodesDoNotPoll() throws Exception {
        reconfigure("indexCron: true", "indexCron: false");
        reconfigure("  index_cron:", "  #index_cron:");
        Node node = startNode();
        reconfigure("indexCron: false", "indexCron: true");
        reconfigure("  #index_cron:", "  index_cron:");

        run(0, "reindex --no-wait " + ATTRIBUTES + " " + CATEGORIES);

        node.events().first("lock-won", CATEGORY_TREE);
        node.events().first("lock-won", ATTRIBUTES);
        awaitState(ATTRIBUTES, "valid");
    }

    @Test
    void reindexNoWaitTriggersAJobWhoseIndexHasNoStoredState() throws Exception {
        startPollingNode();
        shop.database().execute("DELETE FROM m2_indexer_state WHERE indexer_id = '" + ATTRIBUTES + "'");

        run(0, "reindex --no-wait " + ATTRIBUTES + " " + CATEGORIES);

        nodes.get(0).events().first("lock-won", ATTRIBUTES);
    }

    @Test
    void reindexNoWaitLeavesTheDependentOfAQueuedRunToThePollingNodes() throws Exception {
        startPollingNode();
        Files.writeString(shop.root().resolve("import"), "echo started; read line");
        try (CoordinatorProcess exec = start("exec -q --group=catalog --wait=1m -- sh import")) {
            eventually("it holds the group", () -> exec.out().endsWith("\n"));
            run(0, "reindex --no-wait " + CATEGORIES);
            run(0, "reindex --no-wait " + ATTRIBUTES);
            awaitPollOfTheShop();
            assertNotStarted(ATTRIBUTES);
            exec.type("\n");
            assertThat(exec.exitCode()).isZero();
        }

        awaitRebuildByThePolls(ATTRIBUTES);
        assertThat(rebuilds()).containsExactly(GRID, CATEGORIES, CATEGORY_TREE, ATTRIBUTES);
    }

    @Test
    void reindexOfASourceWaitsForTheRunningRebuildOfItsDependent() throws Exception {
        shop.set("fault-rebuild-" + ATTRIBUTES, "pause");
        shop.setStatus(ATTRIBUTES, "invalid");
        startNode();
        shop.awaitTrace("pause rebuild-" + ATTRIBUTES);

        try (CoordinatorProcess reindex = start("reindex " + CATEGORIES)) {
            eventually("it reports", () -> !reindex.out().isEmpty());
            awaitPollOfTheShop();
            assertThat(reindex.out()).contains("waiting for " + ATTRIBUTES).doesNotContain("started");
            shop.set("fault-rebuild-" + ATTRIBUTES, "");

            assertThat(reindex.exitCode()).as(reindex::err).isZero();
        }
        assertThat(rebuilds()).containsExactly(GRID, ATTRIBUTES, CATEGORIES, CATEGORY_TREE);
        assertThat(shop.database().state(ATTRIBUTES)).isEqualTo("valid");
    }

    /**
     * Starts a node, and waits until commands can see that it polls the shop. They learn this only from the heartbeat
     * after the first poll.
     */
    private void startPollingNode() throws Exception {
        startSettledNode();
        Configuration configuration = load();
        try (StoreSession session = StoreSession.open(configuration, SystemBootClock.ofThisHost())) {
            ReindexPreflight preflight = new ReindexPreflight(session, configuration);
            pollSlowly(
                    "the node reports its poll",
                    () -> preflight.check(List.of(GRID), Optional.empty()).nodesPoll());
        }
    }

    private void awaitRebuildByThePolls(String index) throws Exception {
        pollSlowly("the nodes rebuild " + index, () -> {
            nodes.forEach(Node::pollShop);
            return isValid(index);
        });
    }

    /**
     * Waits for a complete poll of the shop, by invalidating the unrelated grid index. The poll that triggers its
     * rebuild has also decided about the other indexes.
     */
    private void awaitPollOfTheShop() throws Exception {
        shop.setStatus(GRID, "invalid");
        nodes.forEach(Node::pollShop);
        // If a node has already triggered that job in this minute, the job cannot be triggered again until the next
        // minute.
        eventually("the grid is rebuilt", Duration.ofMinutes(3), () -> isValid(GRID));
    }

    private boolean isValid(String index) throws Exception {
        return shop.database().state(index).equals("valid");
    }

    private void assertNotStarted(String job) {
        assertThat(nodes).flatMap(node -> node.events().of("lock-won", job)).isEmpty();
    }
}
