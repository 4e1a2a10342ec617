package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.cli.client.ExitCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which commands still work while an included file is invalid. */
@Tag("gate")
final class InvalidIncludeIT {
    private static final String INCLUDE = "include: [feed.yaml]";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"jobs: { feed: { comand: x } }", "jobs: { feed: { ttl: soon } }", "jobs: { feed: ["})
    void invalidIncludeOnlyWarnsUnlessTheCommandNeedsEveryJob(String mistake) throws Exception {
        Files.writeString(directory.resolve("feed.yaml"), mistake);
        try (OperationsSite site = new OperationsSite(directory, "price: { after: [feed] }", INCLUDE)) {
            for (String command : List.of(
                    "cancel price", "logs price", "runs", "pause price", "resume price", "silence price --for=1h")) {
                CommandResult result = site.run(command);
                assertThat(result.exitCode()).as(command + ": " + result.err()).isZero();
                assertThat(result.err()).as(command).containsPattern("warning: \\S*feed.yaml:");
            }
            for (String command : List.of(
                    "exec --all -- true", "exec price -- true", "pause --all", "resume --all", "config check", "run")) {
                assertThat(site.run(command).exitCode()).as(command).isEqualTo(ExitCode.CONFIGURATION.value());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "latin1.yaml, is not valid UTF-8",
        "large*.yaml, larger than 1 MiB",
        "missing.yaml, does not exist",
        "latin1.yaml/*.yaml, is not a directory"
    })
    void anIncludeThatCannotBeReadDoesNotDisableCancel(String glob, String fault) throws Exception {
        Files.writeString(directory.resolve("latin1.yaml"), "# Größe\n", StandardCharsets.ISO_8859_1);
        Files.writeString(directory.resolve("large1.yaml"), "# padding\n".repeat(60_000));
        Files.copy(directory.resolve("large1.yaml"), directory.resolve("large2.yaml"));
        try (OperationsSite site = new OperationsSite(directory, "price: {}", "include: ['" + glob + "']")) {
            CommandResult cancel = site.run("cancel price");

            assertThat(cancel.exitCode()).as(cancel.err()).isZero();
            assertThat(cancel.err()).containsPattern("warning: .*" + fault);
            assertThat(site.run("exec --all -- true").exitCode()).isEqualTo(ExitCode.CONFIGURATION.value());
        }
    }

    @Test
    void mistakeInTheMainFileDisablesEvenCancel() throws Exception {
        Files.writeString(directory.resolve("feed.yaml"), "jobs: { feed: [");
        try (OperationsSite site = new OperationsSite(directory, "price: {}", INCLUDE + "\nmysql: { url: x }")) {
            assertThat(site.run("cancel price").exitCode()).isEqualTo(ExitCode.CONFIGURATION.value());
        }
    }
}
