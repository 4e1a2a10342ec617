package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.config.EnvPhpFollower.Change;
import io.github.indexercoordinator.magento.MagentoInstallations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Edits a real {@code env.php} under a loaded configuration. */
@Tag("gate")
final class EnvPhpFollowerIT {
    private static final String ROOT = "magento: { root: shop, discover: false }\n";
    private static final String ORIGINAL = """
            <?php
            return [
                'db' => [
                    'connection' => ['default' => [
                        'host' => 'db1', 'dbname' => 'shop1', 'username' => 'user1', 'password' => 'first-word',
                    ]],
                    'table_prefix' => 'm1_',
                ],
                'cache_types' => ['config' => 1],
            ];""";
    private static final String ROTATED = ORIGINAL.replace("first-word", "second-word");

    private final Path folder;
    private final Path file;
    private String php = "no-php";

    EnvPhpFollowerIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        file = Files.createDirectories(folder.resolve("shop/app/etc")).resolve("env.php");
        Files.writeString(file, ORIGINAL);
    }

    private record Running(LiveConfiguration live, EnvPhpFollower follower) {
        void writeAndCheck(String text) throws IOException {
            Files.writeString(follower.file(), text);
            follower.check();
        }

        String password() {
            return live.current().mysql().orElseThrow().password().readAgain();
        }

        List<String> changes() {
            return follower.change().map(Change::keys).orElse(List.of());
        }

        void assertUnaffected() {
            assertThat(password()).isEqualTo("first-word");
            assertThat(changes()).isEmpty();
        }
    }

    private Configuration load(String yaml) {
        return new LoadedConfiguration(folder, new MagentoInstallations(Map.of(), php, folder, false)).of(ROOT + yaml);
    }

    private Running start(String yaml) {
        LiveConfiguration live = new LiveConfiguration(load(yaml));
        return new Running(live, EnvPhpFollower.of(live, InstantSource.system()).orElseThrow());
    }

    private Running startWithPhp() throws Exception {
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v php").start().waitFor() == 0, "needs php");
        php = "php";
        return start("");
    }

    @ParameterizedTest
    @ValueSource(strings = {"second-word", ""})
    void passwordChangeInEnvPhpIsAppliedAndCanBeReverted(String password) throws Exception {
        Running node = start("");
        node.writeAndCheck(ORIGINAL.replace("first-word", password));
        assertThat(node.password()).isEqualTo(password);
        assertThat(node.changes()).isEmpty();
        node.writeAndCheck(ORIGINAL);
        node.assertUnaffected();
    }

    @ParameterizedTest
    @CsvSource({
        "db1, db2, host",
        "db1, db1:3307, host",
        "db1, /run/db.sock, host",
        "shop1, shop2, dbname",
        "user1, user2, username"
    })
    void changedDatabaseLoginInEnvPhpIsReportedUntilItIsReverted(String from, String to, String key) throws Exception {
        Running node = start("");
        node.writeAndCheck(ROTATED.replace(from, to));
        assertThat(node.changes()).containsExactly(key);
        assertThat(node.password()).isEqualTo("first-word");
        node.writeAndCheck("<?php return [");
        assertThat(node.changes()).containsExactly(key);
        node.writeAndCheck(ORIGINAL);
        node.assertUnaffected();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'table_prefix' => 'm2_',", "'table_prefix' => '',", ""})
    void newTablePrefixIsReportedDespiteExplicitSettings(String entry) throws Exception {
        for (Running node : List.of(start(""), start("mysql: { uri: 'mysql://me@db1/shop1', table: locks }"))) {
            node.writeAndCheck(ORIGINAL.replace("'table_prefix' => 'm1_',", entry));
            assertThat(node.changes()).containsExactly("table_prefix");
        }
    }

    @Test
    void newTlsOptionsNeedARestartButMoveNoLocks() throws Exception {
        Running node = start("");

        node.writeAndCheck(ROTATED.replace("'host'", "'driver_options' => [1009 => 'ca.pem'], 'host'"));

        assertThat(node.changes()).containsExactly("driver_options");
        assertThat(node.follower().change().orElseThrow().isMove()).isFalse();
        assertThat(node.password()).isEqualTo("second-word");
    }

    @Test
    void explicitUriIgnoresTheShopsLogin() throws Exception {
        Running node = start("mysql: { uri: 'mysql://user1@db1/shop1', password: first-word }");
        node.writeAndCheck(ROTATED);
        node.writeAndCheck(ROTATED.replace("db1", "db2"));
        node.assertUnaffected();
    }

    @Test
    void nodeWithoutMysqlFollowsTheApplicationLockButNotTheDatabase() throws Exception {
        Running node = start("mysql: { uri: '' }");

        node.writeAndCheck(ROTATED.replace("db1", "db2")
                .replace("m1_", "m2_")
                .replace("'cache_types'", "'indexer' => ['use_application_lock' => true], 'cache_types'"));

        assertThat(node.changes()).isEmpty();
        assertThat(node.follower().hasNewApplicationLock()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mysql: { password: first-word }", "mysql: { passwordFile: password }"})
    void explicitPasswordIsKeptButADatabaseMoveIsReported(String yaml) throws Exception {
        Files.writeString(folder.resolve("password"), "first-word");
        Running node = start(yaml);
        node.writeAndCheck(ROTATED);
        node.assertUnaffected();
        node.writeAndCheck(ROTATED.replace("db1", "db2"));
        assertThat(node.follower().change().orElseThrow().passwordIsConfigured())
                .isTrue();
    }

    @Test
    void databaseThatWasUnknownAtTheStartIsReported() throws Exception {
        Files.writeString(file, ORIGINAL.replace("db1", ""));
        Running node = start("");
        node.writeAndCheck(ORIGINAL);
        assertThat(node.changes()).contains("host");
    }

    @Test
    void everyNewPasswordIsMaskedEvenInARunningJob() throws Exception {
        Running node = start("");
        Redactor ofRun = node.live().redactor().with(Map.of());
        node.writeAndCheck(ROTATED);
        node.writeAndCheck(ORIGINAL.replace("first-word", "third-word").replace("db1", "db2"));
        node.writeAndCheck(ORIGINAL);
        assertThat(ofRun.redact("first-word second-word third-word")).isEqualTo("*** *** ***");
    }

    @Test
    void unrelatedEditsAndIncompleteEnvPhpFilesAreIgnored() throws Exception {
        Running node = start("");
        node.writeAndCheck(ORIGINAL.replace("'config' => 1", "'config' => 0"));
        Files.delete(file);
        node.follower().check();
        for (int length = 0; length < ROTATED.length(); length++) {
            node.writeAndCheck(ROTATED.substring(0, length));
            node.assertUnaffected();
        }
        node.writeAndCheck(ORIGINAL.replace("]],", "]]"));
        node.assertUnaffected();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "getenv('UNSET')",
                "'#env(UNSET)'",
                "UNDEFINED",
                "require 'missing.php'",
                "trim(@file_get_contents('missing'))",
                "'part' . (include 'missing.php')"
            })
    void envPhpValueThatCannotBeEvaluatedIsIgnored(String expression) throws Exception {
        for (Running node : List.of(start(""), startWithPhp())) {
            for (String value : List.of("'db1'", "'shop1'", "'user1'", "'first-word'", "'m1_'")) {
                node.writeAndCheck(ORIGINAL.replace(value, expression));
                node.assertUnaffected();
            }
        }
    }

    @Test
    void databaseMoveIsReportedAlthoughThePasswordCannotBeEvaluated() throws Exception {
        Running node = start("");
        node.writeAndCheck(ORIGINAL.replace("db1", "db2").replace("'first-word'", "getenv('PASSWORD')"));
        assertThat(node.changes()).containsExactly("host");
    }

    @Test
    void passwordThatWasNeverKnownIsNotReportedAsAChange() throws Exception {
        Files.writeString(file, ORIGINAL.replace("'first-word'", "getenv('PASSWORD')"));
        Running node = start("");
        node.follower().check();
        assertThat(node.changes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"db1, db1:3306", "db1:3306, db1", "db1, DB1"})
    void equivalentDatabaseAddressIsNotReportedAsAMove(String before, String after) throws Exception {
        Files.writeString(file, ORIGINAL.replace("db1", before));
        Running node = start("");
        node.writeAndCheck(ROTATED.replace("db1", after));
        assertThat(node.changes()).isEmpty();
        assertThat(node.password()).isEqualTo("second-word");
    }

    @Test
    void databasePortWithoutAHostIsIgnored() throws Exception {
        Running node = startWithPhp();
        node.writeAndCheck(ORIGINAL.replace("'db1'", "getenv('UNSET') . ':3306'"));
        node.assertUnaffected();
    }

    @Test
    void fileIncludedByEnvPhpIsFollowed() throws Exception {
        Running node = startWithPhp();
        Files.writeString(file.resolveSibling("real.php"), ROTATED.replace("m1_", ""));
        node.writeAndCheck("<?php @include 'optional.php'; return require __DIR__ . '/real.php';");
        assertThat(node.password()).isEqualTo("second-word");
        assertThat(node.changes()).containsExactly("table_prefix");
    }

    @ParameterizedTest
    @CsvSource({"first-word, second-word", "db1, localhost", "user1, user2", "m1_, m2_"})
    void reloadNeitherAppliesNorListsTheShopsSettings(String from, String to) throws Exception {
        Configuration active = load("");
        Files.writeString(file, ORIGINAL.replace(from, to));
        ReloadPlan plan = ReloadPlan.of(active, load(""));
        assertThat(plan.restartRequired()).isEmpty();
        assertThat(plan.configuration().mysql().orElseThrow())
                .isSameAs(active.mysql().orElseThrow());
        assertThat(plan.configuration().magento()).isEqualTo(active.magento());
        assertThat(plan.configuration().hash()).isEqualTo(active.hash());
    }

    @Test
    void reloadIsRefusedWhileTheShopsDatabaseIsUnknown() throws Exception {
        Configuration active = load("");
        Files.writeString(file, ORIGINAL.replace("'db1'", "getenv('UNSET')"));
        assertThatThrownBy(() -> ReloadPlan.of(active, load("")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("env.php names no complete database");
        assertThat(ReloadPlan.of(active, load("mysql: { uri: '' }")).restartRequired())
                .contains("mysql.uri");
        assertThat(ReloadPlan.of(load(""), load("")).restartRequired()).isEmpty();
    }

    @Test
    void reloadListsExplicitMysqlSettingsAsNeedingARestart() throws Exception {
        Configuration explicit = load("mysql: { password: mine, table: locks }");
        assertThat(ReloadPlan.of(load(""), explicit).restartRequired())
                .containsExactly("mysql.password", "mysql.table");
        Configuration reloaded = ReloadPlan.of(explicit, load("")).configuration();
        assertThat(ReloadPlan.of(reloaded, load("")).restartRequired())
                .containsExactly("mysql.password", "mysql.table");
    }
}
