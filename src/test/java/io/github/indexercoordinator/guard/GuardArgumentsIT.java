package io.github.indexercoordinator.guard;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.config.command.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the guard passes a command on unchanged, and does not show it in its own entry in the process list. */
@Tag("gate")
final class GuardArgumentsIT {
    private static final String HOSTS = "io.github.indexercoordinator.guard.GuardHostsIT#hosts";
    private static final String SCRIPT = "./" + UUID.randomUUID();
    private static final int LONGEST_ARGUMENT = 128 * 1024 - 1;

    @TempDir
    Path folder;

    static Stream<List<String>> commands() {
        return Stream.of(
                List.of("sh", SCRIPT),
                List.of("sh", SCRIPT, "", "two\nlines", "x".repeat(50_000)),
                Shell.SH.command("cd . && sh " + SCRIPT + " --all"),
                Shell.SH.command("sh " + SCRIPT + " </dev/null >>log 2>&1"),
                Shell.BASH.command("sh " + SCRIPT + "\necho done"));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("commands")
    void guardAddsNoCopyOfTheCommandToTheProcessList(List<String> command) throws Exception {
        Files.writeString(folder.resolve(SCRIPT), "cat /proc/[0-9]*/cmdline >processes; exit 0");
        assertThat(new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .start()
                        .waitFor())
                .isZero();
        int withoutGuard = read("processes").split(SCRIPT, -1).length;

        GuardedShell shell = new GuardedShell().directory(folder).run(command.toArray(String[]::new));

        assertThat(shell.exitCode()).isZero();
        assertThat(read("processes").split(SCRIPT, -1).length).isEqualTo(withoutGuard);
        assertThat(read("processes").contains("\0indexer-guard\0" + shell.runId + "\0"))
                .as("the guard is listed")
                .isTrue();
    }

    @ParameterizedTest
    @MethodSource(HOSTS)
    void shellSyntaxAndControlCharactersArriveUnchanged(GuardTools tools) throws Exception {
        List<String> words = new ArrayList<>(List.of("", "a\n\n", "$(exit) `exit` $HOME", "\\n", "\n7", "{a,b}", "/*"));
        IntStream.range(1, 0x80).mapToObj(Character::toString).forEach(words::add);
        words.addAll(List.of(String.join("", words), ""));

        assertThat(received(tools, words)).isEqualTo(words);
    }

    @ParameterizedTest
    @MethodSource(HOSTS)
    void unicodeAndRawBytesArriveUnchanged(GuardTools tools) throws Exception {
        String text = characters(0x80, 0x500) + "€😀";
        assumeTrue(NativeText.survives(text), "needs a UTF-8 locale");

        assertThat(received(tools, List.of(text))).containsExactly(new String(text.getBytes(UTF_8), ISO_8859_1));
        assertThat(received(tools, List.of(characters(0xDC80, 0xDD00)))).containsExactly(characters(0x80, 0x100));
    }

    @ParameterizedTest
    @MethodSource(HOSTS)
    void commandsThatWouldOverflowAVariableArriveUnchanged(GuardTools tools) throws Exception {
        for (List<String> words : List.of(
                List.of("x".repeat(LONGEST_ARGUMENT)), List.of("'".repeat(30_000)), Collections.nCopies(30_000, ""))) {
            assertThat(received(tools, words)).isEqualTo(words);
        }
    }

    @Test
    void environmentIsTheSameAsForACommandInTheGuardsArguments() throws Exception {
        assertThat(environmentChecksum("short")).isEqualTo(environmentChecksum("x".repeat(LONGEST_ARGUMENT)));
    }

    @Test
    void nullCharacterIsRefusedInsteadOfTruncatingTheArgument() {
        assertThat(new GuardedShell().refusal("true\0; false")).contains("null character");
    }

    private String environmentChecksum(String argument) throws Exception {
        String line = "grep -zvE '^INDEXER_(MARK|RUN_ID)=' /proc/$$/environ | cksum >checksum";
        assertThat(new GuardedShell()
                        .directory(folder)
                        .run("sh", "-c", line, argument)
                        .exitCode())
                .isZero();
        return read("checksum");
    }

    /** Returns the arguments that the command received, with one character for each byte. */
    private List<String> received(GuardTools tools, List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "printf '\\0%s' \"$@\" >arguments", "sh"));
        command.addAll(arguments);
        GuardedShell shell = new GuardedShell(new GuardLauncher(tools, GuardedShell.CLOCK)).directory(folder);
        assertThat(shell.run(command.toArray(String[]::new)).exitCode()).isZero();
        return List.of(read("arguments").substring(1).split("\0", -1));
    }

    private String read(String file) throws Exception {
        return Files.readString(folder.resolve(file), ISO_8859_1);
    }

    private static String characters(int from, int to) {
        return IntStream.range(from, to).mapToObj(Character::toString).collect(Collectors.joining());
    }
}
