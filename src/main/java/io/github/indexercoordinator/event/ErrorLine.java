package io.github.indexercoordinator.event;

import io.github.indexercoordinator.config.PrintableText;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the line in a command's output that best explains its failure. */
public final class ErrorLine {
    /**
     * Words that mark a line as an error. The last line is rarely the error, because traces and usage hints follow it.
     */
    private static final Pattern ERROR_WORDS = Pattern.compile(
            "error|exception|fatal|sqlstate|denied|refused|cannot|can't|could not|not found|no such|does not exist|failed|killed",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern TRACE =
            Pattern.compile("#\\d|at |thrown in |…$|Exception trace:$|\\S+\\(\\) at \\S+$");
    private static final Pattern USAGE = Pattern.compile("(?i)usage:|(?:\\S+: )?(?:try|see) .{1,80} --help"
            + "|[\\w:-]+(?<!:) \\[--?[a-z\\]]|[\\w-]+:[\\w:-]+(?<!:) \\[?<");
    private static final Pattern PARAMETER = Pattern.compile("^\\S++|(?<!\\S)[-\\[<]\\S*+|\\b[A-Z_]++]");
    private static final Pattern SYMFONY_HEADER = Pattern.compile("In \\S+ line \\d+:");
    private static final Pattern SYMFONY_SYNOPSIS = Pattern.compile("[a-z][\\w:-]*(?<!:)(?:$| [\\[<])");
    private static final String BOX_MARGIN = "  ";

    private ErrorLine() {}

    /**
     * Returns the last line that names an error, or else the last ordinary line, or else the last usage hint. Stack
     * trace lines are ignored. The message of a Symfony Console exception counts as one line that names an error.
     * Returns an empty string if no line qualifies.
     */
    public static String of(String output) {
        List<String> lines = PrintableText.withoutColors(ShortOutput.overwritten(output))
                .lines()
                .toList();
        String error = "";
        String ordinary = "";
        String usage = "";
        boolean afterBox = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || TRACE.matcher(line).lookingAt() || (afterBox && isPadded(lines.get(i)))) {
                continue;
            }
            boolean startsBox = startsSymfonyBox(lines, i);
            if (startsBox) {
                error = paragraph(lines.subList(i, lines.size()));
            } else if ((USAGE.matcher(line).lookingAt()
                            && !ERROR_WORDS
                                    .matcher(PARAMETER.matcher(line).replaceAll(""))
                                    .find())
                    || (afterBox && SYMFONY_SYNOPSIS.matcher(line).lookingAt())) {
                usage = line;
            } else if (ERROR_WORDS.matcher(line).find()) {
                error = line;
            } else {
                ordinary = line;
            }
            afterBox = startsBox;
        }
        return Stream.of(error, ordinary)
                .filter(line -> !line.isEmpty())
                .findFirst()
                .orElse(usage);
    }

    /**
     * Whether this line starts the message of a Symfony Console exception. Symfony indents the message, and pads it to
     * the width of the line of spaces above it.
     */
    private static boolean startsSymfonyBox(List<String> lines, int index) {
        String line = lines.get(index);
        if (index == 0 || !lines.get(index - 1).isBlank() || !line.startsWith(BOX_MARGIN)) {
            return false;
        }
        return (isPadded(line) && lines.get(index - 1).length() == line.length())
                || (index > 1 && SYMFONY_HEADER.matcher(lines.get(index - 2)).matches());
    }

    private static boolean isPadded(String line) {
        return line.startsWith(BOX_MARGIN) && line.endsWith(BOX_MARGIN);
    }

    /**
     * Joins the lines up to the first blank one with spaces. A space is inserted even where Symfony has wrapped a word.
     * Masking misses a secret that is split across lines, so joining the pieces directly would print it intact.
     */
    private static String paragraph(List<String> lines) {
        return lines.stream()
                .map(String::strip)
                .takeWhile(line -> !line.isEmpty())
                .collect(Collectors.joining(" "));
    }
}
