package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.PhpRun;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests how view updates handle the changes that a full reindex has skipped, and the dependent indexes that need those
 * changes.
 */
@Tag("slow")
final class RebuildRecoveryIT extends PhpScriptFixture {
    @BeforeEach
    void gridReadsPrices() throws Exception {
        shop.set("source-of-customer_grid", PRICE);
        scheduledRun();
    }

    private void rebuild(String indexer) throws Exception {
        // These tests suspend a view only to delay it. On an invalid index, a suspended view would indicate another
        // process's rebuild.
        setView(indexer, "idle");
        shop.setStatus(indexer, "invalid");
        run(0, PhpScript.REINDEX_INVALID, indexer);
    }

    /** Changes the state tables in the same way as {@code bin/magento indexer:reindex}. */
    private void reindexPricesByHand() throws Exception {
        shop.database().execute("""
                UPDATE m2_mview_state SET version_id = (SELECT MAX(version_id) FROM m2_catalog_product_price_cl),
                  updated = UTC_TIMESTAMP() WHERE view_id = '%1$s';
                UPDATE m2_indexer_state SET status = 'valid', updated = UTC_TIMESTAMP() WHERE indexer_id = '%1$s'
                """.formatted(PRICE));
    }

    private void setView(String view, String status) throws Exception {
        shop.database().execute("UPDATE m2_mview_state SET status = '%s' WHERE view_id = '%s'".formatted(status, view));
    }

    /** Makes the grid view index product 1 while that product's price change is pending in the suspended price view. */
    private void gridOvertakesPrices() throws Exception {
        setView(PRICE, "suspended");
        shop.change(PRICE, 1);
        shop.change(GRID, 1);
        shop.change(GRID, 2);
        scheduledRun();
        scheduledRun();
        assertThat(indexed(GRID)).containsExactly(1, 2);
    }

    @Test
    void dependentCatchesUpAfterItsSourceIsRebuiltAlone() throws Exception {
        gridOvertakesPrices();
        rebuild(PRICE);
        watchRun();
        assertThat(indexed(GRID)).containsExactly(1, 2, 1);
        assertThat(indexed(PRICE)).isEmpty();
    }

    @Test
    void dependentCatchesUpAfterAManualReindex() throws Exception {
        gridOvertakesPrices();
        reindexPricesByHand();
        setView(PRICE, "idle");
        watchRun();
        assertThat(indexed(GRID)).containsExactly(1, 2, 1);
    }

    @Test
    void indirectDependentCatchesUpAfterItsSourceIsRebuilt() throws Exception {
        setView(STOCK, "suspended");
        shop.change(STOCK, 1);
        shop.change(PRICE, 1);
        shop.change(GRID, 1);
        scheduledRun();
        rebuild(STOCK);
        scheduledRun();
        assertThat(indexed(PRICE)).containsExactly(1, 1);
        assertThat(indexed(GRID)).containsExactly(1, 1);
    }

    @Test
    void dependentThatWasRebuiltBeforeItsSourceCatchesUp() throws Exception {
        shop.change(PRICE, 1);
        shop.change(GRID, 1);
        rebuild("customer_grid");
        shop.database().execute("UPDATE m2_indexer_state SET updated = updated - INTERVAL 1 MINUTE");
        rebuild(PRICE);
        scheduledRun();
        assertThat(indexed(GRID)).containsExactly(1);
    }

    @Test
    void dependentThatWasRebuiltAfterItsSourceRepeatsNothing() throws Exception {
        gridOvertakesPrices();
        shop.change(PRICE, 3);
        shop.change(GRID, 3);
        rebuild(PRICE);
        rebuild("customer_grid");
        assertThat(scheduledRun()).isEmpty();
    }

    @Test
    void dependentCatchesUpIfItsSourceIsUpdatedDuringItsRebuild() throws Exception {
        shop.change(PRICE, 1);
        shop.change(GRID, 1);
        shop.setStatus("customer_grid", "invalid");
        PhpRun rebuild = holdAt("rebuild-customer_grid", PhpScript.REINDEX_INVALID, "customer_grid");
        watchRun();
        release(rebuild);
        watchRun();
        assertThat(indexed(GRID)).containsExactly(1);
    }

    @Test
    void catchingUpAfterARebuildDoesNotCauseAnotherRebuild() throws Exception {
        changeMany(PRICE, 50);
        changeMany(GRID, 50);
        rebuild("customer_grid");
        assertThat(run(0, PhpScript.UPDATE_VIEWS, "customer_grid=10")).doesNotContain("left to a full reindex");
        assertThat(indexed(GRID)).hasSize(50);
        assertThat(shop.database().state("customer_grid")).isEqualTo("valid");
    }

    @Test
    void hugeBacklogOfASourceNeedsLittleStateAndCausesNoRebuildOfItsDependent() throws Exception {
        setView(PRICE, "suspended");
        changeMany(PRICE, 21000);
        changeMany(GRID, 21000);
        scheduledRun();
        assertThat(
                        shop.database()
                                .query(
                                        "SELECT flag_code FROM m2_flag WHERE LENGTH(flag_data) > 250 AND flag_code NOT LIKE '%report'"))
                .isEmpty();
        rebuild(PRICE);
        shop.set("trace", "");
        run(0, PhpScript.UPDATE_VIEWS, "customer_grid=100");
        assertThat(Set.copyOf(indexed(GRID))).hasSize(21000);
        assertThat(shop.database().state("customer_grid")).isEqualTo("valid");
    }

    @Test
    void changesAreStillIndexedAfterAFailedRebuild() throws Exception {
        shop.change(PRICE, 1);
        shop.change(PRICE, 2);
        shop.setStatus(PRICE, "invalid");
        shop.set("fault-rebuild-" + PRICE, "throw");
        run(1, PhpScript.REINDEX_INVALID, PRICE);
        scheduledRun();
        assertThat(indexed(PRICE)).containsExactly(1, 2);
    }

    @Test
    void lateChangeIsStillIndexedAfterAReindexThatNeverStarted() throws Exception {
        MysqlProbe slow = beginChange(PRICE, 1);
        shop.change(PRICE, 2);
        PhpRun update = holdAt(PRICE, PhpScript.UPDATE_VIEWS);
        slow.query("COMMIT");
        // The rebuild records its checkpoint, and fails before Magento has marked the index.
        shop.set("fault-before-rebuild-" + PRICE, "throw");
        run(1, PhpScript.REINDEX_INVALID, "--rebuild=" + PRICE);
        shop.setStatus(PRICE, "valid");
        release(update);
        // Saving a product can touch the indexer's state.
        shop.database().execute("UPDATE m2_indexer_state SET updated = UTC_TIMESTAMP()");
        scheduledRun();
        assertThat(indexed(PRICE)).containsExactly(2, 1);
    }

    @Test
    void interruptedRecoveryOfSkippedChangesCausesNoRebuild() throws Exception {
        changeMany(PRICE, 50);
        reindexPricesByHand();
        shop.set("fault-" + PRICE, "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS, PRICE + "=10");
        shop.change(PRICE, 51);
        shop.set("trace", "");
        run(0, PhpScript.UPDATE_VIEWS, PRICE + "=10");
        assertThat(indexed(PRICE)).hasSize(51);
        assertThat(shop.database().state(PRICE)).isEqualTo("valid");

        changeMany(PRICE, 11);
        assertThat(run(0, PhpScript.UPDATE_VIEWS, PRICE + "=10")).contains("left to a full reindex");
    }

    @Test
    void changesCoveredByARebuildAfterAKilledUpdateAreNotReindexed() throws Exception {
        shop.change(PRICE, 1);
        shop.set("fault-" + PRICE, "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS);
        changeMany(PRICE, 50);
        rebuild(PRICE);
        run(0, PhpScript.UPDATE_VIEWS, PRICE + "=10");
        assertThat(indexed(PRICE)).containsExactly(1);
        assertThat(shop.database().state(PRICE)).isEqualTo("valid");
    }

    @Test
    void lateChangeInARecreatedChangelogIsNotMistakenForAProcessedRow() throws Exception {
        shop.change(PRICE, 1);
        scheduledRun();
        // In newer Magento versions, switching to "Update on Save" and back has this effect.
        shop.database().execute("""
                TRUNCATE m2_catalog_product_price_cl;
                UPDATE m2_mview_state SET version_id = 0 WHERE view_id = 'catalog_product_price'
                """);
        MysqlProbe slow = beginChange(PRICE, 2);
        shop.change(PRICE, 3);
        PhpRun update = holdAt(PRICE, PhpScript.UPDATE_VIEWS);
        slow.query("COMMIT");
        release(update);
        scheduledRun();
        assertThat(indexed(PRICE)).containsExactly(1, 3, 2);
    }

    @Test
    void viewWhoseSuspensionWasOverwrittenWaitsForTheRebuild() throws Exception {
        shop.setStatus(PRICE, "invalid");
        PhpRun rebuild = holdAt("rebuild-" + PRICE, PhpScript.REINDEX_INVALID, PRICE);
        setView(PRICE, "idle");
        shop.change(PRICE, 1);
        watchRun();
        release(rebuild);
        watchRun();
        assertThat(shop.trace()).containsSubsequence("rebuild " + PRICE, "index " + PRICE + " 1");
    }
}
