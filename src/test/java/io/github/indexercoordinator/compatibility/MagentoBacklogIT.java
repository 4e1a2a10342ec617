package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.PhpShop;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A run of one version is killed in the middle of a backlog, and the other version finishes it. */
@Tag("slow")
final class MagentoBacklogIT {
    private static final String PRICE = "catalog_product_price";

    @ParameterizedTest
    @CsvSource({
        "true, catalog_product_price",
        "true, after-catalog_product_price",
        "true, after-catalogsearch_fulltext",
        "true, purge",
        "false, after-catalog_product_price"
    })
    void noChangeIsLost(boolean downgrade, String point, @TempDir Path root) throws Exception {
        URL[] jar = {Release.V0_5.jar().toUri().toURL()};
        PhpShop shop = PhpShop.open("mixed_backlog", root);
        shop.set("walker", "standard");
        shop.addStorefront();
        shop.database().tell("INSERT INTO m2_%s_cl (entity_id) SELECT seq FROM seq_1_to_800".formatted(PRICE));
        shop.set("fault-" + point, "kill");

        try (URLClassLoader classes = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            MagentoFlags released = new MagentoFlags(classes, shop);
            MagentoFlags current = new MagentoFlags(getClass().getClassLoader(), shop);
            (downgrade ? current : released).run(137, "UPDATE_VIEWS");
            (downgrade ? released : current).run(0, "UPDATE_VIEWS");
        }

        for (String line : List.of("index " + PRICE + " ", "index catalogsearch_fulltext ", "purge cat_p_")) {
            assertThat(shop.trace())
                    .containsAll(IntStream.rangeClosed(1, 800)
                            .mapToObj(id -> line + id)
                            .toList());
        }
    }
}
