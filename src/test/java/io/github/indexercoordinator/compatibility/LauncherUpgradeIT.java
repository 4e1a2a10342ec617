package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * During an upgrade, the launcher and the running node can come from different releases. The launcher has no Java here,
 * so the node must serve each call through its local socket.
 */
@Tag("slow")
final class LauncherUpgradeIT {
    private static final Path LAUNCHER = Path.of("scripts/indexer-coordinator");

    private static final String JOBS = """
            defaults: { directory: ., command: [touch, 'ran-{indexer}'] }
            jobs: { feed: {}, export: {}, backup: {}, report: {}, nested: {} }
            """;

    @TempDir
    private Path folder;

    @Test
    void launcherOfTheLastReleaseCallsTheCurrentNode() throws Exception {
        checkCalls(Release.LAST.tree().resolve(LAUNCHER), Release.CURRENT_JAR);
    }

    @Test
    void currentLauncherCallsANodeOfTheLastRelease() throws Exception {
        checkCalls(LAUNCHER.toAbsolutePath(), Release.LAST.jar());
    }

    private void checkCalls(Path launcher, Path nodeJar) throws Exception {
        try (TestStores stores = new TestStores()) {
            String settings = stores.yaml(Setup.REDIS) + Scenario.door(folder.resolve("door")) + JOBS;
            Files.writeString(Files.createDirectory(folder.resolve("conf")).resolve("coordinator.yaml"), settings);
            Files.copy(launcher, folder.resolve("indexer-coordinator"));
            Files.copy(Release.CURRENT_JAR, folder.resolve("indexer-coordinator.jar"));
            try (JarNode node = new JarNode("web1", folder, settings)) {
                node.start(nodeJar);

                assertThat(call("trigger -q feed")).isEqualTo("exit 0\n");
                eventually("feed has run", () -> Files.exists(folder.resolve("ran-feed")));
                assertThat(call("trigger -q --slot export")).isEqualTo("exit 0\n");
                eventually("export has run", () -> Files.exists(folder.resolve("ran-export")));
                assertThat(call("exec backup -- sh -c 'echo $INDEXER_ID; exit 3'"))
                        .isEqualTo("backup\nexit 3\n");
                assertThat(call("exec --slot=1h report -- echo first")).isEqualTo("first\nexit 0\n");
                assertThat(call("exec backup -- $HOME/indexer-coordinator exec --slot nested -- echo inner"))
                        .isEqualTo("inner\nexit 0\n");
                assertThat(call("exec backup -- sh -c 'sleep 600 & exit 3'"))
                        .matches("backup: killed child processes [^\n]*\nexit 3\n");
                pollSlowly(
                        "status shows the failure", () -> call("status").matches("(?s).*\nbackup +failing.*exit 0\n"));
            }
        }
    }

    /** Returns the launcher's output and errors, followed by a line with its exit code. */
    private String call(String arguments) throws Exception {
        ProcessBuilder line =
                new ProcessBuilder("/bin/sh", "-c", "$HOME/indexer-coordinator " + arguments + " 2>&1; echo exit $?");
        line.environment().clear();
        line.environment()
                .putAll(Map.of("HOME", folder.toString(), "PATH", "/usr/bin:/bin", "JAVA_HOME", "/nonexistent"));
        return Programs.run(line.directory(folder.toFile()));
    }
}
