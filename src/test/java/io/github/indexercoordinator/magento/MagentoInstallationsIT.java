package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Installation;
import io.github.indexercoordinator.config.Installation.Database;
import io.github.indexercoordinator.config.Installation.RedisUse;
import io.github.indexercoordinator.config.InstallationException;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.Warning;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads Magento installations from disk, with shell scripts in place of PHP and {@code bin/magento}. */
final class MagentoInstallationsIT {
    private static final String INFO = """
            [ "$1" = indexer:info ] || exit 9
            echo asked >> "${0%/*}/../asked"
            echo 'PHP Warning:  something in Unknown on line 0'
            printf '%-40s %s\\n' search 'Catalog Search' price Price grid 'A  Grid'
            """;

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init") // set before each test
    private InstallationTree tree;

    @BeforeEach
    void install() throws Exception {
        tree = new InstallationTree(folder.resolve("shop"));
        tree.magento(INFO);
    }

    @Test
    void installationFilesAreReadWithoutPhp() throws Exception {
        Installation read = read(false);
        assertEquals(Optional.of(new Database("db1:3307", "shop", "magento", new Secret("s3cret"))), read.database());
        assertEquals("m2_", read.tablePrefix());
        assertEquals(
                List.of(
                        new RedisUse("cache", "r2", 6379, 0),
                        new RedisUse("page cache", "r3", 6379, 1),
                        new RedisUse("sessions", "r1", 6380, 2)),
                read.redis());
        assertEquals(List.of("bin/magento"), read.command());
        assertEquals(Map.of(), read.groups());
        assertEquals(List.of("price", "search"), read.reindexes().get("price"));
        assertEquals(List.of(), read.warnings());
    }

    @Test
    void envPhpIsEvaluatedByPhpIfAvailable() throws Exception {
        Path php = tree.program("php", """
                [ "$1" = -r ] && [ "$3" = -- ] && [ "${4##*/}" = env.php ] && [ $# = 4 ] || exit 9
                echo '{"db":{"connection":{"default":{"host":"h","dbname":"d","username":"u","password":null,"active":true}}}}'
                """);
        Installation read = read(Map.of(), php.toString(), false);
        assertEquals(Optional.of(new Database("h", "d", "u", Secret.NONE)), read.database());
        assertEquals("", read.tablePrefix());
    }

    @Test
    void cacheBackendsOfMagento249AreRecognized() throws Exception {
        tree.write("app/etc/env.php", """
                <?php return ['cache' => ['frontend' => [
                    'default' => ['backend' => 'symfony_l2', 'backend_options' => [
                        'remote_backend_options' => ['server' => 'r1', 'database' => '3']]],
                    'page_cache' => ['backend' => 'valkey', 'backend_options' => ['server' => 'r2']]]]];
                """);
        assertEquals(
                List.of(new RedisUse("cache", "r1", 6379, 3), new RedisUse("page cache", "r2", 6379, 0)),
                read(false).redis());
    }

    @Test
    void envPhpIsParsedDirectlyIfPhpFails() throws Exception {
        for (String broken : List.of("exit 255", "echo null", "echo '{'", "kill -KILL $$")) {
            Path php = tree.program("php", broken);
            assertEquals("m2_", read(Map.of(), php.toString(), false).tablePrefix(), broken);
        }
    }

    @Test
    @Tag("gate")
    void envPhpIsParsedDirectlyIfPhpHangs() throws Exception {
        Path php = tree.program("php", "exec sleep 600");
        long begun = System.nanoTime();

        assertEquals("m2_", read(Map.of(), php.toString(), false).tablePrefix());
        assertTrue(System.nanoTime() - begun >= Limits.PHP_TIME.toNanos());
    }

    @Test
    void environmentVariablesOverrideEnvPhp() throws Exception {
        tree.write("app/etc/env.php", """
                <?php return ['db' => ['connection' => ['default' => [
                    'host' => '#env(DB_HOST, "db9")', 'dbname' => '#env(DB_NAME)', 'username' => 'u', 'password' => 'p']]]];
                """);
        Map<String, String> environment =
                Map.of("DB_NAME", "shop7", "MAGENTO_DC_DB__CONNECTION__DEFAULT__PASSWORD", "other");
        assertEquals(
                Optional.of(new Database("db9", "shop7", "u", new Secret("other"))),
                read(environment, "no-php", false).database());
    }

    @Test
    void computedPasswordCausesAWarningAndIsNotGuessed() throws Exception {
        tree.write("app/etc/env.php", """
                <?php return ['db' => ['table_prefix' => 'm' . 2, 'connection' => ['default' => [
                    'host' => 'h', 'dbname' => 'd', 'username' => 'u', 'password' => getenv('P')]]]];
                """);
        Installation read = read(false);
        assertEquals(Optional.empty(), read.database());
        String todo = " needs PHP to evaluate it; put php on the PATH and run as the owner of"
                + " Magento's files, or set mysql.uri, mysql.password and mysql.table";
        assertEquals(
                List.of(
                        Warning.of("app/etc/env.php: db/table_prefix" + todo),
                        Warning.of("app/etc/env.php: db/connection/default/password" + todo),
                        Warning.of(Warning.Kind.COMPUTED_DATABASE, Installation.COMPUTED_DATABASE)),
                read.warnings());
    }

    @Test
    void realPhpAgreesWithTheParserAndEvaluatesExpressions() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/php")), "no php on this machine");
        Installation ours = read(false);
        assertEquals(ours, read(Map.of(), "/usr/bin/php", false));
        tree.write("app/etc/env.php", """
                <?php echo 'noise'; return ['db' => ['connection' => ['default' => [
                    'host' => 'h' . 1, 'dbname' => PHP_OS_FAMILY, 'username' => "\\x75", 'password' => null]]]];
                """);
        assertEquals(
                Optional.of(new Database("h1", "Linux", "u", Secret.NONE)),
                read(Map.of(), "/usr/bin/php", false).database());
    }

    @Test
    void everyUnsetVariableInEnvPhpCausesAWarning() throws Exception {
        tree.write(
                "app/etc/env.php",
                "<?php return ['db' => ['table_prefix' => '#env(PREFIX)'], 'session' => ['save' => '#env(SAVE)']];");
        String unset = " is not set; for root, only variables that start with MAGENTO_ are used";
        assertEquals(
                List.of(
                        Warning.of("app/etc/env.php: the variable PREFIX" + unset),
                        Warning.of("app/etc/env.php: the variable SAVE" + unset)),
                read(false).warnings());
    }

    @Test
    void envPhpCannotReadRootsVariablesWithoutTheMagentoPrefix() throws Exception {
        tree.write("app/etc/env.php", """
                <?php return ['db' => ['connection' => ['default' => [
                    'host' => 'his', 'dbname' => 'd', 'username' => '#env(SECRET)', 'password' => '#env(MAGENTO_PW)']]]];
                """);
        Map<String, String> environment = Map.of("SECRET", "s3cret", "MAGENTO_PW", "p");
        Installation asRoot =
                new MagentoInstallations(environment, "no-php", folder.resolve("state"), true).read(tree.root(), false);
        assertEquals(Optional.empty(), asRoot.database());
        assertTrue(
                asRoot.warnings().get(0).message().contains("the variable SECRET is not set"),
                asRoot.warnings()::toString);
        assertEquals(
                "s3cret",
                read(environment, "no-php", false).database().orElseThrow().user());
    }

    @Test
    void discoveryAsRootExecutesNothingAndWritesNoCache() throws Exception {
        Path php = tree.program("php", "echo asked >> '" + tree.root().resolve("asked") + "'");
        Installation read = new MagentoInstallations(Map.of(), php.toString(), folder.resolve("state"), true)
                .read(tree.root(), true);
        assertEquals(
                List.of("grid", "price", "search"), List.copyOf(read.groups().keySet()));
        assertTrue(
                read.warnings().get(0).message().contains("root does not start bin/magento"),
                read.warnings()::toString);
        assertFalse(Files.exists(tree.root().resolve("asked")));
        assertFalse(Files.exists(folder.resolve("state")));
    }

    @Test
    void socketPathIsAcceptedAsTheDatabaseHost() throws Exception {
        tree.write("app/etc/env.php", """
                <?php return ['db' => ['connection' => ['default' => [
                    'host' => '/run/mysqld.sock', 'dbname' => 'd', 'username' => 'u', 'password' => 's3cret']]]];
                """);
        Installation read = read(false);
        assertEquals("/run/mysqld.sock", read.database().orElseThrow().host());
        assertEquals(List.of(), read.warnings());
    }

    @Test
    void missingOrUnreadableEnvPhpIsReported() throws Exception {
        assertFault("app/etc/env.php does not exist; specify the directory", folder, false);
        tree.write("app/etc/env.php", "<?php echo 's3cret';");
        assertFault("app/etc/env.php does not return a readable array", tree.root(), false);
    }

    private void assertFault(String message, Path root, boolean discover) {
        InstallationException thrown = assertThrows(
                InstallationException.class,
                () -> installations(Map.of(), "no-php").read(root, discover));
        assertTrue(String.valueOf(thrown.getMessage()).contains(message), thrown.getMessage());
    }

    @Test
    void indexersAreFoundInMagentosOrderWithTheirGroups() throws Exception {
        Installation read = read(true);
        assertEquals(
                List.of("search", "price", "grid"), List.copyOf(read.groups().keySet()));
        assertEquals(Optional.of("price"), read.groups().get("search"));
        assertEquals(Optional.of("price"), read.groups().get("price"));
        assertEquals(Optional.empty(), read.groups().get("grid"));
        assertEquals(List.of(), read.warnings());
    }

    @Test
    void indexerListIsCachedUntilTheModulesChange() throws Exception {
        read(true);
        assertEquals(3, read(true).groups().size());
        assertEquals(1, discoveryCalls());
        tree.write(
                "app/etc/config.php", "<?php return ['modules' => ['A_Search' => 1, 'A_Price' => 1, 'A_Off' => 1]];");
        read(true);
        assertEquals(2, discoveryCalls());
    }

    @Test
    void indexerEnabledByASettingIsFoundDespiteTheCache() throws Exception {
        tree.magento("printf '%-40s %s\\n' price Price");
        assertThat(read(true).groups()).containsOnlyKeys("price");
        tree.magento("printf '%-40s %s\\n' price Price grid Grid");
        MagentoInstallations reader = installations(Map.of(), "no-php");
        assertThat(reader.forArguments(List.of("trigger", "price"))
                        .read(tree.root(), true)
                        .groups())
                .containsOnlyKeys("price");
        assertThat(reader.forArguments(List.of("trigger", "grid"))
                        .read(tree.root(), true)
                        .groups())
                .containsKey("grid");
        tree.magento(INFO);
        assertThat(reader.insisting().read(tree.root(), true).groups()).containsKey("search");
    }

    @Test
    void viewNamesAreReadFromIndexerXml() throws Exception {
        tree.module(
                "vendor/a/feed", "A_Price", "<indexer id='feed' view_id='feed_view'/><indexer id='x' view_id='a`b'/>");
        assertThat(read(false).views()).isEqualTo(Map.of("feed", "feed_view"));
    }

    private long discoveryCalls() throws Exception {
        return Files.readString(tree.root().resolve("asked")).lines().count();
    }

    @Test
    void cachedIndexerListIsUsedWhileMagentoIsBroken() throws Exception {
        read(true);
        tree.magento("echo 'PHP Fatal error'; exit 255");
        tree.module("app/code/A/Off", "A_Price", "<indexer id='off'/>");
        Installation read = read(true);
        assertEquals(
                List.of("search", "price", "grid"), List.copyOf(read.groups().keySet()));
        assertTrue(
                read.warnings().get(0).message().contains("exit code 255); using the cached list"),
                read.warnings()::toString);
        MagentoInstallations insisting = installations(Map.of(), "no-php").insisting();
        assertThrows(InstallationException.class, () -> insisting.read(tree.root(), true), "but not for ever");
    }

    @Test
    void moduleDeclarationsAreUsedIfMagentoIsBrokenAndNothingIsCached() throws Exception {
        tree.magento("exit 1");
        Installation read = read(true);
        assertEquals(
                List.of("grid", "price", "search"), List.copyOf(read.groups().keySet()));
        assertTrue(
                read.warnings().get(0).message().contains("using the modules' declarations"),
                read.warnings()::toString);
    }

    @Test
    void indexerWithoutADeclarationJoinsTheCatalogGroup() throws Exception {
        tree.magento(INFO + "printf '%-40s %s\\n' elsewhere Elsewhere\n");
        Installation read = read(true);
        assertEquals(Optional.of("catalog"), read.groups().get("elsewhere"));
        assertTrue(read.warnings().get(0).message().contains("elsewhere"), read.warnings()::toString);
    }

    @Test
    void indexerWithAnUnusableIdIsIgnoredWithAWarning() throws Exception {
        tree.module(
                "vendor/a/module-price",
                "A_Price",
                "<indexer id='price'/><indexer id=\"o'brien\">" + InstallationTree.needs("price") + "</indexer>");

        Installation read = read(false);

        assertThat(read.reindexes()).containsOnlyKeys("price", "search");
        assertThat(read.reindexes().get("price")).containsExactly("price", "search");
        assertThat(read.warnings()).anyMatch(warning -> warning.message().contains("\"o'brien\" is ignored"));
    }

    @Test
    void indexerXmlWithAnExternalEntityIsRejected() throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "s3cret");
        tree.write("vendor/a/module-price/etc/indexer.xml", """
                <!DOCTYPE config [<!ENTITY e SYSTEM "%s">]><config><indexer id="price"><title>&e;</title></indexer></config>
                """.formatted(secret.toUri()));
        Installation read = read(false);
        assertTrue(
                read.warnings().get(0).message().contains("module-price/etc/indexer.xml"), read.warnings()::toString);
        assertEquals(List.of("search"), List.copyOf(read.reindexes().keySet()));
    }

    @CanIgnoreReturnValue
    private Installation read(boolean discover) throws InstallationException {
        return read(Map.of(), "no-php", discover);
    }

    private Installation read(Map<String, String> environment, String php, boolean discover)
            throws InstallationException {
        return installations(environment, php).read(tree.root(), discover);
    }

    private MagentoInstallations installations(Map<String, String> environment, String php) {
        return new MagentoInstallations(environment, php, folder.resolve("state"), false);
    }
}
