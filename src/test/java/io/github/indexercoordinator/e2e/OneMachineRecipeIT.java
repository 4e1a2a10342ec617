package io.github.indexercoordinator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MarkdownPage;
import io.github.indexercoordinator.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the first recipe of docs/getting-started.md as it is written. Only the port and the state directory differ.
 */
@Tag("gate")
final class OneMachineRecipeIT {
    private static final String HEADING = "Run a job on one machine";

    private final int port = Ports.free();

    @TempDir
    private Path clone;

    @Test
    void gettingStartedRecipeRunsAJobInThreeSteps() throws Exception {
        MarkdownPage recipe =
                MarkdownPage.read(Path.of("docs/getting-started.md")).section(HEADING);
        List<String> commands =
                recipe.codeBlocks("bash").stream().flatMap(String::lines).toList();
        assertThat(commands).hasSize(2);
        assertThat(recipe.codeBlocks("yaml")).hasSize(1);
        Files.createSymbolicLink(clone.resolve("target"), Path.of("target").toAbsolutePath());

        Files.writeString(
                clone.resolve("coordinator.yaml"), recipe.codeBlocks("yaml").get(0));
        InstalledFleet.Call node = type(commands.get(0));
        try {
            node.awaitOutput("started");

            assertThat(type(commands.get(1)).awaitExit(0)).contains("hello: succeeded");
            assertThat(node.output()).contains(" UTC ");
        } finally {
            node.kill();
        }
    }

    private InstalledFleet.Call type(String line) throws IOException {
        Path log = Files.createTempFile(clone, "terminal", ".log");
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", "exec " + line)
                .directory(clone.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        shell.environment().clear();
        shell.environment()
                .putAll(Map.of(
                        "PATH",
                        Path.of(System.getProperty("java.home"), "bin") + ":/usr/bin:/bin",
                        "LC_ALL",
                        "C.UTF-8",
                        "TZ",
                        "UTC",
                        "XDG_STATE_HOME",
                        clone.toString(),
                        "COORDINATOR_HTTP_PORT",
                        String.valueOf(port)));
        return new InstalledFleet.Call(shell.start(), log);
    }
}
