package io.github.indexercoordinator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the errors for invalid arguments, which are reported before any connection is opened. */
final class OptionsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exec price -- true",
                "exec --wait price -- true",
                "exec price --wait=5s -- true --wait=x -- -c y",
                "exec -q --conflict-exit-code 3 price stock -- true"
            })
    void execParsesOnlyTheArgumentsBeforeTheDoubleDash(String arguments) throws Exception {
        CommandResult result = run(arguments);
        assertEquals(ExitCode.CONFIGURATION.value(), result.exitCode());
        assertTrue(result.err().contains("redis.topology is none"), result.err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exec -- true",
                "exec price",
                "exec price --",
                "exec price true",
                "exec --wait=5 price -- true",
                "exec --wait=soon price -- true",
                "exec prise -- true",
                "trigger",
                "trigger prise",
                "trigger --wait 5s price",
                "trigger --slot=500ms price",
                "trigger --slot=unlimited price",
                "trigger --slot --id x price",
                "trigger --id= price",
                "trigger --node web1 price",
                "runs --since=unlimited",
            })
    @Tag("gate")
    void invalidArgumentsAreUsageErrors(String arguments) throws Exception {
        CommandResult result = run(arguments);
        assertEquals(ExitCode.USAGE.value(), result.exitCode(), result.err());
    }

    @Test
    void mistypedJobSuggestsTheClosestJob() throws Exception {
        assertEquals(
                "unknown job \"prise\"; did you mean \"price\"?\n",
                run("trigger prise").err());
    }

    @Test
    void durationWithoutAUnitGetsAHint() throws Exception {
        String err = run("exec --wait=5 price -- true").err();
        assertTrue(err.contains("write 5s for seconds"), err);
    }

    private CommandResult run(String arguments) throws Exception {
        Path file = Files.writeString(
                directory.resolve("c.yaml"), "redis: { topology: none }\nindexers: { price: {}, stock: {} }\n");
        CliEnvironment host = new CliEnvironment(() -> Duration.ZERO, Map.of(), ScriptedLauncher::new);
        ConfigurationLoader loader = new ConfigurationLoader(Map.of(), directory, List.of(), () -> "host");
        return CommandResult.by(CommandLines.create(named -> loader.load(file), configuration -> 0, host), arguments);
    }
}
