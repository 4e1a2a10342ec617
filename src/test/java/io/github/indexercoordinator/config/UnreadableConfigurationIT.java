package io.github.indexercoordinator.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the launcher tells a user who cannot read the configuration. No node is running. */
@Timeout(120)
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
    @CsvSource(delimiter = '|', textBlock = """
            exec -q --slot=10min a -- x | exec [-q] --slot[=10m] [--wait=1h30m] JOB -- COMMAND
            trigger a --slot --quiet    | trigger -q [--slot[=10m]] JOB...
            status --json               | status [JOB...]
            """)
    void formThatNeedsAJvmIsAnsweredWithOneThatDoesNot(String arguments, String form) throws Exception {
        Exit refused = call(arguments);
        assertThat(refused.code()).isEqualTo(78);
        assertThat(refused.output()).contains("cannot be read by this user", "door.group", form);

        Exit advised = call(form.replaceAll("[\\[\\].]", ""));
        assertThat(advised.code()).isEqualTo(69);
        assertThat(advised.output()).contains("cannot reach the local node at " + folder);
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
