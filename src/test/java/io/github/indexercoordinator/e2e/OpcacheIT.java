package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.testing.PhpShop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with {@code magento.opcache}. Each PHP process records its code's version and its cache directory. */
@Tag("slow")
final class OpcacheIT {
    private static final String CRON = "index_cron";

    private final PhpShop shop;
    private final Path folder;
    private final Path state;
    private final List<Node> nodes = new ArrayList<>();
    private int changes;
    private String path = System.getenv().getOrDefault("PATH", "/usr/bin");

    private record Seen(String version, String cache) {}

    OpcacheIT(@TempDir Path folder) throws Exception {
        this.folder = folder;
        state = folder.resolve("a \"state\" ${x} \\");
        shop = PhpShop.open("opcache", Files.createDirectory(folder.resolve("shop")));
        shop.database().execute("INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{\"indexers\": []}')");
        Path bootstrap = shop.root().resolve("app/bootstrap.php");
        Files.move(bootstrap, bootstrap.resolveSibling("original.php"));
        Files.writeString(bootstrap, """
                <?php
                file_put_contents('var/seen', (require 'version.php') . "\\n" . ini_get('opcache.file_cache') . "\\n");
                require 'app/original.php';
                """);
        Files.createSymbolicLink(folder.resolve("current"), shop.root());
        writeCode("one", 1000);
    }

    @AfterEach
    void stop() throws Exception {
        for (Node node : nodes) {
            node.stop();
        }
        nodes.clear();
    }

    private void writeCode(String version, long seconds) throws IOException {
        Path file = Files.writeString(folder.resolve("current/version.php"), "<?php return '%s';".formatted(version));
        Files.setLastModifiedTime(file, FileTime.from(Instant.ofEpochSecond(seconds)));
    }

    private Path configure(String opcache, String php) throws IOException {
        return Files.writeString(folder.resolve("node.yaml"), """
                http: { port: 0, token: not-a-secret }
                redis: { topology: none }
                magento: { root: current, discover: false, indexCron: true, opcache: %s }
                jobs:
                  index_cron: { schedule: "0 0 29 2 *", command: [%s, update-views.php], env: { PATH: "%s" } }
                  customer_grid: {}
                """.formatted(opcache, php, path));
    }

    private Configuration load(String opcache, String php) throws Exception {
        MagentoInstallations shops = new MagentoInstallations(Map.of(), "no-php", folder, false);
        return new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1", shops).load(configure(opcache, php));
    }

    private void start(String php) throws Exception {
        Node node = Node.withProcesses(load("true", php));
        nodes.add(node);
        node.storeRunsIn(state);
        node.deploy();
        node.awaitReady();
    }

    private void reload(String opcache) throws Exception {
        Configuration next = load(opcache, "php");
        nodes.get(0).reloader().reload(named -> next);
    }

    private Seen indexOneChange() throws Exception {
        Node node = nodes.get(0);
        int earlier = node.events().of("released", CRON).size();
        changes++;
        shop.change("grid_view", changes);
        node.request(CRON, "change-" + changes);
        eventually("the run ends", () -> node.events().of("released", CRON).size() > earlier);
        assertThat(node.events().of("released", CRON).get(earlier).getString("outcome"))
                .isEqualTo("succeeded");
        assertThat(node.events().of("released", CRON).get(earlier).getJsonArray("indexes"))
                .containsExactly("customer_grid");
        assertThat(shop.trace()).contains("purge grid_" + changes);
        return seen();
    }

    private Seen seen() throws IOException {
        List<String> lines = Files.readAllLines(shop.root().resolve("var/seen"));
        return new Seen(lines.get(0), lines.get(1));
    }

    @Test
    void changedPhpCodeTakesEffectDespitePhpIniAndARestartEmptiesTheOpcache() throws Exception {
        Files.writeString(shop.root().resolve("production.ini"), "opcache.validate_timestamps=0\n");
        start("php, -c, production.ini");
        Path cache = Path.of(indexOneChange().cache());
        assertThat(cache).startsWith(state).isDirectoryRecursivelyContaining("glob:**/version.php.bin");

        writeCode("two", 2000);
        assertThat(indexOneChange()).isEqualTo(new Seen("two", cache.toString()));

        writeCode("same time", 2000);
        assertThat(indexOneChange().version()).as("the cached code").isEqualTo("two");
        stop();
        assertThat(cache).doesNotExist();
        start("php");
        assertThat(indexOneChange().version()).isEqualTo("same time");
    }

    @Test
    void opcachedCodeSeesInstalledAndRemovedPhpExtensions() throws Exception {
        String required =
                "enable_dl=0\nzend_extension=opcache\nextension=mysqlnd\nextension=pdo\nextension=pdo_mysql\n";
        Path ini = Files.writeString(shop.root().resolve("only.ini"), required);
        String probe = "exit(!extension_loaded('calendar') && dl('calendar') ? 0 : 1);";
        assumeTrue(new ProcessBuilder("php", "-n", "-r", probe).start().waitFor() == 0, "needs shared PHP extensions");
        writeCode("' . (extension_loaded('calendar') ? jdtounix(2440589) : 'missing') . '", 1000);
        start("php, -n, -c, only.ini");
        assertThat(Path.of(indexOneChange().cache())).isDirectoryRecursivelyContaining("glob:**/version.php.bin");

        Files.writeString(ini, required + "extension=calendar\n");
        assertThat(indexOneChange().version()).isEqualTo("86400");

        Files.writeString(ini, required);
        assertThat(indexOneChange().version()).isEqualTo("missing");
    }

    @Test
    void newShopReleaseReplacesTheOpcache() throws Exception {
        start("php");
        Path old = Path.of(indexOneChange().cache());
        Path release = Files.createDirectory(folder.resolve("next"));
        for (String shared : List.of("app", "bin", "var")) {
            Files.createSymbolicLink(release.resolve(shared), shop.root().resolve(shared));
        }
        Files.delete(folder.resolve("current"));
        Files.createSymbolicLink(folder.resolve("current"), release);
        writeCode("two", 1000);

        Seen seen = indexOneChange();

        assertThat(seen.version()).isEqualTo("two");
        eventually("the old cache is deleted", () -> !Files.exists(old));
        assertThat(Path.of(seen.cache())).startsWith(state);
    }

    @Test
    void rebuildOfAnInvalidIndexUsesTheOpcache() throws Exception {
        shop.database().execute("UPDATE m2_indexer_state SET status = 'invalid' WHERE indexer_id = 'customer_grid'");
        start("php");

        assertThat(nodes.get(0).events().first("released", "customer_grid").getString("outcome"))
                .isEqualTo("succeeded");
        assertThat(Path.of(seen().cache())).startsWith(state);
    }

    @Test
    void indexingContinuesWithoutTheOpcacheDirectory() throws Exception {
        Path obstacle = Files.createFile(Files.createDirectory(state).resolve("opcache"));
        start("php");
        assertThat(indexOneChange().cache()).isEmpty();

        Files.delete(obstacle);
        assertThat(indexOneChange().cache()).isNotEmpty();
    }

    @Test
    void wrapperCommandGetsNoOpcacheOptions() throws Exception {
        start("env, php");

        assertThat(indexOneChange().cache()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2>/dev/null", "| cat"})
    void phpThatCannotSeeTheOpcacheDirectoryGetsTheOptionsOnlyOnce(String redirection) throws Exception {
        Path php = Files.writeString(shop.root().resolve("php"), """
                #!/bin/bash
                echo "$1" >>var/calls
                PATH=${PATH#*:}
                php "${@/#-dopcache.file_cache=/-dopcache.file_cache=/missing}" %s
                """.formatted(redirection));
        Files.setPosixFilePermissions(php, PosixFilePermissions.fromString("rwx------"));
        path = shop.root() + ":" + path;
        start("php");

        assertThat(indexOneChange().cache()).isEmpty();
        assertThat(indexOneChange().cache()).isEmpty();

        assertThat(Files.readAllLines(shop.root().resolve("var/calls"))).containsOnlyOnce("-dopcache.enable_cli=1");
    }

    @Test
    void reloadTurnsTheOpcacheOffAndOn() throws Exception {
        start("php");
        Path cache = Path.of(indexOneChange().cache());

        reload("false");
        assertThat(indexOneChange().cache()).isEmpty();
        eventually("the cache is deleted", () -> !Files.exists(cache));

        reload("true");
        assertThat(indexOneChange().cache()).isNotEmpty();
    }
}
