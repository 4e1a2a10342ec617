package io.github.indexercoordinator.config.command;

import io.github.indexercoordinator.config.command.ShellScanner.Kind;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines where the output of a shell line goes, through its redirections and pipes. The result is an approximation,
 * meant only for advice.
 */
public final class Redirections {
    /** The output streams of PID 1 or of the cron daemon, through which a crontab line reaches a container's log. */
    public static final Pattern CONTAINER_LOG = Pattern.compile("/proc/(?:1|\\$\\([^()]{1,100}\\))/fd/[12]\\b");

    private static final int OUTPUT = 1;
    private static final int ERRORS = 2;
    private static final int MAX_DEPTH = 3;

    private static final Pattern WRITE = Pattern.compile("(?s)([12&]?)>[>|]?(?:&\\h*([12])|.*)");
    private static final Pattern SILENT =
            Pattern.compile("cd|test|\\[+|sleep|export|set|umask|source|\\.|:|true|exit|for|case");
    private static final Pattern BEFORE_PROGRAM = Pattern.compile("(?s)\\w+=.*|then|else|elif|do|!");

    private final int depth;
    private final Deque<Integer> enclosing = new ArrayDeque<>();
    private final List<String> words = new ArrayList<>();
    private final List<String> redirections = new ArrayList<>();

    /**
     * The streams that the finished commands of the current group write to, as a bit set of {@link #OUTPUT} and
     * {@link #ERRORS}.
     */
    private int written;

    /** Like {@link #written}, for the group that has just ended, before that group's own redirections apply. */
    private int ofClosedGroup;

    private Redirections(int depth) {
        this.depth = depth;
    }

    /** Whether any output or error message of the line's programs can reach its caller. */
    public static boolean reachesCaller(String line) {
        return new Redirections(0).streamsOf(line) != 0;
    }

    /** Whether the line sends any output to a file. */
    public static boolean divertsOutput(String line) {
        return ShellScanner.scan(line).stream()
                .filter(token -> token.kind() == Kind.REDIRECTION)
                .map(token -> WRITE.matcher(token.text()))
                .anyMatch(write -> write.matches() && write.group(2) == null);
    }

    /** Whether the line sends its error messages to a file. */
    public static boolean divertsErrors(String line) {
        return divertsOutput(line)
                && (!reachesCaller(line)
                        || ShellScanner.scan(line).stream()
                                .anyMatch(token -> token.text().matches("(?s)[2&]>[^&].*")));
    }

    private int streamsOf(String line) {
        for (Token token : ShellScanner.scan(line + "\n")) {
            boolean startsCommand = words.stream().allMatch(BEFORE_PROGRAM.asMatchPredicate());
            if (token.is("(") || (startsCommand && token.is("{", "if", "while", "until", "for", "case"))) {
                enclosing.push(written);
                written = 0;
                words.addAll(token.is("for", "case") ? List.of(token.text()) : List.of());
            } else if (token.is(")") || (startsCommand && token.is("}", "fi", "done", "esac"))) {
                endCommand(token);
                ofClosedGroup = written;
                written = enclosing.isEmpty() ? 0 : enclosing.pop();
            } else if (token.kind() == Kind.OPERATOR) {
                endCommand(token);
            } else if (token.kind() != Kind.COMMENT) {
                (token.isWord() ? words : redirections).add(token.isWord() ? token.unquoted() : token.text());
            }
        }
        return enclosing.stream().reduce(written, (one, other) -> one | other);
    }

    private void endCommand(Token operator) {
        int output = operator.is("|", "|&") ? 0 : OUTPUT;
        int errors = operator.is("|&") ? 0 : ERRORS;
        for (String redirection : redirections) {
            Matcher write = WRITE.matcher(redirection);
            if (write.matches()) {
                int target = write.group(2) == null ? 0 : write.group(2).equals("1") ? output : errors;
                errors = write.group(1).matches("[2&]") ? target : errors;
                output = write.group(1).equals("2") ? output : target;
            }
        }
        int streams = ofClosedGroup | streamsOfProgram();
        written |= ((streams & OUTPUT) == 0 ? 0 : output) | ((streams & ERRORS) == 0 ? 0 : errors);
        ofClosedGroup = 0;
        words.clear();
        redirections.clear();
    }

    private int streamsOfProgram() {
        Optional<String> program =
                words.stream().dropWhile(BEFORE_PROGRAM.asMatchPredicate()).findFirst();
        if (program.filter(SILENT.asMatchPredicate().negate()).isEmpty()) {
            return 0;
        }
        return ShellLine.in(words)
                .filter(inner -> depth < MAX_DEPTH)
                .map(inner -> new Redirections(depth + 1).streamsOf(inner))
                .orElse(OUTPUT | ERRORS);
    }
}
