package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Installation.Database;
import io.github.indexercoordinator.testing.MarkdownPage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for which jobs {@code earlyTakeover} is enabled. */
final class TakeoverDefaultTest {
    private static final String SHOP = "magento: { root: /shop, discover: true, indexCron: true }\n";

    private final LoadedConfiguration load;

    TakeoverDefaultTest(@TempDir Path folder) {
        load = new LoadedConfiguration(
                folder,
                (root, discover) -> new Installation(
                        root.resolve("app/etc/env.php"),
                        Optional.of(new Database("db1", "shop", "magento", Secret.NONE)),
                        "",
                        List.of(),
                        List.of("bin/magento"),
                        discover ? Map.of("price", Optional.empty()) : Map.of(),
                        Map.of("price", List.of("price")),
                        Map.of(),
                        ApplicationLock.ON,
                        List.of(),
                        List.of()));
    }

    private static List<String> enabled(Configuration configuration) {
        return configuration.indexers().values().stream()
                .filter(job -> job.policy().earlyTakeover())
                .map(IndexerSettings::id)
                .sorted()
                .toList();
    }

    private List<String> enabled(String yaml) {
        return enabled(load.of(yaml));
    }

    @Test
    void earlyTakeoverIsOffWithoutMagento() {
        assertThat(enabled("""
                mysql: { uri: 'mysql://app@db1/shop' }
                jobs: { report: { command: bin/report }, price: {}, index_cron: { command: [php, update-views.php] } }
                """)).isEmpty();
        assertThat(JobPolicy.DEFAULT.earlyTakeover()).isFalse();
    }

    @Test
    void earlyTakeoverIsOnOnlyForIndexersAndIndexCron() {
        assertThat(enabled(SHOP + """
                jobs:
                  report: { command: bin/report }
                  feed: { command: [bin/magento, "feed:export", feed] }
                  nightly: { command: [bin/magento, "indexer:reindex"] }
                  handler: { command: [] }
                """)).containsExactly("index_cron", "price");
        assertThat(enabled("magento: { root: /shop }\nindexers: { price: {} }"))
                .containsExactlyInAnyOrder("price", "index_cron");
    }

    @Test
    void earlyTakeoverIsOnWithTheDocumentedOpcacheOptions() throws Exception {
        List<String> examples = MarkdownPage.read(Path.of("docs/magento.md")).codeBlocks("yaml");
        assertThat(examples.get(1)).contains("opcache: true");
        assertThat(enabled(examples.get(1))).containsExactly("index_cron", "price");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "defaults: { command: [php, bin/magento, 'indexer:reindex', '{indexer}'], directory: /shop/ }",
                "defaults: { command: [/usr/bin/php8.3, -d, memory_limit=4G, -f, /shop/bin/magento, 'indexer:reindex', '{indexer}'] }",
                "jobs: { price: { command: [./bin/magento, 'indexer:reindex', -v, price], env: { TZ: UTC } } }",
                "jobs: { index_cron: { command: [/opt/php/bin/php, -c, /etc/shop.ini, update-views.php] } }",
                "jobs: { index_cron: { command: [php, -dopcache.enable_cli=1, -dopcache.file_cache=/cache, update-views.php] } }",
                "mysql: { required: false }"
            })
    void earlyTakeoverStaysOnWithADifferentPhpBinaryOrOptions(String yaml) {
        assertThat(enabled(SHOP + yaml)).containsExactly("index_cron", "price");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "command: [ssh, web2, bin/magento, 'indexer:reindex', '{indexer}']",
                "command: [docker, exec, shop, php, bin/magento, 'indexer:reindex', '{indexer}']",
                "command: [sudo, -u, shop, bin/magento, 'indexer:reindex', '{indexer}']",
                "command: [php-in-container, bin/magento, 'indexer:reindex', '{indexer}']",
                "command: [php, remote.php, bin/magento, 'indexer:reindex', '{indexer}']",
                "command: [/other/bin/magento, 'indexer:reindex', '{indexer}']",
                "command: 'bin/magento indexer:reindex {indexer} && curl http://localhost/warm'",
                "command: [bin/reindex]"
            })
    void earlyTakeoverIsOffForAWrappedIndexer(String command) {
        assertThat(enabled(SHOP + "jobs: { price: { " + command + " } }")).containsExactly("index_cron");
        assertThat(enabled(SHOP + "defaults: { " + command + " }")).containsExactly("index_cron");
    }

    @Test
    void wrappedIndexCronAlsoDisablesEarlyTakeoverForIndexers() {
        assertThat(enabled(SHOP + "jobs: { index_cron: { command: [sudo, php, update-views.php] } }"))
                .isEmpty();
        assertThat(enabled(load.of(
                        SHOP,
                        Map.of(
                                "COORDINATOR_INDEXERS_INDEX_CRON_COMMAND",
                                "[\"sudo\", \"php\", \"update-views.php\"]"))))
                .isEmpty();
    }

    @Test
    void earlyTakeoverIsOffForAnIndexCronThatRunsExtensionJobs() {
        assertThat(enabled(SHOP + "jobs: { index_cron: { command: [bin/magento, 'cron:run', --group=index] } }"))
                .containsExactly("price");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mysql: { uri: 'mysql://magento@db1/shop' }",
                "mysql: { uri: '' }",
                "defaults: { directory: /other }",
                "defaults: { env: { MAGENTO_DC_DB__CONNECTION__DEFAULT__HOST: db2 } }",
                "defaults: { envFile: .env }"
            })
    void earlyTakeoverIsOffIfJobsMayUseADifferentDatabase(String yaml) {
        assertThat(enabled(SHOP + yaml)).isEmpty();
    }

    @Test
    void earlyTakeoverOfAJobOverridesTheLockSectionAndTheDefault() {
        String jobs =
                "jobs: { a: { command: x }, b: { command: x, earlyTakeover: true }, price: { earlyTakeover: false } }\n";
        assertThat(enabled(SHOP + jobs)).containsExactly("b", "index_cron");
        assertThat(enabled(SHOP + jobs + "lock: { earlyTakeover: false }")).containsExactly("b");
        assertThat(enabled(SHOP + jobs + "lock: { earlyTakeover: true }"))
                .containsExactly("a", "b", "index_cron", "index_cron_extensions");
        assertThat(enabled(load.of(SHOP, Map.of("COORDINATOR_LOCK_EARLY_TAKEOVER", "false"))))
                .isEmpty();
    }

    @Test
    void reloadAppliesEarlyTakeoverWithoutChangingTheHash() throws Exception {
        Configuration active = load.of(SHOP);
        ReloadPlan plan = ReloadPlan.of(active, load.of(SHOP + "lock: { earlyTakeover: false }"));
        assertThat(plan.restartRequired()).isEmpty();
        assertThat(enabled(plan.configuration())).isEmpty();
        assertThat(plan.configuration().hash()).isEqualTo(active.hash());
        assertThat(enabled(ReloadPlan.of(plan.configuration(), active).configuration()))
                .containsExactly("index_cron", "price");
    }

    @Test
    void configShowPrintsEarlyTakeoverPerJobAndUnderLockOnlyIfSet() {
        assertThat(shown(SHOP))
                .containsExactly("    earlyTakeover: true", "    earlyTakeover: false", "    earlyTakeover: true");
        assertThat(shown("lock: { earlyTakeover: false }")).containsExactly("  earlyTakeover: false");
    }

    private List<String> shown(String yaml) {
        Configuration configuration = load.of(yaml);
        return new ConfigurationYaml(configuration, new Redactor(configuration, Map.of()))
                .render()
                .lines()
                .filter(line -> line.contains("earlyTakeover"))
                .toList();
    }
}
