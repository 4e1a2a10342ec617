package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.PhpRun;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests, on each database server, that a changelog row that commits after a row with a higher version still reaches the
 * index. Changes the server's global settings.
 */
abstract class LateCommitsContract extends PhpScriptFixture {
    private void setGlobal(String assignment) throws Exception {
        shop.database().execute("SET GLOBAL " + assignment);
    }

    @AfterEach
    void restoreSettings() throws Exception {
        setGlobal("auto_increment_increment = 1");
        setGlobal("TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    }

    private List<String> changelog() throws Exception {
        return shop.database().query("SELECT entity_id FROM m2_catalog_product_price_cl");
    }

    /** Leaves an uncommitted change of product 1 whose version is below the view's version. */
    private MysqlProbe overtakenChange() throws Exception {
        MysqlProbe slow = beginChange(PRICE, 1);
        shop.change(PRICE, 2);
        scheduledRun();
        return slow;
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ"})
    void lateRowIsIndexedOnceAlthoughNothingElseIsWritten(String isolation) throws Exception {
        setGlobal("TRANSACTION ISOLATION LEVEL " + isolation);
        MysqlProbe slow = overtakenChange();
        changeMany(GRID, 3);
        shop.change(PRICE, 3);
        shop.change(PRICE, 4);
        assertThat(watchRun() + scheduledRun()).doesNotContain("late", "postponed");

        slow.query("COMMIT");

        assertThat(scheduledRun()).contains(PRICE + ": 1 late change recovered");
        assertThat(scheduledRun()).isEmpty();
        assertThat(indexed(PRICE)).containsExactly(2, 3, 4, 1);
        assertThat(shop.trace()).contains("purge cat_p_1");
        assertThat(changelog()).hasSize(1);
    }

    @Test
    void rowThatCommitsDuringAnUpdateIsIndexed() throws Exception {
        MysqlProbe slow = beginChange(PRICE, 1);
        shop.change(PRICE, 2);
        PhpRun update = holdAt(PRICE, PhpScript.UPDATE_VIEWS);
        slow.query("COMMIT");
        release(update);
        watchRun();
        assertThat(indexed(PRICE)).containsExactly(2, 1);
    }

    @Test
    void lateRowAboveTheVersionThatTheRunFirstReadIsIndexed() throws Exception {
        shop.change(PRICE, 1);
        PhpRun update = holdAt("before-" + PRICE, PhpScript.UPDATE_VIEWS);
        MysqlProbe slow = beginChange(PRICE, 2);
        shop.change(PRICE, 3);
        release(update);
        slow.query("COMMIT");
        scheduledRun();
        assertThat(indexed(PRICE)).contains(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"before-" + PRICE, PRICE, "after-" + PRICE, "purge"})
    void lateRowSurvivesAKilledRun(String point) throws Exception {
        overtakenChange().query("COMMIT");
        shop.set("fault-" + point, "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS);
        scheduledRun();
        assertThat(shop.trace()).containsSubsequence("index " + PRICE + " 1", "purge cat_p_1");
        assertThat(changelog()).hasSize(1);
    }

    @Test
    void rebuildCoversOnlyTheRowsThatWereCommittedBeforeIt() throws Exception {
        overtakenChange().query("COMMIT");
        MysqlProbe slow = beginChange(PRICE, 3);
        shop.change(PRICE, 4);
        shop.change(PRICE, 5);
        shop.setStatus(PRICE, "invalid");
        PhpRun rebuild = holdAt("rebuild-" + PRICE, PhpScript.REINDEX_INVALID, PRICE);
        slow.query("COMMIT");
        scheduledRun();
        release(rebuild);

        assertThat(scheduledRun()).contains("1 late change recovered");
        assertThat(indexed(PRICE)).containsExactly(2, 3);
    }

    @Test
    void viewsThatALockWaitHasPostponedCatchUp() throws Exception {
        shop.change(PRICE, 1);
        shop.change(GRID, 1);
        for (int attempt = 0; attempt < 2; attempt++) {
            shop.set("fault-before-" + PRICE, "logged-timeout");
            shop.set("fault-before-" + GRID, "logged-timeout");
            assertThat(scheduledRun()).contains(PRICE + ": postponed", GRID + ": postponed");
        }
        scheduledRun();
        assertThat(shop.trace()).contains("purge cat_p_1", "purge grid_1");
    }

    @Test
    void extraColumnsOfALateRowKeepTheirValues() throws Exception {
        shop.database()
                .execute("ALTER TABLE m2_catalog_product_price_cl ADD store_id INT, ADD attribute_id VARCHAR(9)");
        MysqlProbe slow = overtakenChange();
        slow.query("UPDATE m2_catalog_product_price_cl SET store_id = 7 WHERE version_id = 1; COMMIT");
        scheduledRun();
        assertThat(shop.database().query("SELECT * FROM m2_catalog_product_price_cl"))
                .containsExactly("3\t1\t7\tNULL");
    }

    @Test
    void permanentVersionGapsLeaveNoStateAndCleanupWaitsForNoWriter() throws Exception {
        setGlobal("auto_increment_increment = 3");
        MysqlProbe slow = beginChange(PRICE, 9999);
        // Depending on the batch size, the server may choose a table scan, which would wait for the uncommitted row.
        for (int size : new int[] {2, 30, 700, 3}) {
            beginChange(PRICE, 8888).query("ROLLBACK");
            changeMany(PRICE, size);
            assertThat(watchRun()).doesNotContain("late", "postponed");
        }
        slow.query("COMMIT");
        scheduledRun();
        assertThat(indexed(PRICE)).containsOnlyOnce(9999).doesNotContain(8888);
        assertThat(changelog()).hasSize(1);
        assertThat(
                        shop.database()
                                .query(
                                        "SELECT flag_code FROM m2_flag WHERE LENGTH(flag_data) > 250 AND flag_code NOT LIKE '%report'"))
                .isEmpty();
    }
}
