package io.github.indexercoordinator.magento;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.magento.watch.ShopReport;
import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.github.indexercoordinator.testing.PhpRun;
import io.vertx.core.Future;
import io.vertx.mysqlclient.MySQLConnection;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import io.vertx.sqlclient.SqlConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The PHP programs of {@code indexCron}, run by real PHP against a fake application. */
@Tag("slow")
final class PhpScriptIT extends PhpScriptFixture {
    static final List<String> RELEASES_WITH_FLAGS = List.of(
            "0f7ecdf",
            "27bf61d7",
            "aca70610",
            "fe605821",
            "29ed665c",
            "540bae4c",
            "a90a12a2",
            "cd60c2c9",
            "ac0e0866",
            "9f80b0a9",
            "558bfb43",
            "ebf887c7");

    @Test
    void magentosOwnJobRunsInTheEnvironmentOfCron() throws Exception {
        shop.change(PRICE, 7);
        run(0, PhpScript.UPDATE_VIEWS, "--views-only");
        assertThat(shop.trace())
                .containsExactly(
                        "start store=admin entry=1",
                        "area crontab",
                        "load translate",
                        "cron/index/indexer_update_all_views",
                        "index catalog_product_price 7",
                        "PURGE",
                        "purge cat_p_7");
        assertThat(shop.database().query("SELECT * FROM m2_flag")).noneMatch(flag -> flag.contains("cat_p_7"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"throw", "always-throw"})
    void failingViewDoesNotCancelOtherUpdatesOrPurges(String fault) throws Exception {
        sellOut(1);
        shop.change("grid_view", 2);
        shop.set("fault-" + PRICE, fault);
        assertThat(watchRun()).contains(PRICE + ": error: injected");
        assertThat(shop.trace()).containsSubsequence("index grid_view 2", "purge cat_c_3", "purge grid_2");
        assertThat(shop.database().query("SELECT DISTINCT status FROM m2_mview_state"))
                .containsExactly("idle");
    }

    @ParameterizedTest
    @ValueSource(strings = {STOCK, "after-" + STOCK, "purge", "grid_view", "after-grid_view"})
    void nextRunCompletesThePurgesOfAKilledRun(String point) throws Exception {
        sellOut(1);
        shop.change("grid_view", 2);
        shop.set("fault-" + point, "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS);
        shop.set("trace", "");
        run(0, PhpScript.UPDATE_VIEWS);
        assertThat(shop.trace()).contains("purge cat_p_1", "purge cat_c_3", "purge grid_2");
        shop.set("trace", "");
        run(0, PhpScript.UPDATE_VIEWS);
        assertThat(shop.trace())
                .contains("cron/index/indexer_clean_all_changelogs")
                .noneMatch(line -> line.startsWith("purge"));
    }

    @Test
    void failingPurgeDoesNotStopIndexingAndIsCompletedLater() throws Exception {
        shop.set("fault-purge", "always-throw");
        shop.change(PRICE, 1);
        run(255, PhpScript.UPDATE_VIEWS, "--views-only");
        shop.change(PRICE, 2);
        run(255, PhpScript.UPDATE_VIEWS, "--views-only");
        assertThat(shop.trace()).contains("index " + PRICE + " 2");
        shop.set("fault-purge", "");
        run(0, PhpScript.UPDATE_VIEWS, "--views-only");
        assertThat(shop.trace()).contains("purge cat_p_1", "purge cat_p_2");
    }

    @Test
    void failureAfterAViewHasAdvancedStillRequeuesItsDependents() throws Exception {
        sellOut(1);
        shop.set("fault-after-" + STOCK, "throw");
        run(0, PhpScript.UPDATE_VIEWS, "--views-only");
        assertThat(shop.trace()).contains("index " + PRICE + " 1");
    }

    @Test
    void exitCallInAnExtensionFailsTheRun() throws Exception {
        shop.change(PRICE, 1);
        shop.set("fault-" + PRICE, "exit");
        assertThat(run(255, PhpScript.UPDATE_VIEWS)).contains("before the work was complete");
    }

    @Test
    void stockUpdateWithPriceDimensionsRepricesOnlyIfAvailabilityChanged() throws Exception {
        sellOut(1);
        shop.change(STOCK, 2);
        shop.database().execute("DELETE FROM m2_price_ws1 WHERE entity_id = 3");
        shop.change(STOCK, 3);
        run(0, PhpScript.UPDATE_VIEWS);
        assertThat(indexed(PRICE)).containsExactlyInAnyOrder(1, 3);
    }

    @Test
    void suspendedIndexerIsNeitherRebuiltNorReportedAsUpdated() throws Exception {
        shop.setStatus(PRICE, "suspended");
        shop.setStatus(RULE, "invalid");
        shop.setStatus("customer_grid", "invalid");
        shop.change(PRICE, 1);
        assertThat(run(0, PhpScript.UPDATE_VIEWS))
                .contains("skipped by Magento")
                .doesNotContain("indexed");
        run(0, PhpScript.REINDEX_INVALID, PRICE, RULE, "not_an_indexer");
        assertThat(shop.trace()).filteredOn(line -> line.startsWith("rebuild")).containsExactly("rebuild " + RULE);
        assertThat(shop.database().state(PRICE)).isEqualTo("suspended");
    }

    @Test
    void failedRebuildBlocksOnlyItsDependents() throws Exception {
        shop.database().execute("UPDATE m2_indexer_state SET status = 'invalid'");
        shop.set("fault-rebuild-" + RULE, "throw");
        assertThat(run(1, PhpScript.REINDEX_INVALID, PRICE, RULE, STOCK))
                .contains(PRICE + ": skipped, because the rebuild of an earlier index did not succeed");
        assertThat(shop.trace()).contains("purge all_" + STOCK).doesNotContain("rebuild " + PRICE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"open-transaction", "always-throw"})
    void rebuildThatFailsAfterItsIndexIsValidIsPurgedAndNotRepeated(String fault) throws Exception {
        shop.setStatus(RULE, "invalid");
        shop.setStatus(PRICE, "invalid");
        shop.set("fault-rebuilt-" + RULE, fault);

        assertThat(run(1, PhpScript.REINDEX_INVALID, RULE, PRICE))
                .contains(RULE + ": error: ")
                .doesNotContain("rebuilt successfully");
        assertThat(shop.trace()).contains("purge all_" + RULE);

        run(0, PhpScript.REINDEX_INVALID, RULE, PRICE);
        assertThat(shop.trace())
                .filteredOn(line -> line.startsWith("rebuild"))
                .containsExactly("rebuild " + RULE, "rebuild " + PRICE);
    }

    @Test
    void errorOfARebuildIsTheLastLineIfNoDependentNeedsARebuild() throws Exception {
        shop.setStatus(RULE, "invalid");
        shop.set("fault-rebuilt-" + RULE, "throw");

        assertThat(run(1, PhpScript.REINDEX_INVALID, RULE, PRICE, SEARCH).strip())
                .endsWith(RULE + ": error: injected at rebuilt-" + RULE);
    }

    @Test
    void indexIsInvalidatedIfItsRebuildLeavesTheViewSuspended() throws Exception {
        shop.setStatus(PRICE, "invalid");
        shop.set("fault-resume-" + PRICE, "open-transaction");

        run(1, PhpScript.REINDEX_INVALID, PRICE);
        assertThat(shop.database().state(PRICE)).isEqualTo("invalid");

        run(0, PhpScript.REINDEX_INVALID, PRICE);
        shop.change(PRICE, 1);
        run(0, PhpScript.UPDATE_VIEWS);
        assertThat(indexed(PRICE)).contains(1);
    }

    @Test
    void rebuildKilledBeforeItsPurgeIsRepeated() throws Exception {
        shop.change(PRICE, 1);
        shop.change(PRICE, 2);
        assertThat(run(0, PhpScript.UPDATE_VIEWS, PRICE + "=1")).contains("left to a full reindex");
        shop.set("fault-purge", "kill");
        run(KILLED, PhpScript.REINDEX_INVALID, PRICE);
        assertThat(shop.database().state(PRICE)).isEqualTo("valid");
        run(0, PhpScript.REINDEX_INVALID, PRICE);
        assertThat(shop.trace()).contains("purge all_" + PRICE);
    }

    @ParameterizedTest
    @FieldSource("RELEASES_WITH_FLAGS")
    void workThatAnEarlierReleaseLeftInTheFlagTableIsCompleted(String release) throws Exception {
        restoreFlags(release);
        shop.change("grid_view", 2);
        shop.database().execute("UPDATE m2_mview_state SET version_id = 1 WHERE view_id = 'grid_view'");
        shop.set("schedule-first", "* * * * *");
        shop.set("time", "3660");

        assertThat(run(0, PhpScript.EXTENSION_JOBS))
                .as("this minute's job has already run")
                .isEmpty();
        run(0, PhpScript.UPDATE_VIEWS);
        run(0, PhpScript.REINDEX_INVALID, PRICE);

        assertThat(shop.trace()).contains("purge cat_p_1", "purge grid_2", "purge all_" + PRICE);
    }

    @ParameterizedTest
    @FieldSource("RELEASES_WITH_FLAGS")
    void shopReportOfAnEarlierReleaseIsRead(String release) throws Exception {
        restoreFlags(release);
        SqlConnection session =
                answer(MySQLConnection.connect(vertx, shop.database().uri()));
        Function<Statement, Future<RowSet<Row>>> query =
                statement -> session.query(statement.sql()).execute();

        ShopReport report =
                answer(ShopReport.read(new ShopDatabase(query, query, "m2_"))).orElseThrow();

        assertThat(report.indexers()).contains(PRICE, STOCK, RULE);
        assertThat(report.fingerprint()).isNotEmpty();
        assertThat(report.nextJob()).isPresent();
    }

    private void restoreFlags(String release) throws Exception {
        shop.database().execute(Files.readString(Path.of("src/test/releases", release, "magento-flags.sql")));
    }

    @Test
    void backlogOfSeveralBatchesIsIndexedCompletely() throws Exception {
        changeMany(GRID, 2500);
        shop.database().execute("INSERT INTO m2_grid_view_cl VALUES (9000, 2501)");
        scheduledRun();
        assertThat(Set.copyOf(indexed(GRID))).hasSize(2501);
    }

    @Test
    void onlyTheWalkerTablesOfTheKilledUpdateAreDropped() throws Exception {
        shop.database().execute("CREATE TABLE m2_grid_view_cl__tmp_earlier (id INT)");
        shop.change(GRID, 1);
        PhpRun update = holdAt(GRID, PhpScript.UPDATE_VIEWS);
        shop.database().execute("CREATE TABLE m2_grid_view_cl__tmp676c1a2b3c4d5e_12345678 (id INT)");
        shop.database().execute("CREATE TABLE m2_catalog_product_price_cl__tmp_other (id INT)");
        update.kill();
        assertThat(update.exitCode()).isEqualTo(KILLED);

        assertThat(scheduledRun()).contains("dropped the leftover table");
        assertThat(shop.database().query("SHOW TABLES LIKE '%tmp%'"))
                .containsExactlyInAnyOrder("m2_grid_view_cl__tmp_earlier", "m2_catalog_product_price_cl__tmp_other");
    }

    @Test
    void statusThatMagentoComputesAsInvalidIsStored() throws Exception {
        shop.setStatus(PRICE, "working");
        shop.database().execute("DELETE FROM m2_indexer_state WHERE indexer_id = 'customer_grid'");
        run(0, PhpScript.UPDATE_VIEWS);
        assertThat(shop.database().state("customer_grid")).isEqualTo("invalid");
        assertThat(shop.database().state(PRICE)).isEqualTo("working");
        shop.set("application-lock", "free");
        run(0, PhpScript.UPDATE_VIEWS);
        assertThat(shop.database().state(PRICE)).isEqualTo("invalid");
    }

    @Test
    void extensionJobThatLeavesATransactionOpenFailsAlone() throws Exception {
        shop.set("schedule-first", "* * * * *");
        shop.set("schedule-second", "* * * * *");
        shop.set("time", "3660");
        shop.set("fault-first", "open-transaction");

        assertThat(run(1, PhpScript.EXTENSION_JOBS)).contains("first: error", "transaction open", "second: succeeded");
        assertThat(run(0, PhpScript.EXTENSION_JOBS)).isEmpty();
    }

    @Test
    void viewThatLeavesATransactionOpenIsRetriedAndLosesNoWrites() throws Exception {
        shop.set("fault-" + PRICE, "open-transaction");
        shop.change(PRICE, 1);
        shop.change(GRID, 2);

        assertThat(scheduledRun())
                .containsSubsequence(PRICE + ": error: The job left a transaction open", PRICE + ": 1 change indexed");

        assertThat(scheduledRun()).as("both views have stored their versions").doesNotContain("updating");
    }

    @Test
    void extensionJobsRunOncePerDueMinute() throws Exception {
        shop.set("schedule-first", "* * * * *");
        shop.set("schedule-second", "2 * * * *");
        shop.set("time", "3660");
        assertThat(run(0, PhpScript.EXTENSION_JOBS)).isEqualTo("first: succeeded\n");
        assertThat(run(0, PhpScript.EXTENSION_JOBS)).isEmpty();
        shop.set("time", "3780");
        shop.set("fault-first", "throw");
        assertThat(run(1, PhpScript.EXTENSION_JOBS)).contains("first: error", "second: succeeded");
        shop.set("time", "3840");
        assertThat(run(0, PhpScript.EXTENSION_JOBS)).isEqualTo("first: succeeded\n");
    }
}
