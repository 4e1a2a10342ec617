package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code magento install} and {@code uninstall} with a stub {@code bin/magento} that records its arguments. */
final class MagentoCommandTest {
    private static final Path MODULE = Path.of("src", "main", "php");

    @TempDir
    private Path shop;

    private Path place = Path.of("");

    @BeforeEach
    void makeMagento() throws IOException {
        place = shop.resolve("app/code/IndexerCoordinator/Locks");
        Files.createDirectories(shop.resolve("app/etc"));
        Files.writeString(shop.resolve("app/etc/env.php"), "<?php return [];");
        Files.createDirectory(shop.resolve("bin"));
        Path magento = Files.writeString(shop.resolve("bin/magento"), "#!/bin/sh\necho \"$@\" >>told\n");
        Files.setPosixFilePermissions(magento, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @Test
    void magentoInstallCopiesTheWholeModuleAndUninstallRemovesIt() throws Exception {
        CommandResult installed = run("magento install " + shop);
        assertEquals(0, installed.exitCode(), installed.err());
        assertTrue(installed.out().contains("'socket' => '/srv/door'"), installed.out());
        assertEquals(files(MODULE), files(place));
        assertEquals("module:enable IndexerCoordinator_Locks\n", Files.readString(shop.resolve("told")));
        assertEquals(0, run("magento uninstall " + shop).exitCode());
        assertFalse(Files.exists(place.getParent()));
        assertTrue(Files.readString(shop.resolve("told")).endsWith("module:disable IndexerCoordinator_Locks\n"));
    }

    @Test
    void uninstallClaimsNoDeletionOfAModuleThatItDidNotCopy() throws Exception {
        CommandResult result = run("magento uninstall " + shop);
        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("disabled the module").doesNotContain("deleted");
        assertThat(shop.resolve("told")).hasContent("module:disable IndexerCoordinator_Locks");
    }

    @Test
    void magentoInstallSucceedsOnABuildServerWithoutConfiguration() throws Exception {
        Files.delete(shop.resolve("app/etc/env.php"));
        assertThat(run("magento install " + shop).exitCode()).isZero();
        CommandResult installed = run("magento install " + shop, shop.resolve("missing.yaml"));
        assertThat(installed.exitCode()).isZero();
        assertThat(installed.out()).contains("set door.socket");
    }

    @Test
    void uninstallRemovesOnlyItsOwnEntryFromTheModuleList() throws Exception {
        String list = "<?php return ['modules' => [\n  'A_B' => 0,\n@  'C_D' => 1\n]];\n";
        Path file = Files.writeString(
                shop.resolve("app/etc/config.php"), list.replace("@", "  'IndexerCoordinator_Locks' => 0,\n"));
        assertThat(run("magento install " + shop).exitCode()).isZero();
        assertThat(run("magento uninstall " + shop).exitCode()).isZero();
        assertThat(file).hasContent(list.replace("@", ""));
    }

    @Test
    void onlyTheOwnerOfTheShopFilesMayInstall() throws Exception {
        assumeTrue(ThisUser.isRoot(), "only root can give files away");
        Files.setAttribute(shop.resolve("bin/magento"), "unix:uid", 1);
        CommandResult refused = run("magento install " + shop);
        assertEquals(ExitCode.USAGE.value(), refused.exitCode());
        assertTrue(
                refused.err().contains("Run: sudo -u daemon indexer-coordinator magento install " + shop),
                refused.err());
        assertFalse(Files.exists(place));
        assertFalse(Files.exists(shop.resolve("told")));
    }

    @Test
    void installRejectsADirectoryWithoutMagento() throws Exception {
        CommandResult refused = run("magento install " + shop.resolve("app"));
        assertEquals(ExitCode.USAGE.value(), refused.exitCode());
        assertTrue(refused.err().startsWith(shop.resolve("app/bin/magento") + " does not exist"), refused.err());
    }

    private static List<String> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> folder.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    private CommandResult run(String arguments) throws Exception {
        Path file = Files.writeString(
                shop.resolve("c.yaml"),
                "redis: { topology: none }\ndoor: { socket: /srv/door }\nindexers: { price: {} }\n");
        return run(arguments, file);
    }

    private CommandResult run(String arguments, Path file) throws Exception {
        CliEnvironment host = new CliEnvironment(() -> Duration.ZERO, Map.of(), ScriptedLauncher::new);
        ConfigurationLoader loader = new ConfigurationLoader(Map.of(), shop, List.of(), () -> "host");
        return CommandResult.by(CommandLines.create(named -> loader.load(file), configuration -> 0, host), arguments);
    }
}
