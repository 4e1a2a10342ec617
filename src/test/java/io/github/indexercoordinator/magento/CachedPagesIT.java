package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the pages that visitors get from the page cache during and after a failure of the search engine or of a view.
 */
@Tag("slow")
final class CachedPagesIT extends PhpScriptFixture {
    private static final Map<String, Object> BEFORE =
            Map.of("category", "1:10 2:20 3:30", "search", "1:10 2:20 3:30", "product", "2:20");
    private static final String HELD = "purges are held";
    private static final String UNCHANGED_LISTING = "cat_c_p_4";

    @BeforeEach
    void addPages() throws Exception {
        shop.set("walker", "standard");
        shop.addStorefront();
        shop.addPages();
        continueAt(0);
    }

    private void changePrice(int product, int price) throws Exception {
        sql("UPDATE m2_catalog_product_entity SET price = %d WHERE entity_id = %d".formatted(price, product));
        shop.change(PRICE, product);
    }

    private void cacheEmptyListings() throws Exception {
        shop.set("search", "down");
        shop.set("page-cache", "");
        assertThat(shop.cachedPages()).containsEntry("search", "");
    }

    private void assertCurrent(String category) throws Exception {
        assertThat(shop.cachedPages()).isEqualTo(shop.uncachedPages()).containsEntry("category", category);
    }

    @Test
    void listingsSurviveASearchOutageWhileIndexingContinues() throws Exception {
        shop.set("search", "down");
        sellOut(1);
        changePrice(2, 35);

        String output = watchRun() + scheduledRun();

        assertThat(shop.cachedPages()).isEqualTo(BEFORE);
        assertThat(shop.uncachedPages()).containsEntry("category", "").containsEntry("product", "2:35");
        assertThat(output).contains(HELD);

        shop.set("search", "");
        scheduledRun();
        assertCurrent("3:30 2:35 4:40");
    }

    @Test
    void watchRunReleasesHeldPurgesBeforeSearchHasCaughtUp() throws Exception {
        shop.set("search", "down");
        sellOut(1);
        watchRun();

        shop.set("search", "");
        watchRun();
        assertCurrent("2:20 3:30");

        scheduledRun();
        assertCurrent("2:20 3:30 4:40");
    }

    @Test
    void categoryTagsThatFallDueDuringAnOutageAreHeld() throws Exception {
        changePrice(9, 95);
        watchRun();
        changePrice(8, 5);
        watchRun();
        shop.set("search", "down");
        continueAt(60);

        scheduledRun();
        assertThat(shop.cachedPages()).isEqualTo(BEFORE);

        shop.set("search", "");
        scheduledRun();
        assertCurrent("8:5 1:10 2:20");
    }

    @Test
    void listingsThatWereCachedEmptyArePurgedOnceAfterTheOutage() throws Exception {
        cacheEmptyListings();
        shop.change(SEARCH, 150);
        watchRun();

        shop.set("search", "");
        scheduledRun();
        scheduledRun();

        assertThat(shop.cachedPages()).isEqualTo(BEFORE);
        assertThat(purged()).containsOnlyOnce("cat_c_p_2", "cat_c_p_3", UNCHANGED_LISTING);
    }

    @Test
    void tenMinuteSearchOutageReleasesHeldPurgesAndFailsTheRun() throws Exception {
        shop.set("search", "down");
        shop.change(GRID, 1);
        scheduledRun();
        continueAt(599);
        scheduledRun();
        assertThat(purged()).isEmpty();

        continueAt(600);
        assertThat(run(1, PhpScript.UPDATE_VIEWS)).contains("search: error: unavailable for 10 min");
        assertThat(purged()).containsExactly("grid_1");

        shop.set("search", "");
        scheduledRun();
        assertThat(purged()).contains(UNCHANGED_LISTING);
    }

    @Test
    void flappingSearchEngineDelaysThePurgeOfAllListings() throws Exception {
        for (int outage = 0; outage < 3; outage++) {
            shop.set("search", "down");
            shop.change(GRID, outage);
            watchRun();
            shop.set("search", "");
            assertThat(watchRun()).contains(outage == 0 ? "purged all listings" : "cached empty for 600 s");
        }
        assertThat(purged()).containsOnlyOnce(UNCHANGED_LISTING, "grid_0", "grid_1", "grid_2");

        continueAt(599);
        scheduledRun();
        assertThat(purged()).isEmpty();
        continueAt(600);
        scheduledRun();
        scheduledRun();
        assertThat(purged()).containsOnlyOnce(UNCHANGED_LISTING);
    }

    @Test
    void killedPurgeOfAllListingsIsRepeated() throws Exception {
        shop.set("search", "down");
        shop.change(GRID, 1);
        watchRun();
        shop.set("search", "");
        shop.set("fault-purge", "kill");

        survivingRun(0);

        assertThat(purged()).contains("grid_1", UNCHANGED_LISTING);
    }

    @ParameterizedTest
    @CsvSource({
        "search-status, 500, true",
        "search-status, 503, true",
        "search-status, omitted, true",
        "search-status, 429, true",
        "search-status, 401, true",
        "search-status, 403, true",
        "search-status, 400, false",
        "search-status, 404, false",
        "search-body, '{\"error\":{\"type\":\"circuit_breaking_exception\"},\"status\":429}', true",
        "search-body, '{\"error\":{\"reason\":\"unknown key at column 429\"},\"status\":400}', false",
        "search-body, 429 Too Many Requests /product_1/_search, true",
        "search-body, Unknown 429 error from OpenSearch, true",
        "search-forbids, ignore_unavailable, false"
    })
    void onlySearchErrorsThatAlsoAffectTheStorefrontHoldPurges(String setting, String value, boolean held)
            throws Exception {
        shop.set(setting, value);
        shop.change(GRID, 1);

        watchRun();

        assertThat(purged()).hasSize(held ? 0 : 1);
    }

    @ParameterizedTest
    @CsvSource({"'', 14, false", "5, 4, false", "5, 6, true", "60, 16, true"})
    void slowSearchResponseHoldsPurgesOnlyBeyondTheShopsTimeout(String timeout, String seconds, boolean held)
            throws Exception {
        shop.set("search-timeout", timeout);
        shop.set("search-seconds", seconds);
        shop.change(GRID, 1);

        watchRun();

        assertThat(purged()).hasSize(held ? 0 : 1);
    }

    @Test
    void searchAvailabilityIsCheckedOncePerPurge() throws Exception {
        scheduledRun();
        changePrice(1, 11);
        scheduledRun();

        assertThat(shop.trace()).containsOnlyOnce("search query").containsSubsequence("search query", "PURGE");
    }

    @Test
    void outageOfAnEngineThatCannotBeQueriedIsDetectedFromFailedUpdates() throws Exception {
        shop.set("engine", "elasticsuite");
        shop.set("fault-before-" + SEARCH, "always-unreachable");
        sellOut(1);
        watchRun();
        shop.set("fault-before-" + SEARCH, "");
        watchRun();
        assertThat(purged()).isEmpty();

        scheduledRun();

        assertCurrent("2:20 3:30 4:40");
        assertThat(purged()).contains(UNCHANGED_LISTING);
        assertThat(shop.trace()).doesNotContain("search query");
    }

    @ParameterizedTest
    @ValueSource(strings = {"logged-timeout", "always-throw"})
    void nonNetworkFailuresOfAnEngineThatCannotBeQueriedHoldNoPurges(String fault) throws Exception {
        shop.set("engine", "elasticsuite");
        shop.set("fault-before-" + SEARCH, fault);
        changePrice(2, 21);

        assertThat(watchRun()).contains("postponed");

        assertCurrent("1:10 2:21 3:30");
    }

    @Test
    void blockedSearchWritesHoldNoPurgesAndLeaveNoGapInAListing() throws Exception {
        shop.set("search", "403 cluster_block_exception");
        sellOut(1);
        assertThat(scheduledRun()).contains("cluster_block_exception");
        assertCurrent("2:20 3:30");

        shop.set("search", "");
        scheduledRun();

        assertCurrent("2:20 3:30 4:40");
        assertThat(purged()).doesNotContain(UNCHANGED_LISTING);
    }

    @Test
    void changeThatArrivesWhileSearchIsPostponedReordersTheResults() throws Exception {
        shop.set("fault-before-" + SEARCH, "always-throw");
        shop.change(SEARCH, 150);
        watchRun();
        changePrice(2, 35);
        watchRun();

        shop.set("fault-before-" + SEARCH, "");
        scheduledRun();

        assertCurrent("1:10 3:30 2:35");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "always-throw"})
    void purgeOfARebuildIsHeldDuringASearchOutage(String faultAfterTheBuild) throws Exception {
        shop.set("fault-rebuilt-" + PRICE, faultAfterTheBuild);
        shop.set("search", "down");
        shop.set("tag-of-rebuilds", "cat_p");
        shop.setStatus(PRICE, "invalid");
        shop.setStatus(SEARCH, "invalid");
        run(1, PhpScript.REINDEX_INVALID, PRICE, SEARCH);
        run(1, PhpScript.REINDEX_INVALID, PRICE, SEARCH);
        scheduledRun();
        assertThat(shop.cachedPages()).isEqualTo(BEFORE);

        shop.set("search", "");
        scheduledRun();
        scheduledRun();

        assertThat(shop.trace()).containsOnlyOnce("rebuild " + PRICE, "purge all_" + PRICE);
    }

    @Test
    void searchRebuildThatRegistersNoCategoryTagsPurgesAllCategories() throws Exception {
        shop.setStatus(SEARCH, "invalid");

        run(0, PhpScript.REINDEX_INVALID, SEARCH);

        assertThat(purged()).contains("cat_c_2", "cat_c_3", "cat_c_4");
    }

    @Test
    void serialSearchRebuildPurgesOnlyItsOwnCategories() throws Exception {
        shop.set("tag-of-rebuilds", "cat_c_3");
        shop.setStatus(SEARCH, "invalid");

        run(0, PhpScript.REINDEX_INVALID, SEARCH);

        assertThat(purged()).containsExactlyInAnyOrder("all_" + SEARCH, "cat_c_3");
    }

    @Test
    void searchOutageSeenOnlyByARebuildCausesAPurgeOfAllListings() throws Exception {
        shop.set("search", "down");
        shop.setStatus(PRICE, "invalid");
        run(0, PhpScript.REINDEX_INVALID, PRICE);
        shop.set("search", "");

        scheduledRun();

        assertThat(purged()).contains("all_" + PRICE, UNCHANGED_LISTING);
    }

    @ParameterizedTest
    @CsvSource({"always-throw, 0", "always-memory, 1", "always-kill, 1", "kill, 0"})
    void failingViewBeforeTheCatalogLeavesNoPageStale(String fault, int exitCode) throws Exception {
        shop.addExtension();
        shop.set("extension", "first");
        shop.set("fault-feed_view", fault);
        shop.change("feed_view", 150);
        sellOut(1);
        changePrice(2, 35);

        survivingRun(exitCode);

        assertThat(indexed("feed_view")).hasSizeGreaterThan(1);
        assertCurrent("3:30 2:35 4:40");
    }

    @Test
    void listingsAreRepairedAfterAnOutageThatOnlyFailsASearchUpdate() throws Exception {
        cacheEmptyListings();
        shop.set("search", "");
        shop.set("fault-before-" + SEARCH, "unreachable");
        shop.change(SEARCH, 150);

        scheduledRun();

        assertThat(shop.cachedPages()).isEqualTo(BEFORE);
    }

    @Test
    void listingsAreRepairedAfterAnOutageThatOnlyFailsASearchRebuild() throws Exception {
        cacheEmptyListings();
        shop.setStatus(SEARCH, "invalid");
        run(1, PhpScript.REINDEX_INVALID, SEARCH);
        shop.set("search", "");
        run(0, PhpScript.REINDEX_INVALID, SEARCH);

        scheduledRun();

        assertThat(shop.cachedPages()).isEqualTo(BEFORE);
    }

    @Test
    void purgeHoldForAnEngineThatCannotBeQueriedSurvivesAKill() throws Exception {
        shop.set("engine", "elasticsuite");
        shop.set("search", "down");
        shop.set("fault-before-" + SEARCH, "always-unreachable");
        shop.set("faulty-caller", "SearchOutage::refresh");
        shop.set("fault-caller", "kill");
        sellOut(1);

        survivingRun(0);

        assertThat(shop.root().resolve("var/fault-caller"))
                .as("the unused fault")
                .doesNotExist();
        assertThat(shop.cachedPages()).isEqualTo(BEFORE);
    }
}
