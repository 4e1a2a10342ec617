package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.PhpShop;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Alternates the PHP scripts of earlier releases with the current ones. 1.0.0 does not notice that a product is salable
 * again. 1.1.0 does, but does not restore the product's catalog rules.
 */
@Tag("slow")
final class MagentoSalableIT {
    private static final String SEARCH = "catalogsearch_fulltext";
    private static final String PRODUCT_RULES = "catalogrule_product";
    private static final int STOCK = 2;
    private static final int WEBSITE = 2;
    private static final int PRODUCT = 7;
    private static final int SOURCE_ITEM = 507;

    @SuppressWarnings("NullAway.Init") // set before each test
    private PhpShop shop;

    @BeforeEach
    void openShop(@TempDir Path root) throws Exception {
        shop = PhpShop.open("mixed_salable", root);
        shop.addAvailability();
    }

    @Test
    void upgradeRestoresASalableProductThatAnEarlierReleaseLeftHidden() throws Exception {
        runRelease(Release.V1_0);
        reserveAndShip();
        runRelease(Release.V1_0);
        shop.setSalable(STOCK, PRODUCT, true);
        runRelease(Release.V1_0);
        assertThat(shop.indexRows(WEBSITE, PRODUCT)).isEmpty();

        runCurrent();

        assertThat(shop.indexRows(WEBSITE, PRODUCT)).containsExactly("document", "price");
    }

    @Test
    void recordOfUnsalableProductsSurvivesRunsOfAnEarlierRelease() throws Exception {
        runCurrent();
        reserveAndShip();
        runCurrent();
        List<String> record = record();
        assertThat(record).hasSizeGreaterThan(1);

        shop.setSalable(STOCK, PRODUCT, true);
        shop.change(SEARCH, PRODUCT + 1);
        runRelease(Release.V1_0);
        assertThat(shop.trace()).contains("index " + SEARCH + " " + (PRODUCT + 1));
        assertThat(record()).isEqualTo(record);
        assertThat(shop.indexRows(WEBSITE, PRODUCT)).isEmpty();

        runCurrent();

        assertThat(shop.indexRows(WEBSITE, PRODUCT)).containsExactly("document", "price");
    }

    @Test
    void upgradeKeepsTheRecordOfUnsalableProductsAndRestoresThem() throws Exception {
        runRelease(Release.V1_1);
        reserveAndShip();
        runRelease(Release.V1_1);
        runRelease(Release.V1_1);
        List<String> record = record();
        assertThat(record).hasSizeGreaterThan(1);

        runCurrent();
        assertThat(record()).isEqualTo(record);
        assertThat(shop.indexRows(WEBSITE, PRODUCT)).isEmpty();

        shop.setSalable(STOCK, PRODUCT, true);
        runCurrent();

        assertThat(shop.indexRows(WEBSITE, PRODUCT)).containsExactly("document", "price");
    }

    @Test
    void earlierReleaseRestoresAProductThatTheCurrentVersionRecordedAsUnsalable() throws Exception {
        addRuleOnTheStock();
        runCurrent();
        reserveAndShip();
        shop.database().execute("INSERT INTO m2_inventory_reservation VALUES (2, 'sku-8', -5)");
        shop.database().execute("INSERT INTO m2_unavailable VALUES (2, 8)");
        shop.change(PRODUCT_RULES, 8);
        runCurrent();
        assertThat(record()).anyMatch(row -> row.contains("unconfirmed"));
        assertThat(shop.indexRows(WEBSITE, PRODUCT)).isEmpty();

        shop.setSalable(STOCK, PRODUCT, true);
        runRelease(Release.V1_1);

        assertThat(shop.indexRows(WEBSITE, PRODUCT)).containsExactly("document", "price");
    }

    @Test
    void skippedStockRuleRepairSurvivesARollbackAndIsCompletedAfterAnUpgrade() throws Exception {
        addRuleOnTheStock();
        runCurrent();
        shop.change(PRODUCT_RULES, PRODUCT);
        shop.database().execute("RENAME TABLE m2_inventory_reservation TO moved");
        new MagentoFlags(getClass().getClassLoader(), shop).run(1, "UPDATE_VIEWS", "--views-only");
        shop.database().execute("RENAME TABLE moved TO m2_inventory_reservation");

        runRelease(Release.V1_1);
        assertThat(skippedRepairs()).containsExactly("indexer_coordinator_skipped_stock_rules");

        runCurrent();
        assertThat(skippedRepairs()).isEmpty();
    }

    private void addRuleOnTheStock() throws Exception {
        shop.database().execute("""
                INSERT INTO m2_catalogrule VALUES (1, '{"attribute":"quantity_and_stock_status"}', NULL)""");
    }

    private List<String> skippedRepairs() throws Exception {
        return shop.database()
                .query("SELECT flag_code FROM m2_flag WHERE flag_code LIKE '%skipped%' AND flag_data LIKE '%error%'");
    }

    private void reserveAndShip() throws Exception {
        shop.setSalable(STOCK, PRODUCT, false);
        shop.change("inventory", SOURCE_ITEM);
    }

    private List<String> record() throws Exception {
        return shop.database()
                .query("SELECT flag_data FROM m2_flag WHERE flag_code LIKE '%unsalable%' ORDER BY flag_code");
    }

    private void runRelease(Release release) throws Exception {
        try (URLClassLoader classes = release.openClasses()) {
            new MagentoFlags(classes, shop).run(0, "UPDATE_VIEWS");
        }
    }

    private void runCurrent() throws Exception {
        new MagentoFlags(getClass().getClassLoader(), shop).run(0, "UPDATE_VIEWS");
    }
}
