package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The attribute index follows the category index, although it is not in the group {@code catalog}. */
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
    void noWaitLeavesTheDependentToTheNodes() throws Exception {
        startSettledNode();
        shop.set("fault-rebuild-" + CATEGORIES, "pause");

        run(0, "reindex --no-wait " + ATTRIBUTES + " " + CATEGORIES);
        shop.awaitTrace("pause rebuild-" + CATEGORIES);
        awaitPollOfTheShop();
        assertNotStarted(ATTRIBUTES);

        shop.set("fault-rebuild-" + CATEGORIES, "");
        pollSlowly("the nodes rebuild it", () -> {
            nodes.forEach(Node::pollShop);
            return isValid(ATTRIBUTES);
        });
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

    /** The poll that triggers an unrelated rebuild has also decided on the other indexes. */
    private void awaitPollOfTheShop() throws Exception {
        shop.setStatus(GRID, "invalid");
        nodes.forEach(Node::pollShop);
        // If a node has already triggered that job in this minute, only the next minute's poll can.
        eventually("the grid is rebuilt", Duration.ofMinutes(3), () -> isValid(GRID));
    }

    private boolean isValid(String index) throws Exception {
        return shop.database().state(index).equals("valid");
    }

    private void assertNotStarted(String job) {
        assertThat(nodes).flatMap(node -> node.events().of("lock-won", job)).isEmpty();
    }
}
