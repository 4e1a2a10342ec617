package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.magento.MagentoModule.Extensions;
import io.github.indexercoordinator.node.doctor.Finding;
import io.github.indexercoordinator.node.doctor.MagentoChecks;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what {@code doctor} reports about a shop's PHP code, with and without the report of an earlier run. */
@Tag("slow")
final class ShopInspectionIT extends PhpScriptFixture {

    private static final String INDEX_CRON = "magento: { root: ., indexCron: true }\n";

    private boolean asRoot;
    private Optional<Extensions> lastRun = Optional.empty();

    @BeforeEach
    void useStandardWalker() throws Exception {
        shop.set("walker", "standard");
    }

    private String check(String settings) throws Exception {
        Path file = Files.writeString(shop.root().resolve("node.yaml"), settings);
        MagentoInstallations shops = new MagentoInstallations(Map.of(), "no-php", shop.root(), true);
        Configuration configuration =
                new ConfigurationLoader(UnusedRedis.VARIABLES, shop.root(), List.of(), () -> "web1", shops).load(file);
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.put("XDG_STATE_HOME", shop.root().resolve("state").toString());
        return MagentoChecks.code(configuration, environment, asRoot, lastRun).stream()
                .map(Finding::toString)
                .collect(Collectors.joining("\n"));
    }

    @Test
    void doctorReportsWhatAFirstRunWouldFindAndWritesNothing() throws Exception {
        shop.set("walker", "own in " + GRID);
        shop.set("engine", "other");
        shop.set("module", "Magento_InventoryCatalog");
        sql("DELETE FROM m2_indexer_state");

        assertThat(check(INDEX_CRON)).contains("changelog: " + GRID, "search writes is inactive", "cannot clear these");

        assertThat(shop.database().query("SELECT 1 FROM m2_flag UNION SELECT 1 FROM m2_indexer_state"))
                .isEmpty();
    }

    @Test
    void doctorReportsWhenKeepUnchangedListingsHasNoEffect() throws Exception {
        String keeping = "magento: { root: ., indexCron: true, keepUnchangedListings: true }";
        assertThat(check(keeping)).doesNotContain("no effect");

        shop.set("walker", "");
        assertThat(check(INDEX_CRON)).doesNotContain("no effect");
        assertThat(check(keeping)).contains("keepUnchangedListings has no effect", "2.4.7");

        shop.set("engine", "other");
        assertThat(check(keeping)).contains("no effect, because an extension replaces the search engine");
    }

    @Test
    void doctorWarnsIfParallelRebuildsWouldLoseTheApplicationLock() throws Exception {
        shop.set("threads", "2");
        assertThat(check(INDEX_CRON)).doesNotContain("WARNING");

        shop.set("application-lock", "on");
        assertThat(check(INDEX_CRON)).contains("WARNING", "one thread", "lock module");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "defaults: { env: { MAGE_INDEXER_THREADS_COUNT: '4' } }",
                "jobs: { index_cron: { env: { MAGE_INDEXER_THREADS_COUNT: '4' } } }",
                "jobs: { catalog_product_price: { env: { MAGE_INDEXER_THREADS_COUNT: '4' } } }"
            })
    void doctorFindsTheThreadsInAJobsEnvironment(String threads) throws Exception {
        shop.set("application-lock", "on");

        assertThat(check("magento: { root: . }\n" + threads)).contains("WARNING", "one thread", "lock module");
    }

    @Test
    void doctorExplainsWhyOpcacheHasNoEffect() throws Exception {
        String settings = """
                magento: { root: ., indexCron: true, opcache: true }
                jobs: { index_cron: { command: [%s, update-views.php] } }
                """;
        assertThat(check(settings.formatted("php"))).doesNotContain("WARNING");
        assertThat(shop.root().resolve("state")).doesNotExist();
        assertThat(check(settings.formatted("env, php"))).contains("magento.opcache has no effect", "wrapper");
        assertThat(check(settings.formatted("php, -dopcache.jit=off"))).contains("its own opcache options");

        Files.writeString(shop.root().resolve("off.ini"), "opcache.enable=Off\n");
        assertThat(check(settings.formatted("php, -c, off.ini"))).contains("OPcache is missing or disabled");

        Files.createFile(shop.root().resolve("state"));
        assertThat(check(settings.formatted("php"))).contains("state is not a writable directory");
    }

    @Test
    void doctorReportsALastRunWithoutTheFileCache() throws Exception {
        lastRun = Optional.of(new Extensions(List.of(), true, true, List.of(), false, /* lacksFileCache= */ true));

        assertThat(check(INDEX_CRON)).doesNotContain("WARNING");
        assertThat(check("magento: { root: ., indexCron: true, watch: 1s }"))
                .contains("had no OPcache file cache", "set magento.opcache: true");
        assertThat(check("magento: { root: ., indexCron: true, opcache: true }"))
                .contains("had no effect in the last");
    }

    @Test
    void doctorNeedsNoAccessToTheNodesFileCache() throws Exception {
        assertThat(check(INDEX_CRON + """
                jobs:
                  index_cron:
                    command: [php, -dopcache.enable_cli=1, -dopcache.file_cache=/missing, -dopcache.file_cache_only=1,
                      update-views.php]
                """)).contains("OK", "indexCron supports");
    }

    @Test
    void doctorStartsPhpWithoutIndexCronOnlyIfDiscoveryIsOn() throws Exception {
        assertThat(check("magento: { root: ., discover: false, indexCron: false }"))
                .contains("OK", "not checked");
        assertThat(shop.trace()).isEmpty();

        assertThat(check("magento: { root: ., indexCron: false }")).contains("indexCron supports");
    }

    @Test
    void doctorAsRootStartsNoPhpAndWarns() throws Exception {
        asRoot = true;
        assertThat(check(INDEX_CRON)).contains("WARNING", "not checked (root");

        lastRun = Optional.of(new Extensions(List.of(GRID), true, true, List.of(), false, false));
        assertThat(check(INDEX_CRON)).contains("the last run", "changelog: " + GRID);
        assertThat(shop.trace()).isEmpty();
    }

    @Test
    void doctorWarnsIfTheShopFailsToStart() throws Exception {
        shop.set("fault-start", "throw");

        assertThat(check(INDEX_CRON)).contains("WARNING", "not checked (php failed with exit code 255");
    }
}
