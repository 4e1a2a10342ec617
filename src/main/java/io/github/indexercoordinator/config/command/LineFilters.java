package io.github.indexercoordinator.config.command;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Recognizes commands that may stop reading a pipe early, or whose exit code reports a match. With {@code pipefail},
 * a pipe through one of them can fail although each of its commands did its work.
 */
final class LineFilters {
    private static final Pattern GREP = Pattern.compile("(z|bz|xz|lz|zstd|pcre2?)?[ef]?grep|rg");
    private static final Pattern GREP_STOPS_EARLY =
            Pattern.compile("-[a-zA-Z]*m\\d*|--max(-count)?(=.*)?|-[a-df-zA-Z]*[lL][a-zA-Z]*|--files-with.*");
    private static final Pattern SED_QUIT = Pattern.compile("(^|[\\d/$;{!])\\s*+[qQ]\\h*+\\d*+\\h*+($|[;}#\\n])");
    private static final Pattern AWK_EXIT = Pattern.compile("\\bexit\\b");

    private LineFilters() {}

    /** Whether any command in a shell line is such a filter. */
    static boolean anyIn(String line) {
        return ShellLine.commands(line).stream().anyMatch(LineFilters::runsFilter);
    }

    private static boolean runsFilter(List<String> command) {
        List<String> words =
                command.stream().dropWhile(ShellLine::precedesProgram).toList();
        if (words.isEmpty()) {
            return false;
        }
        int starts = ShellLine.RUNS_PROGRAM
                        .matcher(CommandWarnings.program(words.get(0)))
                        .matches()
                ? words.size()
                : 1;
        return IntStream.range(0, starts).anyMatch(i -> isFilter(words.subList(i, words.size())));
    }

    private static boolean isFilter(List<String> words) {
        String program = CommandWarnings.program(words.get(0));
        List<String> arguments = words.subList(1, words.size());
        if (GREP.matcher(program).matches()) {
            return CommandWarnings.selectsMatches(arguments)
                    || arguments.stream().anyMatch(GREP_STOPS_EARLY.asMatchPredicate());
        }
        return switch (program) {
            case "head", "read" -> true;
            case "sed" -> arguments.stream().anyMatch(SED_QUIT.asPredicate());
            case "awk", "gawk", "mawk" -> arguments.stream().anyMatch(AWK_EXIT.asPredicate());
            case "dd" -> arguments.stream().anyMatch(word -> word.startsWith("count="));
            case "ssh" -> arguments.stream().filter(word -> word.contains(" ")).anyMatch(LineFilters::anyIn);
            default -> ShellLine.in(words).filter(LineFilters::anyIn).isPresent();
        };
    }
}
