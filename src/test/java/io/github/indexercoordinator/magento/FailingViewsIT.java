package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.PhpRun;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A view that keeps failing, or kills PHP, blocks no unrelated view. Its retries do not repeat the updates and purges
 * of other views.
 */
@Tag("slow")
final class FailingViewsIT extends PhpScriptFixture {
    private static final String INVENTORY = "inventory";

    @BeforeEach
    void addStorefront() throws Exception {
        prepareForSlices();
    }

    @ParameterizedTest
    @CsvSource({"always-memory, Allowed memory size", "always-kill, killed by signal 9", "always-exit, called exit"})
    void runContinuesWithoutAViewThatCrashesPhpTwice(String fault, String error) throws Exception {
        shop.set("fault-" + STOCK, fault);
        shop.change(STOCK, 1);
        shop.change(PRICE, 7);

        assertThat(survivingRun(1).lines()).last().asString().contains(STOCK, error);

        assertThat(indexed(STOCK)).hasSize(2);
        assertThat(shop.trace()).containsSubsequence("purge cat_p_7", "cron/index/indexer_clean_all_changelogs");
        assertThat(shop.database().query("SELECT DISTINCT status FROM m2_mview_state"))
                .containsExactly("idle");

        continueAt(60);
        survivingRun(1, "--views-only");
        assertThat(indexed(STOCK)).isEmpty();
        survivingRun(1);
        assertThat(indexed(STOCK)).hasSize(1);

        shop.set("fault-" + STOCK, "");
        survivingRun(0);
    }

    @Test
    void crashWhilePreparingAnUpdateIsAttributedToItsView() throws Exception {
        shop.set("faulty-caller", "PredictedTags::categories");
        shop.set("fault-caller", "always-memory");
        shop.change(STOCK, 1);
        shop.change(PRICE, 7);

        assertThat(survivingRun(1)).contains("PHP died while updating " + STOCK);

        assertThat(purged()).contains("cat_p_7");
    }

    @Test
    void runIndexesABacklogAlthoughSeveralViewsKillPhp() throws Exception {
        shop.set("fault-start", "always-slow");
        shop.set("fault-" + STOCK, "always-memory");
        shop.set("fault-" + GRID, "always-kill");
        shop.change(STOCK, 1);
        shop.change(GRID, 1);
        changeFirst(SEARCH, 1200);

        survivingRun(1);

        assertThat(indexed(STOCK)).hasSize(2);
        assertThat(indexed(GRID)).hasSize(2);
        assertThat(Set.copyOf(indexed(SEARCH))).hasSize(1200);
    }

    @Test
    void successResetsAViewsCrashCountAndAStopIsNotCounted() throws Exception {
        for (int round = 0; round < 2; round++) {
            shop.change(GRID, round);
            holdAt(GRID, PhpScript.UPDATE_VIEWS).kill();
            shop.set("fault-" + GRID, "memory");

            survivingRun(0);

            assertThat(purged()).contains("grid_" + round);
            continueAt(0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "inventory, always-throw, 0",
        "after-inventory, always-throw, 0",
        "inventory, always-memory, 1",
        "inventory, always-kill, 1"
    })
    void failingRowIsPropagatedAtItsFirstFailureAndAgainAtItsSuccess(String point, String fault, int exitCode)
            throws Exception {
        shop.set("fault-" + point, fault);
        shop.change(INVENTORY, 502);
        shop.change(INVENTORY, 503);
        survivingRun(exitCode);
        assertThat(indexed(SEARCH)).containsExactlyInAnyOrder(2, 3);
        assertThat(purged()).contains("cat_p_2", "cat_c_3");

        continueAt(60);
        survivingRun(1);
        assertThat(indexed(INVENTORY)).contains(502);
        assertThat(indexed(PRICE)).isEmpty();
        assertThat(indexed(SEARCH)).isEmpty();
        assertThat(purged()).isEmpty();

        shop.change(INVENTORY, 503);
        survivingRun(1);
        assertThat(indexed(SEARCH)).containsExactly(3);
        assertThat(purged()).contains("cat_p_3").doesNotContain("cat_p_2");

        shop.set("fault-" + point, "");
        continueAt(120);
        scheduledRun();
        assertThat(indexed(PRICE)).containsExactlyInAnyOrder(2, 3);
        assertThat(purged()).contains("cat_p_2", "cat_p_3", "cat_c_3");
        assertThat(shop.database().query("SELECT flag_code FROM m2_flag"))
                .noneMatch(code -> code.matches(".*(failed|deaths).*"));
    }

    @Test
    void failingRetriesDoNotRepeatThePurgesOfOtherViews() throws Exception {
        postpone(INVENTORY, 502);
        shop.set("fault-before-" + INVENTORY, "always-throw");
        shop.change(PRICE, 7);

        scheduledRun();

        assertThat(purged()).containsOnlyOnce("cat_p_7");
    }

    @Test
    void writesOfAFailedRetryArePurgedByTheSliceThatIndexesTheirRows() throws Exception {
        changeFirst(STOCK, 500);
        postpone(STOCK, 1);
        sql("UPDATE m2_cataloginventory_stock_status SET source_status = 0");
        shop.set("fault-" + STOCK, "always-kill");
        survivingRun(1);
        assertThat(purged()).isEmpty();
        shop.set("fault-" + STOCK, "");
        sql("INSERT INTO m2_%s_cl (entity_id) SELECT seq FROM seq_2001_to_3000".formatted(STOCK));

        assertThat(scheduledRun()).contains("slice 3");

        assertThat(Set.copyOf(purged())).hasSize(501).contains("cat_p_1", "cat_p_250", "cat_p_500", "cat_c_3");
    }

    @Test
    void categoryThatAFailedRetryRemovesFromTheIndexIsPurged() throws Exception {
        sql("CREATE TABLE m2_catalog_category_product_index_store1 SELECT 8 AS category_id, 2 AS product_id");
        postpone("catalog_product_category", 2);
        sql("DELETE FROM m2_catalog_category_product_index_store1");

        scheduledRun();

        assertThat(purged()).contains("cat_c_8");
    }

    @Test
    void failedRowsAreStillPropagatedAfterARebuildHasCoveredThem() throws Exception {
        postpone(INVENTORY, 502);
        shop.setStatus(INVENTORY, "invalid");
        run(0, PhpScript.REINDEX_INVALID, INVENTORY);

        scheduledRun();

        assertThat(indexed(INVENTORY)).isEmpty();
        assertThat(indexed(PRICE)).containsExactly(2);
        assertThat(purged()).contains("cat_c_3");
    }

    @Test
    void newRowDoesNotRepeatTheTagsThatEarlierFailuresHaveRegistered() throws Exception {
        changeFirst(PRICE, 200);
        shop.set("fault-" + PRICE, "always-throw");
        scheduledRun();
        continueAt(0);
        shop.change(PRICE, 300);

        scheduledRun();

        assertThat(purged()).containsExactly("cat_p_300");
    }

    @Test
    void recoveryInSlicesPurgesAllProductsOnlyOnce() throws Exception {
        shop.set("walker", "");
        changeFirst(STOCK, 20_100);
        postpone(STOCK, 1);
        shop.set("walker", "standard");

        PhpRun php = new PhpRun(PhpScript.UPDATE_VIEWS.command(List.of("php"), List.of()), shop.root(), 4);

        assertThat(php.output()).contains("slice 3");
        assertThat(purged()).containsOnlyOnce("cat_p");
    }

    @Test
    void postponedSearchViewPurgesItsProductsWhileItCatchesUp() throws Exception {
        shop.set("search-has-no-tags", "on");
        postpone(SEARCH, 1);
        changeFirst(SEARCH, 1200);
        scheduledRun();
        assertThat(Set.copyOf(purged())).hasSize(1201).contains("cat_p_600", "cat_c_3");

        continueAt(60);
        shop.change(SEARCH, 2);
        scheduledRun();
        assertThat(purged()).isEmpty();
    }

    /**
     * Changes the entity and makes every attempt of one run to update the view fail. Then removes the fault and clears
     * the trace.
     */
    private void postpone(String view, int entity) throws Exception {
        shop.set("fault-before-" + view, "always-throw");
        shop.change(view, entity);
        scheduledRun();
        shop.set("fault-before-" + view, "");
        continueAt(0);
    }
}
