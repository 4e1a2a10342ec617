package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.PhpRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps that the coordinator adds to Magento's indexing may fail without stopping the indexing. */
@Tag("slow")
final class OptionalStepsIT extends PhpScriptFixture {

    private static final String RULES = "catalogrule_product";
    private static final String TREE = "catalog_category_product";

    @BeforeEach
    void addStorefront() throws Exception {
        prepareForSlices();
        sql("""
                INSERT INTO m2_catalog_category_entity VALUES (7, '1/2/7');
                CREATE TABLE m2_catalogrule_rule_cl LIKE m2_catalog_product_price_cl;
                UPDATE m2_mview_state SET mode = 'enabled' WHERE view_id = 'catalogrule_rule'""");
    }

    private void breakMethod(String method) throws Exception {
        shop.set("faulty-caller", method);
        shop.set("fault-caller", "always-throw");
    }

    @CanIgnoreReturnValue
    private String failingWatchRun() throws Exception {
        return run(1, PhpScript.UPDATE_VIEWS, "--views-only");
    }

    private void rebuild(String... indexers) throws Exception {
        for (String indexer : indexers) {
            shop.setStatus(indexer, "invalid");
        }
        run(0, PhpScript.REINDEX_INVALID, indexers);
    }

    @ParameterizedTest
    @CsvSource({
        "SoldOutProducts::findChanges, cataloginventory_stock, sold-out products",
        "SavedStock::check, inventory, saved stock",
        "BundleStock::check, catalogsearch_fulltext, bundle stock",
        "NewBundles::addMissingRows, catalogsearch_fulltext, new bundles",
        "ViewRepairs::repairDeleted, catalog_product_price, deleted products",
        "SalableAgain::afterStockUpdate, inventory, products that are salable again",
        "SalableAgain::watch, catalog_product_price, products that are salable again",
        "ViewDependencies::staleAfter, inventory, stale prices and documents"
    })
    void failingRepairLetsTheBacklogDrainAndIsReportedUntilItSucceeds(String method, String view, String name)
            throws Exception {
        shop.set("walker", method.startsWith("BundleStock") ? "" : "standard");
        breakMethod(method);
        changeFirst(view, 700);
        String message = name + " of " + view + ": error: skipped repair";

        assertThat(failingWatchRun()).contains(message, "injected").doesNotContain("postponed");
        assertThat(indexed(view)).hasSize(700);
        assertThat(run(1, PhpScript.UPDATE_VIEWS)).contains(message);

        breakMethod("");
        assertThat(failingWatchRun()).contains(message);
        assertThat(scheduledRun()).contains(name + " of " + view + ": completed");
    }

    @Test
    void skippedRepairOfSalableProductsIsStoredInASeparateFlag() throws Exception {
        breakMethod("SalableAgain::watch");
        shop.change(PRICE, 7);
        failingWatchRun();
        breakMethod("ViewRepairs::repairDeleted");
        shop.change(PRICE, 7);

        assertThat(failingWatchRun())
                .contains("salable again of " + PRICE + ": error: skipped repair")
                .contains("deleted products of " + PRICE + ": error: skipped repair");
        assertThat(shop.database()
                        .query("SELECT flag_data FROM m2_flag WHERE flag_code = 'indexer_coordinator_skipped_repairs'"))
                .singleElement()
                .asString()
                .contains("deleted products")
                .doesNotContain("salable again");

        breakMethod("");
        scheduledRun();
        assertThat(shop.database().query("SELECT flag_code FROM m2_flag WHERE flag_code LIKE '%skipped%'"))
                .isEmpty();
    }

    @Test
    void retriedRepairQueuesTheProductsThatItMissed() throws Exception {
        breakMethod("ViewDependencies::staleAfter");
        for (int product : List.of(1, 2)) {
            sellOut(product);
            failingWatchRun();
        }
        assertThat(indexed(PRICE)).isEmpty();

        breakMethod("");
        scheduledRun();

        assertThat(indexed(PRICE)).contains(1, 2);
    }

    @Test
    void repairThatCannotBeRetriedIsReportedUntilItsIndexesAreRebuilt() throws Exception {
        sql("UPDATE m2_indexer_state SET updated = '2020-01-01'");
        breakMethod("RulePrices::remember");
        shop.change(RULE, 1);
        failingWatchRun();
        assertThat(indexed(RULE)).containsExactly(1);
        breakMethod("");

        assertThat(run(1, PhpScript.UPDATE_VIEWS)).contains("indexer-coordinator reindex " + PRICE + " " + SEARCH);
        rebuild(PRICE);
        assertThat(failingWatchRun()).contains("indexer-coordinator reindex " + SEARCH);
        rebuild(SEARCH);
        watchRun();
    }

    @Test
    void skippedRepairStaysReportedAfterARebuildThatStartedEarlier() throws Exception {
        shop.setStatus(PRICE, "invalid");
        PhpRun rebuild = holdAt("rebuild-" + PRICE, PhpScript.REINDEX_INVALID, PRICE);
        breakMethod("RulePrices::remember");
        shop.change(RULE, 1);
        failingWatchRun();
        release(rebuild);

        assertThat(failingWatchRun()).contains("reindex " + PRICE);
    }

    @Test
    void rulesAreRebuiltEvenIfTheirPricesCannotBeCompared() throws Exception {
        breakMethod("RulePrices::current");
        shop.setStatus(RULE, "invalid");

        run(0, PhpScript.REINDEX_INVALID, RULE, PRICE, SEARCH);

        assertThat(shop.trace()).containsSubsequence("rebuild " + RULE, "rebuild " + PRICE, "rebuild " + SEARCH);
    }

    @ParameterizedTest
    @CsvSource({
        "ChangelogWalk::install, changelog walk, 0",
        "SearchWrites::checkedClient, check of search writes, 0",
        "CategoryNames::install, batched category names, 0",
        "RuleGroupRefill::install, postponed rule groups, 0",
        "CategoryMoves::checksums, comparison of categories, 0",
        "CompleteBatches::install, complete batches, 1",
        "ShopReport::publish, shop report, 1"
    })
    void failingOptionalStepIsReportedAndStopsNoView(String method, String name, int exitCode) throws Exception {
        shop.set("walker", method.startsWith("CompleteBatches") ? "" : "standard");
        breakMethod(method);
        for (String view : List.of(TREE, RULES, SEARCH)) {
            shop.change(view, 7);
        }

        assertThat(run(exitCode, PhpScript.UPDATE_VIEWS)).contains(name + ": ").doesNotContain("postponed to");

        assertThat(List.of(indexed(TREE), indexed(RULES), indexed(SEARCH))).containsOnly(List.of(7));
    }

    @Test
    void replacedLoggerStopsNoView() throws Exception {
        shop.set("broken-type", "Monolog");
        shop.change(PRICE, 7);

        assertThat(watchRun()).contains("log of lock waits: inactive");

        assertThat(indexed(SEARCH)).containsExactly(7);
    }

    @Test
    void searchAdapterWithATypedClientIsLeftUnchecked() throws Exception {
        String adapter = Files.readString(Path.of("src/test/php/application/named/Elasticsearch.php"));
        shop.set(
                "Elasticsearch.php",
                adapter.replaceFirst(
                        "(\\w+) (object )?\\$client",
                        "$1 \\\\Magento\\\\OpenSearch\\\\Model\\\\SearchClient \\$client"));
        shop.change(SEARCH, 7);

        assertThat(scheduledRun()).containsOnlyOnce("check of search writes: inactive");

        assertThat(indexed(SEARCH)).containsExactly(7);
        assertThat(report().getBoolean("searchChecked")).isFalse();
    }

    @Test
    void deadlockInARepairRetriesTheView() throws Exception {
        breakMethod("ViewRepairs::repairDeleted");
        shop.set("fault-caller", "deadlock");
        shop.change(PRICE, 7);

        watchRun();

        assertThat(indexed(PRICE)).containsExactly(7, 7);
    }

    @ParameterizedTest
    @CsvSource({"ViewQueue::requeue", "PurgeJournal::begin", "ChangelogTable::versionAfter"})
    void failingRequiredStepPostponesTheViewAndLosesNoChange(String method) throws Exception {
        breakMethod(method);
        changeFirst(PRICE, 700);

        assertThat(watchRun()).contains(PRICE + ": postponed");

        breakMethod("");
        scheduledRun();
        assertThat(indexed(SEARCH)).hasSize(700);
    }
}
