package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.PhpRun;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A changed catalog rule is applied once, and reprices only the products whose rule price differs. */
@Tag("slow")
final class CatalogRulesIT extends PhpScriptFixture {
    private static final String PRODUCT_RULES = "catalogrule_product";
    private static final String REFILL = "refill rule groups";
    private static final String LEFTOVER = "m2_catalogrule_product_price__temp0123abcd";

    @BeforeEach
    void addRules() throws Exception {
        shop.addStorefront();
        sql("""
                INSERT INTO m2_catalogrule_product_price
                  SELECT seq, day, 10, 1, customers FROM seq_1_to_4,
                    (SELECT '2029-12-31' AS day UNION SELECT '2030-01-01' UNION SELECT '2030-01-02') days,
                    (SELECT 0 AS customers UNION SELECT 1) customer_groups;
                CREATE TABLE IF NOT EXISTS m2_catalogrule_rule_cl LIKE m2_catalog_product_price_cl;
                UPDATE m2_mview_state SET mode = 'enabled' WHERE view_id = 'catalogrule_rule'""");
    }

    /**
     * The rule moves from product 2 to product 6, and the rule price of product 3 changes. The rule price of product 4
     * changes only tomorrow.
     */
    private void applyRules() throws Exception {
        sql("""
                UPDATE m2_catalogrule_product_price SET product_id = 6 WHERE product_id = 2;
                UPDATE m2_catalogrule_product_price SET rule_price = 11
                  WHERE product_id = 3 OR product_id = 4 AND rule_date = '2030-01-02'""");
    }

    @Test
    void ruleUpdateRepricesTheProductsWhoseRulePriceDiffers() throws Exception {
        shop.change(RULE, 4);
        PhpRun php = holdAt(RULE, PhpScript.UPDATE_VIEWS, "--views-only");
        applyRules();
        release(php);

        assertThat(indexed(PRICE)).containsExactlyInAnyOrder(2, 3, 6);
        assertThat(indexed(SEARCH)).containsExactlyInAnyOrder(2, 3, 6);
        assertThat(shop.trace()).filteredOn(line -> line.startsWith("purge ")).containsExactly("purge cat_p");
    }

    @Test
    void changedRulePricesAreFoundOnADatabaseWithoutMd5() throws Exception {
        shop.set("without-md5", "on");
        shop.change(RULE, 4);
        PhpRun php = holdAt(RULE, PhpScript.UPDATE_VIEWS);
        applyRules();
        release(php);

        assertThat(indexed(PRICE)).containsExactlyInAnyOrder(2, 3, 6);
    }

    @Test
    void databaseUpgradeThatRemovesMd5LosesNoRulePriceChange() throws Exception {
        shop.change(RULE, 4);
        shop.set("fault-" + RULE, "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS);
        applyRules();
        shop.set("without-md5", "on");

        scheduledRun();
        scheduledRun();

        assertThat(indexed(PRICE)).containsExactlyInAnyOrder(1, 2, 3, 4, 6);
    }

    @Test
    void ruleUpdateThatChangesNoPriceRepricesNothing() throws Exception {
        shop.change(RULE, 4);
        scheduledRun();

        assertThat(indexed(RULE)).containsExactly(4);
        assertThat(indexed(PRICE)).isEmpty();
    }

    @Test
    void productsChangedByAKilledRuleUpdateAreRepriced() throws Exception {
        shop.change(RULE, 4);
        shop.set("fault-" + RULE, "kill");
        run(KILLED, PhpScript.UPDATE_VIEWS, "--views-only");
        applyRules();
        scheduledRun();
        scheduledRun();

        assertThat(indexed(PRICE)).containsExactlyInAnyOrder(2, 3, 6);
    }

    @Test
    void ruleUpdateKilledUnderRelease050RepricesFormerAndCurrentProducts() throws Exception {
        sql("INSERT INTO m2_flag VALUES ('indexer_coordinator_former_rule_products', '{\"ids\":[1,9]}')");
        shop.change(RULE, 4);
        scheduledRun();

        assertThat(indexed(PRICE)).containsExactlyInAnyOrder(1, 2, 3, 4, 9);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rulesAppliedByCronRepriceNothingIfCronAlsoRebuiltThePrices(boolean rebuilt) throws Exception {
        scheduledRun();
        shop.change(RULE, 4);
        sql("""
                UPDATE m2_mview_state SET version_id = 1, updated = '2029-01-02' WHERE view_id = '%s';
                UPDATE m2_indexer_state SET updated = '%s' WHERE indexer_id = '%s'
                """.formatted(RULE, rebuilt ? "2029-01-03" : "2029-01-01", PRICE));

        assertThat(scheduledRun()).contains("1 late change recovered");
        assertThat(indexed(PRICE)).isEqualTo(rebuilt ? List.of() : List.of(1, 2, 3, 4));
    }

    @Test
    void ruleChangeThatMagentoSkipsRepricesNothing() throws Exception {
        shop.change(RULE, 4);
        shop.setStatus(RULE, "suspended");

        assertThat(scheduledRun()).contains(RULE + ": skipped by Magento");
        assertThat(indexed(PRICE)).isEmpty();
    }

    @Test
    void onlyTheRuleViewWaitsForItsRebuild() throws Exception {
        shop.change(RULE, 4);
        shop.change(PRICE, 7);
        shop.setStatus(RULE, "invalid");
        shop.setStatus(PRICE, "invalid");
        shop.setStatus(SEARCH, "invalid");

        assertThat(watchRun()).contains(RULE + ": 1 change pending, left to a full reindex");
        assertThat(indexed(PRICE)).containsExactly(7);

        run(0, PhpScript.REINDEX_INVALID, RULE, PRICE);
        scheduledRun();
        assertThat(indexed(RULE)).isEmpty();
        assertThat(indexed(PRICE)).containsExactly(7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rebuildOfTheRulesAloneRepricesTheChangedProducts(boolean killed) throws Exception {
        shop.change(RULE, 4);
        shop.setStatus(RULE, "invalid");
        PhpRun php = holdAt("rebuild-" + RULE, PhpScript.REINDEX_INVALID, RULE);
        applyRules();
        if (killed) {
            php.kill();
            shop.setStatus(RULE, "invalid");
            run(0, PhpScript.REINDEX_INVALID, RULE);
        } else {
            release(php);
        }
        scheduledRun();

        assertThat(indexed(PRICE)).containsExactlyInAnyOrder(2, 3, 6);
    }

    @ParameterizedTest
    @ValueSource(strings = {"open-transaction", "always-throw"})
    void rebuildThatFailsAfterTheRulesAreValidRepricesChangedProducts(String fault) throws Exception {
        shop.change(RULE, 4);
        shop.setStatus(RULE, "invalid");
        shop.set("fault-rebuilt-" + RULE, fault);
        PhpRun php = holdAt("rebuild-" + RULE, PhpScript.REINDEX_INVALID, RULE);
        applyRules();
        shop.set("release", "now");
        finish(1, php);
        scheduledRun();

        assertThat(indexed(PRICE)).containsExactlyInAnyOrder(2, 3, 6);
    }

    @Test
    void tooManyRulePricesInvalidateThePriceIndex() throws Exception {
        sql("INSERT INTO m2_catalogrule_product_price SELECT seq, '2030-01-01', 1, 1, 0 FROM seq_5_to_500001");
        shop.change(RULE, 4);

        assertThat(scheduledRun()).contains(PRICE + ": invalidated", SEARCH + ": invalidated");
        assertThat(shop.database().query("SELECT indexer_id FROM m2_indexer_state WHERE status = 'invalid'"))
                .containsExactlyInAnyOrder(PRICE, SEARCH);
        assertThat(indexed(PRICE)).isEmpty();
    }

    @Test
    void ruleGroupsAreRefilledOnceByTheNextScheduledRun() throws Exception {
        shop.change(PRODUCT_RULES, 1);
        shop.change(PRODUCT_RULES, 2);
        watchRun();
        assertThat(indexed(PRODUCT_RULES)).containsExactly(1, 2);
        assertThat(shop.trace()).doesNotContain(REFILL);

        scheduledRun();
        scheduledRun();
        assertThat(shop.trace()).containsOnlyOnce(REFILL);
    }

    @ParameterizedTest
    @CsvSource({"kill, 137", "deadlock, 0", "error, 1"})
    void failedRefillOfRuleGroupsIsRetriedByTheNextRun(String fault, int exitCode) throws Exception {
        shop.change(PRODUCT_RULES, 1);
        shop.set("fault-rule-groups", fault);
        run(exitCode, PhpScript.UPDATE_VIEWS);
        scheduledRun();

        assertThat(shop.trace()).containsOnlyOnce(REFILL);
    }

    @Test
    void tablesOfAStoppedRebuildAreDroppedOnceNoRebuildCanUseThem() throws Exception {
        sql("CREATE TABLE %s (id INT); CREATE TABLE m2_catalogrule_product__temp_backup (id INT)".formatted(LEFTOVER));
        for (String status : List.of("working", "invalid")) {
            shop.setStatus(RULE, status);
            assertThat(scheduledRun()).doesNotContain("dropped");
        }
        shop.setStatus(RULE, "valid");
        sql("UPDATE m2_mview_state SET mode = 'disabled' WHERE view_id = 'catalogrule_rule'");
        assertThat(scheduledRun()).as("a save may be using it").doesNotContain("dropped");

        sql("UPDATE m2_mview_state SET mode = 'enabled' WHERE view_id = 'catalogrule_rule'");
        assertThat(scheduledRun()).contains("dropped the leftover table " + LEFTOVER);
        assertThat(shop.database().query("SHOW TABLES LIKE '%temp%'"))
                .containsExactly("m2_catalogrule_product__temp_backup");
    }
}
