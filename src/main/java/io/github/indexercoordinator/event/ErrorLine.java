package io.github.indexercoordinator.event;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the line in a command's output that best explains its failure. */
public final class ErrorLine {
    /** Traces and usage lines come after it: a command's very last line seldom says anything. */
    private static final Pattern ERROR_WORDS = Pattern.compile(
            "error|exception|fatal|sqlstate|denied|refused|cannot|can't|could not|not found|no such|does not exist|failed|killed",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern TRACE = Pattern.compile("^(#\\d|at |thrown in |…$)");

    private ErrorLine() {}

    /** The last line that names an error, or else the last line. Empty if there is no output. */
    public static String of(String output) {
        List<String> lines = Arrays.stream(PrintableText.withoutColors(ShortOutput.overwritten(output))
                        .split("\n"))
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !TRACE.matcher(line).find())
                .toList();
        return lines.stream()
                .filter(line -> ERROR_WORDS.matcher(line).find())
                .reduce((before, line) -> line)
                .or(() -> lines.stream().reduce((before, line) -> line))
                .orElse("");
    }
}
