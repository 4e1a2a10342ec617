package io.github.indexercoordinator.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.PhpRun;
import io.github.indexercoordinator.testing.PhpShop;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the PHP scripts of the current version and of an earlier release can finish each other's changelog backlog
 * after a run is killed, fails or stops between passes.
 */
@Tag("slow")
final class MagentoBacklogIT {
    private static final String PRICE = "catalog_product_price";
    private static final String SEARCH = "catalogsearch_fulltext";
    /** Enough products for more than two slices. */
    private static final int PRODUCTS = 1200;

    private static final int UNFINISHED = 75;
    private static final int KILLED = 137;

    @SuppressWarnings("NullAway.Init") // set before each test
    private PhpShop shop;

    @BeforeEach
    void createBacklog(@TempDir Path root) throws Exception {
        shop = PhpShop.open("mixed_backlog", root);
        shop.set("walker", "standard");
        shop.addStorefront();
        shop.database()
                .execute("INSERT INTO m2_%s_cl (entity_id) SELECT seq FROM seq_1_to_%d".formatted(PRICE, PRODUCTS));
    }

    @ParameterizedTest
    @CsvSource({
        "V0_5, true, catalog_product_price",
        "V0_5, true, after-catalog_product_price",
        "V0_5, true, after-catalogsearch_fulltext",
        "V0_5, true, purge",
        "V0_5, false, after-catalog_product_price",
        "V0_6, true, catalog_product_price",
        "V0_6, true, after-catalog_product_price",
        "V0_6, true, after-catalogsearch_fulltext",
        "V0_6, true, purge",
        "V0_6, false, catalog_product_price",
        "V0_6, false, after-catalog_product_price",
        "V0_6, false, after-catalogsearch_fulltext",
        "V0_6, false, purge",
        "V0_7, true, catalog_product_price",
        "V0_7, true, after-catalog_product_price",
        "V0_7, true, after-catalogsearch_fulltext",
        "V0_7, true, purge",
        "V0_7, false, catalog_product_price",
        "V0_7, false, after-catalog_product_price",
        "V0_7, false, after-catalogsearch_fulltext",
        "V0_7, false, purge",
        "V0_8, true, catalog_product_price",
        "V0_8, true, after-catalog_product_price",
        "V0_8, true, after-catalogsearch_fulltext",
        "V0_8, true, purge",
        "V0_8, false, catalog_product_price",
        "V0_8, false, after-catalog_product_price",
        "V0_8, false, after-catalogsearch_fulltext",
        "V0_8, false, purge",
        "V0_9, true, catalog_product_price",
        "V0_9, true, after-catalog_product_price",
        "V0_9, true, after-catalogsearch_fulltext",
        "V0_9, true, purge",
        "V0_9, false, catalog_product_price",
        "V0_9, false, after-catalog_product_price",
        "V0_9, false, after-catalogsearch_fulltext",
        "V0_9, false, purge",
        "V1_0, true, catalog_product_price",
        "V1_0, true, after-catalog_product_price",
        "V1_0, true, after-catalogsearch_fulltext",
        "V1_0, true, purge",
        "V1_0, false, catalog_product_price",
        "V1_0, false, after-catalog_product_price",
        "V1_0, false, after-catalogsearch_fulltext",
        "V1_0, false, purge",
        "V1_1, true, catalog_product_price",
        "V1_1, true, after-catalog_product_price",
        "V1_1, true, after-catalogsearch_fulltext",
        "V1_1, true, purge",
        "V1_1, false, catalog_product_price",
        "V1_1, false, after-catalog_product_price",
        "V1_1, false, after-catalogsearch_fulltext",
        "V1_1, false, purge"
    })
    void backlogOfAKilledPassIsFinishedAfterAnUpgradeOrRollback(Release release, boolean downgrade, String point)
            throws Exception {
        shop.set("fault-" + point, "kill");
        runPasses(downgrade ? current() : released(release), 1, KILLED);

        assertCompletesBacklog(downgrade ? released(release) : current());
    }

    @ParameterizedTest
    @CsvSource({
        "V0_5, 1", "V0_6, 1", "V0_6, 2", "V0_7, 1", "V0_7, 2", "V0_8, 1", "V0_8, 2", "V0_9, 1", "V0_9, 2", "V1_0, 1",
        "V1_0, 2", "V1_1, 1", "V1_1, 2"
    })
    void earlierReleaseFinishesTheBacklogAfterACompletedPass(Release release, int passes) throws Exception {
        runPasses(current(), passes, UNFINISHED);

        assertCompletesBacklog(released(release));
    }

    @ParameterizedTest
    @CsvSource({
        "V0_6, catalog_product_price, 1",
        "V0_6, catalogsearch_fulltext, 3",
        "V0_6, purge, 1",
        "V0_7, catalog_product_price, 1",
        "V0_7, catalogsearch_fulltext, 3",
        "V0_7, purge, 1",
        "V0_8, catalog_product_price, 1",
        "V0_8, catalogsearch_fulltext, 3",
        "V0_8, purge, 1",
        "V0_9, catalog_product_price, 1",
        "V0_9, catalogsearch_fulltext, 3",
        "V0_9, purge, 1",
        "V1_0, catalog_product_price, 1",
        "V1_0, catalogsearch_fulltext, 3",
        "V1_0, purge, 1",
        "V1_1, catalog_product_price, 1",
        "V1_1, catalogsearch_fulltext, 3",
        "V1_1, purge, 1"
    })
    void earlierReleaseFinishesTheBacklogAfterAFailedViewOrPurge(Release release, String point, int passes)
            throws Exception {
        shop.set("fault-" + point, "always-throw");
        PhpRun php = new PhpRun(current(), shop.root(), passes);
        assertThat(php.output()).containsAnyOf(point + ": error", "cannot complete the pending purges");
        shop.set("fault-" + point, "");

        assertCompletesBacklog(released(release));
    }

    @ParameterizedTest
    @EnumSource(names = {"V0_6", "V0_7", "V0_8", "V0_9", "V1_0", "V1_1"})
    void earlierReleaseFinishesTheBacklogAfterARecoveryPass(Release release) throws Exception {
        shop.set("fault-after-" + PRICE, "kill");
        runPasses(current(), 1, KILLED);
        runPasses(current(), 1, UNFINISHED);

        assertCompletesBacklog(released(release));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void earlierReleasePurgesTheTagsHeldDuringASearchOutage(int passes) throws Exception {
        shop.set("search", "down");
        shop.setStatus("customer_grid", "invalid");
        new MagentoFlags(getClass().getClassLoader(), shop).run(0, "REINDEX_INVALID", "customer_grid");
        assertThat(new PhpRun(current(), shop.root(), passes).output()).contains("purges are held");
        assertThat(shop.trace()).doesNotContain("PURGE");
        shop.set("search", "");

        assertCompletesBacklog(released(Release.V0_7));
        assertThat(shop.trace()).contains("purge all_customer_grid");
    }

    @Test
    void earlierReleaseResumesAViewThatHasKilledPhp() throws Exception {
        shop.set("fault-" + PRICE, "always-memory");
        assertThat(PhpRun.survivingDeaths(current(), shop.root()).exitCode()).isOne();
        shop.set("fault-" + PRICE, "");

        assertCompletesBacklog(released(Release.V0_7));
        assertThat(flags()).contains("deaths", "failed_" + PRICE);

        runPasses(current(), Integer.MAX_VALUE, 0);
        assertThat(flags()).doesNotContain("deaths", "failed_" + PRICE);
    }

    @Test
    void failedRowsThatAnEarlierReleaseAcknowledgedAreRepairedAfterAnUpgrade() throws Exception {
        shop.change("inventory", 502);
        shop.set("fault-inventory", "always-throw");
        runPasses(current(), Integer.MAX_VALUE, 0);
        shop.set("fault-inventory", "");
        int earlierLines = shop.trace().size();
        assertCompletesBacklog(released(Release.V0_7));
        assertThat(shop.trace().stream().skip(earlierLines))
                .as("the release completes the view, but does not purge its listings again")
                .contains("index inventory 502")
                .doesNotContain("purge cat_c_3");
        shop.set("trace", "");

        runPasses(current(), Integer.MAX_VALUE, 0);

        assertThat(shop.trace()).contains("index " + PRICE + " 2", "purge cat_c_3");
        assertThat(flags()).doesNotContain("failed_inventory");
    }

    @Test
    void earlierReleaseFinishesTheCatchUpOfAPostponedSearchView() throws Exception {
        shop.set("fault-before-" + SEARCH, "always-throw");
        runPasses(current(), Integer.MAX_VALUE, 0);
        shop.set("fault-before-" + SEARCH, "");
        runPasses(current(), 2, UNFINISHED);
        assertThat(flags()).contains("search_catch_up");

        assertCompletesBacklog(released(Release.V0_7));

        shop.set("trace", "");
        shop.change(SEARCH, 2);
        runPasses(current(), Integer.MAX_VALUE, 0);
        assertThat(shop.trace()).containsSubsequence("index " + SEARCH + " 2", "purge cat_p_2");
        assertThat(flags()).doesNotContain("search_catch_up");
    }

    @Test
    void upgradeCompletesTheRecoveryFromASearchOutageThatHasEnded() throws Exception {
        shop.addPages();
        shop.change(PRICE, 2);
        shop.set("search", "down");
        runPasses(current(), Integer.MAX_VALUE, 0);
        shop.setStatus("customer_grid", "invalid");
        new MagentoFlags(getClass().getClassLoader(), shop).run(0, "REINDEX_INVALID", "customer_grid");
        runPasses(released(Release.V0_7), Integer.MAX_VALUE, 0);
        shop.set("search", "");
        runPasses(released(Release.V0_7), Integer.MAX_VALUE, 0);
        assertThat(shop.cachedPages()).containsEntry("search", "");
        assertThat(shop.trace()).doesNotContain("purge all_customer_grid");

        runPasses(current(), Integer.MAX_VALUE, 0);

        assertThat(shop.cachedPages()).isEqualTo(shop.uncachedPages()).containsEntry("search", "1:10 2:20 3:30");
        assertThat(shop.trace()).contains("purge all_customer_grid");
        assertThat(flags()).doesNotContain("unpurged_customer_grid", "search_outage_in_rebuild");
    }

    /** A node of 0.6.0 makes way for other jobs by stopping PHP when PHP reports a completed slice. */
    @Test
    void currentVersionFinishesTheBacklogAfterASliceOfAnEarlierRelease() throws Exception {
        Process php = new ProcessBuilder(released(Release.V0_6))
                .directory(shop.root().toFile())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(php.inputReader(UTF_8).lines().anyMatch(line -> line.matches("slice 2: .*; remaining: .*")))
                    .as("the second slice leaves a backlog")
                    .isTrue();
        } finally {
            php.destroyForcibly().waitFor();
        }

        assertCompletesBacklog(current());
    }

    /** The names of the rows in Magento's {@code flag} table, without the coordinator's prefix. */
    private List<String> flags() throws Exception {
        return shop.database().query("SELECT REPLACE(flag_code, 'indexer_coordinator_', '') FROM m2_flag");
    }

    private List<String> current() throws Exception {
        return new MagentoFlags(getClass().getClassLoader(), shop).command("UPDATE_VIEWS");
    }

    private List<String> released(Release release) throws Exception {
        try (URLClassLoader classes = release.openClasses()) {
            return new MagentoFlags(classes, shop).command("UPDATE_VIEWS");
        }
    }

    private void runPasses(List<String> command, int maxPasses, int exitCode) throws Exception {
        PhpRun php = new PhpRun(command, shop.root(), maxPasses);
        assertThat(php.exitCode()).as(php.output()).isEqualTo(exitCode);
    }

    private void assertCompletesBacklog(List<String> command) throws Exception {
        runPasses(command, Integer.MAX_VALUE, 0);
        for (String line : List.of("index " + PRICE + " ", "index " + SEARCH + " ", "purge cat_p_")) {
            assertThat(shop.trace())
                    .containsAll(IntStream.rangeClosed(1, PRODUCTS)
                            .mapToObj(id -> line + id)
                            .toList());
        }
    }
}
