package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.PhpShop;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the PHP scripts of 0.9.0 and of the current version continue each other's repairs. A repair rebuilds an
 * index again because a manual reindex overlapped its rebuild. 0.9.0 does not limit the number of repairs.
 */
@Tag("slow")
final class MagentoRepairsIT {
    private static final String RULE = "catalogrule_rule";
    private static final String SHARED_RULE_INDEXER = "catalogrule_product";
    private static final String STOCK = "cataloginventory_stock";
    private static final String PRICE = "catalog_product_price";
    private static final String SEARCH = "catalogsearch_fulltext";
    private static final int KILLED = 137;
    private static final int MAX_MINUTES = 10;

    enum Php {
        OLD,
        NEW
    }

    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before each test
    private URLClassLoader release;

    @SuppressWarnings("NullAway.Init") // set before each test
    private PhpShop shop;

    @BeforeEach
    void openShop(@TempDir Path root) throws Exception {
        shop = PhpShop.open("mixed_repairs", root);
        shop.addStorefront();
        release = Release.V0_9.openClasses();
    }

    @ParameterizedTest
    @CsvSource({"OLD, OLD, NEW", "OLD, NEW, OLD", "OLD, NEW, NEW", "NEW, OLD, OLD", "NEW, OLD, NEW", "NEW, NEW, OLD"})
    void eitherVersionCanPerformEachStepOfAnIndexRepair(Php records, Php invalidates, Php repairs) throws Exception {
        shop.setStatus(STOCK, "working");
        shop.setStatus(PRICE, "invalid");
        rebuild(records, 0);
        assertThat(rebuildsUntilQuiet(invalidates)).isEmpty();

        shop.setStatus(STOCK, "valid");
        updateViews(invalidates);

        assertThat(rebuildsUntilQuiet(repairs)).containsExactly(PRICE, SEARCH);
        assertSettled();
    }

    @ParameterizedTest
    @CsvSource({"OLD, NEW", "NEW, OLD"})
    void indexThatBothVersionsRecordedAsOutdatedIsRepairedOnce(Php first, Php second) throws Exception {
        shop.setStatus(SEARCH, "working");
        for (Php php : List.of(first, second)) {
            shop.setStatus(PRICE, "invalid");
            assertThat(rebuildsUntilQuiet(php)).containsExactly(PRICE);
        }

        shop.setStatus(SEARCH, "valid");

        assertThat(rebuildsUntilQuiet(first)).containsExactly(SEARCH);
        assertSettled();
    }

    @ParameterizedTest
    @CsvSource({"OLD, NEW, rebuild-" + PRICE, "NEW, OLD, rebuild-" + PRICE, "OLD, NEW, purge", "NEW, OLD, purge"})
    void killedRepairIsCompletedByTheOtherVersion(Php first, Php second, String point) throws Exception {
        overlapOnce(first, PRICE, STOCK);
        shop.set("fault-" + point, "kill");
        rebuild(first, KILLED);
        // A takeover resets the statuses that the killed run has left.
        shop.database().execute("UPDATE m2_indexer_state SET status = 'invalid' WHERE status = 'working'");
        shop.database().execute("UPDATE m2_mview_state SET status = 'idle'");

        assertThat(rebuildsUntilQuiet(second)).containsExactly(PRICE, SEARCH);
        assertThat(shop.trace()).contains("purge all_" + PRICE, "purge all_" + SEARCH);
        assertSettled();
    }

    @ParameterizedTest
    @CsvSource({"OLD, NEW", "NEW, OLD"})
    void collisionOnASharedIndexIsRepairedByTheOtherVersion(Php first, Php second) throws Exception {
        shop.set("shared-rules", "on");
        overlapOnce(first, RULE, SHARED_RULE_INDEXER);

        assertThat(rebuildsUntilQuiet(second)).containsExactly(RULE, PRICE, SEARCH);
        assertSettled();
    }

    @Test
    void upgradeStopsEndlessIndexRepairs() throws Exception {
        shop.reindexDuringEachRebuild(STOCK);
        shop.setStatus(SEARCH, "invalid");
        for (int minute = 0; minute < 3; minute++) {
            rebuild(Php.OLD, 0);
        }

        assertThat(rebuildsUntilQuiet(Php.NEW)).containsExactly(SEARCH, SEARCH);
        assertThat(records()).containsExactly("unrepaired_" + SEARCH);
    }

    @Test
    void unrepairedIndexStaysRecordedUntilTheCurrentVersionRebuildsIt() throws Exception {
        shop.reindexDuringEachRebuild(STOCK);
        shop.setStatus(SEARCH, "invalid");
        assertThat(rebuildsUntilQuiet(Php.NEW)).containsExactly(SEARCH, SEARCH);
        shop.reindexDuringEachRebuild();

        assertThat(rebuildsUntilQuiet(Php.OLD)).isEmpty();
        assertThat(documentedRollbackQuery()).containsExactly("indexer_coordinator_unrepaired_" + SEARCH);
        shop.setStatus(SEARCH, "invalid");
        assertThat(rebuildsUntilQuiet(Php.OLD)).containsExactly(SEARCH);

        assertThat(rebuildsUntilQuiet(Php.NEW)).isEmpty();
        assertThat(records()).containsExactly("unrepaired_" + SEARCH);
        shop.setStatus(SEARCH, "invalid");
        assertThat(rebuildsUntilQuiet(Php.NEW)).containsExactly(SEARCH);
        assertSettled();
    }

    @Test
    void sharedIndexCollisionSurvivesARollbackAndIsRepairedAfterAnUpgrade() throws Exception {
        shop.set("shared-rules", "on");
        shop.setStatus(SHARED_RULE_INDEXER, "working");
        shop.setStatus(RULE, "invalid");
        rebuild(Php.NEW, 0);

        assertThat(rebuildsUntilQuiet(Php.OLD)).containsExactly(RULE, PRICE, SEARCH);
        assertThat(shop.reindexManually(SHARED_RULE_INDEXER).exitCode()).isZero();
        assertThat(rebuildsUntilQuiet(Php.OLD)).isEmpty();
        assertThat(documentedRollbackQuery()).containsExactly("indexer_coordinator_collision_" + RULE);

        assertThat(rebuildsUntilQuiet(Php.NEW)).containsExactly(RULE, PRICE, SEARCH);
        assertSettled();
    }

    @Test
    void whenBehindKeepsItsLimitWhileTheVersionsTakeTurns() throws Exception {
        for (Php php : List.of(Php.NEW, Php.OLD, Php.NEW, Php.OLD)) {
            shop.set("trace", "");
            shop.change(PRICE, 1);
            updateViews(php, PRICE + "=1");
            assertThat(shop.trace()).contains("index " + PRICE + " 1");
        }

        shop.change(PRICE, 1);
        shop.change(PRICE, 2);
        updateViews(Php.NEW, PRICE + "=1");

        assertThat(rebuildsUntilQuiet(Php.OLD)).containsExactly(PRICE);
    }

    private void overlapOnce(Php php, String index, String foreign) throws Exception {
        shop.reindexDuringEachRebuild(foreign);
        shop.setStatus(index, "invalid");
        scripts(php).run(0, "REINDEX_INVALID", index);
        shop.reindexDuringEachRebuild();
    }

    /** Clears the trace, and returns the indexes that are rebuilt until a scheduled run finds nothing invalid. */
    private List<String> rebuildsUntilQuiet(Php php) throws Exception {
        shop.set("trace", "");
        updateViews(php);
        for (int minute = 0; hasInvalidIndex(); minute++) {
            assertThat(minute).as("minutes of rebuilding: %s", shop.rebuilds()).isLessThan(MAX_MINUTES);
            rebuild(php, 0);
            updateViews(php);
        }
        return shop.rebuilds().stream()
                .filter(line -> line.startsWith("rebuild "))
                .map(line -> line.substring("rebuild ".length()))
                .toList();
    }

    private boolean hasInvalidIndex() throws Exception {
        return shop.database()
                .query("SELECT status FROM m2_indexer_state WHERE indexer_id IN ('%s', '%s', '%s')"
                        .formatted(RULE, PRICE, SEARCH))
                .contains("invalid");
    }

    private void assertSettled() throws Exception {
        assertThat(rebuildsUntilQuiet(Php.NEW)).isEmpty();
        assertThat(records()).isEmpty();
    }

    private List<String> records() throws Exception {
        return shop.database().query("""
                SELECT REPLACE(flag_code, 'indexer_coordinator_', '') FROM m2_flag
                WHERE flag_code REGEXP 'outdated_|pending_rebuild_|due_repair_|collision_|unrepaired_'""");
    }

    private List<String> documentedRollbackQuery() throws Exception {
        String query = Files.readAllLines(Path.of("docs/reference/upgrading.md")).stream()
                .filter(line -> line.contains("SELECT flag_code"))
                .findFirst()
                .orElseThrow();
        return shop.database().query(query.replace("FROM flag", "FROM m2_flag"));
    }

    private void rebuild(Php php, int exitCode) throws Exception {
        scripts(php).run(exitCode, "REINDEX_INVALID", RULE, STOCK, PRICE, SEARCH);
    }

    private void updateViews(Php php, String... limits) throws Exception {
        scripts(php).run(0, "UPDATE_VIEWS", limits);
    }

    private MagentoFlags scripts(Php php) {
        return new MagentoFlags(php == Php.OLD ? release : getClass().getClassLoader(), shop);
    }
}
