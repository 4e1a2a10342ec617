package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.PhpRun;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An extension's indexer is not updated ahead of the catalog indexes that precede it in Magento's order, even if it
 * declares no dependency on them.
 */
@Tag("slow")
final class ExtensionViewsIT extends PhpScriptFixture {

    private static final String FEED = "feed_view";

    @BeforeEach
    void addExtension() throws Exception {
        prepareForSlices();
        shop.addExtension();
    }

    private void changeProduct(int id) throws Exception {
        shop.change(PRICE, id);
        shop.change(FEED, id);
    }

    private List<String> waiting() throws Exception {
        return shop.database().query("SELECT flag_data FROM m2_flag WHERE flag_code LIKE '%waiting'");
    }

    private void assertFollows(String later, String earlier) throws Exception {
        assertThat(shop.trace().stream().dropWhile(line -> !line.startsWith("index " + later)))
                .isNotEmpty()
                .noneMatch(line -> line.startsWith("index " + earlier));
    }

    /**
     * Makes each update of the search view's state add a price change, so that the catalog always has pending changes.
     */
    private void startSteadyFeed() throws Exception {
        sql("""
                CREATE TRIGGER steady AFTER UPDATE ON m2_mview_state FOR EACH ROW
                INSERT INTO m2_catalog_product_price_cl (entity_id)
                SELECT 9000 FROM DUAL WHERE NEW.view_id = 'catalogsearch_fulltext'""");
    }

    @ParameterizedTest
    @ValueSource(strings = {"standard", "own in feed_view", ""})
    void extensionViewWaitsForARebuildWithoutAFurtherPass(String walker) throws Exception {
        shop.set("walker", walker);
        shop.setStatus(PRICE, "invalid");
        PhpRun rebuild = holdAt("rebuild-" + PRICE, PhpScript.REINDEX_INVALID, PRICE);
        shop.change(PRICE, 7);
        changeFirst(FEED, 600);

        assertThat(scheduledRun()).contains("feed_view: waiting for " + PRICE);
        assertThat(indexed(FEED)).isEmpty();
        assertThat(passes()).hasSize(2);
        assertThat(waiting()).containsExactly("{\"views\":[\"feed_view\"]}");

        release(rebuild);
        scheduledRun();
        assertThat(indexed(FEED)).hasSize(600);
        assertFollows(FEED, PRICE);
        assertThat(waiting()).isEmpty();
    }

    @Test
    void lockedChangelogPostponesOnlyItsView() throws Exception {
        shop.change(PRICE, 7);
        MysqlProbe writer = beginChange(FEED, 1);
        writer.query("LOCK TABLES m2_feed_view_cl WRITE");

        assertThat(watchRun()).contains("feed_view: postponed");
        shop.change(PRICE, 8);
        watchRun();
        assertThat(indexed(PRICE)).hasSize(2);

        writer.query("UNLOCK TABLES");
        scheduledRun();
        assertThat(indexed(FEED)).hasSize(1);
    }

    @Test
    void extensionViewWaitsForARebuildThatEndsDuringThePass() throws Exception {
        shop.setStatus(PRICE, "working");
        changeProduct(7);
        shop.change(GRID, 1);
        PhpRun php = holdAt(GRID, PhpScript.UPDATE_VIEWS);
        shop.setStatus(PRICE, "valid");
        release(php);

        assertThat(indexed(FEED)).isEmpty();
    }

    @Test
    void extensionViewWaitsForAPostponedViewAndSharesItsPass() throws Exception {
        changeProduct(7);
        shop.set("fault-" + PRICE, "always-throw");
        scheduledRun();
        watchRun();
        assertThat(indexed(FEED)).isEmpty();
        assertThat(passes()).hasSize(3 + 1);

        shop.set("fault-" + PRICE, "");
        scheduledRun();
        assertFollows(FEED, PRICE);
        assertThat(passes()).hasSize(3 + 1 + 2);
    }

    @Test
    void extensionViewWaitsForChangesThatAreLeftToARebuild() throws Exception {
        changeFirst(PRICE, 20);
        shop.change(FEED, 7);

        run(0, PhpScript.UPDATE_VIEWS, PRICE + "=10");

        assertThat(indexed(FEED)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"standard", "own in feed_view"})
    void extensionViewRunsInTheLastBacklogPassAndGetsNoProductsQueued(String walker) throws Exception {
        shop.set("walker", walker);
        changeFirst(PRICE, 1500);
        shop.change(FEED, 70_000);

        watchRun();

        assertFollows(FEED, SEARCH);
        assertThat(indexed(FEED)).containsExactly(70_000);
        assertThat(passes().get(passes().size() - 1)).anyMatch(line -> line.startsWith("index " + PRICE));
    }

    @Test
    void extensionRowThatArrivesAfterTheCatalogUpdateStaysPending() throws Exception {
        changeProduct(7);
        PhpRun php = holdAt(SEARCH, PhpScript.UPDATE_VIEWS);
        changeProduct(7);
        changeProduct(8);
        release(php);
        assertThat(indexed(FEED)).containsExactly(7);
        assertThat(passes()).hasSize(1);

        watchRun();
        assertThat(indexed(FEED)).containsExactly(7, 7, 8);
    }

    @Test
    void extensionRowWrittenByACatalogUpdateIsIndexedInTheSamePass() throws Exception {
        sql("""
                CREATE TRIGGER subscription AFTER UPDATE ON m2_cataloginventory_stock_status FOR EACH ROW
                INSERT INTO m2_feed_view_cl (entity_id) SELECT NEW.product_id FROM DUAL WHERE NOT NEW.stock_status""");
        sellOut(1);

        watchRun();

        assertThat(indexed(FEED)).containsExactly(1);
        assertThat(passes()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"standard", "own in feed_view"})
    void steadyCatalogChangesDoNotStarveAnExtensionView(String walker) throws Exception {
        shop.set("walker", walker);
        startSteadyFeed();
        changeFirst(PRICE, 1200);
        changeFirst(FEED, 6000);

        watchRun();

        assertThat(indexed(FEED)).hasSize(6000).doesNotHaveDuplicates();
    }

    @Test
    void failedExtensionViewIsRetriedUnderSteadyCatalogChanges() throws Exception {
        startSteadyFeed();
        changeProduct(7);
        shop.set("fault-before-" + FEED, "always-throw");
        scheduledRun();
        shop.set("fault-before-" + FEED, "");

        scheduledRun();

        assertThat(indexed(FEED)).containsExactly(7);
    }

    @Test
    void catalogViewThatDependsOnAnExtensionIndexesABacklogOnce() throws Exception {
        shop.set("extension", "source of search");
        for (String view : List.of(PRICE, FEED, SEARCH)) {
            changeFirst(view, 5000);
        }

        watchRun();

        assertFollows(SEARCH, FEED);
        assertThat(indexed(SEARCH)).hasSize(5000);
    }

    @Test
    void failedExtensionViewStaysReportedWhileItWaits() throws Exception {
        shop.change(FEED, 7);
        shop.set("fault-before-" + FEED, "always-throw");
        scheduledRun();
        shop.set("time", "1900000120");
        run(1, PhpScript.UPDATE_VIEWS);

        changeFirst(PRICE, 700);
        assertThat(run(1, PhpScript.UPDATE_VIEWS)).contains("feed_view: error: not updated");
        shop.setStatus(PRICE, "working");
        assertThat(run(1, PhpScript.UPDATE_VIEWS)).contains("feed_view: error: not updated");
    }

    @Test
    void extensionViewDoesNotOvertakeTheCatalogInAPassForPostponedViews() throws Exception {
        changeProduct(7);
        shop.set("fault-before-" + PRICE, "always-throw");
        scheduledRun();
        shop.set("fault-before-" + PRICE, "");
        // The first pass stores the list of waiting views after its last view. These triggers change product 8 at that
        // moment.
        sql("""
                DELETE FROM m2_flag WHERE flag_code LIKE '%waiting';
                CREATE TRIGGER stock AFTER INSERT ON m2_flag FOR EACH ROW
                INSERT INTO m2_cataloginventory_stock_cl (entity_id) SELECT 8 FROM DUAL WHERE NEW.flag_code LIKE '%waiting';
                CREATE TRIGGER feed AFTER INSERT ON m2_cataloginventory_stock_cl FOR EACH ROW
                INSERT INTO m2_feed_view_cl (entity_id) VALUES (NEW.entity_id)""");

        scheduledRun();
        scheduledRun();

        assertThat(shop.trace()).containsSubsequence("index " + STOCK + " 8", "index feed_view 8");
    }

    @Test
    void extensionRowThatCommitsLateIsIndexedAfterItsPriceChange() throws Exception {
        MysqlProbe transaction = beginChange(PRICE, 8);
        transaction.query("INSERT INTO m2_feed_view_cl (entity_id) VALUES (8)");
        changeProduct(7);
        PhpRun php = holdAt(SEARCH, PhpScript.UPDATE_VIEWS);
        transaction.query("COMMIT");
        release(php);

        assertThat(shop.trace()).containsSubsequence("index " + PRICE + " 8", "index feed_view 8");
    }

    @Test
    void lateExtensionRowIsIndexedByTheNextRunDespiteSteadyCatalogChanges() throws Exception {
        startSteadyFeed();
        MysqlProbe transaction = beginChange(FEED, 8);
        changeProduct(7);
        watchRun();
        transaction.query("COMMIT");

        watchRun();

        assertThat(indexed(FEED)).containsExactly(7, 8);
    }

    @Test
    void extensionRebuildKeepsTheRowsThatWaitForTheCatalog() throws Exception {
        shop.setStatus(PRICE, "invalid");
        shop.setStatus("feed", "invalid");
        PhpRun rebuild = holdAt("rebuild-" + PRICE, PhpScript.REINDEX_INVALID, PRICE, "feed");
        changeProduct(8);
        scheduledRun();
        release(rebuild);

        scheduledRun();

        assertThat(shop.trace()).containsSubsequence("index " + PRICE + " 8", "index feed_view 8");
    }

    /** Some extensions index nothing in a rebuild, and still report success. */
    @Test
    void extensionRebuildKeepsItsBacklogAndWhenBehindAddsNoRebuild() throws Exception {
        changeFirst(FEED, 1200);
        shop.setStatus("feed", "invalid");
        run(0, PhpScript.REINDEX_INVALID, "feed");

        run(0, PhpScript.UPDATE_VIEWS, "feed=10");

        assertThat(indexed(FEED)).hasSize(1200);
        assertThat(shop.database().state("feed")).isEqualTo("valid");
    }

    /** A separate class, so that {@code .ci/gate-tests} can select these tests. */
    @Nested
    final class WhenBehind {
        @Test
        void whenBehindAppliesToAnExtensionViewOnlyAfterItsWait() throws Exception {
            shop.setStatus(PRICE, "working");
            changeFirst(FEED, 16);
            run(0, PhpScript.UPDATE_VIEWS, "feed=10");
            assertThat(shop.database().state("feed")).isEqualTo("valid");

            shop.setStatus(PRICE, "valid");
            run(0, PhpScript.UPDATE_VIEWS, "feed=10");
            assertThat(shop.database().state("feed")).isEqualTo("invalid");
        }

        @Test
        void whenBehindIgnoresRowsThatAccumulatedDuringACatalogRebuild() throws Exception {
            shop.setStatus(PRICE, "working");
            for (int pending : new int[] {8, 16}) {
                changeFirst(FEED, pending);
                run(0, PhpScript.UPDATE_VIEWS, "feed=10");
            }

            shop.setStatus(PRICE, "valid");
            run(0, PhpScript.UPDATE_VIEWS, "feed=10");

            assertThat(indexed(FEED)).hasSize(16);
        }
    }

    @Test
    void extensionViewWaitsForAViewThatAnotherProcessIsUpdating() throws Exception {
        sql("UPDATE m2_mview_state SET status = 'working' WHERE view_id = 'catalog_product_price'");
        changeProduct(8);

        scheduledRun();

        assertThat(indexed(FEED)).isEmpty();
    }

    @Test
    void extensionViewDoesNotWaitForALaterIndex() throws Exception {
        shop.set("extension", "first");
        shop.setStatus(PRICE, "working");
        changeProduct(7);

        watchRun();

        assertThat(indexed(FEED)).containsExactly(7);
    }

    @Test
    void extensionViewDoesNotWaitForASuspendedIndex() throws Exception {
        shop.setStatus(PRICE, "suspended");
        changeProduct(7);

        watchRun();

        assertThat(indexed(FEED)).containsExactly(7);
    }

    @Test
    void extensionIndexIsNotRebuiltFromAFailedCatalogIndex() throws Exception {
        shop.setStatus(PRICE, "invalid");
        shop.setStatus("feed", "invalid");
        shop.set("fault-rebuild-" + PRICE, "throw");

        run(1, PhpScript.REINDEX_INVALID, "feed", PRICE);
        run(0, PhpScript.REINDEX_INVALID, "feed", PRICE);

        assertThat(shop.trace()).containsSubsequence("rebuild " + PRICE, "rebuild feed");
    }
}
