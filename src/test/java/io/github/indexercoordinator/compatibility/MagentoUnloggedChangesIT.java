package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.compatibility.MagentoScenario.DUE_RULE_GROUPS;
import static io.github.indexercoordinator.compatibility.MagentoScenario.KILLED_RULE_REBUILD;
import static io.github.indexercoordinator.compatibility.MagentoScenario.KILLED_RULE_UPDATE;
import static io.github.indexercoordinator.compatibility.MagentoScenario.OPEN_IMPORT;
import static io.github.indexercoordinator.compatibility.MagentoScenario.SKIPPED_REPAIRS;
import static io.github.indexercoordinator.compatibility.MagentoScenario.SKIPPED_STOCK_RULES;
import static io.github.indexercoordinator.compatibility.MagentoScenario.SOLD_OUT_PRODUCT;
import static io.github.indexercoordinator.compatibility.MagentoScenario.TOO_MANY_UNCONFIRMED_PRODUCTS;
import static io.github.indexercoordinator.compatibility.MagentoScenario.UNCONFIRMED_PRODUCT;
import static io.github.indexercoordinator.compatibility.MagentoScenario.UNSALABLE_PRODUCT;
import static io.github.indexercoordinator.compatibility.MagentoScripts.PRICE;
import static io.github.indexercoordinator.compatibility.MagentoScripts.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** What one version has recorded about changes that fire no trigger is used after an upgrade or a rollback. */
@Tag("slow")
final class MagentoUnloggedChangesIT {
    private static final int SECOND_STOCK = 2;
    private static final int WEBSITE = 2;
    private static final int PRODUCT = 7;

    /** 1.0.0 has removed the product from the indexes, and has not noticed that it became salable again. */
    @Test
    void upgradeRestoresASalableProductThatAnEarlierReleaseLeftHidden(@TempDir Path root) throws Exception {
        MagentoScripts php = Handover.upgrade(
                Release.V1_0.fixture("magento-hidden-product.sql"), MagentoShop.AVAILABILITY.open(root));
        assertThat(php.shop().indexRows(WEBSITE, PRODUCT)).isEmpty();

        php.updateViews();

        assertThat(php.shop().indexRows(WEBSITE, PRODUCT)).containsExactly("document", "price");
    }

    @ParameterizedTest
    @Handover.Of(UNSALABLE_PRODUCT)
    void recordOfUnsalableProductsIsKeptAndRestoresThem(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        List<String> record = unsalable(php);
        assertThat(record).hasSizeGreaterThan(1);

        php.updateViews();

        assertThat(unsalable(php)).isEqualTo(record);
        assertRestoresProduct(php);
    }

    @ParameterizedTest
    @Handover.Of(UNCONFIRMED_PRODUCT)
    void recordWithUnconfirmedProductsRestoresTheUnsalableOnes(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        assertThat(unsalable(php)).anyMatch(row -> row.contains("unconfirmed"));

        assertRestoresProduct(php);
    }

    @ParameterizedTest
    @Handover.Of(TOO_MANY_UNCONFIRMED_PRODUCTS)
    void productThatIsReleasedAfterAnOverflowRegainsItsRules(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        assertThat(php.flags()).contains("unconfirmed_overflow_1");
        php.shop().database().execute("""
                DELETE FROM m2_unavailable WHERE product_id > 5500;
                DELETE FROM m2_inventory_reservation WHERE sku > 5500""");
        php.shop().set("trace", "");

        php.updateViews();
        php.updateViews();

        assertThat(php.shop().trace()).contains("index catalogrule_product 5501", "index catalogrule_product 6100");
    }

    @ParameterizedTest
    @Handover.Of({SKIPPED_REPAIRS, SKIPPED_STOCK_RULES})
    void skippedRepairIsCompleted(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        assertThat(php.flags()).anyMatch(flag -> flag.startsWith("skipped_"));

        assertThat(php.updateViews()).contains(": completed");
        assertThat(php.flags()).noneMatch(flag -> flag.startsWith("skipped_"));
    }

    @ParameterizedTest
    @Handover.Of(SOLD_OUT_PRODUCT)
    void onlyTheRestockedProductIsRepriced(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        php.shop().set("trace", "");
        php.shop().database().execute("UPDATE m2_cataloginventory_stock_status SET source_status = 1");
        php.shop().change(STOCK, PRODUCT);
        php.shop().change(STOCK, PRODUCT + 1);

        php.updateViews();

        assertThat(repriced(php)).containsExactly(PRODUCT);
    }

    @ParameterizedTest
    @Handover.Of(OPEN_IMPORT)
    void importIsIndexedOnceItHasFinished(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        php.shop().database().execute("UPDATE m2_importexport_importdata SET is_processed = 1");

        php.updateViews();

        assertThat(repriced(php)).containsExactlyInAnyOrder(1, 100);
    }

    /** Only the record shows that product 2 had a rule price. That of 0.5.0 lacks the checksums. */
    @ParameterizedTest
    @Handover.Of({KILLED_RULE_UPDATE, KILLED_RULE_REBUILD})
    void productsThatAKilledRunOfTheRulesHasChangedAreRepriced(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        php.shop().database().execute("""
        UPDATE m2_catalogrule_product_price SET product_id = 6 WHERE product_id = 2;
        UPDATE m2_catalogrule_product_price SET rule_price = 11 WHERE product_id = 3""");
        php.resetKilledRebuild();

        php.rebuild(0);
        php.updateViews();
        php.updateViews();

        assertThat(repriced(php)).contains(2, 3, 6);
        assertThat(php.flags()).noneMatch(flag -> flag.endsWith("_rule_products"));
    }

    @ParameterizedTest
    @Handover.Of(DUE_RULE_GROUPS)
    void ruleGroupsAreRefilledOnce(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);

        php.updateViews();
        php.updateViews();

        assertThat(php.shop().trace()).containsOnlyOnce("refill rule groups");
    }

    private static void assertRestoresProduct(MagentoScripts php) throws Exception {
        assertThat(php.shop().indexRows(WEBSITE, PRODUCT)).isEmpty();
        php.shop().setSalable(SECOND_STOCK, PRODUCT, true);
        php.updateViews();
        assertThat(php.shop().indexRows(WEBSITE, PRODUCT)).containsExactly("document", "price");
    }

    private static List<String> unsalable(MagentoScripts php) throws Exception {
        return php.shop()
                .database()
                .query("SELECT flag_data FROM m2_flag WHERE flag_code LIKE '%unsalable%' ORDER BY flag_code");
    }

    private static List<Integer> repriced(MagentoScripts php) throws Exception {
        String start = "index " + PRICE + " ";
        return php.shop().trace().stream()
                .filter(line -> line.startsWith(start))
                .map(line -> Integer.valueOf(line.substring(start.length())))
                .toList();
    }
}
