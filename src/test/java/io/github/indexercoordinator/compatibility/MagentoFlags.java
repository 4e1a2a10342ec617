package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.compatibility.MagentoScripts.KILLED;
import static io.github.indexercoordinator.compatibility.MagentoScripts.PRICE;
import static io.github.indexercoordinator.compatibility.MagentoScripts.STOCK;
import static java.nio.file.StandardOpenOption.CREATE_NEW;

import io.github.indexercoordinator.testing.PhpShop;
import io.github.indexercoordinator.testing.Site;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Records the unfinished work that a release's PHP scripts leave in Magento's {@code flag} table. */
final class MagentoFlags {
    private MagentoFlags() {}

    static void record(Release release) throws Exception {
        try (Site site = new Site("fixtures");
                URLClassLoader classes = release.openClasses()) {
            PhpShop killed = PhpShop.open("flags", newFolder(site));
            killRebuildAndUpdate(new MagentoScripts(classes, killed));
            writeFlags(killed, release.fixture("magento-flags.sql"));

            PhpShop overlapped = PhpShop.open("flags", newFolder(site));
            leaveRepairPending(new MagentoScripts(classes, overlapped));
            writeFlags(overlapped, release.fixture("magento-repair.sql"));

            for (MagentoScenario scenario : MagentoScenario.values()) {
                PhpShop shop = scenario.openShop(newFolder(site));
                ShopRecording recording = new ShopRecording(shop);
                scenario.play(new MagentoScripts(classes, shop));
                Files.writeString(release.fixture(scenario.fixtureName() + ".sql"), recording.dump(), CREATE_NEW);
            }
        }
    }

    private static Path newFolder(Site site) throws Exception {
        return Files.createTempDirectory(site.folder(), "shop");
    }

    private static void writeFlags(PhpShop shop, Path fixture) throws Exception {
        List<String> rows = shop.database().query("""
                SELECT CONCAT('INSERT INTO m2_flag VALUES (', QUOTE(flag_code), ', ', QUOTE(flag_data), ');')
                FROM m2_flag ORDER BY flag_code""");
        // The database client doubles each backslash.
        Files.write(fixture, rows.stream().map(row -> row.replace("\\\\", "\\")).toList(), CREATE_NEW);
    }

    private static void leaveRepairPending(MagentoScripts php) throws Exception {
        php.shop().setStatus(STOCK, "working");
        php.shop().setStatus(PRICE, "invalid");
        php.run(0, "REINDEX_INVALID", PRICE);
    }

    private static void killRebuildAndUpdate(MagentoScripts php) throws Exception {
        PhpShop shop = php.shop();
        shop.set("schedule-first", "* * * * *");
        shop.set("time", "3660");
        php.run(0, "EXTENSION_JOBS");
        php.updateViews();

        shop.setStatus(PRICE, "invalid");
        shop.set("fault-purge", "kill");
        php.run(KILLED, "REINDEX_INVALID", PRICE);

        shop.change(PRICE, 1);
        shop.change("grid_view", 2);
        shop.set("fault-after-grid_view", "kill");
        php.run(KILLED, "UPDATE_VIEWS");
    }
}
