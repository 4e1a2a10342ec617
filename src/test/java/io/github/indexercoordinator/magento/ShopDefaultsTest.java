package io.github.indexercoordinator.magento;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.MysqlSettings;
import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.monitor.fleet.members.SettingDigests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a configuration takes from the files of a shop: its jobs, its application lock and its TLS options. */
final class ShopDefaultsTest {
    private static final String ROOT = "magento: { root: shop }\n";
    private static final String FEED = "jobs: { feed: { command: [export] } }\n";
    private static final String LOCK = "'indexer' => ['use_application_lock' => true],";

    private final Path folder;
    private final InstallationTree shop;
    private final Map<String, String> environment = new HashMap<>();

    ShopDefaultsTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        shop = new InstallationTree(folder.resolve("shop"));
        envPhp(LOCK, "[1014 => false]");
    }

    private void envPhp(String sections, String driverOptions) throws IOException {
        shop.write("app/etc/env.php", """
                <?php return [%s 'db' => ['connection' => ['default' => [
                    'host' => 'db1', 'dbname' => 'shop', 'username' => 'u', 'password' => 'p', 'driver_options' => %s]]]];
                """.formatted(sections, driverOptions));
    }

    /** Loads as root does, which starts no program. */
    private Configuration load(String yaml) throws IOException, ConfigurationException {
        var shops = new MagentoInstallations(environment, "no-php", folder.resolve("state"), /* asRoot= */ true);
        return new ConfigurationLoader(environment, folder, List.of(), () -> "web1", shops)
                .load(Files.writeString(folder.resolve("c.yaml"), "redis: { uris: ['redis://locks'] }\n" + yaml));
    }

    private static List<String> enabledJobs(Configuration configuration) {
        return configuration.indexers().values().stream()
                .filter(job -> job.policy().enabled())
                .map(IndexerSettings::id)
                .toList();
    }

    private static List<String> lockWarnings(Configuration configuration) {
        return configuration.warnings().stream()
                .filter(warning -> warning.contains("application lock"))
                .toList();
    }

    @Test
    void rootAloneDiscoversTheIndexersAndReplacesTheIndexGroup() throws Exception {
        Configuration configuration = load(ROOT);

        assertThat(enabledJobs(configuration))
                .containsExactlyInAnyOrder("index_cron", "index_cron_extensions", "price", "grid", "search");
        assertThat(configuration.magento().orElseThrow().watch()).isZero();
        assertThat(lockWarnings(configuration)).isEmpty();
        assertThat(load("magento: { root: shop, watch: 1s, opcache: true }").magentoUsesOpcache())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"expectEvery: 5m", "command: [php8.3, update-views.php]"})
    void entryThatTunesIndexCronKeepsTheDefaults(String key) throws Exception {
        Configuration configuration = load(ROOT + "jobs: { index_cron: { " + key + " } }");

        IndexerSettings cron = requireNonNull(configuration.indexers().get("index_cron"));
        assertThat(cron.updatesViews() && cron.hasSchedule()).isTrue();
        assertThat(enabledJobs(configuration)).contains("price");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jobs: { price: {}, index_cron: { command: [bin/magento, 'cron:run', --group=index] } }",
                "jobs: { price: {}, index_cron: { command: [] } }",
                "jobs: { price: {}, index_cron: { command: [php, update-views.php], schedule: '* * * * *' } }",
                "jobs: { price: {}, indexing: { command: 'bin/magento cron:run --group index' } }",
                "jobs: { price: {} }\nmysql: { uri: '' }",
                "jobs: { price: {} }\nmysql: { uri: 'mysql://other@db2/locks' }"
            })
    void ownIndexCronOrDatabaseKeepsTheOldDefaultsAndNeedsNoLock(String yaml) throws Exception {
        envPhp("", "[]");
        Configuration configuration = load(ROOT + yaml);

        assertThat(enabledJobs(configuration)).contains("price").doesNotContain("search", "index_cron_extensions");
        assertThat(lockWarnings(configuration)).isEmpty();
    }

    @Test
    void shopWithoutADatabaseIsNotSearchedForIndexers() throws Exception {
        shop.write("app/etc/env.php", "<?php return ['db' => ['table_prefix' => '']];");
        Files.delete(shop.root().resolve("app/etc/config.php"));

        assertThat(enabledJobs(load(ROOT + "jobs: { price: {} }"))).containsExactly("price");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "jobs: { price: {}, search: { ttl: 90s }, index_cron: { expectEvery: 5m } }"})
    void newDefaultsDifferFromTheOldOnesInNoSettingThatAffectsLocking(String jobs) throws Exception {
        Configuration old = load("magento: { root: shop, discover: false, indexCron: false }\n" + jobs);

        SettingDigests.Difference difference =
                SettingDigests.of(load(ROOT + jobs)).compare(SettingDigests.of(old));

        assertThat(difference.keys()).contains("magento.indexCron");
        assertThat(difference.affectsLocking()).as("%s", difference).isFalse();
    }

    @Test
    void withoutTheLockOnlyJobsThatChangeNoIndexAreEnabled() throws Exception {
        String jobs = "jobs: { feed: { command: [export] }, nightly: { command: 'bin/magento indexer:reindex' } }";
        String hash = load(ROOT + jobs).hash();
        envPhp("", "[]");
        Configuration configuration = load(ROOT + jobs);

        assertThat(enabledJobs(configuration)).containsExactly("feed");
        assertThat(lockWarnings(configuration)).singleElement().asString().contains("rebuild no index", LOCK);
        assertThat(configuration.hash()).isEqualTo(hash);
        assertThat(enabledJobs(load("magento: { root: shop, indexCron: false }\n" + FEED)))
                .containsExactly("feed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cd /srv/shop && bin/magento indexer:reindex",
                "(cd /srv/shop && bin/magento indexer:reindex)",
                "cd /srv/shop && \\\n\n  bin/magento indexer:reindex",
                "# nightly\n\n  bin/magento indexer:reindex",
                "cd \"/srv/my shop\"; php bin/magento indexer:reindex;"
            })
    void withoutTheLockAChangeOfDirectoryIsNoOtherWork(String line) throws Exception {
        envPhp("", "[]");

        assertThat(enabledJobs(load(ROOT + "jobs: { nightly: { shell: sh, command: '" + line + "' } }")))
                .isEmpty();
        assertThat(enabledJobs(load(ROOT + "jobs: { nightly: { shell: bash, command: '" + line + "' } }")))
                .isEmpty();
    }

    @Test
    void withoutTheLockAJobThatAlsoDoesOtherWorkStaysEnabled() throws Exception {
        envPhp("", "[]");

        assertThat(enabledJobs(load(ROOT + "jobs: { import: { command: './import && bin/magento indexer:reindex' } }")))
                .containsExactly("import");
    }

    @Test
    void configuredJobKeepsTheGroupLocksThatItHadWithoutDiscovery() throws Exception {
        String jobs = "jobs: { price: {}, backup: { command: [dump], group: all } }";
        Configuration old = load("magento: { root: shop, discover: false, indexCron: false }\n" + jobs);
        Configuration current = load(ROOT + jobs);

        for (String job : List.of("price", "backup")) {
            assertThat(current.groupLocks(job)).isNotEmpty().containsAll(old.groupLocks(job));
        }
        assertThat(current.groupLocks("price")).containsAnyElementsOf(current.groupLocks("search"));
    }

    @Test
    void explicitIndexCronKeepsIndexingWithoutTheLockButWarns() throws Exception {
        envPhp("", "[]");
        Configuration inFile = load("magento: { root: shop, indexCron: true }");
        environment.put("COORDINATOR_MAGENTO_INDEX_CRON", "true");

        for (Configuration configuration : List.of(inFile, load(ROOT))) {
            assertThat(enabledJobs(configuration)).contains("index_cron", "price");
            assertThat(lockWarnings(configuration)).singleElement().asString().contains("can collide", LOCK);
        }
    }

    /** The provider {@code file} tells a lock that is on, which is then unreliable, from one that is declined. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true              |                                                 | provider db
            1                 |                                                 | provider db
            'false'           |                                                 | provider db
            false             |                                                 |
            '0'               |                                                 |
            0                 |                                                 |
            getenv('X')       |                                                 | need PHP
            '#env(MAGENTO_X)' |                                                 | is not set
            '#env(MAGENTO_X)' | MAGENTO_X=1                                     | provider db
            '#env(MAGENTO_X)' | MAGENTO_X=0                                     |
            true              | MAGENTO_DC_INDEXER__USE_APPLICATION_LOCK=false  |
            false             | MAGENTO_DC_INDEXER__USE_APPLICATION_LOCK=true   | provider db
            true              | MAGENTO_DC_LOCK__PROVIDER=db                    |
            true              | MAGENTO_DC__OVERRIDE={"lock":{"provider":"db"}} |
            true              | MAGENTO_DC__OVERRIDE={"indexer":{"other":1}}    | is not set
            """)
    void lockIsJudgedAsMagentoDoes(String value, String variable, String fault) throws Exception {
        envPhp("'indexer' => ['use_application_lock' => %s], 'lock' => ['provider' => 'file'],".formatted(value), "[]");
        if (variable != null) {
            environment.put(variable.split("=", 2)[0], variable.split("=", 2)[1]);
        }
        Configuration configuration = load(ROOT);

        if (fault == null) {
            assertThat(lockWarnings(configuration)).isEmpty();
            assertThat(enabledJobs(configuration)).contains("index_cron", "price");
        } else {
            assertThat(lockWarnings(configuration)).singleElement().asString().contains(fault);
            assertThat(enabledJobs(configuration)).isEmpty();
        }
    }

    @Test
    void configPhpCanTurnTheLockOnAndEnableTheLockModule() throws Exception {
        String configPhp =
                "<?php return [" + LOCK + "'modules' => ['A_Price' => 1, 'IndexerCoordinator_Locks' => %d]];";
        envPhp("'lock' => ['provider' => 'file'],", "[]");

        shop.write("app/etc/config.php", configPhp.formatted(0));
        assertThat(lockWarnings(load(ROOT))).singleElement().asString().contains("lock module");

        shop.write("app/etc/config.php", configPhp.formatted(1));
        assertThat(enabledJobs(load(ROOT))).contains("price");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[1009 => 'ca.pem', 1008 => 'me.pem', 1007 => 'me.key', 1014 => false]",
                "[PDO::MYSQL_ATTR_SSL_CA => 'ca.pem', \\PDO::MYSQL_ATTR_SSL_CERT => 'me.pem', PDO::ATTR_TIMEOUT => T,"
                        + " \\Pdo\\Mysql::ATTR_SSL_KEY => 'me.key', PDO::MYSQL_ATTR_SSL_VERIFY_SERVER_CERT => false]"
            })
    void tlsOptionsAreUsedAndKeepTheNodeInItsFleet(String options) throws Exception {
        Configuration plain = load(ROOT);
        for (String file : List.of("ca.pem", "me.pem", "me.key")) {
            shop.write(file, "");
        }
        envPhp(LOCK, options);
        Configuration configuration = load(ROOT);

        MysqlSettings mysql = configuration.mysql().orElseThrow();
        assertThat(plain.mysql().orElseThrow().uri()).isEqualTo("mysql://u@db1/shop");
        assertThat(mysql.uri()).isEqualTo("mysqls://u@db1/shop");
        Path root = shop.root();
        assertThat(mysql.tls()).isEqualTo(new TlsSettings(root + "/ca.pem", root + "/me.pem", root + "/me.key", false));
        assertThat(configuration.hash()).isEqualTo(plain.hash());
        assertThat(configuration.fleet()).isEqualTo(plain.fleet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"[1010 => 'app']", "[1011 => 'HIGH']"})
    void caPathOrCipherAloneTurnsTlsOn(String options) throws Exception {
        envPhp(LOCK, options);
        MysqlSettings mysql = load(ROOT).mysql().orElseThrow();

        assertThat(mysql.uri()).startsWith("mysqls://");
        assertThat(mysql.tls().verifyHost()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            [1009 => '/missing/ca.pem']  | set mysql.tls.ca
            [1009 => __DIR__ . '/a.pem'] | set mysql.uri
            [Options::CA => 'a.pem']     | set mysql.uri
            $options                     | set mysql.uri
            """)
    void unusableTlsOptionsAreAnErrorUnlessTheOperatorNamesTheDatabase(String options, String advice) throws Exception {
        envPhp(LOCK, options);

        assertThatThrownBy(() -> load(ROOT)).hasMessageContainingAll("driver_options", advice);
        assertThat(load(ROOT + "mysql: { uri: 'mysql://u@db1/shop' }")
                        .mysql()
                        .orElseThrow()
                        .uri())
                .isEqualTo("mysql://u@db1/shop");
    }

    @Test
    void configuredCaReplacesTheShops() throws Exception {
        envPhp(LOCK, "[1009 => '/missing/ca.pem']");
        Path ca = Files.createFile(folder.resolve("ours.pem"));

        assertThat(load(ROOT + "mysql: { tls: { ca: ours.pem } }")
                        .mysql()
                        .orElseThrow()
                        .tls()
                        .ca())
                .isEqualTo(ca.toString());
    }
}
