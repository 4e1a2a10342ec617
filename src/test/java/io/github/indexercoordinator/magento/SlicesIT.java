package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.PhpRun;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backlog is indexed in slices. The first two slices have 500 products each, plus their parents and children. */
@Tag("slow")
final class SlicesIT extends PhpScriptFixture {
    private static final int BACKLOG = 1500;
    private static final List<Integer> ALL =
            IntStream.rangeClosed(1, BACKLOG).boxed().toList();
    private static final int URGENT = 9000;

    @BeforeEach
    void addStorefront() throws Exception {
        prepareForSlices();
    }

    private void changePrices() throws Exception {
        changeFirst(PRICE, BACKLOG);
        changeFirst(SEARCH, BACKLOG);
    }

    private List<Integer> pending(String view) throws Exception {
        String sql = "SELECT entity_id FROM m2_%1$s_cl l JOIN m2_mview_state v"
                + " ON view_id = '%1$s' AND l.version_id > COALESCE(v.version_id, 0)";
        return shop.database().query(sql.formatted(view)).stream()
                .map(Integer::valueOf)
                .toList();
    }

    private long count(String line) throws Exception {
        return shop.trace().stream().filter(line::equals).count();
    }

    @Test
    void everyProductPassesThroughTheViewsOnceAndIsPurgedWithItsSlice() throws Exception {
        changePrices();

        String output = watchRun();

        assertThat(indexed(PRICE)).containsExactlyInAnyOrderElementsOf(ALL);
        assertThat(indexed(SEARCH)).containsExactlyInAnyOrderElementsOf(ALL);
        assertThat(shop.trace().stream().filter(line -> line.startsWith("purge cat_p_")))
                .hasSize(BACKLOG);
        assertThat(shop.trace())
                .containsSubsequence(
                        "index %s 1500".formatted(PRICE),
                        "index %s 1500".formatted(SEARCH),
                        "purge cat_p_1500",
                        "index %s 750".formatted(PRICE));
        assertThat(output)
                .containsPattern("slice 1: 500 indexed in .* s; remaining: %s 1000, %s 1000".formatted(PRICE, SEARCH));
        assertThat(shop.database().query("SELECT 1 FROM m2_%s_cl".formatted(PRICE)))
                .hasSize(1);
        assertThat(shop.database().query("SELECT 1 FROM m2_flag WHERE flag_code LIKE '%progress'"))
                .isEmpty();
        assertThat(watchRun()).isEmpty();
    }

    @Test
    void shopWithoutABacklogHasNoSlices() throws Exception {
        changeFirst(PRICE, 500);

        assertThat(watchRun()).contains(PRICE + ": 500 changes indexed").doesNotContain("slice");
    }

    @Test
    void newChangesJoinTheNextSlice() throws Exception {
        changePrices();
        PhpRun php = holdAt(SEARCH, PhpScript.UPDATE_VIEWS, "--views-only");
        shop.change(PRICE, URGENT);
        sellOut(150);
        release(php);

        assertThat(shop.trace())
                .containsSubsequence(
                        "index %s %d".formatted(SEARCH, URGENT),
                        "purge cat_p_" + URGENT,
                        "index %s 750".formatted(PRICE))
                .containsSubsequence(
                        "index %s 150".formatted(STOCK), "purge cat_p_150", "index %s 750".formatted(PRICE));
    }

    @Test
    void requeuedRowsDoNotCountAsNewChanges() throws Exception {
        changeFirst(PRICE, BACKLOG);
        scheduledRunAfterManualRebuild();

        assertThat(indexed(PRICE).indexOf(URGENT)).isBetween(0, 500);
        assertThat(indexed(PRICE)).containsAll(ALL);
    }

    /**
     * Simulates a manual rebuild that has left rows below the view's version, and then performs a scheduled run. The
     * run requeues these rows behind the shop's newer changes.
     */
    private void scheduledRunAfterManualRebuild() throws Exception {
        sql("UPDATE m2_mview_state SET version_id = %d WHERE view_id = '%s'".formatted(BACKLOG, PRICE));
        sql("INSERT INTO m2_%s_cl (entity_id) SELECT seq FROM seq_2001_to_2600".formatted(PRICE));
        shop.change(PRICE, URGENT);
        sql("REPLACE m2_flag VALUES ('indexer_coordinator_view_%s', '{\"processed\": 0}')".formatted(PRICE));
        assertThat(scheduledRun()).contains("1500 late changes recovered");
    }

    @ParameterizedTest
    @ValueSource(strings = {"before-" + PRICE, PRICE, "after-" + PRICE, SEARCH, "after-" + SEARCH, "purge"})
    void killLosesNoChangeAndRepeatsAtMostASlice(String point) throws Exception {
        changePrices();
        shop.set("fault-" + point, "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS);

        for (String view : List.of(PRICE, SEARCH)) {
            assertThat(ALL)
                    .as("what Magento's cron would see")
                    .allMatch(concat(indexed(view), pending(view))::contains);
        }
        scheduledRun();
        for (String view : List.of(PRICE, SEARCH)) {
            assertThat(indexed(view)).containsAll(ALL).hasSizeLessThanOrEqualTo(BACKLOG + 500);
        }
        assertThat(shop.trace())
                .containsAll(ALL.stream().map(id -> "purge cat_p_" + id).toList());
    }

    private static List<Integer> concat(List<Integer> first, List<Integer> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    @Test
    void versionIsNeverStoredAboveAnUnprocessedRow() throws Exception {
        changePrices();
        sql("CREATE TABLE m2_skipped (entity_id INT, version INT)");
        sql("""
                CREATE TRIGGER skipped AFTER UPDATE ON m2_mview_state FOR EACH ROW
                INSERT INTO m2_skipped SELECT entity_id, NEW.version_id FROM m2_%1$s_cl
                WHERE NEW.view_id = '%1$s' AND version_id > OLD.version_id AND version_id <= NEW.version_id""".formatted(PRICE));
        PhpRun php = holdAt("after-" + PRICE, PhpScript.UPDATE_VIEWS, "--views-only");

        assertThat(shop.database().query("SELECT entity_id FROM m2_skipped").stream()
                        .map(Integer::valueOf))
                .hasSize(250)
                .isSubsetOf(indexed(PRICE));
        release(php);
        assertThat(shop.database()
                        .query("SELECT AUTO_INCREMENT FROM information_schema.TABLES"
                                + " WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'm2_%s_cl'".formatted(PRICE)))
                .as("no row was moved")
                .allMatch(next -> Integer.parseInt(next) <= 2048);
    }

    @Test
    void lateCommitDuringABacklogIsIndexed() throws Exception {
        MysqlProbe slow = beginChange(PRICE, URGENT);
        changePrices();
        PhpRun php = holdAt(SEARCH, PhpScript.UPDATE_VIEWS, "--views-only");
        slow.query("COMMIT");
        release(php);

        assertThat(indexed(PRICE)).containsOnlyOnce(URGENT);
        assertThat(indexed(PRICE).indexOf(URGENT)).isEqualTo(500);
    }

    @Test
    void rebuildDuringABacklogCoversTheRemainingChanges() throws Exception {
        changeFirst(PRICE, BACKLOG);
        PhpRun php = holdAt(PRICE, PhpScript.UPDATE_VIEWS, "--views-only");
        shop.setStatus(PRICE, "invalid");
        run(0, PhpScript.REINDEX_INVALID, PRICE);
        shop.change(PRICE, URGENT);
        release(php);
        scheduledRun();

        assertThat(indexed(PRICE)).contains(URGENT);
        assertThat(indexed(SEARCH)).containsAll(ALL);
        assertThat(pending(PRICE)).isEmpty();
    }

    @Test
    void categoriesArePurgedOnceAMinuteDuringABacklog() throws Exception {
        sql("UPDATE m2_cataloginventory_stock_status SET source_status = 0");
        sql("INSERT INTO m2_%s_cl (entity_id) SELECT IF(seq %% 10, seq + 1000, seq / 10) FROM seq_1_to_2000"
                .formatted(STOCK));

        assertThat(watchRun()).contains("slice 3");

        assertThat(count("purge cat_c_3")).isOne();
        scheduledRun();
        assertThat(count("purge cat_c_3")).isEqualTo(2);
    }

    @Test
    void searchReadsCategoryNamesInBatchesUnlessAnExtensionHasReplacedItsClass() throws Exception {
        shop.set("categories-of-search", "3 4 1000");
        changeFirst(SEARCH, 10);
        watchRun();
        assertThat(count("categories listed-3 listed-4 loaded-1000")).isEqualTo(10);
        assertThat(count("read categories of store 1")).isEqualTo(2);

        shop.set("search-index", "replaced");
        shop.change(SEARCH, 1);
        watchRun();
        assertThat(count("categories loaded-3 loaded-4 loaded-1000")).isOne();
    }

    @Test
    void postponedViewCatchesUpInTheSameRunAfterAMinute() throws Exception {
        changePrices();
        shop.set("fault-before-" + SEARCH, "logged-timeout");
        PhpRun php = holdAt("purge", PhpScript.UPDATE_VIEWS, "--views-only");
        shop.set("time", "1900000060");
        release(php);

        assertThat(indexed(SEARCH)).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void runEndsAfterAMinuteOnceItsOwnChangesAreIndexed() throws Exception {
        changeFirst(GRID, 600);
        PhpRun php = holdAt(GRID, PhpScript.UPDATE_VIEWS, "--views-only");
        shop.set("time", "1900000060");
        sql("INSERT INTO m2_%s_cl (entity_id) SELECT seq FROM seq_10001_to_60000".formatted(GRID));
        release(php);

        assertThat(indexed(GRID)).containsAll(ALL.subList(0, 600));
        assertThat(pending(GRID)).isNotEmpty().allMatch(id -> id > 600);
    }

    @Test
    void suspendedIndexKeepsItsBacklogAndDelaysNoOtherView() throws Exception {
        changePrices();
        shop.setStatus(PRICE, "suspended");

        assertThat(watchRun()).contains(PRICE + ": skipped by Magento (suspended or locked), 1500 changes pending");

        assertThat(pending(PRICE)).hasSize(BACKLOG);
        assertThat(indexed(SEARCH)).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void viewWithItsOwnWalkerIsUpdatedWithoutSlicesAfterItsSources() throws Exception {
        shop.set("walker", "own in " + SEARCH);
        changePrices();

        assertThat(watchRun()).contains("slice 1", SEARCH + ": 1500 changes indexed");
        assertThat(indexed(SEARCH)).hasSize(BACKLOG);
    }

    @Test
    void viewThatReadsItsChangelogItselfIsUpdatedWithoutSlices() throws Exception {
        shop.set("reads-changelog", GRID + "_cl");
        changeFirst(GRID, BACKLOG);
        watchRun();
        watchRun();
        assertThat(watchRun()).as("the first backlog is repeated once").isEmpty();

        changeFirst(GRID, BACKLOG);

        assertThat(watchRun()).contains(GRID + ": 1500 changes indexed").doesNotContain("slice");
        assertThat(watchRun()).isEmpty();
    }

    @Test
    void runIndexesTheChangesThatItsSlicesCauseInLaterViews() throws Exception {
        changeFirst("catalogrule_product", BACKLOG);
        shop.change(PRICE, 1);
        // Simulates the rule prices that Magento writes for a product's children.
        sql("""
                CREATE TRIGGER children AFTER DELETE ON m2_catalogrule_product_cl FOR EACH ROW
                INSERT INTO m2_catalog_product_price_cl (entity_id)
                VALUES (OLD.entity_id + 2000), (OLD.entity_id + 4000), (OLD.entity_id + 6000)""");
        PhpRun php = holdAt(PRICE, PhpScript.UPDATE_VIEWS, "--views-only");
        shop.set("time", "1900000060");
        release(php);

        assertThat(pending(PRICE)).isEmpty();
        assertThat(indexed(SEARCH)).hasSizeGreaterThan(3 * (BACKLOG - 1));
    }

    @Test
    void changeThatReachesAViewThroughItsSourceOvertakesItsBacklog() throws Exception {
        changeFirst(SEARCH, BACKLOG);
        shop.change(PRICE, 750);

        watchRun();

        assertThat(indexed(SEARCH).indexOf(750)).isBetween(0, 500);
    }

    @Test
    void backlogOnMagento246IsIndexedWithoutSlices() throws Exception {
        shop.set("walker", "");
        changePrices();

        assertThat(watchRun()).contains(PRICE + ": 1500 changes indexed").doesNotContain("slice");
    }

    @Test
    void sourceItemsWithoutAProductAreIndexed() throws Exception {
        changeFirst("inventory", BACKLOG);

        watchRun();

        assertThat(indexed("inventory")).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void killedInventoryUpdateRepeatsOnlyItsSliceInOtherViews() throws Exception {
        // The first slice takes the oldest 250 source items, of which only the last ten belong to products.
        sql("INSERT INTO m2_inventory_cl (entity_id) SELECT seq FROM seq_261_to_2000");
        shop.set("fault-inventory", "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS, "--views-only");

        watchRun();

        assertThat(indexed(PRICE)).contains(1, 10).hasSizeLessThanOrEqualTo(21);
    }

    @Test
    void requeuedChangesCauseNoRebuildInAnySlice() throws Exception {
        changeFirst(PRICE, BACKLOG);

        assertThat(run(0, PhpScript.UPDATE_VIEWS, SEARCH + "=10")).doesNotContain("full reindex");
        assertThat(indexed(SEARCH)).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void backlogAboveWhenBehindIsLeftToARebuild() throws Exception {
        changeFirst(PRICE, BACKLOG);

        assertThat(run(0, PhpScript.UPDATE_VIEWS, PRICE + "=1000")).contains("left to a full reindex");
        assertThat(indexed(PRICE)).isEmpty();
    }
}
