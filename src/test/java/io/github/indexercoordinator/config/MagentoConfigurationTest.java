package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.github.indexercoordinator.config.Installation.Database;
import io.github.indexercoordinator.config.Installation.RedisUse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the settings discovered in a Magento installation combine with explicit settings. */
final class MagentoConfigurationTest {
    private static final String ROOT = "magento: { root: shop, discover: true, indexCron: false }\n";

    @TempDir
    Path folder;

    private Map<String, Optional<String>> found = new LinkedHashMap<>(Map.of("price", Optional.of("catalog")));
    private String host = "db1:3307";
    private List<RedisUse> redis = List.of();
    private List<String> program = List.of("bin/magento");

    private Installation read(Path root, boolean discover) {
        return new Installation(
                root.resolve("app/etc/env.php"),
                Optional.of(new Database(host, "the shop", "ma@gento", new Secret("s3:c/ret"))),
                "m2_",
                redis,
                program,
                discover ? found : Map.of(),
                Map.of("price", List.of("price", "search")),
                Map.of(),
                ApplicationLock.ON,
                List.of(),
                List.of(Warning.of("mind this")));
    }

    private LoadedConfiguration load() {
        return new LoadedConfiguration(folder, this::read);
    }

    @Test
    void missingSettingsAreFilledInFromMagento() {
        Configuration configuration = load().of(ROOT);
        MysqlSettings mysql = configuration.mysql().orElseThrow();
        assertEquals("mysql://ma%40gento@db1:3307/the%20shop", mysql.uri());
        assertEquals("s3:c/ret", mysql.password().value());
        assertEquals("m2_indexer_lock", mysql.table());
        IndexerSettings price = indexer(configuration, "price");
        assertEquals(folder.resolve("shop").toString(), price.directory());
        assertEquals(List.of("bin/magento", "indexer:reindex", "price"), price.command());
        assertEquals(List.of("catalog"), price.groups());
        assertEquals(List.of("price", "search"), configuration.reindexes("price"));
        assertEquals(List.of("mind this"), configuration.warnings());
        assertFalse(configuration.toString().contains("s3:c"), configuration::toString);
    }

    @Test
    void extensionIndexerJoinsTheCatalogGroupWithoutChangingTheHash() {
        String hash = load().of(ROOT).hash();
        found.put("feed", Optional.empty());
        found.put("words", Optional.of("synonyms"));
        found.put("customer_grid", Optional.empty());
        Configuration configuration = load().of(ROOT);

        assertThat(indexer(configuration, "feed").groups()).containsExactly("catalog");
        assertThat(indexer(configuration, "words").groups()).containsExactly("synonyms", "catalog");
        assertThat(indexer(configuration, "customer_grid").groups()).isEmpty();
        assertThat(configuration.hash()).isEqualTo(hash);
        assertThat(indexer(load().of(ROOT + "jobs: { price: { group: all } }"), "feed")
                        .groups())
                .containsExactly("feed", "catalog");
    }

    @Test
    void explicitGroupKeepsAnExtensionIndexerOutOfTheCatalogGroup() {
        found.put("feed", Optional.empty());
        found.put("words", Optional.of("synonyms"));

        assertThat(indexer(load().of(ROOT + "jobs: { feed: { group: none } }"), "feed")
                        .groups())
                .isEmpty();
        assertThat(indexer(load().of(ROOT + "jobs: { words: { group: synonyms } }"), "words")
                        .groups())
                .containsExactly("synonyms");
    }

    @Test
    void javaAndPhpListTheSameStandardIndexers() throws Exception {
        String php = Files.readString(Path.of("src/main/resources/magento/Shop/StandardIndexers.php"));
        List<String> ids = Pattern.compile("'(\\w+)'")
                .matcher(php)
                .results()
                .map(id -> id.group(1))
                .toList();
        int catalog = StandardIndexers.CATALOG.size();

        assertThat(ids.subList(0, catalog)).hasSameElementsAs(StandardIndexers.CATALOG);
        assertThat(ids.subList(catalog, ids.size())).hasSameElementsAs(StandardIndexers.OTHERS);
    }

    @Test
    void socketDatabaseIsUsedWithoutChangingTheHash() {
        host = "/run/my sql/db.sock";
        Configuration configuration = load().of(ROOT);
        assertThat(configuration.mysql().orElseThrow().uri())
                .isEqualTo("mysql://ma%40gento@localhost/the%20shop?socket=/run/my%20sql/db.sock");
        assertThat(configuration.hash())
                .isEqualTo(load().of(ROOT + "mysql: { uri: '' }").hash());
    }

    @Test
    void explicitSettingsOverrideDiscoveredSettings() {
        Configuration configuration = load().of(ROOT + """
                mysql: { uri: "mysql://other@db2/locks", table: ours }
                defaults: { directory: /elsewhere, command: [run] }
                indexers: { mine: { command: [it] }, price: { group: own, ttl: 90s } }
                """);
        MysqlSettings mysql = configuration.mysql().orElseThrow();
        assertEquals(
                "mysql://other@db2/locks ours ",
                mysql.uri() + " " + mysql.table() + " " + mysql.password().value());
        assertEquals(
                List.of("mine", "price"), List.copyOf(configuration.indexers().keySet()));
        IndexerSettings price = indexer(configuration, "price");
        assertEquals("/elsewhere [run] [own]", price.directory() + " " + price.command() + " " + price.groups());
        assertEquals(Duration.ofSeconds(90), price.ttl());
    }

    @Test
    void onlyMagentosOwnJobsRequireTheDatabaseFromEnvPhp() {
        found.put("undeclared", Optional.empty());
        Configuration configuration = load().of("""
                magento: { root: shop, discover: true, indexCron: true }
                indexers: { price: { command: [wrapper] }, feed: { command: [bin/magento, "feed:export", feed] } }
                """);
        assertThat(requiringMysql(configuration))
                .containsExactlyInAnyOrder("price", "undeclared", "index_cron", "index_cron_extensions");
        assertThat(configuration.requiresMysqlLease("unknown")).isFalse();
        assertThat(requiringMysql(load().of(
                                "magento: { root: shop, discover: false, indexCron: false }\nindexers: { price: {} }")))
                .containsExactly("price");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mysql: { required: true }",
                "mysql: { uri: '' }",
                "mysql: { uri: 'mysql://other@db2/locks' }",
                "redis: { topology: redlock, uris: ['redis://r1', 'redis://r2', 'redis://r3'] }"
            })
    void explicitStoreSettingsDisableThePerJobMysqlRequirement(String yaml) {
        assertThat(requiringMysql(load().of(ROOT + yaml))).isEmpty();
    }

    @Test
    void requiredFalseMeansTheSameAsUnset() {
        assertThat(requiringMysql(load().of(ROOT + "mysql: { required: false }")))
                .containsExactly("price");
    }

    @Test
    void requiringMysqlKeepsTheHashOfVersion030() {
        String yaml = "magento: { root: shop, discover: true, indexCron: true }\ndefaults: { directory: /shop }\n";
        assertThat(load().of(yaml).hash()).isEqualTo("d335ffb6");
    }

    @Test
    void reloadCoversNewIndexersButChangingRequiredNeedsARestart() throws Exception {
        Configuration active = load().of(ROOT);
        found.put("stock", Optional.empty());
        ReloadPlan plan = ReloadPlan.of(active, load().of(ROOT + "mysql: { required: true }"));
        assertThat(requiringMysql(plan.configuration())).containsExactly("price", "stock");
        assertThat(plan.restartRequired()).containsExactly("mysql.required");
        assertThat(ReloadPlan.of(plan.configuration(), load().of(ROOT)).restartRequired())
                .isEmpty();
    }

    private static List<String> requiringMysql(Configuration configuration) {
        return configuration.indexers().keySet().stream()
                .filter(configuration::requiresMysqlLease)
                .toList();
    }

    @Test
    void emptyMysqlUriDisablesMysql() {
        assertEquals(Optional.empty(), load().of(ROOT + "mysql: { uri: \"\" }").mysql());
    }

    @Test
    void configuredIndexerWithoutAGroupGetsTheDiscoveredGroup() {
        assertEquals(
                List.of("catalog"),
                indexer(load().of(ROOT + "indexers: { price: {} }"), "price").groups());
    }

    @Test
    void environmentVariablesApplyToDiscoveredIndexers() {
        Configuration configuration =
                load().of(ROOT, Map.of("COORDINATOR_INDEXERS_PRICE_TTL", "75s", "COORDINATOR_MAGENTO_ROOT", "other"));
        assertEquals(Duration.ofSeconds(75), indexer(configuration, "price").ttl());
        assertEquals(
                folder.resolve("other").toString(),
                indexer(configuration, "price").directory());
        assertEquals(List.of("mind this"), configuration.warnings());
    }

    @Test
    void indexerCommandKeepsTheDiscoveredPhpInterpreter() {
        program = List.of("php", "bin/magento");
        assertEquals(
                List.of("php", "bin/magento", "indexer:reindex", "price"),
                indexer(load().of(ROOT), "price").command());
    }

    @Test
    void indexerUnknownToMagentoCausesAWarning() {
        assertEquals(
                List.of(
                        "mind this",
                        "indexers.prize: Magento has no such indexer, so its run would fail; remove it, or give it a command"
                                + " of its own"),
                load().of(ROOT + "indexers: { prize: {}, own: { command: [x] } }")
                        .warnings());
    }

    @Test
    void indexCronRunsEveryMinuteAndBelongsToNoGroup() {
        Configuration configuration = load().of("""
                magento: { root: shop, discover: true, indexCron: true }
                indexers: { nightly: { command: [x], group: all }, mine: { command: [y] } }
                """);
        IndexerSettings cron = indexer(configuration, "index_cron");
        assertEquals("[php, update-views.php] []", cron.command() + " " + cron.groups());
        assertEquals("* * * * *", cron.schedules().get(0).expression().toString());
        assertEquals(Duration.ofSeconds(30), cron.ttl());
        assertEquals(
                List.of("all", "catalog", "mine"),
                indexer(configuration, "nightly").groups());
        assertEquals(List.of("mind this"), configuration.warnings());
    }

    @Test
    void extensionJobInheritsTheInterpreterAndStaysOutOfTheHash() {
        Configuration configuration = load().of("""
        magento: { root: shop, indexCron: true, watch: 1s }
        indexers: { index_cron: { command: [php8.3, update-views.php], env: { A: b } } }
        """);
        IndexerSettings extensions = indexer(configuration, "index_cron_extensions");
        assertThat(extensions.command()).containsExactly("php8.3", "extension-jobs.php");
        assertThat(extensions.environment()).containsEntry("A", "b");
        assertThat(configuration.settings().shared().keySet()).noneMatch(path -> path.contains("extensions"));
        assertThat(indexer(configuration, "index_cron").whenBusy()).isEqualTo(WhenBusy.QUEUE);
    }

    @Test
    void watchRequiresIndexCron() {
        assertThat(load().faultsOf("magento: { root: shop, indexCron: false, watch: 1s }"))
                .containsExactly("c.yaml:1: magento.watch: requires magento.indexCron: true");
    }

    @Test
    void opcacheErrorNamesTheCommandThatOverridesIndexCron() {
        assertThat(load().faultsOf("""
                magento: { root: shop, indexCron: true, opcache: true }
                jobs: { index_cron: { command: "php update-views.php" } }
                """)).singleElement().asString().contains("the command of index_cron", "as a list");
    }

    @Test
    void performanceSettingsReportTheirPrerequisites() {
        assertThat(load().faultsOf("magento: { root: shop, indexCron: false, opcache: true }"))
                .containsExactly("c.yaml:1: magento.opcache: requires magento.indexCron: true");
        assertThat(load().faultsOf("magento: { root: shop, indexCron: false, keepUnchangedListings: true }"))
                .containsExactly("c.yaml:1: magento.keepUnchangedListings: requires magento.indexCron: true");
        assertThat(load().faultsOf("magento: { keepUnchangedListings: true, watchSpacing: 1s, opcache: true }"))
                .hasSize(3)
                .allMatch(fault -> fault.contains("without magento.root"));
        assertThat(load().faultsOf("magento: { root: shop, indexCron: true, watch: 1s, watchSpacing: 61s }"))
                .singleElement()
                .asString()
                .contains("magento.watchSpacing", "at most 1m");
        assertThat(load().of("magento: { root: shop, indexCron: true, watchSpacing: 1m }")
                        .warnings())
                .anyMatch(warning -> warning.startsWith("magento.watchSpacing has no effect without magento.watch"));
    }

    @Test
    void performanceSettingsReloadAndOnlyKeptListingsChangeTheHash() throws Exception {
        String shop = "magento: { root: shop, indexCron: true, watch: 1s%s }";
        Configuration plain = load().of(shop.formatted(""));
        Configuration spaced =
                load().of(shop.formatted(", watchSpacing: 15s, opcache: true, keepUnchangedListings: false"));
        Configuration both = load().of(shop.formatted(", watchSpacing: 15s, keepUnchangedListings: true"));
        assertThat(spaced.hash()).isEqualTo(plain.hash()).isNotEqualTo(both.hash());

        ReloadPlan reload = ReloadPlan.of(plain, both);

        assertThat(reload.restartRequired()).isEmpty();
        assertThat(reload.configuration().magentoWatchSpacing()).hasSeconds(15);
        assertThat(reload.configuration().magentoKeepsUnchangedListings()).isTrue();
    }

    @Test
    void legacyIndexCronEntryIsKeptWithAWarning() {
        Configuration configuration = load().of("""
                magento: { root: shop, discover: true, indexCron: true }
                indexers: { index_cron: { command: [bin/magento, "cron:run"], group: all } }
                """);
        assertEquals(
                List.of("all", "catalog"), indexer(configuration, "index_cron").groups());
        assertEquals(
                "indexers.index_cron.command overrides magento.indexCron, so changes still wait for every reindex;"
                        + " remove the entry index_cron",
                configuration.warnings().get(0));
    }

    @Test
    void nodesThatFindDifferentIndexersHaveTheSameHash() {
        String hash = load().of(ROOT + "indexers: { price: {} }").hash();
        found = Map.of("price", Optional.of("prices"), "feed", Optional.of("prices"));
        assertEquals(hash, load().of(ROOT + "indexers: { price: {} }").hash());
        assertNotEquals(
                hash, load().of(ROOT + "indexers: { price: { ttl: 61s } }").hash());
        assertNotEquals(
                hash,
                load().of("magento: { root: shop, discover: false, indexCron: false }\nindexers: { price: {} }")
                        .hash());
    }

    @Test
    void sharingRedisWithMagentosCacheOrSessionsCausesAWarning() {
        redis = List.of(
                new RedisUse("cache", "localhost", 6379, 0),
                new RedisUse("sessions", "127.0.0.1", 6379, 2),
                new RedisUse("page cache", "r2", 6379, 0));
        List<String> warnings = load().of(ROOT).warnings();
        assertEquals(
                List.of(
                        "mind this",
                        "redis.uris: Magento keeps its cache in database 0 of localhost:6379, which also holds the locks."
                                + " cache:flush deletes them and lets runs overlap;"
                                + " use a separate database or, preferably, a separate server;"
                                + " stop all nodes before you change the lock stores (docs/reference/operations.md)",
                        "redis.uris: Magento keeps its sessions in database 2 of 127.0.0.1:6379, the server that"
                                + " holds the locks. To keep it from evicting them, set maxmemory-policy to noeviction"
                                + " (see \"doctor\")"),
                warnings);
    }

    @Test
    void unreadableOrMissingMagentoRootIsAnError() {
        LoadedConfiguration load = new LoadedConfiguration(folder, (root, discover) -> {
            throw new InstallationException("nothing there");
        });
        assertEquals(List.of("c.yaml:1: magento.root: nothing there"), load.faultsOf("magento: { root: shop }"));
        assertEquals(
                List.of(
                        "c.yaml:1: magento.discover: has no effect without magento.root; set magento.root or remove this key"),
                load.faultsOf("magento: { discover: true }"));
    }

    private static IndexerSettings indexer(Configuration configuration, String id) {
        return Objects.requireNonNull(configuration.indexers().get(id));
    }
}
