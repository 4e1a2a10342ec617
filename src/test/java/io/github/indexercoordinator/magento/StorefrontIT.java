package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.PhpRun;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A change reaches the indexes that depend on it, and a write that the search engine rejects is retried or reported.
 */
@Tag("slow")
final class StorefrontIT extends PhpScriptFixture {
    private static final String BLOCKED = "429 cluster_block_exception";

    @BeforeEach
    void addStorefront() throws Exception {
        shop.addStorefront();
    }

    @Test
    void sourcesAreUpdatedFirstSoThatAPriceIsIndexedOnce() throws Exception {
        shop.change(SEARCH, 7);
        shop.change(PRICE, 7);
        shop.change("catalogrule_product", 7);

        watchRun();
        watchRun();

        assertThat(shop.trace())
                .filteredOn(line -> line.startsWith("index "))
                .containsExactly("index catalogrule_product 7", "index " + PRICE + " 7", "index " + SEARCH + " 7");
    }

    @Test
    void rulesFollowTheCategoryIndexThatTheirConditionsRead() throws Exception {
        shop.change("catalogrule_product", 7);
        shop.change("catalog_product_category", 7);
        shop.change("catalog_product_category", 8);

        watchRun();

        assertThat(shop.trace()).containsSubsequence("index catalog_product_category 7", "index catalogrule_product 7");
        assertThat(indexed("catalogrule_product")).containsExactly(7, 8);
    }

    @Test
    void rulesDoNotUseCategoriesThatAnEarlierUpdateOfTheRunHasCached() throws Exception {
        shop.set("category-7", "shoes");
        shop.change("catalogrule_product", 7);
        shop.change(SEARCH, 1);
        shop.set("search", BLOCKED);
        PhpRun php = holdAt("catalogrule_product", PhpScript.UPDATE_VIEWS, "--views-only");

        shop.set("category-7", "sale");
        shop.change("catalogrule_product", 7);
        release(php);

        assertThat(shop.trace())
                .filteredOn(line -> line.startsWith("rules of"))
                .containsExactly("rules of shoes", "rules of sale");
    }

    @Test
    void tierPriceReachesSearch() throws Exception {
        shop.change(PRICE, 7);

        watchRun();

        assertThat(indexed(SEARCH)).containsExactly(7);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM m2_price_ws1 WHERE entity_id = 100 AND website_id = 2",
                "UPDATE m2_inventory_stock_2 SET is_salable = 0 WHERE sku = 'sku-100'"
            })
    void parentIsQueuedOnlyIfItsSalabilityAndItsPricesDisagree(String disagreement) throws Exception {
        shop.change("inventory", 501);
        watchRun();
        assertThat(indexed(PRICE)).isEmpty();

        shop.database().execute(disagreement);
        shop.change("inventory", 501);
        watchRun();

        assertThat(indexed(PRICE)).containsExactly(100);
        assertThat(indexed(SEARCH)).containsExactly(100);
    }

    @ParameterizedTest
    @CsvSource({"1, missing, 1", "100, red, 100", "100, unreadable, 1"})
    void documentThatAStockSaveFailedToWriteIsQueued(int product, String stored, int queued) throws Exception {
        shop.change("inventory", 501);
        watchRun();
        assertThat(indexed(SEARCH)).isEmpty();

        shop.set("document-" + product, stored);
        shop.change("inventory", 501);
        watchRun();

        assertThat(indexed(SEARCH)).containsExactly(queued);
        assertThat(indexed("catalogrule_product")).containsExactly(queued);
    }

    @Test
    void labelThatIsCreatedAfterDocumentsWereComparedReachesSearch() throws Exception {
        shop.change("inventory", 501);
        shop.change(PRICE, 5);
        PhpRun php = holdAt(PRICE, PhpScript.UPDATE_VIEWS, "--views-only");
        shop.set("labels", "{\"7\": \"teal\"}");
        shop.change(SEARCH, 7);
        release(php);
        watchRun();

        assertThat(shop.trace()).contains("label 7 teal");
        assertThat(indexed(SEARCH)).containsOnlyOnce(5);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                BLOCKED,
                "403 cluster_block_exception",
                "400 index_closed_exception",
                "400 mapper_parsing_exception Limit of total fields [1000] has been exceeded",
                "400 validation_exception Validation Failed: 1: this cluster has [9]/[9] maximum shards open;",
                "down"
            })
    void rejectedSearchWriteKeepsItsChangelogRows(String rejection) throws Exception {
        shop.set("search", rejection);
        shop.change(SEARCH, 1);

        assertThat(watchRun()).contains(SEARCH + ": error: The search engine").doesNotContain("indexed");

        shop.set("search", "");
        scheduledRun();
        assertThat(shop.trace()).containsOnlyOnce("document 1");
    }

    @ParameterizedTest
    @CsvSource({"throw, 0", "kill, 137"})
    void productsOfAnInterruptedInventoryUpdateReachPricesAndSearch(String fault, int exitCode) throws Exception {
        shop.change("inventory", 501);
        shop.set("fault-inventory", fault);

        run(exitCode, PhpScript.UPDATE_VIEWS, "--views-only");
        watchRun();

        assertThat(indexed(PRICE)).containsOnly(1);
        assertThat(indexed(SEARCH)).containsOnly(1);
    }

    @Test
    void documentThatCanNeverBeIndexedIsReportedAndBlocksNothing() throws Exception {
        shop.set("search", "400 mapper_parsing_exception");
        shop.change(SEARCH, 1);
        shop.change(SEARCH, 2);

        assertThat(watchRun()).contains("product 1 is missing from products_v1 (mapper_parsing_exception");

        assertThat(scheduledRun()).doesNotContain(SEARCH);
        assertThat(shop.trace()).containsOnlyOnce("document 2");
    }

    @Test
    void rejectedSearchWriteFailsARebuild() throws Exception {
        shop.set("search", BLOCKED);
        shop.setStatus(SEARCH, "invalid");

        assertThat(run(1, PhpScript.REINDEX_INVALID, SEARCH)).contains("status 429");
        assertThat(shop.database().state(SEARCH)).isEqualTo("invalid");
    }

    @Test
    void rebuildWaitsOnceForASourceThatWasInvalidatedMeanwhile() throws Exception {
        shop.setStatus(PRICE, "invalid");
        shop.setStatus(SEARCH, "invalid");
        shop.set("invalidated-" + PRICE, "during each rebuild");

        assertThat(run(0, PhpScript.REINDEX_INVALID, PRICE, SEARCH)).contains(SEARCH + ": left for the next run");
        assertThat(shop.database().state(SEARCH)).isEqualTo("invalid");

        run(0, PhpScript.REINDEX_INVALID, PRICE, SEARCH);
        assertThat(shop.database().state(SEARCH)).isEqualTo("valid");
    }

    @Test
    void searchClientOfAnExtensionStaysInUse() throws Exception {
        scheduledRun();
        assertThat(report().getBoolean("searchChecked")).isTrue();

        shop.set("search-client", "extension");
        shop.change(SEARCH, 2);
        scheduledRun();

        assertThat(shop.trace()).containsSubsequence("extension's client", "document 2");
        assertThat(report().getBoolean("searchChecked")).isFalse();
    }

    @Test
    void failingViewFailsTheRunsOnlyAfterARetryAMinuteLater() throws Exception {
        shop.set("search", BLOCKED);
        shop.change(SEARCH, 1);
        shop.set("time", "1000");
        assertThat(watchRun()).contains(SEARCH + ": postponed");

        shop.set("time", "1059");
        assertThat(scheduledRun()).contains(SEARCH + ": postponed");
        shop.set("time", "1070");
        assertThat(watchRun()).as("the engine may be back by now").doesNotContain(SEARCH);

        run(1, PhpScript.UPDATE_VIEWS);
        assertThat(run(1, PhpScript.UPDATE_VIEWS, "--views-only")).contains("not updated for 1 min", "status 429");

        shop.set("search", "");
        scheduledRun();
        assertThat(shop.trace()).contains("document 1");
    }

    @Test
    void rejectedProductIsListedUntilItsDocumentExists() throws Exception {
        String list = "SELECT flag_data FROM m2_flag WHERE flag_code LIKE '%rejected'";
        shop.set("search", "400 mapper_parsing_exception");
        shop.setStatus(SEARCH, "invalid");
        run(0, PhpScript.REINDEX_INVALID, SEARCH);
        for (String document : List.of("missing", "unreadable")) {
            shop.set("document-1", document);
            scheduledRun();
            assertThat(shop.database().query(list)).singleElement().asString().contains("sku-1", "mapper_parsing");
        }

        shop.set("document-1", "");
        scheduledRun();
        assertThat(shop.database().query(list)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, invalid", "true, valid"})
    void overflowOfTheRejectedProductListCausesOneRebuild(boolean rebuilt, String state) throws Exception {
        JsonObject full = new JsonObject();
        IntStream.rangeClosed(2, 1001).forEach(id -> full.put(String.valueOf(id), JsonObject.of()));
        shop.database().execute("INSERT INTO m2_flag VALUES ('indexer_coordinator_rejected', '%s')".formatted(full));
        shop.set("search", "400 mapper_parsing_exception");
        shop.change(SEARCH, 1);
        watchRun();
        if (rebuilt) {
            shop.set("search", "");
            shop.setStatus(SEARCH, "invalid");
            run(0, PhpScript.REINDEX_INVALID, SEARCH);
        }

        scheduledRun();
        assertThat(shop.database().state(SEARCH)).isEqualTo(state);

        shop.setStatus(SEARCH, "valid");
        scheduledRun();
        assertThat(shop.database().state(SEARCH)).isEqualTo("valid");
    }

    @Test
    void unclearableCachesOfEnabledModulesAreReported() throws Exception {
        shop.set("module", "Magento_Catalog");
        scheduledRun();
        assertThat(report().getJsonArray("unclearableCaches"))
                .containsExactly(
                        "Magento\\Catalog\\Model\\ProductRepository::$instances",
                        "Magento\\Catalog\\Model\\ProductRepository::$instancesById");
    }

    @Test
    void stockAssignmentsThatAnEarlierViewHasCachedAreReadAgain() throws Exception {
        shop.set("stock-assignment", "old");
        shop.change(PRICE, 7);
        PhpRun php = holdAt(PRICE, PhpScript.UPDATE_VIEWS, "--views-only");

        shop.set("stock-assignment", "new");
        release(php);

        assertThat(shop.trace()).contains("assignment in " + PRICE + ": old", "assignment in " + SEARCH + ": new");
    }

    @Test
    void stockAssignmentCacheIsReportedOnlyIfItCannotBeCleared() throws Exception {
        shop.set("walker", "standard");
        shop.set("module", "Magento_Inventory");
        scheduledRun();
        assertThat(report().getJsonArray("unclearableCaches"))
                .singleElement()
                .asString()
                .endsWith("\\IsProductAssignedToStockCacheStorage::$cachedItemData");

        shop.set("stock-assignment", "cached");
        scheduledRun();
        assertThat(report().getJsonArray("unclearableCaches")).isEmpty();

        String cache = Files.readString(Path.of("src/test/php/application/named/CacheStorage.php"));
        shop.set("CacheStorage.php", cache.replace("$cache", "$renamed"));
        scheduledRun();
        assertThat(report().getJsonArray("unclearableCaches"))
                .containsExactly("Magento\\Inventory\\Model\\IsProductAssignedToStock\\CacheStorage::$cache");
    }
}
