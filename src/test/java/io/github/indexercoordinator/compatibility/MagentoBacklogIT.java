package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.compatibility.MagentoScenario.AFTER_A_RECOVERY_PASS;
import static io.github.indexercoordinator.compatibility.MagentoScenario.AFTER_ONE_PASS;
import static io.github.indexercoordinator.compatibility.MagentoScenario.AFTER_TWO_PASSES;
import static io.github.indexercoordinator.compatibility.MagentoScenario.BACKLOG_LIMIT;
import static io.github.indexercoordinator.compatibility.MagentoScenario.DEATH_IN_A_VIEW;
import static io.github.indexercoordinator.compatibility.MagentoScenario.FAILED_INVENTORY;
import static io.github.indexercoordinator.compatibility.MagentoScenario.FAILED_PRICES;
import static io.github.indexercoordinator.compatibility.MagentoScenario.FAILED_PURGE;
import static io.github.indexercoordinator.compatibility.MagentoScenario.FAILED_SEARCH;
import static io.github.indexercoordinator.compatibility.MagentoScenario.KILLED_AFTER_PRICES;
import static io.github.indexercoordinator.compatibility.MagentoScenario.KILLED_AFTER_SEARCH;
import static io.github.indexercoordinator.compatibility.MagentoScenario.KILLED_IN_PRICES;
import static io.github.indexercoordinator.compatibility.MagentoScenario.KILLED_IN_PURGE;
import static io.github.indexercoordinator.compatibility.MagentoScenario.LOCKED_VIEW;
import static io.github.indexercoordinator.compatibility.MagentoScenario.PURGES_HELD_FOR_FOUR_PASSES;
import static io.github.indexercoordinator.compatibility.MagentoScenario.PURGES_HELD_FOR_ONE_PASS;
import static io.github.indexercoordinator.compatibility.MagentoScenario.REBUILD_IN_A_SEARCH_OUTAGE;
import static io.github.indexercoordinator.compatibility.MagentoScenario.REJECTED_DOCUMENT;
import static io.github.indexercoordinator.compatibility.MagentoScenario.SEARCH_CATCH_UP;
import static io.github.indexercoordinator.compatibility.MagentoScenario.SEARCH_OUTAGE;
import static io.github.indexercoordinator.compatibility.MagentoScenario.WAITING_EXTENSION;
import static io.github.indexercoordinator.compatibility.MagentoScripts.PRICE;
import static io.github.indexercoordinator.compatibility.MagentoScripts.SEARCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.PhpShop;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** The changelog backlog and the purges that one version leaves are completed after an upgrade or a rollback. */
@Tag("slow")
final class MagentoBacklogIT {

    @ParameterizedTest
    @Handover.Of({KILLED_IN_PRICES, KILLED_AFTER_PRICES, KILLED_AFTER_SEARCH, KILLED_IN_PURGE})
    void backlogOfAKilledPassIsFinished(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);

        assertCompletesBacklog(php);
    }

    @ParameterizedTest
    @Handover.Of({AFTER_ONE_PASS, AFTER_TWO_PASSES, AFTER_A_RECOVERY_PASS})
    void backlogIsFinishedAfterACompletedPass(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);

        assertCompletesBacklog(php);
    }

    @ParameterizedTest
    @Handover.Of({FAILED_PRICES, FAILED_SEARCH, FAILED_PURGE})
    void backlogIsFinishedAfterAFailedViewOrPurge(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);

        assertCompletesBacklog(php);
    }

    @ParameterizedTest
    @Handover.Of({PURGES_HELD_FOR_ONE_PASS, PURGES_HELD_FOR_FOUR_PASSES})
    void tagsHeldDuringASearchOutageArePurged(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);

        assertCompletesBacklog(php);
        assertThat(php.shop().trace()).contains("purge all_customer_grid");
    }

    @ParameterizedTest
    @Handover.Of(DEATH_IN_A_VIEW)
    void viewThatHasKilledPhpIsResumed(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        assertThat(php.flags()).contains("deaths", "failed_" + PRICE);

        assertCompletesBacklog(php);
        assertThat(php.flags()).doesNotContain("deaths", "failed_" + PRICE);
    }

    /** In one recording, 0.7.0 has acknowledged the failed row without passing it on or purging its listings. */
    @ParameterizedTest
    @Handover.Of(FAILED_INVENTORY)
    void failedRowIsPassedOnAndItsListingsArePurged(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        php.shop().set("trace", "");

        php.updateViews();

        assertThat(php.shop().trace()).contains("index " + PRICE + " 2", "purge cat_c_3");
        assertThat(php.flags()).doesNotContain("failed_inventory");
    }

    @ParameterizedTest
    @Handover.Of(SEARCH_CATCH_UP)
    void catchUpOfAPostponedSearchViewIsFinished(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        assertThat(php.flags()).contains("search_catch_up");
        assertCompletesBacklog(php);

        php.shop().set("trace", "");
        php.shop().change(SEARCH, 2);
        php.updateViews();

        assertThat(php.shop().trace()).containsSubsequence("index " + SEARCH + " 2", "purge cat_p_2");
        assertThat(php.flags()).doesNotContain("search_catch_up");
    }

    /** 0.7.0 has not held its purges, so the listings of its recording are cached empty. */
    @ParameterizedTest
    @Handover.Of(SEARCH_OUTAGE)
    void purgesAreHeldUntilTheSearchOutageEnds(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        PhpShop shop = php.shop();
        Map<String, Object> before = shop.cachedPages();
        shop.database().execute("UPDATE m2_catalog_product_entity SET price = 36 WHERE entity_id = 2");
        php.updateViews();
        assertThat(shop.cachedPages()).as("the purges are held").isEqualTo(before);

        shop.set("search", "");
        php.updateViews();

        assertThat(shop.cachedPages())
                .isEqualTo(Map.of("category", "3:30 2:36 4:40", "search", "3:30 2:36", "product", "2:36"));
    }

    @ParameterizedTest
    @Handover.Of(REBUILD_IN_A_SEARCH_OUTAGE)
    void rebuildDuringASearchOutageIsPurgedAfterIt(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        PhpShop shop = php.shop();
        assertThat(shop.trace()).doesNotContain("purge all_customer_grid");
        shop.set("search", "");

        php.updateViews();

        assertThat(shop.cachedPages()).isEqualTo(shop.uncachedPages()).containsEntry("search", "3:30 2:35");
        assertThat(shop.trace()).contains("purge all_customer_grid");
        assertThat(php.flags()).doesNotContain("unpurged_customer_grid", "search_outage_in_rebuild");
    }

    @ParameterizedTest
    @Handover.Of(REJECTED_DOCUMENT)
    void rejectedProductIsListedUntilItsDocumentExists(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        php.shop().set("document-1", "missing");
        php.updateViews();
        assertThat(php.flags()).contains("rejected");

        php.shop().set("document-1", "");
        php.updateViews();

        assertThat(php.flags()).doesNotContain("rejected");
    }

    @ParameterizedTest
    @Handover.Of(LOCKED_VIEW)
    void viewIsUpdatedOnceItsLockIsFree(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        assertThat(php.flags()).contains("locked_views");

        php.updateViews();

        assertThat(php.shop().trace()).contains("index " + PRICE + " 1", "index " + SEARCH + " 1", "purge cat_p_1");
        assertThat(php.flags()).doesNotContain("locked_views");
    }

    @ParameterizedTest
    @Handover.Of(WAITING_EXTENSION)
    void extensionViewFollowsTheRebuildThatItWaitsFor(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        assertThat(php.flags()).contains("waiting");
        php.resetKilledRebuild();

        php.rebuild(0);
        php.updateViews();

        assertThat(php.shop().trace()).containsSubsequence("rebuild " + PRICE, "index feed_view 7");
        assertThat(php.flags()).doesNotContain("waiting");
    }

    @ParameterizedTest
    @Handover.Of(BACKLOG_LIMIT)
    void whenBehindKeepsItsLimit(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        php.shop().set("trace", "");
        php.shop().change(PRICE, 1);
        php.updateViews(PRICE + "=1");
        assertThat(php.shop().trace()).contains("index " + PRICE + " 1");

        php.shop().change(PRICE, 1);
        php.shop().change(PRICE, 2);
        php.updateViews(PRICE + "=1");

        assertThat(php.rebuildsUntilQuiet()).containsExactly(PRICE);
    }

    private static void assertCompletesBacklog(MagentoScripts php) throws Exception {
        php.updateViews();
        for (String line : List.of("index " + PRICE + " ", "index " + SEARCH + " ", "purge cat_p_")) {
            assertThat(php.shop().trace())
                    .containsAll(IntStream.rangeClosed(1, MagentoShop.BACKLOG_PRODUCTS)
                            .mapToObj(id -> line + id)
                            .toList());
        }
    }
}
