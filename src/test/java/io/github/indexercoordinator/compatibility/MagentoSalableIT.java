package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.PhpShop;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The PHP of 1.0.0, which does not notice that a product is salable again, takes turns with the current PHP. */
@Tag("slow")
final class MagentoSalableIT {
    private static final String SEARCH = "catalogsearch_fulltext";
    private static final int STOCK = 2;
    private static final int WEBSITE = 2;
    private static final int PRODUCT = 7;
    private static final int SOURCE_ITEM = 507;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before each test
    private URLClassLoader release;

    @SuppressWarnings("NullAway.Init") // set before each test
    private PhpShop shop;

    @BeforeEach
    void openShop(@TempDir Path root) throws Exception {
        shop = PhpShop.open("mixed_salable", root);
        shop.addAvailability();
        release = Release.V1_0.openClasses();
    }

    @Test
    void upgradeReturnsAProductThatTheReleaseHasHidden() throws Exception {
        runRelease();
        reserveAndShip();
        runRelease();
        shop.setSalable(STOCK, PRODUCT, true);
        runRelease();
        assertThat(shop.indexRows(WEBSITE, PRODUCT)).isEmpty();

        runCurrent();

        assertThat(shop.indexRows(WEBSITE, PRODUCT)).containsExactly("document", "price");
    }

    @Test
    void recordOfUnsalableProductsSurvivesRunsOfTheRelease() throws Exception {
        runCurrent();
        reserveAndShip();
        runCurrent();
        List<String> record = record();
        assertThat(record).hasSizeGreaterThan(1);

        shop.setSalable(STOCK, PRODUCT, true);
        shop.change(SEARCH, PRODUCT + 1);
        runRelease();
        assertThat(shop.trace()).contains("index " + SEARCH + " " + (PRODUCT + 1));
        assertThat(record()).isEqualTo(record);
        assertThat(shop.indexRows(WEBSITE, PRODUCT)).isEmpty();

        runCurrent();

        assertThat(shop.indexRows(WEBSITE, PRODUCT)).containsExactly("document", "price");
    }

    private void reserveAndShip() throws Exception {
        shop.setSalable(STOCK, PRODUCT, false);
        shop.change("inventory", SOURCE_ITEM);
    }

    private List<String> record() throws Exception {
        return shop.database()
                .ask("SELECT flag_data FROM m2_flag WHERE flag_code LIKE '%unsalable%' ORDER BY flag_code");
    }

    private void runRelease() throws Exception {
        new MagentoFlags(release, shop).run(0, "UPDATE_VIEWS");
    }

    private void runCurrent() throws Exception {
        new MagentoFlags(getClass().getClassLoader(), shop).run(0, "UPDATE_VIEWS");
    }
}
