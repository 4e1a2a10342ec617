package io.github.indexercoordinator.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.config.host.ThisUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the launcher's messages for a user who cannot read the configuration. No node is running. */
@Timeout(120)
@Tag("slow")
final class UnreadableConfigurationIT {
    @TempDir
    private Path folder;

    private record Exit(int code, String output) {}

    @BeforeEach
    void install() throws IOException {
        assumeTrue(ThisUser.isRoot(), "needs root to switch users");
        chmod(folder, "rwxr-xr-x");
        Path bin = Files.createDirectory(folder.resolve("bin"));
        Files.copy(Path.of("target/indexer-coordinator.jar"), bin.resolve("indexer-coordinator.jar"));
        Files.copy(Path.of("scripts/indexer-coordinator"), bin.resolve("launcher"));
        Path file = Files.createDirectory(folder.resolve("conf")).resolve("coordinator.yaml");
        Files.writeString(file, "{ redis: { topology: none }, http: { port: 0 }, door: { socket: door } }");
        chmod(file, "rw-------");
    }

    @ParameterizedTest
    @ValueSource(strings = {"exec --all -- x", "trigger a", "status --json", "logs a", "doctor"})
    void unreadableConfigurationErrorIsOneLineThatNamesTheGroup(String arguments) throws Exception {
        Path file = folder.resolve("conf/coordinator.yaml");
        Files.setAttribute(file, "unix:gid", 1);
        chmod(file, "rw-r-----");
        String group =
                Files.readAttributes(file, PosixFileAttributes.class).group().getName();

        assertThat(call(arguments))
                .isEqualTo(new Exit(
                        78,
                        file + ": cannot be read by this user; run this command as a member of the group " + group
                                + "\n"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "trigger a --slot --quiet",
                "trigger --slot=10m -q a b",
                "trigger a -q",
                "exec a --wait=0s --slot -q -- x"
            })
    void localSocketCommandsAcceptOptionsInAnyOrder(String arguments) throws Exception {
        Exit exit = call(arguments);

        assertThat(exit.output()).contains("cannot reach the local node at " + folder);
        assertThat(exit.code()).isEqualTo(69);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ".",
                "app/etc/env.php",
                "app/etc/config.php",
                "app/code",
                "app/code/A",
                "app/code/A/Price",
                "app/code/A/Price/etc",
                "app/code/A/Price/etc/indexer.xml",
                "vendor",
                "bin/magento"
            })
    void commandStopsIfItsUserCannotReadMagento(String closed) throws Exception {
        Path shop = installMagento();
        chmod(shop.resolve(closed), "rwx------");

        Exit exit = call("config show");

        assertThat(exit.output()).containsPattern("cannot (be )?read").contains(shop.toString());
        assertThat(exit.code()).isEqualTo(78);
    }

    @Test
    void commandWarnsAndUsesDeclaredIndexersIfItsUserCannotRunMagento() throws Exception {
        var unused = installMagento();

        Exit exit = call("pause nonexistent");

        assertThat(exit.output()).contains("warning: magento.discover: cannot list Magento's indexers");
        assertThat(call("config show").output()).contains("price");
    }

    @Test
    void unreadableIncludedFileStopsOnlyTheCommandsThatNeedEveryJob() throws Exception {
        Path configuration = folder.resolve("conf/coordinator.yaml");
        Files.writeString(
                configuration,
                "{ redis: { uris: ['unix://%s/none'] }, include: [app.yaml], jobs: { a: {} } }".formatted(folder));
        chmod(configuration, "rw-r--r--");
        chmod(Files.writeString(folder.resolve("conf/app.yaml"), "jobs: { b: {} }"), "rw-------");

        Exit cancel = call("cancel a");

        assertThat(cancel.output()).containsPattern("warning: .*app.yaml: cannot be read by this user");
        assertThat(cancel.code()).as("no lock store responds").isEqualTo(69);
        assertThat(call("exec --all -- true").code()).isEqualTo(78);
    }

    private Path installMagento() throws IOException {
        Path shop = folder.resolve("shop");
        Map<String, String> files = Map.of(
                "app/etc/env.php", "<?php return ['db' => ['table_prefix' => '']];",
                "app/etc/config.php", "<?php return ['modules' => ['A_Price' => 1]];",
                "app/code/A/Price/etc/module.xml", "<config><module name='A_Price'/></config>",
                "app/code/A/Price/etc/indexer.xml", "<config><indexer id='price'/></config>",
                "vendor/autoload.php", "",
                "bin/magento", "<?php exit(1);");
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.createDirectories(shop.resolve(file.getKey()).getParent());
            Files.writeString(shop.resolve(file.getKey()), file.getValue());
        }
        Path configuration = folder.resolve("conf/coordinator.yaml");
        Files.writeString(
                configuration, "{ redis: { topology: none }, magento: { root: %s, discover: true } }".formatted(shop));
        chmod(configuration, "rw-r--r--");
        return shop;
    }

    @Test
    void fileInAForbiddenDirectoryIsNotReportedAsMissing() throws Exception {
        assumeTrue(Files.notExists(ConfigurationLoader.OF_SYSTEM), "the installed configuration would be used");
        chmod(folder.resolve("conf"), "rwx------");

        assertThat(call("status --json").output()).contains("coordinator.yaml: cannot be read by this user");
    }

    private Exit call(String arguments) throws Exception {
        List<String> words = new ArrayList<>(List.of(
                "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "bash", folder + "/bin/launcher"));
        words.addAll(List.of(arguments.split(" ")));
        ProcessBuilder builder =
                new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("XDG_CACHE_HOME", "/dev/null");
        builder.environment().put("INDEXER_DOOR", folder + "/conf/door");
        Process call = builder.start();
        String output = new String(call.getInputStream().readAllBytes(), UTF_8);
        return new Exit(call.waitFor(), output);
    }

    private static void chmod(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }
}
