package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.PhpRun;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes that fire no database trigger still reach the indexes. Product 100 is the parent of product 1. */
@Tag("slow")
final class UnloggedChangesIT extends PhpScriptFixture {
    private static final String RULES = "catalogrule_product";
    private static final String ATTRIBUTES = "catalog_product_attribute";
    private static final String CATEGORIES = "catalog_product_category";
    private static final long START = 1_900_000_000;

    @BeforeEach
    void addStorefront() throws Exception {
        shop.addStorefront();
        sql("""
                CREATE TABLE m2_importexport_importdata (id INT AUTO_INCREMENT PRIMARY KEY,
                  entity VARCHAR(50), data TEXT, is_processed BOOL, updated_at TIMESTAMP NULL)""");
        assertThat(pricedAt(0)).isEmpty();
    }

    @Test
    void finishedImportReachesTheProductViewsOnce() throws Exception {
        storeImportRows(100);
        assertThat(pricedAt(1)).isEmpty();

        sql("UPDATE m2_importexport_importdata SET is_processed = 1");
        assertThat(pricedAt(2)).containsExactlyInAnyOrder(1, 100);
        for (String view : List.of(STOCK, CATEGORIES, RULES, ATTRIBUTES, SEARCH)) {
            assertThat(indexed(view)).as(view).containsExactlyInAnyOrder(1, 100);
        }
        assertThat(indexed("inventory")).contains(501);
        assertThat(pricedAt(60)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void importIsFoundAfterItsRowsWereDeleted(boolean seenRunning) throws Exception {
        storeImportRows(7);
        save(7);
        if (seenRunning) {
            assertThat(pricedAt(50)).isEmpty();
        }
        sql("DELETE FROM m2_importexport_importdata");
        assertThat(pricedAt(60)).containsExactly(7);
        assertThat(pricedAt(120)).isEmpty();
    }

    @Test
    void unfinishedImportIsQueuedOnlyIfItHasAdvanced() throws Exception {
        storeImportRows(7);
        assertThat(pricedAt(60)).as("only checked").isEmpty();
        save(7);
        assertThat(pricedAt(120)).containsExactly(7);
        sql("INSERT INTO m2_catalog_product_relation VALUES (7, 8)");
        assertThat(pricedAt(180)).as("not due").isEmpty();
        assertThat(pricedAt(240)).containsExactlyInAnyOrder(7, 8);
        assertThat(pricedAt(480)).as("killed").isEmpty();
    }

    @Test
    void childThatAnImportHasReplacedIsIndexed() throws Exception {
        storeImportRows(100);
        sql(
                "UPDATE m2_catalog_product_relation SET child_id = 2; UPDATE m2_importexport_importdata SET is_processed = 1");
        assertThat(pricedAt(60)).containsExactlyInAnyOrder(1, 2, 100);
    }

    @Test
    void lastChildThatAnImportHasUnlinkedIsIndexed() throws Exception {
        storeImportRows(100);
        sql("""
                UPDATE m2_catalog_product_entity SET type_id = 'configurable' WHERE entity_id = 100;
                DELETE FROM m2_catalog_product_relation;
                UPDATE m2_importexport_importdata SET is_processed = 1""");
        assertThat(pricedAt(60)).containsExactlyInAnyOrder(1, 100);
    }

    @Test
    void killedImportOfAnOldFileIsFoundAfterItsRowsWereDeleted() throws Exception {
        int hour = 3600;
        storeImportRows(7);
        assertThat(pricedAt(17 * hour)).isEmpty();
        save(7, 20 * hour);
        assertThat(pricedAt(25 * hour)).as("not due").isEmpty();
        sql("DELETE FROM m2_importexport_importdata");
        assertThat(pricedAt(25 * hour + 60)).containsExactly(7);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                          | false
            ,"qty": "5", "is_in_stock": "1", "price": "3"               | false
            ,"max_cart_qty": "9", "use_config_max_sale_qty": "0"        | false
            ,"categories": "Default/Shoes", "product_type": "simple"    | false
            ,"related_skus": null, "configurable_variations": null      | false
            ,"related_skus": "sku-2"                                    | true
            ,"bundle_values": "name=a"                                  | true
            ,"has_options": "1"                                         | true
            ,"column_of_an_extension": null                             | true
            }, "9": {"sku": null, "associated_skus": "sku-2"            | true
            """)
    void importedProductIsReindexedOnlyForColumnsThatFireNoTrigger(String columns, boolean repeated) throws Exception {
        addStockAndPrices();
        storeImportRows(1, columns);
        endImport();

        assertThat(pricedAt(60)).isEqualTo(repeated ? List.of(1) : List.of());
        assertThat(shop.trace().stream().anyMatch(line -> line.matches("(index|purge) .*")))
                .isEqualTo(repeated);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1   | ,"material": "wool"                                 | index catalog_product_attribute 1
            1   | ,"allow_backorders": "1", "backorders": "1"         | index inventory 501
            1   | ,"use_config_manage_stock": "0"                     | index inventory 501
            100 | ,"is_in_stock": "0", "product_type": "configurable" | index inventory 501
            """)
    void importedColumnThatOneViewMissesIsReindexedInThatView(int product, String columns, String indexed)
            throws Exception {
        addStockAndPrices();
        storeImportRows(product, columns);
        endImport();

        assertThat(pricedAt(60)).isEmpty();
        assertThat(shop.trace()).contains(indexed);
    }

    @Test
    void newlyImportedProductIsReindexedRegardlessOfItsColumns() throws Exception {
        storeImportRows(7, "");
        sql("UPDATE m2_catalog_product_entity SET created_at = FROM_UNIXTIME(%d) WHERE entity_id = 7".formatted(START));
        endImport();
        pricedAt(60);

        assertThat(indexed(STOCK)).containsExactly(7);
    }

    @Test
    void stockThatAnImportHasOverwrittenInTheIndexIsIndexedAgain() throws Exception {
        addStockAndPrices();
        storeImportRows(1, "");
        sql("UPDATE m2_cataloginventory_stock_status SET stock_status = 0 WHERE product_id = 1");
        endImport();
        pricedAt(60);

        assertThat(indexed(STOCK)).containsExactly(1);
    }

    @Test
    void parentThatAnUnchangedImportMarksAsInStockIsCorrected() throws Exception {
        addStockAndPrices();
        storeImportRows(1, "");
        sql("""
                UPDATE m2_cataloginventory_stock_item SET is_in_stock = 0;
                UPDATE m2_cataloginventory_stock_status SET stock_status = 0 WHERE product_id = 1""");
        endImport();

        assertThat(pricedAt(60)).containsExactly(100);
        assertThat(parentIsInStock()).isFalse();
    }

    @Test
    void restockReachesPricesAndSearchIfSoldOutProductsAreShown() throws Exception {
        showSoldOutProducts();
        sellOut(7);
        assertThat(pricedAt(60)).containsExactly(7);
        shop.change(STOCK, 8);
        assertThat(pricedAt(120)).as("only the quantity has changed").isEmpty();

        sql("UPDATE m2_cataloginventory_stock_status SET source_status = 1");
        shop.change(STOCK, 7);
        assertThat(pricedAt(180)).containsExactly(7);
        assertThat(indexed(SEARCH)).containsExactly(7);

        sql("UPDATE m2_cataloginventory_stock_status SET stock_status = 0 WHERE product_id = 8");
        sql("UPDATE m2_indexer_state SET updated = '2030-01-01' WHERE indexer_id = 'cataloginventory_stock'");
        shop.change(STOCK, 8);
        assertThat(pricedAt(240)).as("a rebuild had sold it out").containsExactly(8);
    }

    @Test
    void tooManyRestockedChildrenInvalidateTheIndexes() throws Exception {
        addConfigurableProduct();
        fillRecord("restocked");
        shop.change("inventory", 501);

        assertThat(watchRun()).contains(STOCK + ": invalidated", RULE + ": invalidated", SEARCH + ": invalidated");
        assertThat(shop.database().query("SELECT 1 FROM m2_flag WHERE flag_code LIKE '%restocked'"))
                .isEmpty();
    }

    @Test
    void suspendedIndexIsInvalidatedOnceItIsResumed() throws Exception {
        addConfigurableProduct();
        fillRecord("restocked");
        shop.setStatus(SEARCH, "suspended");
        shop.change("inventory", 501);
        assertThat(watchRun()).contains(SEARCH + ": will be invalidated once it is resumed");

        shop.setStatus(SEARCH, "valid");

        assertThat(scheduledRun()).contains(SEARCH + ": invalidated, because the stock of too many products");
        shop.setStatus(SEARCH, "valid");
        assertThat(scheduledRun()).doesNotContain("invalidated");
    }

    /**
     * A rebuild, which holds a different lock, may write the {@code required_rebuild} flag of another suspended index
     * at the same time.
     */
    @Test
    void resumingAnIndexRewritesNoRecordOfAnotherIndex() throws Exception {
        addConfigurableProduct();
        fillRecord("restocked");
        shop.setStatus(SEARCH, "suspended");
        shop.setStatus(STOCK, "suspended");
        shop.change("inventory", 501);
        watchRun();
        sql("CREATE TABLE m2_before SELECT * FROM m2_flag WHERE flag_code LIKE '%required_rebuild%'");

        shop.setStatus(STOCK, "valid");
        assertThat(scheduledRun()).contains(STOCK + ": invalidated");

        assertThat(shop.database().query("SELECT flag_code FROM m2_before NATURAL JOIN m2_flag"))
                .singleElement()
                .asString()
                .endsWith(SEARCH);
    }

    @Test
    void tooManyChildrenOfBundlesInvalidateTheIndexes() throws Exception {
        shop.set("module", "Magento_InventoryBundleProductIndexer");
        sql("CREATE TABLE m2_catalog_product_bundle_selection SELECT 100 AS parent_product_id, 1 AS product_id");
        fillRecord("bundle_children");
        shop.change("inventory", 501);

        assertThat(watchRun()).contains("inventory: invalidated", PRICE + ": invalidated", SEARCH + ": invalidated");
    }

    @Test
    void withTooManySoldOutProductsEveryStockChangeReachesPrices() throws Exception {
        showSoldOutProducts();
        shop.change(STOCK, 1);
        pricedAt(60);
        fillRecord("sold_out");
        sql("UPDATE m2_cataloginventory_stock_status SET stock_status = 0 WHERE product_id = 1");
        sellOut(1);
        pricedAt(120);

        shop.change(STOCK, 8);

        assertThat(pricedAt(180)).containsExactly(8);
        assertThat(shop.database().query("SELECT flag_data FROM m2_flag WHERE flag_code LIKE '%sold_out'"))
                .containsExactly("{\"overflow\":true}");
    }

    @ParameterizedTest
    @CsvSource({"'sku-1, sku-100', enabled, 1", "'sku-1, sku-100', disabled, 1", "sku-100, enabled, 0"})
    void newBundleWithoutAChildInAStockGetsTheSameRowAsAfterARebuild(String absent, String priceView, int added)
            throws Exception {
        showSoldOutProducts();
        sql("UPDATE m2_mview_state SET mode = '%s' WHERE view_id = '%s'".formatted(priceView, PRICE));
        shop.set("walker", "standard");
        shop.set("module", "Magento_InventoryBundleProductIndexer");
        sql("""
                UPDATE m2_catalog_product_entity SET type_id = 'bundle' WHERE entity_id = 100;
                DELETE FROM m2_inventory_stock_2 WHERE FIND_IN_SET(sku, '%s')""".formatted(absent.replace(" ", "")));
        shop.change(SEARCH, 100);

        watchRun();
        watchRun();

        assertThat(shop.database().query("SELECT 1 FROM m2_inventory_stock_2 WHERE sku = 'sku-100' AND NOT is_salable"))
                .hasSize(added);
        assertThat(indexed(SEARCH)).hasSize(1 + added);
    }

    private void showSoldOutProducts() throws Exception {
        Files.createDirectories(shop.root().resolve("var/cataloginventory/options"));
        shop.set("cataloginventory/options/show_out_of_stock", "1");
    }

    /** Fills the named flag with the maximum number of ids. Product 1 is not among them. */
    private void fillRecord(String name) throws Exception {
        sql("""
                SET SESSION group_concat_max_len = 10000000;
                REPLACE m2_flag SELECT 'indexer_coordinator_%s', CONCAT('{"ids":[', GROUP_CONCAT(seq + 1000), ']}')
                  FROM seq_1_to_500000""".formatted(name));
    }

    @Test
    void deletionReindexesNoProductFamilyThatWasSavedLongBefore() throws Exception {
        sql("UPDATE m2_catalog_product_entity SET type_id = 'configurable' WHERE entity_id = 100");
        save(100, 30);
        pricedAt(60);
        deleteProduct(7);

        assertThat(pricedAt(120)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void parentOfAChildThatWasLinkedAndThenDeletedIsFound(boolean runsBetween) throws Exception {
        addConfigurableProduct();
        sql("UPDATE m2_catalog_product_entity SET type_id = 'configurable' WHERE entity_id = 100");
        pricedAt(60);
        pricedAt(120);
        save(100, 130);
        sql("""
                INSERT INTO m2_catalog_product_relation VALUES (100, 7);
                INSERT INTO m2_catalog_product_super_link VALUES (7, 100, 2)""");
        if (runsBetween) {
            pricedAt(180);
            pricedAt(240);
        }
        sql("""
                DELETE FROM m2_catalog_product_relation WHERE child_id = 7;
                DELETE FROM m2_catalog_product_super_link WHERE product_id = 7;
                DELETE FROM m2_catalog_product_entity WHERE entity_id = 7""");
        shop.change(PRICE, 7);

        assertThat(Stream.concat(pricedAt(300).stream(), pricedAt(360).stream()))
                .contains(100);
    }

    private void deleteProduct(int product) throws Exception {
        sql("DELETE FROM m2_catalog_product_entity WHERE entity_id = " + product);
        shop.change(PRICE, product);
        watchRun();
        watchRun();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void categoryEditReindexesOnlyMovedProductsUnlessTheUpdateIsKilled(boolean killed) throws Exception {
        String tree = "catalog_category_product";
        sql("""
                INSERT INTO m2_catalog_category_entity VALUES (4, '1/2/4');
                INSERT INTO m2_catalog_category_product VALUES (4, 7), (4, 8);
                CREATE TABLE m2_catalog_category_product_index_store1
                  SELECT *, 0 AS position, 1 AS is_parent FROM m2_catalog_category_product;
                CREATE TABLE m2_catalog_category_product_index_store2 LIKE m2_catalog_category_product_index_store1;
                INSERT INTO m2_catalogrule (is_active, conditions_serialized) VALUES (1, 'category_ids')""");
        shop.change(tree, 4);
        PhpRun php = holdAt(tree, PhpScript.UPDATE_VIEWS, "--views-only");
        sql("INSERT INTO m2_catalog_category_product_index_store1 VALUES (9, 7, 0, 0)");
        if (killed) {
            php.kill();
            watchRun();
        } else {
            release(php);
        }

        assertThat(indexed(RULES)).isEqualTo(killed ? List.of(7, 8) : List.of(7));
        assertThat(indexed(SEARCH)).isEqualTo(indexed(RULES));
    }

    @Test
    void workRecordedByRelease050IsCompleted() throws Exception {
        addConfigurableProduct();
        storeImportRows(7);
        save(7);
        sql("""
                DELETE FROM m2_importexport_importdata;
                UPDATE m2_cataloginventory_stock_status SET stock_status = product_id = 100;
                REPLACE m2_flag VALUES
                  ('indexer_coordinator_imports',
                    '{"counter":1,"seen":1,"open":{"1":{"age":120,"digest":"","checked":%1$d}},"time":%2$d}'),
                  ('indexer_coordinator_links_state', '{"due":true}'),
                  ('indexer_coordinator_restocked', '{"earlier":[1]}')""".formatted(START, START + 60));

        assertThat(pricedAt(120)).containsExactlyInAnyOrder(7, 100);
        assertThat(pricedAt(180)).isEmpty();
    }

    @Test
    void importTableOfAnOlderMagentoFailsNoRun() throws Exception {
        storeImportRows(7);
        sql("ALTER TABLE m2_importexport_importdata DROP is_processed, DROP updated_at");
        assertThat(pricedAt(60)).isEmpty();
    }

    @Test
    void deletedChildOfAParentWithTwoVersionsIsFoundInAdobeCommerce() throws Exception {
        addSecondVersionOfTheParent();
        sql("""
                INSERT INTO m2_catalog_product_relation VALUES (9100, 2), (19100, 2);
                DELETE FROM m2_flag WHERE flag_code LIKE '%links_state'""");
        assertThat(pricedAt(60)).isEmpty();

        sql("""
                DELETE FROM m2_catalog_product_entity WHERE entity_id = 1;
                DELETE FROM m2_catalog_product_relation WHERE child_id = 1""");
        shop.change(PRICE, 1);
        watchRun();
        assertThat(pricedAt(120)).containsExactlyInAnyOrder(2, 100);
    }

    @Test
    void linksOfNewProductsQueueNoProductThatSharesTheirChecksum() throws Exception {
        sql("""
                INSERT INTO m2_catalog_product_entity (entity_id, sku, price) VALUES
                  (100001, 'sku-100001', 1), (100100, 'sku-100100', 1);
                INSERT INTO m2_catalog_product_relation VALUES (100100, 100001)""");
        storeImportRows(100100);
        sql("UPDATE m2_importexport_importdata SET is_processed = 1");
        assertThat(pricedAt(60)).containsExactlyInAnyOrder(100001, 100100);

        sql("DELETE FROM m2_catalog_product_entity WHERE entity_id = 100100");
        shop.change(PRICE, 100100);
        watchRun();
        assertThat(pricedAt(120)).as("the new link was recorded").contains(100001);
    }

    @Test
    void linksOfAKilledImportAreFoundByRowIdInAdobeCommerce() throws Exception {
        sql("""
                CREATE TABLE m2_sequence_product (sequence_value INT);
                ALTER TABLE m2_catalog_product_entity ADD row_id INT AS (entity_id + 9000);
                UPDATE m2_catalog_product_relation SET parent_id = 9100""");
        storeImportRows(7);
        save(7);
        assertThat(pricedAt(60)).containsExactly(7);
        sql("INSERT INTO m2_catalog_product_relation VALUES (9007, 8)");
        assertThat(pricedAt(120)).containsExactlyInAnyOrder(7, 8);
    }

    @Test
    void deletedProductAndItsParentAreReindexed() throws Exception {
        sql("DELETE FROM m2_catalog_product_entity WHERE entity_id = 1; DELETE FROM m2_catalog_product_relation");
        shop.change(PRICE, 1);
        watchRun();
        scheduledRun();
        assertThat(indexed(PRICE)).containsExactly(1, 100);
        assertThat(indexed(ATTRIBUTES)).containsExactly(1, 100);
        assertThat(indexed(CATEGORIES)).containsExactly(1, 100);
        assertThat(pricedAt(60)).isEmpty();
    }

    @Test
    void deletedProductLeavesTheAttributeIndexIfCategoriesAreUpdatedOnSave() throws Exception {
        sql("""
                UPDATE m2_mview_state SET mode = 'disabled' WHERE view_id = 'catalog_product_category';
                DELETE FROM m2_catalog_product_entity WHERE entity_id = 7""");
        shop.change(PRICE, 7);
        watchRun();
        watchRun();
        assertThat(indexed(ATTRIBUTES)).containsExactly(7);
    }

    @Test
    void datedPricesAreReindexedWhenTheDateChangesInOneStore() throws Exception {
        shop.set("day-2", "2030-01-02");
        shop.change(PRICE, 9);
        assertThat(run(1, PhpScript.UPDATE_VIEWS)).contains("dated prices: error");
        assertThat(indexed(PRICE)).as("a failure blocks no view").containsExactly(9);

        sql("""
                CREATE TABLE m2_eav_attribute (attribute_id INT, attribute_code TEXT);
                INSERT INTO m2_eav_attribute VALUES (1, 'special_from_date'), (2, 'special_to_date');
                CREATE TABLE m2_catalog_product_entity_datetime (entity_id INT, attribute_id INT, value DATETIME);
                INSERT INTO m2_catalog_product_entity_datetime VALUES
                  (2, 1, '2030-01-01'), (3, 1, '2030-01-02'), (4, 2, '2030-01-01'), (5, 2, '2030-01-02');
                INSERT INTO m2_catalogrule_product_price (product_id, rule_date, rule_price) VALUES (6, '2030-01-01', 5),
                  (7, '2030-01-01', 5), (7, '2030-01-02', 4), (8, '2030-01-01', 5), (8, '2030-01-02', 5)""");
        assertThat(pricedAt(60)).containsExactlyInAnyOrder(3, 4, 6, 7);
        assertThat(indexed(SEARCH)).containsExactlyInAnyOrder(3, 4, 6, 7);
        assertThat(pricedAt(120)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"category_ids, true", "color, false"})
    void productsBelowAMovedCategoryReachSearchAndCategoryRules(String condition, boolean affected) throws Exception {
        sql("""
                INSERT INTO m2_catalog_category_entity VALUES (2, '1/2'), (3, '1/2/3'), (4, '1/2/4'), (5, '1/2/4/5');
                INSERT INTO m2_catalog_category_product VALUES (5, 7);
                INSERT INTO m2_catalogrule (is_active, conditions_serialized) VALUES (1, '%s')
                """.formatted(condition));
        shop.change("catalog_category_product", 2);
        shop.change("catalog_category_product", 4);
        watchRun();
        assertThat(indexed(RULES)).isEqualTo(affected ? List.of(7) : List.of());
        assertThat(indexed(SEARCH)).containsExactly(7);
    }

    /** The category view has a database trigger on a product's websites, but the attribute view has none. */
    @Test
    void changeOfWebsitesReachesTheAttributeIndexOnce() throws Exception {
        shop.change(CATEGORIES, 1);
        shop.change(CATEGORIES, 2);
        shop.change(CATEGORIES, 3); // Not passed on to the attribute view: product 3 has no parent.
        shop.change(ATTRIBUTES, 2);
        watchRun();
        assertThat(indexed(ATTRIBUTES)).containsExactlyInAnyOrder(1, 2);
    }

    @ParameterizedTest
    @CsvSource({
        "'', inventory, 501, true",
        "standard, inventory, 501, false",
        // Editing a child also saves its stock. If the stock is unchanged, the inventory view's trigger does not fire.
        "'', catalogsearch_fulltext, 1, true",
        "'', cataloginventory_stock, 2, true",
        "standard, catalogsearch_fulltext, 1, false"
    })
    void bundleGetsTheStockOfAllItsChildrenBeforeMagento247(String walker, String view, int entity, boolean corrected)
            throws Exception {
        String salable = "SELECT sku FROM m2_inventory_stock_2 WHERE sku = 'sku-100' AND is_salable AND quantity = 5";
        String fromFirstChild =
                "UPDATE m2_inventory_stock_2 SET quantity = 0, is_salable = 0 WHERE sku IN ('sku-1', 'sku-100')";
        shop.set("walker", walker);
        shop.set("module", "Magento_InventoryBundleProductIndexer");
        sql("""
                CREATE TABLE m2_catalog_product_bundle_selection (parent_product_id INT, product_id INT, selection_id INT);
                INSERT INTO m2_catalog_product_bundle_selection VALUES (100, 1, NULL), (100, 2, NULL);
                INSERT INTO m2_catalog_product_relation VALUES (100, 2)""");

        sql(fromFirstChild);
        shop.change(view, entity);
        watchRun();
        assertThat(shop.database().query(salable)).hasSize(corrected ? 1 : 0);

        sql(fromFirstChild);
        assertThat(pricedAt(60)).as("the saving process wrote last").isEqualTo(corrected ? List.of(100) : List.of());
        assertThat(shop.database().query(salable)).hasSize(corrected ? 1 : 0);

        sql("UPDATE m2_inventory_stock_2 SET quantity = 1 WHERE sku = 'sku-100'");
        assertThat(pricedAt(120)).as("only the quantity was wrong").isEmpty();
        assertThat(shop.database().query(salable)).hasSize(corrected ? 1 : 0);
    }

    @Test
    void parentStaysInStockIfOneOfItsVersionsHasAnAvailableChild() throws Exception {
        addConfigurableProduct();
        addSecondVersionOfTheParent();
        sql("""
                DELETE FROM m2_catalog_product_super_link;
                INSERT INTO m2_catalog_product_super_link VALUES (1, 9100, 1), (2, 19100, 2);
                ALTER TABLE m2_catalog_product_entity_int ADD row_id INT;
                UPDATE m2_cataloginventory_stock_status SET stock_status = 0 WHERE product_id = 1""");

        shop.change("inventory", 501);
        watchRun();

        assertThat(parentIsInStock()).isTrue();
    }

    @Test
    void catalogRuleRemovedByAChildsStockSaveIsRestored() throws Exception {
        addConfigurableProduct();
        sql("""
                INSERT INTO m2_catalogrule (is_active) VALUES (1);
                CREATE TABLE m2_catalogrule_product SELECT 4 AS rule_id, 1 AS product_id, 1 AS website_id""");
        shop.change("inventory", 501);
        watchRun();
        assertThat(indexed(RULES)).isEmpty();

        sql("DELETE FROM m2_catalogrule_product");
        scheduledRun();
        assertThat(indexed(RULES)).as("removed after the update").containsExactly(1);
        scheduledRun();
        assertThat(pricedAt(120)).isEmpty();

        shop.change("inventory", 501);
        watchRun();
        assertThat(indexed(RULES)).as("removed before the update").containsExactly(1);
    }

    /**
     * On Magento 2.4.6, a rule can match a product without ever getting a row. The rule view queues the product for
     * search again, which would cause an endless loop.
     */
    @Test
    void searchUpdateOfABundleChildDoesNotQueueTheRuleView() throws Exception {
        addConfigurableProduct();
        shop.set("walker", "");
        shop.set("module", "Magento_InventoryBundleProductIndexer");
        sql("""
                CREATE TABLE m2_catalog_product_bundle_selection
                  SELECT 100 AS parent_product_id, 1 AS product_id, 1 AS selection_id;
                INSERT INTO m2_catalogrule (is_active) VALUES (1);
                CREATE TABLE m2_catalogrule_product (rule_id INT, product_id INT, website_id INT)""");

        shop.change(SEARCH, 1);
        watchRun();
        scheduledRun();

        assertThat(indexed(SEARCH)).contains(1);
        assertThat(indexed(RULES)).isEmpty();
    }

    @Test
    void parentWronglyMarkedInStockByAChildSaveIsCorrected() throws Exception {
        String markParent = "UPDATE m2_cataloginventory_stock_status SET stock_status = 1 WHERE product_id = 100";
        addConfigurableProduct();
        sql("""
                UPDATE m2_catalog_product_entity SET type_id = 'configurable' WHERE entity_id = 100;
                DELETE FROM m2_catalog_product_price_cl""");
        shop.change("inventory", 501);
        scheduledRun();
        scheduledRun();
        assertThat(parentIsInStock()).as("a child is in stock").isTrue();

        sql("""
                UPDATE m2_cataloginventory_stock_status SET stock_status = 0;
                DELETE FROM m2_price_ws1 WHERE website_id = 1""");
        shop.change("inventory", 501);
        watchRun();
        assertThat(indexed(PRICE)).as("both are sold out").isEmpty();

        sql(markParent);
        assertThat(pricedAt(30)).containsExactly(100);
        assertThat(parentIsInStock()).as("marked after the update").isFalse();
        assertThat(indexed(SEARCH)).containsExactly(100);

        sql(markParent);
        assertThat(pricedAt(90))
                .as("a slow save outlasts the next scheduled run")
                .containsExactly(100);

        sql(markParent);
        pricedAt(150);
        assertThat(parentIsInStock()).as("checked only twice more").isTrue();

        shop.change("inventory", 501);
        watchRun();
        assertThat(parentIsInStock()).as("marked before the update").isFalse();
        assertThat(indexed(STOCK)).as("a later update could meet a restock").isEmpty();
    }

    /**
     * Magento marks the parent as in stock before the child. A correction in between would leave the parent sold out
     * permanently.
     */
    @ParameterizedTest
    @CsvSource(textBlock = """
            default, 5, 0, 0, true
            default, 0, 0, 1, true
            default, 0, 0, 0, false
            default, 2, 2, 0, false
            other,   5, 0, 0, false
            """)
    void parentStaysInStockWhileAChildIsBeingRestocked(
            String source, int quantity, int threshold, int backorders, boolean inStock) throws Exception {
        addConfigurableProduct();
        sql("""
                UPDATE m2_cataloginventory_stock_status SET stock_status = product_id = 100;
                UPDATE m2_inventory_source_item SET status = 1, source_code = '%s', quantity = %d;
                UPDATE m2_cataloginventory_stock_item
                  SET use_config_min_qty = 0, min_qty = %d, use_config_backorders = 0, backorders = %d
                """.formatted(source, quantity, threshold, backorders));

        shop.change("inventory", 501);
        watchRun();
        scheduledRun();

        assertThat(parentIsInStock()).isEqualTo(inStock);
    }

    /**
     * A new or newly enabled child has no stock status until the stock view has indexed it. A disabled child gets no
     * stock status at all.
     */
    @ParameterizedTest
    @CsvSource({"1, true, true", "1, false, true", "2, true, false"})
    void enabledChildWithoutAStockStatusKeepsItsParentInStock(int status, boolean hasStockItem, boolean inStock)
            throws Exception {
        addConfigurableProduct();
        sql("""
                DELETE FROM m2_cataloginventory_stock_status WHERE product_id = 1;
                DELETE FROM m2_cataloginventory_stock_item WHERE NOT %b;
                UPDATE m2_inventory_source_item SET status = 1, quantity = 5;
                UPDATE m2_catalog_product_entity_int SET value = %d""".formatted(hasStockItem, status));

        shop.change("inventory", 501);
        watchRun();

        assertThat(parentIsInStock()).isEqualTo(inStock);
    }

    @Test
    void childWithUnmanagedStockKeepsItsParentInStockBeforeItIsIndexed() throws Exception {
        addConfigurableProduct();
        sql("""
                UPDATE m2_cataloginventory_stock_status SET stock_status = product_id = 100;
                UPDATE m2_cataloginventory_stock_item SET manage_stock = 0""");

        shop.change("inventory", 501);
        watchRun();

        assertThat(parentIsInStock()).isTrue();
    }

    private boolean parentIsInStock() throws Exception {
        return !shop.database()
                .query("SELECT 1 FROM m2_cataloginventory_stock_status WHERE product_id = 100 AND stock_status")
                .isEmpty();
    }

    /** Adobe Commerce keeps a row for each scheduled version of a product, and links the children to that row. */
    private void addSecondVersionOfTheParent() throws Exception {
        sql("""
                CREATE TABLE m2_sequence_product (sequence_value INT);
                RENAME TABLE m2_catalog_product_entity TO unversioned;
                CREATE TABLE m2_catalog_product_entity SELECT *, entity_id + 9000 AS row_id FROM unversioned
                  UNION ALL SELECT *, 19100 FROM unversioned WHERE entity_id = 100;
                DELETE FROM m2_catalog_product_relation;
                INSERT INTO m2_catalog_product_relation VALUES (9100, 1), (19100, 1)""");
    }

    /** Adds the tables that an import of stock and prices needs. All products are in stock. */
    private void addStockAndPrices() throws Exception {
        addConfigurableProduct();
        sql("""
                CREATE TABLE m2_eav_entity_type SELECT 4 AS entity_type_id, 'catalog_product' AS entity_type_code;
                ALTER TABLE m2_eav_attribute MODIFY attribute_code TEXT,
                  ADD entity_type_id INT DEFAULT 4, ADD backend_type TEXT, ADD frontend_input TEXT;
                INSERT INTO m2_eav_attribute VALUES (10, 'price', 4, 'decimal', 'price'),
                  (11, 'has_options', 4, 'static', NULL), (12, 'material', 4, 'text', 'multiselect');
                CREATE TABLE m2_catalog_eav_attribute SELECT attribute_id, 1 AS is_filterable,
                  0 AS is_filterable_in_search, 0 AS is_visible_in_advanced_search FROM m2_eav_attribute""");
    }

    private void endImport() throws Exception {
        sql("UPDATE m2_importexport_importdata SET is_processed = 1");
    }

    private void addConfigurableProduct() throws Exception {
        sql("""
                ALTER TABLE m2_catalog_product_entity ADD required_options BOOL DEFAULT 0;
                CREATE TABLE m2_catalog_product_super_link SELECT 1 AS product_id, 100 AS parent_id, 1 AS link_id;
                ALTER TABLE m2_inventory_source_item
                  ADD source_code TEXT DEFAULT ('default'), ADD status BOOL DEFAULT 0, ADD quantity INT DEFAULT 0;
                INSERT INTO m2_cataloginventory_stock_item (product_id) VALUES (1);
                CREATE TABLE m2_eav_attribute SELECT 9 AS attribute_id, 'status' AS attribute_code;
                CREATE TABLE m2_catalog_product_entity_int SELECT 1 AS entity_id, 9 AS attribute_id, 1 AS value""");
    }

    /** Performs a scheduled run this many seconds after the start, and returns the products whose prices it indexed. */
    @CanIgnoreReturnValue
    private List<Integer> pricedAt(int seconds) throws Exception {
        shop.set("trace", "");
        shop.set("time", String.valueOf(START + seconds));
        scheduledRun();
        return indexed(PRICE);
    }

    /** Stores the rows of an import file, as Magento does before the import. */
    private void storeImportRows(int product) throws Exception {
        storeImportRows(product, ", \"custom_options\": null");
    }

    /**
     * Stores the rows of an import file with the given columns.
     *
     * @param columns JSON fields that follow the SKU
     */
    private void storeImportRows(int product, String columns) throws Exception {
        sql("""
                INSERT INTO m2_importexport_importdata VALUES
                  (NULL, 'catalog_product', '{"3": {"sku": "sku-%d"%s}, "4": {"sku": "it''s {new}?"}}', 0, FROM_UNIXTIME(%d))
                """.formatted(product, columns, START));
    }

    private void save(int product) throws Exception {
        save(product, 0);
    }

    /** Sets the product's {@code updated_at} without a changelog row, because Magento's triggers ignore that column. */
    private void save(int product, int seconds) throws Exception {
        sql("DROP TRIGGER m2_trg_catalog_product_entity_after_update");
        sql("UPDATE m2_catalog_product_entity SET updated_at = FROM_UNIXTIME(%d) WHERE entity_id = %d"
                .formatted(START + seconds, product));
    }
}
