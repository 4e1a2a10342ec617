package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.compatibility.MagentoScripts.KILLED;
import static io.github.indexercoordinator.compatibility.MagentoScripts.PRICE;
import static io.github.indexercoordinator.compatibility.MagentoScripts.PRODUCT_RULES;
import static io.github.indexercoordinator.compatibility.MagentoScripts.RULE;
import static io.github.indexercoordinator.compatibility.MagentoScripts.SEARCH;
import static io.github.indexercoordinator.compatibility.MagentoScripts.STOCK;
import static io.github.indexercoordinator.compatibility.MagentoScripts.UNFINISHED;
import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.PhpRun;
import io.github.indexercoordinator.testing.PhpShop;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Work that the PHP scripts of one version leave unfinished, and that those of another version must complete. The type is public because the proxy of {@link Handover.Of} is in a different module. */
public enum MagentoScenario {
    KILLED_IN_PRICES(MagentoShop.BACKLOG, (php, shop) -> killPass(php, PRICE)),
    KILLED_AFTER_PRICES(MagentoShop.BACKLOG, (php, shop) -> killPass(php, "after-" + PRICE)),
    KILLED_AFTER_SEARCH(MagentoShop.BACKLOG, (php, shop) -> killPass(php, "after-" + SEARCH)),
    KILLED_IN_PURGE(MagentoShop.BACKLOG, (php, shop) -> killPass(php, "purge")),
    AFTER_ONE_PASS(MagentoShop.BACKLOG, (php, shop) -> php.runPasses(1, UNFINISHED)),
    AFTER_TWO_PASSES(MagentoShop.BACKLOG, (php, shop) -> php.runPasses(2, UNFINISHED)),
    AFTER_A_RECOVERY_PASS(MagentoShop.BACKLOG, (php, shop) -> {
        killPass(php, "after-" + PRICE);
        php.runPasses(1, UNFINISHED);
    }),
    FAILED_PRICES(MagentoShop.BACKLOG, (php, shop) -> failPasses(php, PRICE, 1)),
    FAILED_SEARCH(MagentoShop.BACKLOG, (php, shop) -> failPasses(php, SEARCH, 3)),
    FAILED_PURGE(MagentoShop.BACKLOG, (php, shop) -> failPasses(php, "purge", 1)),
    FAILED_INVENTORY(MagentoShop.BACKLOG, (php, shop) -> {
        shop.change("inventory", 502);
        shop.set("fault-inventory", "always-throw");
        php.updateViews();
        shop.set("fault-inventory", "");
    }),
    DEATH_IN_A_VIEW(MagentoShop.BACKLOG, (php, shop) -> {
        shop.set("fault-" + PRICE, "always-memory");
        assertThat(PhpRun.survivingDeaths(php.command("UPDATE_VIEWS"), shop.root())
                        .exitCode())
                .isOne();
        shop.set("fault-" + PRICE, "");
    }),
    SEARCH_CATCH_UP(MagentoShop.BACKLOG, (php, shop) -> {
        shop.set("fault-before-" + SEARCH, "always-throw");
        php.updateViews();
        shop.set("fault-before-" + SEARCH, "");
        php.runPasses(2, UNFINISHED);
    }),
    PURGES_HELD_FOR_ONE_PASS(MagentoShop.BACKLOG, (php, shop) -> holdPurges(php, 1)),
    PURGES_HELD_FOR_FOUR_PASSES(MagentoShop.BACKLOG, (php, shop) -> holdPurges(php, 4)),
    SEARCH_OUTAGE(MagentoShop.CACHED_PAGES, (php, shop) -> {
        shop.set("search", "down");
        php.updateViews();
    }),
    REBUILD_IN_A_SEARCH_OUTAGE(MagentoShop.CACHED_PAGES, (php, shop) -> {
        SEARCH_OUTAGE.play(php);
        rebuildGrid(php);
    }),
    REJECTED_DOCUMENT(MagentoShop.STOREFRONT, (php, shop) -> {
        shop.set("search", "400 mapper_parsing_exception");
        shop.setStatus(SEARCH, "invalid");
        php.rebuild(0);
    }),
    LOCKED_VIEW(MagentoShop.STOREFRONT, (php, shop) -> updateWhilePricesAreLocked(php)),
    WAITING_EXTENSION(MagentoShop.EXTENSION, (php, shop) -> {
        killRebuild(php, PRICE);
        shop.change(PRICE, 7);
        shop.change("feed_view", 7);
        php.updateViews();
    }),
    KILLED_REBUILD(MagentoShop.STOREFRONT, (php, shop) -> killRebuild(php, PRICE)),
    DEFERRED_REBUILD(MagentoShop.STOREFRONT, (php, shop) -> {
        shop.setStatus(PRICE, "invalid");
        shop.setStatus(SEARCH, "invalid");
        shop.set("invalidated-" + PRICE, "during each rebuild");
        php.rebuild(0);
    }),
    OVERLAP_WITH_A_SOURCE(MagentoShop.STOREFRONT, (php, shop) -> {
        shop.setStatus(STOCK, "working");
        shop.setStatus(PRICE, "invalid");
        php.rebuild(0);
    }),
    OVERLAP_WITH_A_DEPENDENT(MagentoShop.STOREFRONT, (php, shop) -> {
        shop.setStatus(SEARCH, "working");
        shop.setStatus(PRICE, "invalid");
        assertThat(php.rebuildsUntilQuiet()).containsExactly(PRICE);
    }),
    DUE_REPAIR(MagentoShop.STOREFRONT, (php, shop) -> {
        OVERLAP_WITH_A_SOURCE.play(php);
        shop.setStatus(STOCK, "valid");
        php.updateViews();
    }),
    DUE_REPAIR_OF_A_SUSPENDED_INDEX(MagentoShop.STOREFRONT, (php, shop) -> {
        OVERLAP_WITH_A_SOURCE.play(php);
        shop.setStatus(STOCK, "valid");
        shop.setStatus(PRICE, "suspended");
        php.updateViews();
    }),
    KILLED_REPAIR(MagentoShop.STOREFRONT, (php, shop) -> killRepair(php, "rebuild-" + PRICE)),
    KILLED_PURGE_OF_A_REPAIR(MagentoShop.STOREFRONT, (php, shop) -> killRepair(php, "purge")),
    ENDED_COLLISION(MagentoShop.STOREFRONT, (php, shop) -> {
        shop.set("shared-rules", "on");
        overlapOnce(php, RULE, PRODUCT_RULES);
    }),
    /** The foreign rebuild ends only after the repair. */
    UNENDED_COLLISION(MagentoShop.STOREFRONT, (php, shop) -> {
        shop.set("shared-rules", "on");
        shop.setStatus(PRODUCT_RULES, "working");
        shop.setStatus(RULE, "invalid");
        assertThat(php.rebuildsUntilQuiet()).startsWith(RULE);
        assertThat(shop.reindexManually(PRODUCT_RULES).exitCode()).isZero();
    }),
    UNREPAIRED_INDEX(MagentoShop.STOREFRONT, (php, shop) -> {
        shop.reindexDuringEachRebuild(STOCK);
        shop.setStatus(SEARCH, "invalid");
        assertThat(php.rebuildsUntilQuiet()).containsExactly(SEARCH, SEARCH);
        shop.reindexDuringEachRebuild();
    }),
    BACKLOG_LIMIT(MagentoShop.STOREFRONT, (php, shop) -> {
        shop.change(PRICE, 1);
        php.updateViews(PRICE + "=1");
    }),
    KILLED_RULE_UPDATE(MagentoShop.RULES, (php, shop) -> {
        shop.change(RULE, 4);
        killPass(php, RULE);
    }),
    KILLED_RULE_REBUILD(MagentoShop.RULES, (php, shop) -> killRebuild(php, RULE)),
    DUE_RULE_GROUPS(MagentoShop.RULES, (php, shop) -> {
        shop.change(PRODUCT_RULES, 1);
        php.updateViews("--views-only");
    }),
    OPEN_IMPORT(MagentoShop.IMPORTS, (php, shop) -> {
        php.updateViews();
        shop.database().execute("""
        INSERT INTO m2_importexport_importdata VALUES
          (NULL, 'catalog_product', '[{"sku": "sku-100", "custom_options": null}]', 0, FROM_UNIXTIME(1900000000))""");
        php.updateViews();
    }),
    SOLD_OUT_PRODUCT(MagentoShop.STOREFRONT, (php, shop) -> {
        Files.createDirectories(shop.root().resolve("var/cataloginventory/options"));
        shop.set("cataloginventory/options/show_out_of_stock", "1");
        shop.database().execute("UPDATE m2_cataloginventory_stock_status SET source_status = 0 WHERE product_id = 7");
        shop.change(STOCK, 7);
        php.updateViews();
    }),
    UNSALABLE_PRODUCT(MagentoShop.AVAILABILITY, (php, shop) -> {
        php.updateViews();
        reserveAndShip(shop);
        php.updateViews();
        php.updateViews();
    }),
    UNCONFIRMED_PRODUCT(MagentoShop.AVAILABILITY, (php, shop) -> {
        addRuleOnTheStock(shop);
        php.updateViews();
        reserveAndShip(shop);
        shop.database().execute("INSERT INTO m2_inventory_reservation VALUES (2, 'sku-8', -5)");
        shop.database().execute("INSERT INTO m2_unavailable VALUES (2, 8)");
        shop.change(PRODUCT_RULES, 8);
        php.updateViews();
    }),
    TOO_MANY_UNCONFIRMED_PRODUCTS(MagentoShop.AVAILABILITY, (php, shop) -> {
        addRuleOnTheStock(shop);
        php.updateViews();
        shop.reserveUnnoticed();
        php.updateViews("--views-only");
        php.updateViews();
    }),
    SKIPPED_REPAIRS(MagentoShop.STOREFRONT, (php, shop) -> {
        shop.set("fault-caller", "always-throw");
        for (String method : List.of("SalableAgain::watch", "ViewRepairs::repairDeleted")) {
            shop.set("faulty-caller", method);
            shop.change(PRICE, 7);
            php.run(1, "UPDATE_VIEWS", "--views-only");
        }
        shop.set("faulty-caller", "");
    }),
    SKIPPED_STOCK_RULES(MagentoShop.AVAILABILITY, (php, shop) -> {
        addRuleOnTheStock(shop);
        php.updateViews();
        shop.change(PRODUCT_RULES, 7);
        shop.database().execute("RENAME TABLE m2_inventory_reservation TO moved");
        php.run(1, "UPDATE_VIEWS", "--views-only");
        shop.database().execute("RENAME TABLE moved TO m2_inventory_reservation");
    });

    private interface Steps {
        void play(MagentoScripts php, PhpShop shop) throws Exception;
    }

    private final MagentoShop start;

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas capture nothing.
    private final Steps steps;

    MagentoScenario(MagentoShop start, Steps steps) {
        this.start = start;
        this.steps = steps;
    }

    PhpShop openShop(Path root) throws Exception {
        return start.open(root);
    }

    void play(MagentoScripts php) throws Exception {
        steps.play(php, php.shop());
    }

    /** The file name of its recordings, without the extension. */
    String fixtureName() {
        return "magento-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static void killPass(MagentoScripts php, String point) throws Exception {
        php.shop().set("fault-" + point, "kill");
        php.runPasses(1, KILLED);
    }

    private static void failPasses(MagentoScripts php, String point, int passes) throws Exception {
        php.shop().set("fault-" + point, "always-throw");
        assertThat(new PhpRun(php.command("UPDATE_VIEWS"), php.shop().root(), passes).output())
                .containsAnyOf(point + ": error", "cannot complete the pending purges");
        php.shop().set("fault-" + point, "");
    }

    private static void holdPurges(MagentoScripts php, int passes) throws Exception {
        php.shop().set("search", "down");
        rebuildGrid(php);
        assertThat(new PhpRun(php.command("UPDATE_VIEWS"), php.shop().root(), passes).output())
                .contains("purges are held");
        assertThat(php.shop().trace()).doesNotContain("PURGE");
        php.shop().set("search", "");
    }

    private static void rebuildGrid(MagentoScripts php) throws Exception {
        php.shop().setStatus("customer_grid", "invalid");
        php.run(0, "REINDEX_INVALID", "customer_grid");
    }

    private static void updateWhilePricesAreLocked(MagentoScripts php) throws Exception {
        php.shop().set("application-lock", "on");
        php.shop().change(PRICE, 1);
        Vertx vertx = Vertx.vertx();
        try (MysqlProbe holder = new MysqlProbe(vertx, php.shop().database().uri())) {
            holder.query("SELECT GET_LOCK(CONCAT(DATABASE(), '|MVIEW" + PRICE + "'), 0)");
            php.updateViews();
            holder.query("SELECT RELEASE_ALL_LOCKS()");
        } finally {
            answer(vertx.close());
        }
    }

    private static void killRebuild(MagentoScripts php, String index) throws Exception {
        php.shop().setStatus(index, "invalid");
        php.shop().set("fault-rebuild-" + index, "kill");
        php.rebuild(KILLED);
    }

    private static void killRepair(MagentoScripts php, String point) throws Exception {
        overlapOnce(php, PRICE, STOCK);
        php.shop().set("fault-" + point, "kill");
        php.rebuild(KILLED);
    }

    private static void overlapOnce(MagentoScripts php, String index, String foreign) throws Exception {
        php.shop().reindexDuringEachRebuild(foreign);
        php.shop().setStatus(index, "invalid");
        php.run(0, "REINDEX_INVALID", index);
        php.shop().reindexDuringEachRebuild();
    }

    /** Makes product 7 unsalable in stock 2. */
    private static void reserveAndShip(PhpShop shop) throws Exception {
        shop.setSalable(2, 7, false);
        shop.change("inventory", 507);
    }

    private static void addRuleOnTheStock(PhpShop shop) throws Exception {
        shop.database().execute("""
                INSERT INTO m2_catalogrule VALUES (1, '{"attribute":"quantity_and_stock_status"}', NULL)""");
    }
}
