package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when, and how often, view updates purge the page cache. */
@Tag("slow")
final class PurgePacingIT extends PhpScriptFixture {
    private static final String CATEGORY = "purge cat_c_3";

    @BeforeEach
    void stopTheClock() throws Exception {
        shop.set("time", "1000");
    }

    private void watchRunAt(int time) throws Exception {
        shop.set("time", Integer.toString(time));
        shop.set("trace", "");
        watchRun();
    }

    @Test
    void shortRunPurgesOnceAfterAllViews() throws Exception {
        sellOut(1);
        shop.change(GRID, 2);
        watchRun();
        assertThat(shop.trace()).endsWith("index grid_view 2", "PURGE", "purge cat_p_1", CATEGORY, "purge grid_2");
        assertThat(shop.trace()).containsOnlyOnce("PURGE");
    }

    @Test
    void longPassPurgesOnceAfterAllViews() throws Exception {
        sellOut(1);
        shop.change(GRID, 2);
        shop.set("fault-" + PRICE, "slow");
        watchRun();
        assertThat(shop.trace())
                .containsSubsequence("index grid_view 2", "purge cat_p_1", CATEGORY)
                .containsOnlyOnce("PURGE");
    }

    /** Slows down the price view, and adds a search view that registers no product tags, like Magento's own. */
    private void addSlowPricesAndSearch() throws Exception {
        shop.addStorefront();
        shop.set("search-has-no-tags", "on");
        shop.set("fault-" + PRICE, "slow");
    }

    @Test
    void productIsNotPurgedBeforeALaterViewHasWrittenIt() throws Exception {
        addSlowPricesAndSearch();
        shop.change(PRICE, 7);
        watchRun();
        assertThat(shop.trace())
                .containsSubsequence("index " + SEARCH + " 7", "purge cat_p_7")
                .containsOnlyOnce("purge cat_p_7");
    }

    @Test
    void purgeIsRepeatedAfterARetryHasWrittenTheProduct() throws Exception {
        addSlowPricesAndSearch();
        shop.change(PRICE, 7);
        shop.set("fault-before-" + SEARCH, "throw");
        watchRun();
        assertThat(shop.trace()).containsSubsequence("purge cat_p_7", "index " + SEARCH + " 7", "purge cat_p_7");
    }

    @Test
    void recoveryPurgeIsRepeatedAfterTheKilledViewWritesTheProduct() throws Exception {
        addSlowPricesAndSearch();
        shop.change(PRICE, 7);
        shop.set("fault-before-" + SEARCH, "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS);
        watchRun();
        assertThat(shop.trace()).containsSubsequence("purge cat_p_7", "index " + SEARCH + " 7", "purge cat_p_7");
    }

    @Test
    void watchRunsPurgeCategoriesOnceAMinute() throws Exception {
        sellOut(1);
        watchRunAt(1000);
        assertThat(shop.trace()).contains(CATEGORY);
        sellOut(2);
        watchRunAt(1059);
        assertThat(shop.trace()).contains("purge cat_p_2").doesNotContain(CATEGORY);
        watchRunAt(1060);
        assertThat(shop.trace()).contains(CATEGORY).doesNotContain("purge cat_p_2");
    }

    @Test
    void scheduledRunPurgesPendingCategoriesWithoutDelay() throws Exception {
        sellOut(1);
        watchRunAt(1000);
        sellOut(2);
        watchRunAt(1001);
        shop.change(GRID, 1);
        shop.set("fault-" + GRID, "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS, "--views-only");
        watchRunAt(1002);
        assertThat(shop.trace()).doesNotContain(CATEGORY);
        scheduledRun();
        assertThat(shop.trace()).containsOnlyOnce(CATEGORY);
    }

    @Test
    void viewThatKillsEveryRunDoesNotBlockThePurgesOfEarlierViews() throws Exception {
        sellOut(1);
        shop.change(GRID, 2);
        for (int attempt = 0; attempt < 2; attempt++) {
            shop.set("fault-" + GRID, "kill");
            run(KILLED, PhpScript.UPDATE_VIEWS);
        }
        assertThat(shop.trace()).contains("purge cat_p_1", CATEGORY);
    }
}
