package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationSource;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class CommandLinesTest {
    private static final CliEnvironment UNUSED_HOST =
            new CliEnvironment(() -> Duration.ZERO, Map.of(), ScriptedLauncher::new);

    private final List<@Nullable Path> filesAsked = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--help",
                "run --help",
                "exec --help",
                "trigger --help",
                "status --help",
                "watch --help",
                "pause --help",
                "resume --help",
                "release --help"
            })
    void helpGoesToStandardOutput(String arguments) {
        CommandResult result = runWith(nothingConfigured(), arguments);
        assertAll(
                () -> assertEquals(ExitCode.DONE.value(), result.exitCode()),
                () -> assertTrue(result.out().startsWith("Usage: indexer-coordinator"), result.out()),
                () -> assertEquals("", result.err()));
    }

    @Test
    void versionOptionPrintsTheBuildVersion() {
        CommandResult result = runWith(nothingConfigured(), "--version");
        assertTrue(result.out().matches("indexer-coordinator \\d+\\.\\d+\\.\\d+\\S*\\R"), result.out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-c some.yaml run", "run -c some.yaml", "run --config=some.yaml"})
    void configurationFileIsNamedBeforeOrAfterTheCommand(String arguments) {
        assertEquals(78, runWith(nothingConfigured(), arguments).exitCode());
        assertEquals(List.of(Path.of("some.yaml")), filesAsked);
    }

    @Test
    void eachConfigurationErrorIsPrintedOnItsOwnLine() {
        CommandResult result = runWith(nothingConfigured(), "run");
        assertEquals(
                List.of("first fault", "second\\u001bfault"),
                result.err().lines().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"rnu", "run --confg=x", "run surplus"})
    void usageErrorExitsWith64AndAHint(String arguments) {
        CommandResult result = runWith(nothingConfigured(), arguments);
        assertEquals(ExitCode.USAGE.value(), result.exitCode());
        assertEquals(2, result.err().lines().count(), result.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"statuss", "Status"})
    void mistypedCommandSuggestsTheClosestCommand(String typo) {
        assertTrue(runWith(nothingConfigured(), typo).err().contains("Did you mean: indexer-coordinator status"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-c some.yaml", "config"})
    void missingCommandPrintsTheHelp(String arguments) {
        CommandResult result = runWith(nothingConfigured(), arguments);

        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE.value());
        assertThat(result.err())
                .isEqualTo(runWith(nothingConfigured(), (arguments + " --help").strip())
                        .out());
    }

    @Test
    void helpStartsWithRunAndHasOneSentenceForEachCommand() {
        CommandLine all = CommandLines.create(nothingConfigured(), configuration -> 0, UNUSED_HOST);

        assertThat(CommandResult.by(all, "--help").out())
                .containsSubsequence("\n  run ", "\n  status ", "Examples:\n  indexer-coordinator run ");
        assertThat(all.getSubcommands().values())
                .filteredOn(command -> !command.getCommandName().equals("help"))
                .allSatisfy(command -> assertThat(
                                command.getCommandSpec().usageMessage().description()[0])
                        .doesNotContain(". "));
    }

    @Test
    void helpListsEveryCommandInAGroup() {
        CommandLine all = CommandLines.create(nothingConfigured(), configuration -> 0, UNUSED_HOST);
        String help = CommandResult.by(all, "--help").out();

        assertThat(help).containsSubsequence("See what is happening:", "  status ", "Set up a server:", "Examples:");
        assertThat(all.getSubcommands().keySet())
                .allSatisfy(name -> assertThat(help).containsPattern("\n  " + name + "  "));
    }

    @Test
    void examplesInTheHelpAreValidAndAppearUnderTheirCommand() {
        List<String> examples = runWith(nothingConfigured(), "--help")
                .out()
                .lines()
                .filter(line -> line.startsWith("  indexer-coordinator "))
                .map(line -> line.substring("  indexer-coordinator ".length()))
                .toList();

        assertThat(examples).isNotEmpty().allSatisfy(example -> {
            assertThat(runWith(nothingConfigured(), example).exitCode()).isEqualTo(ExitCode.CONFIGURATION.value());
            assertThat(runWith(nothingConfigured(), example.split(" ", -1)[0] + " --help")
                            .out())
                    .contains(example);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "run feed, trigger feed",
        "stop feed, cancel feed",
        "stop, cancel JOB",
        "start, run",
        "start feed, trigger feed"
    })
    void runStartOrStopUsedByMistakeSuggestsTheRightCommand(String arguments, String suggestion) {
        CommandResult result = runWith(nothingConfigured(), arguments);

        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE.value());
        assertThat(result.err()).contains("indexer-coordinator " + suggestion);
    }

    @Test
    void mistypedOptionSuggestsTheClosestOption() {
        assertTrue(runWith(nothingConfigured(), "run --confg=x").err().contains("--config"));
    }

    @Test
    void unexpectedFailureIsOneLineWithAHint() {
        CommandResult result = runWith(broken(), "run");
        assertEquals(ExitCode.INTERNAL.value(), result.exitCode());
        assertEquals(1, result.err().lines().count(), result.err());
        assertTrue(result.err().contains("-v"), result.err());
    }

    @Test
    void verboseOptionShowsTheStackTraceOfAnUnexpectedFailure() {
        assertTrue(runWith(broken(), "run -v").err().contains("\tat "));
    }

    private ConfigurationSource nothingConfigured() {
        return file -> {
            filesAsked.add(file);
            throw new ConfigurationException(List.of("first fault", "second\u001bfault"));
        };
    }

    private static ConfigurationSource broken() {
        return file -> {
            throw new IllegalStateException("broken");
        };
    }

    private static CommandResult runWith(ConfigurationSource source, String arguments) {
        return CommandResult.by(CommandLines.create(source, configuration -> 0, UNUSED_HOST), arguments);
    }
}
