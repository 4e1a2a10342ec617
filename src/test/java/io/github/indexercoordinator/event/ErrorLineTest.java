package io.github.indexercoordinator.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ErrorLineTest {
    private static final String MESSAGE = "The supplier sent an empty feed.";

    @ParameterizedTest
    @ValueSource(strings = {"app:import [-f|--force] [--] <file>", "app:import [--stop-on-error]", "retry-failed", ""})
    void symfonyMessageWinsOverItsHeaderAndUsageLine(String usage) {
        for (String header : List.of("", "In ImportCommand.php line 42:\n", "In ErrorHandler.php line 7:\n")) {
            assertThat(ErrorLine.of("0 errors so far\n\n" + header + box(MESSAGE) + usage + "\n\n"))
                    .isEqualTo(MESSAGE);
        }
    }

    @Test
    void symfonyMessageIsFoundWithoutItsPadding() {
        assertThat(ErrorLine.of("In ErrorHandler.php line 7:\n\n  " + MESSAGE + "\n\n\napp:import\n"))
                .isEqualTo(MESSAGE);
    }

    @Test
    void wrappedSymfonyMessageIsJoinedWithoutItsSuggestions() {
        assertThat(ErrorLine.of(box("Command \"imprt\"", "is not defined.", "", "Did you mean this?", "    import")))
                .isEqualTo("Command \"imprt\" is not defined.");
    }

    @Test
    void errorLineOmitsSymfonysVerboseTrace() {
        assertThat(ErrorLine.of(box("[RuntimeException]", MESSAGE) + """
                Exception trace:
                  at /app/src/Import.php:42
                 App\\ErrorHandler->run() at /app/bin/console:17

                app:import
                """)).isEqualTo("[RuntimeException] " + MESSAGE);
    }

    @Test
    void laterErrorWinsOverASymfonyMessage() {
        assertThat(ErrorLine.of(box(MESSAGE) + "upload failed\n")).isEqualTo("upload failed");
        assertThat(ErrorLine.of(box(MESSAGE) + "Killed\n")).isEqualTo("Killed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Usage: feed [--ignore-errors] FILE",
                "Try 'cp --help' for more information.",
                "curl: try 'curl --help' or 'curl --manual' for more information",
                "See 'docker run --help'.",
                "app:import <file>"
            })
    void usageIsTheReasonOnlyIfNothingElseWasPrinted(String usage) {
        assertThat(ErrorLine.of("missing operand\n" + usage)).isEqualTo("missing operand");
        assertThat(ErrorLine.of(usage)).isEqualTo(usage);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "error [-2]",
                "rsync [-a] failed: permission denied",
                "Usage: 97% - error: disk quota exceeded",
                "error: <nil>",
                "failed <timeout>",
                "git: 'x' is not a git command. See 'git --help'."
            })
    void errorThatResemblesUsageIsKept(String error) {
        assertThat(ErrorLine.of("starting\n" + error)).isEqualTo(error);
    }

    private static String box(String... lines) {
        String border = " ".repeat(44) + "\n";
        return Stream.of(lines)
                .map(line -> "  %-40s  \n".formatted(line))
                .collect(Collectors.joining("", border, border + "\n"));
    }
}
