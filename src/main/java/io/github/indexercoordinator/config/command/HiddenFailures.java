package io.github.indexercoordinator.config.command;

import io.github.indexercoordinator.config.command.ShellScanner.Kind;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the places in a shell line where a command can fail while the line succeeds. A failure counts as handled in a
 * condition, in a statement with {@code ||}, and if the line examines {@code $?}. A pipe hides a failure from such a
 * handler too. The commands inside a command substitution are not analyzed.
 */
final class HiddenFailures {
    /** Commands whose failure does not matter, or makes the shell exit anyway. */
    private static final Set<String> HARMLESS = Set.of(
            "echo",
            "printf",
            "date",
            "sleep",
            "yes",
            "true",
            ":",
            ".",
            "set",
            "export",
            "unset",
            "local",
            "umask",
            "trap",
            "shift",
            "shopt",
            "ulimit",
            "exit",
            "return",
            "break",
            "continue",
            "wait",
            "test",
            "[",
            "[[",
            "!");

    private static final Pattern ASSIGNMENT = Pattern.compile("\\w+=");
    private static final Pattern SUBSTITUTION = Pattern.compile("(\\$\\(|=\"?`)(?!\\(|date\\b|hostname\\b|pwd\\b)");
    private static final Pattern OUTPUT_TO_FILE = Pattern.compile("[1&]?>[>|]?+\\h*+(?![&(]|/dev/(?!shm/))");
    private static final int MAX_DEPTH = 30;

    /** What hides a failure. */
    enum Cause {
        PIPE,
        NEXT_COMMAND,
        BACKGROUND,
        INNER_SHELL
    }

    /** What happens if the command that was just read fails, from the least to the most serious. */
    private enum Risk {
        NONE,
        EXITS,
        CONTINUES
    }

    private final List<Token> tokens;
    private final List<Token> outputFiles;
    private final List<Cause> found = new ArrayList<>();

    /** The findings about pipes that still count in a condition or in a statement with {@code ||}. */
    private final List<Cause> hiddenFromHandlers = new ArrayList<>();

    private int at;
    private int depth;
    private boolean errexit;
    private boolean pipefail;

    /**
     * The token index of the last statement that would hide an earlier failure if the shell option {@code -e} were off.
     */
    private int lastGuarded = -1;

    private HiddenFailures(String line, int depth) {
        this.depth = depth;
        List<Token> all = ShellScanner.scan(ShellLine.withQuotedAmpersands(line));
        outputFiles = all.stream()
                .filter(token -> OUTPUT_TO_FILE.matcher(token.text()).lookingAt())
                .toList();
        tokens = all.stream()
                .filter(token -> token.kind() != Kind.COMMENT && token.kind() != Kind.REDIRECTION)
                .toList();
    }

    /**
     * The first cause of a hidden failure. The command must have the form {@code sh -c LINE}, with any shell and
     * options.
     */
    static Optional<Cause> in(List<String> command) {
        HiddenFailures search = search(command, 0);
        return Stream.concat(search.found.stream(), search.hiddenFromHandlers.stream())
                .findFirst();
    }

    private static HiddenFailures search(List<String> command, int depth) {
        int index = ShellLine.indexIn(command).orElseThrow();
        String line = command.get(index);
        HiddenFailures search = new HiddenFailures(line, depth);
        search.setOptions(command.subList(0, index));
        search.pipefail |= line.contains("PIPESTATUS");
        var unused = search.statements();
        if (line.contains("$!")
                || search.tokens.stream().anyMatch(token -> token.is("wait"))
                || ShellLine.endsInBackground(line)) {
            search.found.removeIf(Cause.BACKGROUND::equals);
        }
        // The line saves an exit code, cleans up, and then handles that code itself.
        if (line.contains("=$?") && search.tokens.stream().anyMatch(token -> token.is("exit", "[", "[[", "test"))) {
            search.found.removeIf(Cause.NEXT_COMMAND::equals);
        }
        return search;
    }

    /**
     * Records the shell options that these words turn on. A later {@code set +e} is ignored, because a failure after it
     * is hidden on purpose.
     */
    private void setOptions(List<String> words) {
        errexit |= words.stream().anyMatch(word -> word.matches("-[a-zA-Z]*e[a-zA-Z]*|errexit"));
        pipefail |= words.contains("pipefail");
    }

    /** Reads statements up to one of these tokens, and returns what a failure in them would cause afterward. */
    private Risk statements(String... ends) {
        Risk risk = Risk.NONE;
        while (at < tokens.size() && !tokens.get(at).is(ends)) {
            if (tokens.get(at).kind() == Kind.OPERATOR && !tokens.get(at).is("(")) {
                if (tokens.get(at).is("&") && risk != Risk.NONE) {
                    found.add(Cause.BACKGROUND);
                    risk = Risk.NONE;
                }
                at++;
            } else {
                int start = at;
                Risk next = statement();
                if (risk == Risk.CONTINUES && !readsExitCode(tokens.subList(start, at))) {
                    found.add(Cause.NEXT_COMMAND);
                }
                lastGuarded = risk == Risk.EXITS ? Math.max(lastGuarded, start) : lastGuarded;
                risk = risk == Risk.EXITS ? worse(risk, next) : next;
            }
        }
        return risk;
    }

    private static boolean readsExitCode(List<Token> statement) {
        return (statement.size() == 1 && statement.get(0).is("exit"))
                || (statement.get(0).is("exit", "if", "case", "[", "[[", "test")
                        && statement.stream()
                                .anyMatch(token -> token.text().contains("$?")
                                        || token.text().contains("PIPESTATUS")));
    }

    private Risk statement() {
        int known = found.size();
        int start = at;
        boolean handled = false;
        Risk risk = pipeline();
        while (skip("&&", "||")) {
            handled |= tokens.get(at - 1).is("||");
            // The shell ignores the option -e to the left of &&, even inside a group, so a later command there hides a
            // failure.
            if (lastGuarded > start) {
                found.add(Cause.NEXT_COMMAND);
            }
            risk = worse(risk == Risk.NONE ? risk : Risk.CONTINUES, pipeline());
        }
        if (handled) {
            found.subList(known, found.size()).clear();
        }
        return handled ? Risk.NONE : risk;
    }

    private Risk pipeline() {
        int known = hiddenFromHandlers.size();
        int knownFound = found.size();
        boolean isNegated = skip("!");
        boolean testsForMatch = false;
        Risk risk = command();
        while (skip("|", "|&")) {
            int start = at;
            Risk next = command();
            testsForMatch = CommandWarnings.isSelectingGrep(wordsFrom(start)) && !savesOutput(start);
            if (risk != Risk.NONE && !pipefail && !CommandWarnings.isQuietGrep(wordsFrom(start))) {
                found.add(Cause.PIPE);
                hiddenFromHandlers.add(Cause.PIPE);
            }
            risk = worse(risk, next) == Risk.NONE ? Risk.NONE : ofFailure();
        }
        // With pipefail, a normal exit code of diff, or the early exit of grep -q, would start the handler despite a
        // match.
        if (testsForMatch || isResultIgnored()) {
            hiddenFromHandlers.subList(known, hiddenFromHandlers.size()).clear();
        }
        // For the same reasons, pipefail would skip the command after && despite a match.
        if (testsForMatch && isFollowedByAnd()) {
            found.subList(knownFound, found.size()).removeIf(Cause.PIPE::equals);
        }
        return isNegated ? Risk.NONE : risk;
    }

    /**
     * Whether the command, or a group that ends with it, writes its output to a file. A failure earlier in the pipe
     * would leave that file incomplete.
     */
    private boolean savesOutput(int start) {
        int from = tokens.get(start - 1).end();
        int to = nextAfterGroups().map(Token::start).orElse(Integer.MAX_VALUE);
        return outputFiles.stream().anyMatch(file -> file.start() >= from && file.start() < to);
    }

    private boolean isFollowedByAnd() {
        return nextAfterGroups().filter(token -> token.is("&&")).isPresent();
    }

    /** The token that follows, either directly or after the end of the enclosing groups. */
    private Optional<Token> nextAfterGroups() {
        return tokens.subList(at, tokens.size()).stream()
                .dropWhile(token -> token.is(")", "}", ";", "\n"))
                .findFirst();
    }

    /** Whether {@code || true} or {@code || :} follows. */
    private boolean isResultIgnored() {
        if (at == tokens.size() || !tokens.get(at).is("||")) {
            return false;
        }
        return tokens.subList(at + 1, tokens.size()).stream()
                .dropWhile(token -> token.is("\n"))
                .limit(1)
                .anyMatch(token -> token.is("true", ":"));
    }

    private Risk command() {
        while (at < tokens.size() && tokens.get(at).is("\n")) {
            at++;
        }
        if (depth > MAX_DEPTH) {
            at = tokens.size();
        }
        if (!skip("(", "{", "if", "while", "until", "for", "case")) {
            return simpleCommand();
        }
        depth++;
        Risk risk =
                switch (tokens.get(at - 1).text()) {
                    case "(" -> subshell();
                    case "{" -> statements("}");
                    case "if" -> branches("then", "fi", "elif");
                    case "case" -> branches(")", "esac", ";;");
                    default -> loop();
                };
        depth--;
        at = Math.min(at + 1, tokens.size());
        return risk;
    }

    private Risk subshell() {
        boolean outside = errexit;
        Risk risk = statements(")");
        errexit = outside;
        return risk == Risk.NONE ? risk : ofFailure();
    }

    private Risk branches(String afterCondition, String end, String nextCondition) {
        Risk risk = Risk.NONE;
        do {
            if (!tokens.get(at - 1).is("else")) {
                condition(afterCondition, end);
            }
            risk = worse(risk, statements(end, nextCondition, "else"));
        } while (skip(nextCondition, "else"));
        return risk;
    }

    private Risk loop() {
        condition("do", "do");
        Risk risk = statements("done");
        if (risk == Risk.CONTINUES) {
            found.add(Cause.NEXT_COMMAND);
        }
        return risk;
    }

    /** Reads a condition, or skips the words of {@code for} and {@code case}. */
    private void condition(String last, String end) {
        if (tokens.get(at - 1).is("if", "elif", "while", "until")) {
            int known = found.size();
            int guarded = lastGuarded;
            var unused = statements(last, end);
            found.subList(known, found.size()).clear();
            lastGuarded = guarded;
        }
        while (at < tokens.size() && !skip(last) && !tokens.get(at).is(end)) {
            at++;
        }
    }

    private Risk simpleCommand() {
        int start = at;
        while (at < tokens.size() && tokens.get(at).kind() != Kind.OPERATOR) {
            at++;
        }
        List<String> words = wordsFrom(start);
        if (skip("(") && skip(")")) {
            depth++;
            var unused = command(); // The body of a function, which does not run here.
            depth--;
            return Risk.NONE;
        }
        Optional<String> program = words.stream()
                .filter(word ->
                        !word.equals("exec") && !ASSIGNMENT.matcher(word).lookingAt())
                .findFirst();
        if (program.equals(Optional.of("set"))) {
            setOptions(words);
        }
        if (ShellLine.indexIn(words).isPresent()) {
            HiddenFailures inner = search(words, depth + 1);
            if (!inner.found.isEmpty()) {
                found.add(Cause.INNER_SHELL);
            }
            if (!inner.hiddenFromHandlers.isEmpty()) {
                hiddenFromHandlers.add(Cause.INNER_SHELL);
            }
        }
        boolean canFail = program.map(name -> !HARMLESS.contains(name))
                .orElseGet(() -> words.stream().anyMatch(SUBSTITUTION.asPredicate()));
        return canFail ? ofFailure() : Risk.NONE;
    }

    private List<String> wordsFrom(int start) {
        return tokens.subList(start, at).stream().map(Token::unquoted).toList();
    }

    private Risk ofFailure() {
        return errexit ? Risk.EXITS : Risk.CONTINUES;
    }

    private static Risk worse(Risk one, Risk other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private boolean skip(String... texts) {
        boolean present = at < tokens.size() && tokens.get(at).is(texts);
        at += present ? 1 : 0;
        return present;
    }
}
