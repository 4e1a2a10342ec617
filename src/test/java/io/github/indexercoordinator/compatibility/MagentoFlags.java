package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.PhpRun;
import io.github.indexercoordinator.testing.PhpShop;
import io.github.indexercoordinator.testing.Site;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/**
 * Runs a release's PHP scripts, and records as fixtures the unfinished work that they leave in Magento's {@code flag}
 * table.
 */
record MagentoFlags(ClassLoader release, PhpShop shop) {
    private static final String PRICE = "catalog_product_price";
    private static final int KILLED = 137;

    static void record(Release release) throws Exception {
        try (Site site = new Site("fixtures");
                URLClassLoader classes = release.openClasses()) {
            MagentoFlags killed = new MagentoFlags(classes, PhpShop.open("flags", site.folder()));
            killed.play();
            killed.writeTo(release.fixture("magento-flags.sql"));
            if (release.repairsOverlaps()) {
                Path root = Files.createDirectory(site.folder().resolve("repair"));
                MagentoFlags overlapped = new MagentoFlags(classes, PhpShop.open("repair_flags", root));
                overlapped.leaveRepairPending();
                overlapped.writeTo(release.fixture("magento-repair.sql"));
            }
        }
    }

    private void writeTo(Path fixture) throws Exception {
        List<String> rows = shop.database().query("""
                SELECT CONCAT('INSERT INTO m2_flag VALUES (', QUOTE(flag_code), ', ', QUOTE(flag_data), ');')
                FROM m2_flag ORDER BY flag_code""");
        // The database client doubles each backslash.
        Files.write(fixture, rows.stream().map(row -> row.replace("\\\\", "\\")).toList());
    }

    private void leaveRepairPending() throws Exception {
        shop.setStatus("cataloginventory_stock", "working");
        shop.setStatus(PRICE, "invalid");
        run(0, "REINDEX_INVALID", PRICE);
    }

    private void play() throws Exception {
        shop.set("schedule-first", "* * * * *");
        shop.set("time", "3660");
        run(0, "EXTENSION_JOBS");
        run(0, "UPDATE_VIEWS");

        shop.setStatus(PRICE, "invalid");
        shop.set("fault-purge", "kill");
        run(KILLED, "REINDEX_INVALID", PRICE);

        shop.change(PRICE, 1);
        shop.change("grid_view", 2);
        shop.set("fault-after-grid_view", "kill");
        run(KILLED, "UPDATE_VIEWS");
    }

    void run(int exitCode, String script, String... arguments) throws Exception {
        PhpRun php = new PhpRun(command(script, arguments), shop.root());
        assertThat(php.exitCode()).as(php.output()).isEqualTo(exitCode);
    }

    List<String> command(String script, String... arguments) throws Exception {
        Class<?> scripts = release.loadClass("io.github.indexercoordinator.magento.plan.PhpScript");
        Field constant = scripts.getField(script);
        Method command = scripts.getDeclaredMethod("command", List.class, Collection.class);
        constant.setAccessible(true);
        command.setAccessible(true);
        List<?> words = (List<?>) command.invoke(constant.get(null), List.of("php"), List.of(arguments));
        return words.stream().map(Object::toString).toList();
    }
}
