package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No repair updates a product only because orders have reserved its units. Each stock has the same id as its website.
 * Product 1 is the only child of product 100. A rule on the stock status matches it on website 1, and is indexed.
 */
@Tag("slow")
final class ReservedProductsIT extends PhpScriptFixture {
    private static final String PRODUCT_RULES = "catalogrule_product";
    private static final List<String> LISTED = List.of("document", "price");

    @BeforeEach
    void addStocksAndRule() throws Exception {
        shop.addAvailability();
        sql("""
                INSERT INTO m2_catalogrule VALUES (1, '{"attribute":"quantity_and_stock_status"}', NULL);
                CREATE TABLE m2_catalogrule_product SELECT 4 AS rule_id, 1 AS product_id, 1 AS website_id""");
        scheduledRun();
        shop.set("trace", "");
    }

    @ParameterizedTest
    @CsvSource({"1, 1, false", "2, 2, false", "1, 2, false", "2, 1, false", "1, 1, true", "2, 2, true"})
    void stockUpdateLeavesAReservedProductAndItsParentAlone(int reserved, int saved, boolean showsSoldOut)
            throws Exception {
        if (showsSoldOut) {
            showSoldOut();
        }
        shop.reserve(reserved, 1);
        saveStock(reserved, 1);
        saveStock(saved, 1);

        scheduledRun();
        scheduledRun();

        assertNothingIsUpdated();
    }

    @Test
    void productIsLeftAloneUntilTheConsumerHasSeenItsCancellation() throws Exception {
        shop.reserve(2, 7);
        shop.cancel(2, 7);
        shop.setSalable(2, 7, false);
        saveStock(1, 7);

        watchRun();

        assertNothingIsUpdated();
    }

    @ParameterizedTest
    @ValueSource(strings = {"red", "unreadable"})
    void documentsThatDifferBecauseOfAReservedChildAreLeftAlone(String stored) throws Exception {
        sql("INSERT INTO m2_catalog_product_relation (parent_id, child_id) VALUES (100, 2)");
        shop.reserve(2, 1);
        shop.set("document-1", stored);
        shop.set("document-100", stored);
        saveStock(2, 1);

        watchRun();

        assertNothingIsUpdated();
    }

    @Test
    void missingDocumentOfTheParentOfAReservedChildIsQueued() throws Exception {
        sql("INSERT INTO m2_catalog_product_relation (parent_id, child_id) VALUES (100, 2)");
        shop.reserve(2, 1);
        shop.set("document-100", "missing");
        saveStock(2, 2);

        watchRun();

        assertThat(indexed(SEARCH)).containsExactly(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void multipackIsLeftAloneUntilTheUnitsThatItLacksAreShipped(int stock) throws Exception {
        // The fake stock views then keep the bundle's status, as those of Magento 2.4.9 do.
        shop.set("availability", "");
        sql("INSERT INTO m2_inventory_reservation VALUES (%d, 'sku-1', -3)".formatted(stock));
        shop.setSalable(stock, 100, false);
        saveStock(stock, 1);
        watchRun();
        assertNothingIsUpdated();

        sql("INSERT INTO m2_inventory_reservation VALUES (%d, 'sku-1', 3)".formatted(stock));
        saveStock(stock, 1);
        watchRun();

        assertThat(indexed(PRICE)).containsExactly(100);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1 | UPDATE m2_cataloginventory_stock_status SET qty = 0 WHERE product_id = 7",
                "2 | UPDATE m2_inventory_stock_2 SET quantity = 0 WHERE sku = 'sku-7'",
                "1 | UPDATE m2_cataloginventory_stock_item SET is_in_stock = 0",
                "2 | UPDATE m2_cataloginventory_stock_item SET use_config_min_qty = 0, min_qty = 5"
            })
    void reservedProductThatGoesOutOfStockIsRemoved(int stock, String change) throws Exception {
        sql("INSERT INTO m2_cataloginventory_stock_item (product_id) VALUES (7)");
        shop.reserve(stock, 7);
        sql(change);
        saveStock(stock, 7);

        watchRun();

        assertThat(shop.indexRows(stock, 7)).isEmpty();
    }

    @Test
    void shownProductIsRepricedWhenItsReservedUnitsAreShipped() throws Exception {
        showSoldOut();
        shop.reserve(1, 7);
        saveStock(1, 7);
        watchRun();
        saveStock(1, 7);
        watchRun();
        assertNothingIsUpdated();

        sql("UPDATE m2_cataloginventory_stock_status SET qty = 0 WHERE product_id = 7");
        saveStock(1, 7);
        watchRun();

        assertThat(indexed(PRICE)).containsExactly(7);
    }

    @Test
    void restockOnOneWebsiteIsIndexedDespiteAReservationOnAnother() throws Exception {
        shop.reserve(1, 7);
        sql("DELETE FROM m2_price_ws1 WHERE entity_id = 7 AND website_id = 2");
        saveStock(2, 7);

        watchRun();

        assertThat(shop.indexRows(2, 7)).isEqualTo(LISTED);
    }

    @Test
    void interruptedInventoryUpdateLeavesAReservedProductAlone() throws Exception {
        shop.reserve(2, 1);
        saveStock(2, 1);
        shop.set("fault-inventory", "kill");

        run(KILLED, PhpScript.UPDATE_VIEWS, "--views-only");
        watchRun();

        assertNothingIsUpdated();
    }

    @Test
    void reservedChildDoesNotGainTheRuleForSoldOutProducts() throws Exception {
        sql("""
                DELETE FROM m2_catalogrule_product;
                ALTER TABLE m2_catalog_product_entity ADD required_options BOOL DEFAULT 0;
                ALTER TABLE m2_inventory_source_item
                  ADD source_code TEXT DEFAULT ('default'), ADD status BOOL DEFAULT 1, ADD quantity INT DEFAULT 5;
                CREATE TABLE m2_catalog_product_super_link SELECT 1 AS product_id, 100 AS parent_id, 1 AS link_id;
                INSERT INTO m2_cataloginventory_stock_item (product_id) VALUES (1);
                CREATE TABLE m2_eav_attribute (attribute_id INT, attribute_code TEXT);
                CREATE TABLE m2_catalog_product_entity_int (entity_id INT, attribute_id INT, value INT)""");
        shop.reserve(1, 1);
        saveStock(2, 1);

        scheduledRun();
        scheduledRun();

        assertNothingIsUpdated();
    }

    @Test
    void categoryChangeReachesTheDocumentOfAHiddenProductAfterItsRelease() throws Exception {
        shop.reserve(1, 7);
        shop.reserve(2, 7);
        shop.change("catalog_category_product", 4);
        watchRun();
        assertNothingIsUpdated();

        shop.cancel(1, 7);
        shop.cancel(2, 7);
        scheduledRun();

        assertThat(indexed(SEARCH)).containsExactly(7);
    }

    @Test
    void categoryChangeReachesAProductThatAnotherWebsiteLists() throws Exception {
        shop.reserve(1, 7);
        shop.change("catalog_category_product", 4);
        scheduledRun();
        assertThat(indexed(SEARCH)).containsExactly(7);

        shop.cancel(1, 7);
        scheduledRun();

        assertThat(shop.indexRows(1, 7)).isEqualTo(LISTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releaseInOneStockLeavesTheReservationInAnotherAlone(boolean stockIsSaved) throws Exception {
        reserveInBothStocksAndCancelInTheFirst();
        if (stockIsSaved) {
            saveStock(1, 1);
            watchRun();
        }

        scheduledRun();

        assertNothingIsUpdated();
        assertThat(purged()).contains("cat_c_3");
    }

    @Test
    void releaseInOneStockCorrectsTheRulesOfARebuild() throws Exception {
        reserveInBothStocksAndCancelInTheFirst();
        sql("UPDATE m2_catalogrule_product SET product_id = 7");

        scheduledRun();

        assertThat(indexed(PRODUCT_RULES))
                .as("1 lacks the rule, and 7 has it wrongly")
                .contains(1, 7);
    }

    @Test
    void releaseInOneStockRestoresThePriceOrDocumentThatARebuildRemoved() throws Exception {
        reserveInBothStocksAndCancelInTheFirst();
        sql("DELETE FROM m2_price_ws1 WHERE entity_id = 1");
        shop.set("document-7", "missing");

        scheduledRun();

        assertThat(indexed(SEARCH)).contains(1, 7);
        assertThat(shop.indexRows(1, 1)).isEqualTo(LISTED);
    }

    private void reserveInBothStocksAndCancelInTheFirst() throws Exception {
        for (int product : List.of(1, 7)) {
            shop.reserve(1, product);
            shop.reserve(2, product);
        }
        scheduledRun();
        shop.cancel(1, 1);
        shop.cancel(1, 7);
    }

    private void showSoldOut() throws Exception {
        Files.createDirectories(shop.root().resolve("var/cataloginventory/options"));
        shop.set("cataloginventory/options/show_out_of_stock", "1");
    }

    private void assertNothingIsUpdated() throws Exception {
        for (String view : List.of(PRODUCT_RULES, PRICE, SEARCH)) {
            assertThat(indexed(view)).as(view).isEmpty();
        }
    }
}
