package io.github.indexercoordinator.magento;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.PhpRun;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Products return to the price index, search and listings when they become salable without a changelog entry. Each
 * stock has the same id as its website. Product 1 is the only child of product 100, and category 3 contains all
 * products.
 */
@Tag("slow")
final class SalableAgainIT extends PhpScriptFixture {
    private static final String INVENTORY = "inventory";
    private static final String PRODUCT_RULES = "catalogrule_product";
    private static final String STOCK_CONDITION = "quantity_and_stock_status";
    private static final List<String> LISTED = List.of("document", "price");

    @BeforeEach
    void addStocks() throws Exception {
        shop.addAvailability();
        scheduledRun();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void cancellationAfterAChangeRestoresTheProductAndItsParent(int stock) throws Exception {
        shop.reserve(stock, 1);
        saveStock(stock, 1);
        shop.change(PRICE, 1);
        scheduledRun();
        scheduledRun();
        assertThat(shop.indexRows(stock, 1)).isEmpty();
        assertThat(shop.indexRows(stock, 100)).isEmpty();

        shop.cancel(stock, 1);
        shop.set("trace", "");
        scheduledRun();

        assertThat(shop.indexRows(stock, 1)).isEqualTo(LISTED);
        assertThat(shop.indexRows(stock, 100)).isEqualTo(LISTED);
        assertThat(purged()).contains("cat_p_1", "cat_p_100", "cat_c_3");
        assertNextRunIsIdle();
    }

    @ParameterizedTest
    @CsvSource({"cataloginventory_stock, 7", "catalog_category_product, 4"})
    void enablingASourceRestoresProductsRemovedWhileItWasDisabled(String view, int entity) throws Exception {
        sql("DELETE FROM m2_inventory_stock_2 WHERE sku = 'sku-7'");
        markRebuilt("2030-01-01");
        shop.change(view, entity);
        scheduledRun();
        scheduledRun();
        assertThat(shop.indexRows(2, 7)).doesNotContain("document");

        sql("INSERT INTO m2_inventory_stock_2 (sku) VALUES ('sku-7')");
        markRebuilt("2030-01-02");
        shop.set("trace", "");
        scheduledRun();

        assertThat(shop.indexRows(2, 7)).isEqualTo(LISTED);
        assertThat(indexed(PRICE)).containsExactly(7);
        assertNextRunIsIdle();
    }

    @Test
    void rowsThatARunningRebuildHasNotWrittenYetCauseNoWork() throws Exception {
        shop.setStatus(INVENTORY, "working");
        sql("DELETE FROM m2_inventory_stock_2 WHERE sku = 'sku-7'");
        scheduledRun();

        sql("INSERT INTO m2_inventory_stock_2 (sku) VALUES ('sku-7')");
        shop.setStatus(INVENTORY, "valid");
        markRebuilt("2030-01-01");

        assertNextRunIsIdle();
    }

    @Test
    void productReturnsAfterAQueueConsumerRebuildsItsStockTable() throws Exception {
        sql("DELETE FROM m2_inventory_stock_2 WHERE sku = 'sku-7'");
        shop.change(PRICE, 7);
        markRebuilt("2030-01-01");
        scheduledRun();
        scheduledRun();
        String created = "SELECT NOW() > create_time + INTERVAL 1 SECOND FROM information_schema.tables"
                + " WHERE table_schema = DATABASE() AND table_name = 'm2_inventory_stock_2'";
        eventually(
                "a new table gets a later time",
                () -> shop.database().query(created).contains("1"));

        sql("""
                CREATE TABLE replica LIKE m2_inventory_stock_2;
                INSERT INTO replica (sku) SELECT sku FROM m2_catalog_product_entity;
                RENAME TABLE m2_inventory_stock_2 TO outdated, replica TO m2_inventory_stock_2""");
        scheduledRun();

        assertThat(shop.indexRows(2, 7)).isEqualTo(LISTED);
    }

    @ParameterizedTest
    @CsvSource({"1, catalog_product_price", "2, catalogsearch_fulltext"})
    void productReturnsIfReservedRemovedAndReleasedBetweenScheduledRuns(int stock, String view) throws Exception {
        shop.setSalable(stock, 7, false);
        shop.change(view, 7);
        watchRun();
        assertThat(shop.indexRows(stock, 7)).doesNotContain("document");

        shop.setSalable(stock, 7, true);
        scheduledRun();

        assertThat(shop.indexRows(stock, 7)).isEqualTo(LISTED);
    }

    @Test
    void productReturnsIfReleasedDuringTheUpdateThatRemovesIt() throws Exception {
        shop.setSalable(2, 7, false);
        shop.change(SEARCH, 7);
        PhpRun php = holdAt(SEARCH, PhpScript.UPDATE_VIEWS, "--views-only");
        assertThat(shop.indexRows(2, 7)).containsExactly("price");
        shop.setSalable(2, 7, true);
        release(php);

        scheduledRun();

        assertThat(shop.indexRows(2, 7)).isEqualTo(LISTED);
    }

    @Test
    void productReturnsIfReservedDuringTheUpdateThatRemovesIt() throws Exception {
        shop.change(SEARCH, 7);
        PhpRun php = holdAt("before-" + SEARCH, PhpScript.UPDATE_VIEWS, "--views-only");
        shop.setSalable(2, 7, false);
        release(php);
        assertThat(shop.indexRows(2, 7)).containsExactly("price");

        shop.setSalable(2, 7, true);
        scheduledRun();

        assertThat(shop.indexRows(2, 7)).isEqualTo(LISTED);
    }

    @Test
    void releasedChildUpdatesItsParentIfSoldOutProductsAreShown() throws Exception {
        Files.createDirectories(shop.root().resolve("var/cataloginventory/options"));
        shop.set("cataloginventory/options/show_out_of_stock", "1");
        shop.setSalable(1, 1, false);
        shop.change(PRICE, 100);
        watchRun();

        shop.setSalable(1, 1, true);
        shop.set("trace", "");
        scheduledRun();

        assertThat(indexed(PRICE)).contains(1);
        assertThat(purged()).contains("cat_p_100");
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 20_000, 60_000})
    void zeroQuantityProductIsRestoredIfItsStockThresholdIsNegative(int lastWithThreshold) throws Exception {
        sql("""
                INSERT INTO m2_cataloginventory_stock_item (product_id, use_config_min_qty, min_qty)
                SELECT seq, 0, -3 FROM seq_7_to_%d;
                UPDATE m2_inventory_stock_2 SET quantity = 0, is_salable = 0 WHERE sku = 'sku-7'""".formatted(lastWithThreshold));
        shop.change(PRICE, 7);
        scheduledRun();
        assertNextRunIsIdle();

        shop.setSalable(2, 7, true);
        scheduledRun();

        assertThat(shop.indexRows(2, 7)).isEqualTo(LISTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listingIsPurgedAlthoughTheReleasedProductHasKeptItsDocument(boolean stockIsSaved) throws Exception {
        shop.set("search-has-no-tags", "on");
        shop.setSalable(2, 7, false);
        scheduledRun();

        shop.setSalable(2, 7, true);
        if (stockIsSaved) {
            saveStock(2, 7);
            watchRun();
        }
        scheduledRun();

        assertThat(purged()).contains("cat_c_3", "cat_c_4");
    }

    @Test
    void parentReturnsIfItsChildIsReleasedDuringAStockUpdate() throws Exception {
        shop.setSalable(2, 1, false);
        saveStock(2, 1);
        scheduledRun();
        saveStock(2, 1);
        PhpRun php = holdAt(INVENTORY, PhpScript.UPDATE_VIEWS, "--views-only");
        shop.setSalable(2, 1, true);
        release(php);

        scheduledRun();

        assertThat(shop.indexRows(2, 100)).isEqualTo(LISTED);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "1, true", "2, true"})
    void bundleReturnsAfterEachReservationThatNoRunHasSeen(int stock, boolean isRemoved) throws Exception {
        makeBundle(100);
        for (int reservation = 0; reservation < 2; reservation++) {
            // Before Magento 2.4.9, the queue consumer marks the child as salable again, but not the bundle.
            shop.setSalable(stock, 100, false);
            if (isRemoved) {
                shop.change(PRICE, 100);
                watchRun();
                assertThat(shop.indexRows(stock, 100)).isEmpty();
            }
            shop.set("trace", "");

            scheduledRun();

            assertThat(indexed(PRICE)).contains(100);
            assertThat(shop.indexRows(stock, 100)).isEqualTo(LISTED);
            assertThat(purged()).contains("cat_p_100", "cat_c_3");
        }
        assertNextRunIsIdle();
    }

    @Test
    void bundleThatStaysOutOfStockIsCheckedOnceThroughOneChild() throws Exception {
        makeBundle(100);
        sql("INSERT INTO m2_catalog_product_relation (parent_id, child_id) VALUES (100, 2), (100, 3)");
        // From here on, the fake stock view does not change the bundle's status.
        shop.set("availability", "");
        shop.setSalable(2, 1, false);
        shop.setSalable(2, 100, false);

        scheduledRun();

        assertThat(indexed(INVENTORY)).containsExactly(502);
        assertNextRunIsIdle();
        markRebuilt("2030-01-01");
        assertNextRunIsIdle();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, true", "1, false", "2, false"})
    void multipackThatTheConsumerMarksAsSalableReturns(int stock, boolean isScanned) throws Exception {
        makeMultipack(stock);
        shop.setSalable(stock, 100, false);
        shop.change(PRICE, 100);
        watchRun();
        if (isScanned) {
            scheduledRun();
            assertNextRunIsIdle();
        }
        assertThat(shop.indexRows(stock, 100)).isEmpty();

        shop.setSalable(stock, 100, true);
        shop.set("trace", "");
        scheduledRun();

        assertThat(shop.indexRows(stock, 100)).isEqualTo(LISTED);
        assertThat(indexed(PRICE)).containsExactly(100);
        assertThat(purged()).contains("cat_p_100", "cat_c_3");
        assertNextRunIsIdle();
    }

    @Test
    void multipackReservedAgainBeforeItsUpdateReturnsWithTheNextRelease() throws Exception {
        makeMultipack(1);
        shop.setSalable(1, 100, false);
        scheduledRun();
        shop.setSalable(1, 100, true);
        PhpRun php = holdAt("before-" + PRICE, PhpScript.UPDATE_VIEWS);
        shop.setSalable(1, 100, false);
        release(php);
        assertThat(shop.indexRows(1, 100)).isEmpty();

        shop.setSalable(1, 100, true);
        scheduledRun();

        assertThat(shop.indexRows(1, 100)).isEqualTo(LISTED);
        assertNextRunIsIdle();
    }

    @Test
    void multipackRemovedByARebuildReturnsDespiteAKilledRun() throws Exception {
        makeMultipack(1);
        shop.setSalable(1, 100, false);
        scheduledRun();
        sql("DELETE FROM m2_price_ws1 WHERE entity_id = 100");
        shop.setSalable(1, 100, true);
        shop.set("faulty-caller", "SalableAgain::queue");
        shop.set("fault-caller", "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS);

        scheduledRun();

        assertThat(shop.indexRows(1, 100)).isEqualTo(LISTED);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, true", "1, false", "2, false"})
    void releasedProductRegainsADiscountThatDependsOnItsStock(int stock, boolean isScanned) throws Exception {
        addRule(true, STOCK_CONDITION);
        shop.setSalable(stock, 7, false);
        shop.change(PRODUCT_RULES, 7);
        watchRun();
        if (isScanned) {
            scheduledRun();
        }
        assertThat(discounted(stock)).doesNotContain(7);

        shop.setSalable(stock, 7, true);
        shop.set("trace", "");
        scheduledRun();

        assertThat(discounted(stock)).contains(7);
        assertThat(shop.trace()).containsSubsequence("index " + PRODUCT_RULES + " 7", "index " + PRICE + " 7");
        assertNextRunIsIdle();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void bundleThatTheStockViewRestoresRegainsItsDiscount(int stock) throws Exception {
        addRule(true, STOCK_CONDITION);
        makeBundle(100);
        shop.setSalable(stock, 1, false);
        saveStock(stock, 1);
        shop.change(PRODUCT_RULES, 100);
        scheduledRun();
        sql("""
                UPDATE m2_inventory_stock_2 SET quantity = 0 WHERE sku = 'sku-100';
                UPDATE m2_cataloginventory_stock_status SET qty = 0 WHERE product_id = 100""");
        scheduledRun();
        assertThat(discounted(stock)).doesNotContain(100);
        restorePrices();

        shop.setSalable(stock, 1, true);
        scheduledRun();

        assertThat(discounted(stock)).contains(100);
        assertNextRunIsIdle();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void discountReturnsIfTheReservationStartsOrEndsDuringTheRuleUpdate(boolean startsBefore) throws Exception {
        addRule(true, STOCK_CONDITION);
        shop.setSalable(1, 7, !startsBefore);
        shop.change(PRODUCT_RULES, 7);
        String point = startsBefore ? PRODUCT_RULES : "before-" + PRODUCT_RULES;
        PhpRun php = holdAt(point, PhpScript.UPDATE_VIEWS, "--views-only");
        shop.setSalable(1, 7, startsBefore);
        release(php);
        assertThat(discounted(1)).doesNotContain(7);

        shop.setSalable(1, 7, true);
        scheduledRun();

        assertThat(discounted(1)).contains(7);
    }

    @ParameterizedTest
    @CsvSource({"1, 7, 7", "2, 7, 7", "1, 1, 100"})
    void discountReturnsAfterAReservationThatTheConsumerHasNotSeen(int stock, int reserved, int product)
            throws Exception {
        addRule(true, STOCK_CONDITION);
        sql("INSERT INTO m2_inventory_reservation VALUES (%d, 'sku-%d', -5)".formatted(stock, reserved));
        loseDiscountUnnoticed(stock, product);
        assertNextRunIsIdle();

        sql("DELETE FROM m2_unavailable; DELETE FROM m2_inventory_reservation");
        scheduledRun();

        assertThat(discounted(stock)).contains(product);
        assertNextRunIsIdle();
        assertThat(salabilityChecks()).isEmpty();
    }

    @Test
    void discountReturnsAfterAChangeOfSourcesThatNoRebuildHasSeen() throws Exception {
        addRule(true, STOCK_CONDITION);
        sql("""
                ALTER TABLE m2_inventory_source_item
                ADD source_code VARCHAR(9) DEFAULT 'main', ADD status BOOL DEFAULT 1, ADD quantity INT DEFAULT 5;
                UPDATE m2_inventory_source_item SET source_code = 'closed' WHERE sku = 'sku-7';
                CREATE TABLE m2_inventory_source (source_code VARCHAR(9), enabled BOOL);
                INSERT INTO m2_inventory_source VALUES ('main', 1), ('closed', 0);
                CREATE TABLE m2_inventory_source_stock_link
                SELECT stock_id, source_code FROM m2_inventory_stock_sales_channel, m2_inventory_source""");
        shop.setStatus(INVENTORY, "invalid");
        shop.change(PRODUCT_RULES, 8);
        loseDiscountUnnoticed(2, 7);
        assertThat(salabilityChecks()).as("only the product without a source").allMatch(line -> line.contains("sku-7"));

        sql("DELETE FROM m2_unavailable");
        shop.setStatus(INVENTORY, "valid");
        scheduledRun();

        assertThat(discounted(2)).contains(7);
        assertNextRunIsIdle();
    }

    @Test
    void salabilityChecksStopWhenTheStockIndexShowsTheReservation() throws Exception {
        addRule(true, STOCK_CONDITION);
        sql("INSERT INTO m2_inventory_reservation VALUES (1, 'sku-7', -5)");
        loseDiscountUnnoticed(1, 7);
        shop.setSalable(1, 7, false);
        assertNextRunIsIdle();
        assertThat(salabilityChecks()).isEmpty();

        sql("DELETE FROM m2_unavailable; DELETE FROM m2_inventory_reservation");
        shop.setSalable(1, 7, true);
        scheduledRun();

        assertThat(discounted(1)).contains(7);
    }

    @Test
    void salabilityIsCheckedOnlyForReservedProductsWhileAStockRuleIsActive() throws Exception {
        addRule(true, STOCK_CONDITION);
        sql("INSERT INTO m2_inventory_reservation VALUES (1, 'sku-7', -5), (1, 'sku-8', -5), (1, 'sku-8', 5)");
        shop.change(PRODUCT_RULES, 8);
        shop.change(PRODUCT_RULES, 9);
        loseDiscountUnnoticed(1, 7);
        assertThat(salabilityChecks()).containsExactly("salability of sku-7 in 1");

        sql("UPDATE m2_catalogrule SET is_active = 0");
        assertNextRunIsIdle();

        assertThat(salabilityChecks()).isEmpty();
    }

    @Test
    void skippedRepairOfTheRuleViewIsStoredInASeparateFlag() throws Exception {
        addRule(true, STOCK_CONDITION);
        shop.change(PRODUCT_RULES, 7);
        sql("DROP TABLE m2_inventory_reservation");

        run(1, PhpScript.UPDATE_VIEWS, "--views-only");

        assertThat(shop.database().query("SELECT flag_code FROM m2_flag WHERE flag_code LIKE '%skipped%'"))
                .containsExactly("indexer_coordinator_skipped_stock_rules");
    }

    @Test
    void productWhoseSalabilityMagentoCannotComputeFailsNoRun() throws Exception {
        addRule(true, STOCK_CONDITION);
        sql("INSERT INTO m2_inventory_reservation VALUES (1, 'sku-7', -5)");
        loseDiscountUnnoticed(1, 7);
        shop.set("faulty-sku", "sku-7");

        assertThat(scheduledRun()).doesNotContain("error");
        assertNextRunIsIdle();
    }

    @Test
    void scanLimitsItsSalabilityChecksWhileTheConsumerIsStopped() throws Exception {
        reserveTooManyUnnoticed();

        assertNextRunIsIdle();

        assertThat(salabilityChecks()).hasSize(1000);
    }

    @Test
    void eachOverflowOfUnconfirmedProductsInvalidatesTheRulesOnce() throws Exception {
        String invalidated = "catalogrule_rule: invalidated, because too many reservations";
        reserveTooManyUnnoticed();
        assertThat(scheduledRun()).contains(invalidated);

        shop.setStatus("catalogrule_rule", "valid");
        shop.change(PRODUCT_RULES, 6100);
        assertThat(scheduledRun() + scheduledRun()).doesNotContain("invalidated");

        sql("UPDATE m2_catalogrule SET is_active = 0");
        scheduledRun();
        sql("""
                UPDATE m2_catalogrule SET is_active = 1;
                INSERT INTO m2_catalogrule_product_cl (entity_id) SELECT seq FROM seq_5001_to_6100""");
        watchRun();
        assertThat(scheduledRun()).contains(invalidated);
    }

    @Test
    void productThatIsReleasedAfterTheRebuildForAnOverflowRegainsItsRules() throws Exception {
        reserveTooManyUnnoticed();
        scheduledRun();
        shop.setStatus("catalogrule_rule", "valid");
        sql("""
                DELETE FROM m2_unavailable WHERE product_id IN (6000, 6100);
                DELETE FROM m2_inventory_reservation WHERE sku IN ('6000', '6100')""");
        shop.set("trace", "");

        scheduledRun();
        scheduledRun();

        assertThat(indexed(PRODUCT_RULES)).containsExactlyInAnyOrder(6000, 6100);
    }

    @ParameterizedTest
    @CsvSource({"false, NULL, " + STOCK_CONDITION, "true, 20200101, " + STOCK_CONDITION, "true, NULL, category_ids"})
    void ruleViewIsNotQueuedWithoutAnActiveStockRule(boolean isActive, String lastDay, String condition)
            throws Exception {
        addRule(isActive, condition);
        sql("UPDATE m2_catalogrule SET to_date = " + lastDay);
        shop.setSalable(1, 1, false);
        saveStock(1, 1);
        shop.setSalable(1, 7, false);
        scheduledRun();
        shop.setSalable(1, 8, false);
        shop.change(PRODUCT_RULES, 8);
        watchRun();
        restorePrices();
        shop.set("trace", "");

        for (int product : List.of(1, 7, 8)) {
            shop.setSalable(1, product, true);
        }
        scheduledRun();

        assertThat(indexed(PRICE)).contains(1, 7, 100).doesNotContain(8);
        assertThat(indexed(PRODUCT_RULES)).isEmpty();
    }

    @Test
    void shopWithoutTheRuleModuleRestoresItsSalableProducts() throws Exception {
        sql("DROP TABLE m2_catalogrule; UPDATE m2_mview_state SET mode = 'disabled' WHERE view_id LIKE 'catalogrule%'");
        shop.setSalable(1, 7, false);
        shop.change(PRICE, 7);
        scheduledRun();

        shop.setSalable(1, 7, true);
        scheduledRun();

        assertThat(shop.indexRows(1, 7)).isEqualTo(LISTED);
    }

    @Test
    void firstRunRestoresProductsThatAnEarlierReleaseHasHidden() throws Exception {
        sql("""
                DELETE FROM m2_flag WHERE flag_code LIKE 'indexer_coordinator_unsalable%';
                DELETE FROM m2_price_ws1 WHERE entity_id IN (7, 8) AND website_id = 2;
                DELETE FROM m2_document WHERE entity_id IN (7, 8) AND website_id = 2;
                DELETE FROM m2_cataloginventory_stock_status WHERE product_id = 8""");

        scheduledRun();

        assertThat(shop.indexRows(2, 7)).isEqualTo(LISTED);
        assertThat(indexed(PRICE)).as("product 8 is disabled").containsExactly(7);
    }

    @Test
    void websiteThatChangesItsStockGetsTheProductsOfTheNewStock() throws Exception {
        sql("UPDATE m2_inventory_stock_sales_channel SET stock_id = 1");
        scheduledRun();
        sql("""
                DELETE FROM m2_price_ws1 WHERE entity_id = 7 AND website_id = 2;
                UPDATE m2_inventory_stock_sales_channel SET stock_id = 2 WHERE code = 'website2'""");

        scheduledRun();

        assertThat(shop.indexRows(2, 7)).isEqualTo(LISTED);
    }

    @Test
    void salableProductThatGetsNoPriceIsQueuedOnlyOnce() throws Exception {
        sql("UPDATE m2_catalog_product_entity SET is_enabled = 0 WHERE entity_id = 7");
        shop.setSalable(2, 7, false);
        shop.change(PRICE, 7);
        scheduledRun();
        shop.setSalable(2, 7, true);
        scheduledRun();
        assertThat(shop.indexRows(2, 7)).isEmpty();

        assertNextRunIsIdle();
        markRebuilt("2030-01-01");
        assertNextRunIsIdle();
    }

    @Test
    void productThatSellsOutIsRemovedAndStaysRemoved() throws Exception {
        shop.setSalable(2, 7, false);
        assertNextRunIsIdle();

        sql("UPDATE m2_inventory_stock_2 SET quantity = 0 WHERE sku = 'sku-7'");
        saveStock(2, 7);
        watchRun();

        assertNextRunIsIdle();
        assertThat(shop.indexRows(2, 7)).isEmpty();
    }

    @Test
    void ordinaryRestockIsIndexedOnce() throws Exception {
        sql("UPDATE m2_cataloginventory_stock_status SET qty = 0 WHERE product_id = 7");
        sellOut(7);
        watchRun();
        scheduledRun();
        shop.set("trace", "");

        sql("UPDATE m2_cataloginventory_stock_status SET qty = 5, source_status = 1 WHERE product_id = 7");
        shop.change(STOCK, 7);
        watchRun();
        markRebuilt("2030-01-01");
        scheduledRun();

        assertThat(indexed(PRICE)).containsExactly(7);
    }

    @Test
    void salableProductIsRestoredAfterARunIsKilledBeforeQueuingIt() throws Exception {
        shop.setSalable(2, 7, false);
        shop.change(PRICE, 7);
        scheduledRun();
        shop.setSalable(2, 7, true);
        shop.set("faulty-caller", "SalableAgain::queue");
        shop.set("fault-caller", "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS);

        scheduledRun();

        assertThat(shop.indexRows(2, 7)).isEqualTo(LISTED);
    }

    @Test
    void smallUpdateWritesASmallPartOfALargeUnsalableRecord() throws Exception {
        sql("""
                INSERT INTO m2_catalog_product_entity (entity_id, sku, price)
                SELECT seq * 63, seq, 1 FROM seq_100_to_20000""");
        markRebuilt("2030-01-01");
        scheduledRun();
        logWritesOfTheRecord();

        shop.setSalable(2, 7, false);
        shop.change(PRICE, 7);
        watchRun();

        assertThat(writtenBytes()).singleElement().matches(bytes -> bytes < 4000);
    }

    @Test
    void updateOfKnownSoldOutProductsDoesNotRewriteTheUnsalableRecord() throws Exception {
        sql("""
                INSERT INTO m2_catalog_product_relation (parent_id, child_id) VALUES (100, 2);
                UPDATE m2_inventory_stock_2 SET quantity = 0, is_salable = 0 WHERE sku = 'sku-2'""");
        saveStock(2, 2);
        scheduledRun();
        scheduledRun();
        logWritesOfTheRecord();

        shop.change(PRICE, 1);
        saveStock(2, 2);
        watchRun();
        scheduledRun();

        assertThat(writtenBytes()).isEmpty();
    }

    @Test
    void rebuiltStockIsComparedAgainIfTheUnsalableRecordWasPartlyStored() throws Exception {
        sql("""
                DELETE FROM m2_inventory_stock_2 WHERE sku IN ('sku-7', 'sku-70');
                DELETE FROM m2_document WHERE entity_id IN (7, 70) AND website_id = 2;
                ALTER TABLE m2_flag ADD CONSTRAINT fault CHECK (flag_code <> 'indexer_coordinator_unsalable_1')""");
        markRebuilt("2030-01-01");
        run(1, PhpScript.UPDATE_VIEWS);
        sql("ALTER TABLE m2_flag DROP CONSTRAINT fault");
        scheduledRun();

        sql("INSERT INTO m2_inventory_stock_2 (sku) VALUES ('sku-7'), ('sku-70')");
        markRebuilt("2030-01-02");
        scheduledRun();

        assertThat(List.of(shop.indexRows(2, 7), shop.indexRows(2, 70))).containsOnly(LISTED);
    }

    @Test
    void scanDoesNotWaitForLockedStockRows() throws Exception {
        shop.setSalable(2, 7, false);
        markRebuilt("2030-01-01");
        MysqlProbe checkout = openSession();
        checkout.query("""
                BEGIN; UPDATE m2_inventory_stock_2 SET quantity = 4; UPDATE m2_cataloginventory_stock_status SET qty = 4;
                UPDATE m2_catalog_product_entity SET is_enabled = is_enabled""");

        assertThat(scheduledRun()).doesNotContain("error");
    }

    @Test
    void onlyScheduledRunsScanForSalableProducts() throws Exception {
        shop.set("traced-statement", "STRAIGHT_JOIN");
        saveStock(2, 7);
        shop.change(PRICE, 7);
        watchRun();
        assertThat(shop.trace()).doesNotContain("statement");

        scheduledRun();
        assertThat(shop.trace()).filteredOn("statement"::equals).hasSize(2);
    }

    @Test
    void shopWithoutMultiSourceInventorySendsNoStockQuery() throws Exception {
        // Each part of the repair first reads the record of unsalable products, so this value would fail the run if the
        // repair started.
        sql("UPDATE m2_flag SET flag_data = '{\"overflow\": true}' WHERE flag_code = 'indexer_coordinator_unsalable'");
        shop.set("storefront", "");
        shop.set("traced-statement", "cataloginventory_stock_item");
        sellOut(7);

        assertThat(scheduledRun()).doesNotContain("error");
        assertThat(indexed(PRICE)).containsExactly(7);
        assertThat(shop.trace()).doesNotContain("statement");
    }

    @Test
    void tooManyUnsalableProductsFailTheRunsWithoutStoppingTheViews() throws Exception {
        sql("""
                INSERT INTO m2_catalog_product_entity (entity_id, sku, price)
                SELECT seq * 1000, seq, 1 FROM seq_1_to_260000""");
        markRebuilt("2030-01-01");
        assertThat(run(1, PhpScript.UPDATE_VIEWS)).contains("Too many products are not salable");

        shop.change(PRICE, 7);
        assertThat(run(1, PhpScript.UPDATE_VIEWS, "--views-only")).contains("Too many products are not salable");
        assertThat(indexed(SEARCH)).containsExactly(7);

        sql("DELETE FROM m2_catalog_product_entity WHERE entity_id >= 1000");
        markRebuilt("2030-01-02");
        run(1, PhpScript.UPDATE_VIEWS);
        scheduledRun();
    }

    private void makeBundle(int product) throws Exception {
        sql("""
                UPDATE m2_catalog_product_entity SET type_id = 'bundle' WHERE entity_id = %1$d;
                CREATE TABLE m2_catalog_product_bundle_option SELECT %1$d AS parent_id""".formatted(product));
    }

    /**
     * Makes product 100 a bundle that has no quantity of its own and whose status is set by the queue consumer, not by
     * the stock views.
     */
    private void makeMultipack(int stock) throws Exception {
        makeBundle(100);
        sql("DELETE FROM m2_catalog_product_relation");
        if (stock == 1) {
            sql("UPDATE m2_cataloginventory_stock_status SET qty = 0 WHERE product_id = 100");
        } else {
            sql("UPDATE m2_inventory_stock_2 SET quantity = 0 WHERE sku = 'sku-100'");
        }
    }

    /**
     * Restores all price rows, as in a shop that shows sold-out products. A missing price alone would queue the product
     * for the rule view.
     */
    private void restorePrices() throws Exception {
        sql("DELETE FROM m2_price_ws1; INSERT INTO m2_price_ws1 SELECT * FROM m2_catalog_product_website");
    }

    private void addRule(boolean isActive, String attribute) throws Exception {
        sql("INSERT INTO m2_catalogrule VALUES (%b, '{\"attribute\":\"%s\"}', NULL)".formatted(isActive, attribute));
    }

    /**
     * Makes the rule view remove the product's discount because the product is not salable, while the stock index still
     * lists it as salable.
     */
    private void loseDiscountUnnoticed(int stock, int product) throws Exception {
        sql("INSERT INTO m2_unavailable VALUES (%d, %d)".formatted(stock, product));
        shop.change(PRODUCT_RULES, product);
        watchRun();
        assertThat(discounted(stock)).doesNotContain(product);
    }

    /** Has the rule view update 1,100 reserved products that the stock index still lists as salable. */
    private void reserveTooManyUnnoticed() throws Exception {
        addRule(true, STOCK_CONDITION);
        shop.reserveUnnoticed();
        watchRun();
    }

    private List<String> salabilityChecks() throws Exception {
        return shop.trace().stream()
                .filter(line -> line.startsWith("salability of"))
                .toList();
    }

    private List<Integer> discounted(int website) throws Exception {
        return shop.database().query("SELECT entity_id FROM m2_discount WHERE website_id = " + website).stream()
                .map(Integer::valueOf)
                .toList();
    }

    private void markRebuilt(String time) throws Exception {
        sql("UPDATE m2_indexer_state SET updated = '%s' WHERE indexer_id = '%s'".formatted(time, INVENTORY));
    }

    private void logWritesOfTheRecord() throws Exception {
        sql("""
                CREATE TABLE written (code TEXT, bytes INT);
                CREATE TRIGGER log_write AFTER INSERT ON m2_flag FOR EACH ROW
                INSERT INTO written VALUES (NEW.flag_code, LENGTH(NEW.flag_data))""");
    }

    private List<Integer> writtenBytes() throws Exception {
        return shop.database().query("SELECT bytes FROM written WHERE code LIKE '%unsalable%'").stream()
                .map(Integer::valueOf)
                .toList();
    }

    private void assertNextRunIsIdle() throws Exception {
        shop.set("trace", "");
        scheduledRun();
        assertThat(shop.trace()).noneMatch(line -> line.startsWith("index ") || line.startsWith("purge "));
    }
}
