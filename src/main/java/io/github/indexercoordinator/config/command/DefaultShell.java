package io.github.indexercoordinator.config.command;

import io.github.indexercoordinator.config.command.ShellScanner.Kind;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The shell for a line whose job has no {@code shell} setting. That is {@code sh}, unless the line could hide a failure
 * there. It is then Bash, if that changes only the result of pipes. Otherwise the job must choose, because Bash's
 * {@code -e} would skip the last step of {@code maintenance:enable; import; maintenance:disable}.
 *
 * @param refusal if the job must choose, the reason and the two choices
 */
public record DefaultShell(Shell shell, Optional<String> refusal) {
    private static final String USE_SH = "write shell: sh to let only the last command decide the result, as cron does";
    private static final String CHOICES = "; write shell: bash to stop and fail at the first failed step, or " + USE_SH;

    public static DefaultShell of(String line, List<Integer> successCodes) {
        CommandWarnings checks = new CommandWarnings(successCodes, Optional.empty(), word -> word);
        if (checks.hiddenFailure(Shell.SH.command(line)).isEmpty()) {
            return new DefaultShell(Shell.SH, Optional.empty());
        }
        Optional<String> refusal = checks.hiddenFailure(Shell.BASH.command(line))
                .map(remaining -> remaining + ". Or " + USE_SH)
                .or(() -> obstacle(line).map(reason -> reason + CHOICES));
        return new DefaultShell(refusal.isPresent() ? Shell.SH : Shell.BASH, refusal);
    }

    private static Optional<String> obstacle(String line) {
        if (!isChainOfPipelines(line)) {
            return Optional.of("a pipe or a later command can hide a failure, so the run would succeed");
        }
        return BashDifferences.in(line)
                .map(construct -> "the last command of a pipe can hide a failure, but Bash reads the line differently ("
                        + construct + ")");
    }

    /**
     * Whether the line is one pipeline, or several that are joined by {@code &&} and {@code ||}, so that {@code -e} has
     * no step to skip. Unless {@code ||} joins them, they may have groups that hold one statement. A filter with
     * which {@code pipefail} would choose a different branch is not allowed in a line with {@code ||}, or in a pipe that
     * {@code &&} tests.
     */
    public static boolean isChainOfPipelines(String line) {
        List<Token> tokens = ShellScanner.scan(line).stream()
                .filter(token -> token.kind() != Kind.COMMENT)
                .toList();
        Deque<Integer> groupStarts = new ArrayDeque<>();
        // The line with spaces in place of each step whose result an earlier && or || has tested.
        StringBuilder untested = new StringBuilder(line);
        boolean startsCommand = true;
        boolean hasEnded = false;
        boolean readsScript = false;
        boolean hasGroup = false;
        boolean hasAlternative = false;
        for (Token token : tokens) {
            if (token.is(";", "\n")) {
                hasEnded |= !startsCommand;
            } else if (token.is(")") || (token.is("}") && hasEnded)) {
                groupStarts.poll();
                hasEnded = false;
            } else if (hasEnded || token.is("&", ";;")) {
                return false;
            } else if (token.is("(") || (token.is("{") && startsCommand)) {
                groupStarts.push(token.end());
                hasGroup = true;
            } else if (startsCommand && token.is("!", "if", "for", "while", "until", "case")) {
                return false;
            } else {
                if (token.is("&&", "||")) {
                    int start = groupStarts.isEmpty() ? 0 : groupStarts.element();
                    String enclosing = token.is("&&")
                            ? untested.substring(0, token.start())
                            : line.substring(start, token.start());
                    if (resultIsOfFilteredPipe(untested.substring(start, token.start())) || isFilteredPipe(enclosing)) {
                        return false;
                    }
                    untested.replace(start, token.end(), " ".repeat(token.end() - start));
                }
                // -e applies to the steps of a script that . reads, except to the left of && or ||.
                readsScript = !token.is("&&", "||") && (readsScript || (startsCommand && token.is(".", "source")));
                hasAlternative |= token.is("||") && groupStarts.isEmpty();
                startsCommand = token.kind() == Kind.OPERATOR;
            }
        }
        if (hasAlternative && (hasGroup || LineFilters.anyIn(line))) {
            return false;
        }
        return !readsScript;
    }

    private static boolean resultIsOfFilteredPipe(String step) {
        // An assignment has the exit code of its command substitution, which inherits pipefail.
        if (ShellLine.commands(step).stream().flatMap(List::stream).allMatch(ShellLine::precedesProgram)) {
            return ShellLine.scripts(step).stream().anyMatch(DefaultShell::isFilteredPipe);
        }
        return isFilteredPipe(step);
    }

    private static boolean isFilteredPipe(String step) {
        return ShellScanner.scan(step).stream().anyMatch(token -> token.is("|", "|&")) && LineFilters.anyIn(step);
    }
}
