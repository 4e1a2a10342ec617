package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.PhpRun;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests how a run is divided into passes. Each pass is a new PHP process, as under cron, so that state that an
 * extension keeps in memory cannot cause a lost change.
 */
@Tag("slow")
final class PassesIT extends PhpScriptFixture {
    private static final String CLEANUP = "cron/index/indexer_clean_all_changelogs";
    private static final int UNFINISHED = 75;

    @BeforeEach
    void addStorefront() throws Exception {
        prepareForSlices();
    }

    private static String index(String view, int entity) {
        return "index " + view + " " + entity;
    }

    private List<Long> entitiesPerPass(String view) throws Exception {
        return passes().stream()
                .map(pass -> pass.stream()
                        .filter(line -> line.startsWith("index " + view))
                        .count())
                .toList();
    }

    @Test
    void productThatChangesAgainDuringABacklogIsPurgedAgain() throws Exception {
        changeFirst(PRICE, 1500);
        PhpRun php = holdAt("purge", PhpScript.UPDATE_VIEWS, "--views-only");
        shop.change(PRICE, 1500);
        release(php);

        assertThat(shop.trace()).containsSubsequence("purge cat_p_1500", index(PRICE, 1500), "purge cat_p_1500");
        assertThat(passes()).allSatisfy(pass -> assertThat(pass).containsOnlyOnce("PURGE"));
    }

    @Test
    void categoryIsPurgedAfterTheLastSliceOfAScheduledRun() throws Exception {
        sql("UPDATE m2_cataloginventory_stock_status SET source_status = 0");
        sql("INSERT INTO m2_%s_cl (entity_id) SELECT IF(seq %% 10, seq + 1000, seq / 10) FROM seq_1_to_2000"
                .formatted(STOCK));

        scheduledRun();

        assertThat(shop.trace()).containsSubsequence("purge cat_c_3", index(STOCK, 101), "purge cat_c_3");
    }

    @Test
    void labelThatIsCreatedDuringABacklogReachesSearch() throws Exception {
        changeFirst(SEARCH, 1500);
        PhpRun php = holdAt(SEARCH, PhpScript.UPDATE_VIEWS, "--views-only");
        shop.set("labels", "{\"9000\": \"teal\"}");
        shop.change(SEARCH, 9000);
        release(php);

        assertThat(shop.trace()).contains("label 9000 teal");
    }

    @Test
    void eachRebuildHasItsOwnProcessAndPurge() throws Exception {
        shop.set("tag-of-rebuilds", "cat_p");
        shop.setStatus(PRICE, "invalid");
        shop.setStatus(RULE, "invalid");

        run(0, PhpScript.REINDEX_INVALID, PRICE, RULE, STOCK, SEARCH);

        assertThat(shop.trace())
                .containsSubsequence("rebuild " + RULE, "purge cat_p", "rebuild " + PRICE, "purge cat_p");
        assertThat(passes()).hasSize(2);
    }

    @Test
    void runWithoutABacklogOrAFaultIsOneProcess() throws Exception {
        sellOut(1);
        changeFirst(PRICE, 400);

        scheduledRun();

        assertThat(passes()).hasSize(1);
    }

    @Test
    void idleRunDoesNotCallTheUpdateJob() throws Exception {
        scheduledRun();

        assertThat(shop.trace()).contains(CLEANUP).doesNotContain("cron/index/indexer_update_all_views");
    }

    @Test
    void eachRetryIsANewPassAndPostponedViewsShareAPassWithDependents() throws Exception {
        for (String view : List.of(PRICE, GRID)) {
            shop.change(view, 7);
            shop.set("fault-" + view, "always-throw");
        }
        scheduledRun();
        assertThat(entitiesPerPass(PRICE)).containsExactly(1L, 1L, 1L);

        for (String setting : List.of("fault-" + PRICE, "fault-" + GRID, "trace")) {
            shop.set(setting, "");
        }
        scheduledRun();

        assertThat(passes()).hasSize(2);
        assertThat(passes().get(1)).contains(index(PRICE, 7), index(GRID, 7), index(SEARCH, 7));
    }

    @Test
    void backlogContinuesAfterThePassOfAPostponedView() throws Exception {
        shop.change(GRID, 1);
        shop.set("fault-" + GRID, "always-throw");
        watchRun();
        changeFirst(PRICE, 1500);

        scheduledRun();

        assertThat(indexed(SEARCH)).hasSize(1500);
        assertThat(indexed(GRID)).hasSize(2 + 3);
    }

    @Test
    void firstPassAfterACrashOnlyRecoversAndPurges() throws Exception {
        sellOut(1);
        shop.set("fault-" + PRICE, "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS);

        scheduledRun();

        assertThat(passes().get(1)).contains("purge cat_p_1").noneMatch(line -> line.startsWith("cron/"));
        assertThat(passes().get(2)).contains(index(PRICE, 1), "purge cat_p_1", CLEANUP);
    }

    @Test
    void runIndexesTheChangesThatItsKilledPassHasCaused() throws Exception {
        shop.change(GRID, 1);
        shop.set("fault-" + GRID, "always-throw");
        watchRun();
        shop.set("fault-" + GRID, "kill");
        sql("""
                CREATE TRIGGER cause AFTER UPDATE ON m2_mview_state FOR EACH ROW
                INSERT INTO m2_%s_cl (entity_id) SELECT 9 FROM DUAL WHERE NEW.view_id = '%s'""".formatted(PRICE, GRID));

        survivingRun(0);

        assertThat(indexed(PRICE)).containsExactly(9);
    }

    @Test
    void failedPurgeKeepsItsTagsAndStopsNoPass() throws Exception {
        changeFirst(PRICE, 1500);
        shop.set("fault-purge", "throw");

        assertThat(watchRun()).contains("cannot complete the pending purges yet");

        assertThat(shop.trace())
                .filteredOn(line -> line.startsWith("purge cat_p_"))
                .hasSize(1500);
    }

    @Test
    void stepThatFailsInTheFirstPassFailsTheRunAfterTheLastPass() throws Exception {
        sql("""
                CREATE TRIGGER refuse BEFORE INSERT ON m2_flag FOR EACH ROW
                SET NEW.flag_code = IF(NEW.flag_code LIKE '%report', NULL, NEW.flag_code)""");
        changeFirst(PRICE, 1500);

        assertThat(run(1, PhpScript.UPDATE_VIEWS).lines()).last().asString().startsWith("shop report: error: ");
        assertThat(indexed(SEARCH)).hasSize(1500);
    }

    @Test
    void changelogCleanupRunsOnceAMinuteDuringABacklog() throws Exception {
        changeFirst(PRICE, 1500);
        PhpRun php = holdAt(PRICE, PhpScript.UPDATE_VIEWS, "--views-only");
        shop.set("time", "1900000060");
        release(php);
        assertThat(shop.trace()).containsOnlyOnce(CLEANUP);
        assertThat(report().getJsonArray("customWalkers")).isEmpty();

        shop.set("trace", "");
        changeFirst(PRICE, 1500);
        scheduledRun();
        assertThat(shop.trace()).containsOnlyOnce(CLEANUP);
    }

    @Test
    void steadyChangesGetOneSmallPassBetweenTwoLargePasses() throws Exception {
        changeFirst(PRICE, 4000);
        sql("""
                CREATE TRIGGER feed AFTER UPDATE ON m2_mview_state FOR EACH ROW
                INSERT INTO m2_%s_cl (entity_id) SELECT 9000 FROM DUAL WHERE NEW.view_id = '%s'""".formatted(PRICE, SEARCH));

        watchRun();

        assertThat(entitiesPerPass(PRICE)).startsWith(500L, 1L, 500L, 1L);
    }

    @Test
    void requeuedCountFallsWithEachPass() throws Exception {
        changeFirst(GRID, 2000);
        sql("UPDATE m2_mview_state SET version_id = 1700 WHERE view_id = '%s'".formatted(GRID));
        sql("REPLACE m2_flag VALUES ('indexer_coordinator_view_%s', '{\"processed\": 0}')".formatted(GRID));

        PhpRun php = new PhpRun(PhpScript.UPDATE_VIEWS.command(List.of("php"), List.of()), shop.root(), 2);

        assertThat(php.exitCode()).isEqualTo(UNFINISHED);
        long done = indexed(GRID).stream().filter(id -> id > 300).count();
        assertThat(done).isPositive();
        assertThat(
                        shop.database()
                                .query(
                                        "SELECT JSON_VALUE(flag_data, '$.requeued') FROM m2_flag WHERE flag_code LIKE '%view_grid_view'"))
                .containsExactly(Long.toString(1700 - done));
    }

    @Test
    void changesThatArriveBeforeABacklogCountAreNotCountedTwice() throws Exception {
        changeFirst(GRID, 1600);
        PhpRun php = holdAt(GRID, PhpScript.UPDATE_VIEWS, "--views-only");
        sql("INSERT INTO m2_%s_cl (entity_id) SELECT seq FROM seq_5001_to_6000".formatted(GRID));
        release(php);

        assertThat(php.output()).containsPattern("slice 2: .*; remaining: grid_view 1600");
    }

    @Test
    void backlogIsCountedOnceAMinuteAndEstimatedInBetween() throws Exception {
        changeFirst(GRID, 1600);
        shop.set("traced-statement", "COUNT(DISTINCT");
        sql("""
                CREATE TRIGGER more AFTER INSERT ON m2_flag FOR EACH ROW INSERT IGNORE INTO m2_%s_cl
                SELECT seq, seq FROM seq_5001_to_8000 WHERE NEW.flag_data LIKE '%%"remaining":1100%%'""".formatted(GRID));

        String output = run(0, PhpScript.UPDATE_VIEWS, "--views-only", "customer_grid=100000");

        assertThat(output).containsSubsequence("remaining: grid_view 1100", "remaining: grid_view 3600");
        assertThat(shop.trace()).containsOnlyOnce("statement");
        assertThat(indexed(GRID)).hasSizeGreaterThanOrEqualTo(4600 - 500);
    }
}
