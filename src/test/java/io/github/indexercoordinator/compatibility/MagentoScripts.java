package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.PhpRun;
import io.github.indexercoordinator.testing.PhpShop;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the PHP scripts of the version that {@code classes} loads. */
record MagentoScripts(ClassLoader classes, PhpShop shop) {
    static final String RULE = "catalogrule_rule";
    static final String PRODUCT_RULES = "catalogrule_product";
    static final String STOCK = "cataloginventory_stock";
    static final String PRICE = "catalog_product_price";
    static final String SEARCH = "catalogsearch_fulltext";
    static final int UNFINISHED = 75;
    static final int KILLED = 137;

    private static final int MAX_MINUTES = 10;

    /** Stays open for all tests of this JVM. */
    private static @Nullable ClassLoader lastRelease;

    static MagentoScripts current(PhpShop shop) {
        return new MagentoScripts(MagentoScripts.class.getClassLoader(), shop);
    }

    static synchronized MagentoScripts ofLastRelease(PhpShop shop) throws Exception {
        if (lastRelease == null) {
            lastRelease = Release.LAST.openClasses();
        }
        return new MagentoScripts(lastRelease, shop);
    }

    /** Returns the script's output. */
    @CanIgnoreReturnValue
    String run(int exitCode, String script, String... arguments) throws Exception {
        return finish(exitCode, new PhpRun(command(script, arguments), shop.root()));
    }

    @CanIgnoreReturnValue
    String updateViews(String... arguments) throws Exception {
        return run(0, "UPDATE_VIEWS", arguments);
    }

    /** Stops the view update after this many passes. */
    void runPasses(int passes, int exitCode) throws Exception {
        finish(exitCode, new PhpRun(command("UPDATE_VIEWS"), shop.root(), passes));
    }

    /** Rebuilds the invalid catalog indexes. */
    void rebuild(int exitCode) throws Exception {
        run(exitCode, "REINDEX_INVALID", RULE, STOCK, PRICE, SEARCH);
    }

    /** Clears the trace, and returns the indexes that are rebuilt until a scheduled run finds nothing invalid. */
    List<String> rebuildsUntilQuiet() throws Exception {
        shop.set("trace", "");
        updateViews();
        for (int minute = 0; hasInvalidIndex(); minute++) {
            assertThat(minute).as("minutes of rebuilding: %s", shop.rebuilds()).isLessThan(MAX_MINUTES);
            rebuild(0);
            updateViews();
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

    /** Resets the statuses that a killed rebuild has left, as the node that takes over does. */
    void resetKilledRebuild() throws Exception {
        shop.database().execute("""
                UPDATE m2_indexer_state SET status = 'invalid' WHERE status = 'working';
                UPDATE m2_mview_state SET status = 'idle'""");
    }

    /** The names of the rows in Magento's {@code flag} table, without the coordinator's prefix. */
    List<String> flags() throws Exception {
        return shop.database().query("SELECT REPLACE(flag_code, 'indexer_coordinator_', '') FROM m2_flag");
    }

    List<String> command(String script, String... arguments) throws Exception {
        Class<?> scripts = classes.loadClass("io.github.indexercoordinator.magento.plan.PhpScript");
        Method command = scripts.getMethod("command", List.class, Collection.class);
        List<?> words =
                (List<?>) command.invoke(scripts.getField(script).get(null), List.of("php"), List.of(arguments));
        return words.stream().map(Object::toString).toList();
    }

    @CanIgnoreReturnValue
    private static String finish(int exitCode, PhpRun php) throws Exception {
        assertThat(php.exitCode()).as(php.output()).isEqualTo(exitCode);
        return php.output();
    }
}
