package io.github.indexercoordinator.config.command;

import io.github.indexercoordinator.config.command.ShellScanner.Kind;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds what would do different work in Bash than in a POSIX shell such as dash. That is {@link BashSyntax}, and text
 * that is valid in both but has two meanings.
 */
final class BashDifferences {
    /** Built into Bash alone, or running text that cannot be checked here, and to which {@code -e} would apply. */
    private static final Pattern COMMAND =
            Pattern.compile("time|select|coproc|builtin|caller|enable|help|history|logout"
                    + "|suspend|bind|compgen|complete|dirs|eval|trap|alias");

    private static final Pattern BEFORE_COMMAND = Pattern.compile("(?s)\\{|command|\\w+=.*");
    private static final Pattern QUOTED = Pattern.compile("(?s)\\\\.|'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"");
    private static final Pattern SINGLE_QUOTED = Pattern.compile("(?s)\\\\.|(\"(?:[^\"\\\\]++|\\\\.)*+\")|'[^']*+'");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\[|\\$\\{?([0_]|BASH|BASHPID|OSTYPE|HOSTTYPE|MACHTYPE"
            + "|GROUPS|SHLVL|SHELLOPTS|LINENO|SRANDOM|EPOCHSECONDS|EPOCHREALTIME)\\b");

    /** A construct outside quotes, in a word whose quoted parts are each replaced by one double quote. */
    private record Form(String name, Pattern pattern) {
        Form(String name, String pattern) {
            this(name, Pattern.compile(pattern));
        }
    }

    private static final List<Form> FORMS = List.of(
            new Form("&>", "^&>"),
            new Form("$\"…\"", "\\$\""),
            new Form("[^…]", "\\[\\^"),
            new Form("~+ or ~-", "^~[-+\\d]"),
            new Form("a pattern in a redirection", "^\\d?[<>](?!<)[^$`]*[*?]"));

    private BashDifferences() {}

    /** The name of the first such construct in a line, including its command substitutions. */
    static Optional<String> in(String line) {
        return ShellExpansions.of(line).scripts().stream()
                .flatMap(script -> inScript(script.text()).stream())
                .findFirst();
    }

    private static Optional<String> inScript(String script) {
        return BashSyntax.in(script)
                .or(() -> ShellLine.commands(script).stream()
                        .map(words -> words.stream()
                                .dropWhile(BEFORE_COMMAND.asMatchPredicate())
                                .toList())
                        .flatMap(words -> inCommand(words).stream())
                        .findFirst())
                .or(() -> inTokens(script));
    }

    private static Optional<String> inCommand(List<String> words) {
        String text = String.join(" ", words);
        if (text.matches("(?s)echo (.*\\\\.*|-(?!n(?: |$))[neE]+(?: .*)?|-n -[neE]+(?: .*)?)")) {
            return Optional.of("backslashes or options in echo");
        }
        if (text.matches("(?s)printf .*(\\\\[xuUE?]|%[-\\d]*[q(]).*")) {
            return Optional.of("this form of printf");
        }
        if (text.matches("(?s)yes( .*)?")) {
            return Optional.of("yes, which always fails with pipefail");
        }
        return words.stream().findFirst().filter(COMMAND.asMatchPredicate());
    }

    private static Optional<String> inTokens(String script) {
        boolean isArgument = false;
        Token previous = new Token(Kind.OPERATOR, "", 0);
        for (Token token : ShellScanner.scan(script)) {
            if (token.kind() == Kind.COMMENT) {
                continue;
            }
            String bare = QUOTED.matcher(token.text()).replaceAll("\"");
            if (isArgument && bare.matches("(?s)\\w+=(.*:)?~.*")) {
                return Optional.of("~ after = in an argument");
            }
            if (token.kind() == Kind.REDIRECTION
                    && previous.end() == token.start()
                    && previous.text().matches("\\d+|\\{\\w+}")) {
                return Optional.of("this file descriptor");
            }
            if (VARIABLE.matcher(SINGLE_QUOTED.matcher(token.text()).replaceAll("$1"))
                    .find()) {
                return Optional.of("a variable that it sets itself");
            }
            for (Form form : FORMS) {
                if (form.pattern().matcher(bare).find()) {
                    return Optional.of(form.name());
                }
            }
            if (token.kind() == Kind.OPERATOR) {
                isArgument = false;
            } else if (token.isWord()
                    && !token.is("export")
                    && !BEFORE_COMMAND.matcher(bare).matches()) {
                isArgument = true;
            }
            previous = token;
        }
        return Optional.empty();
    }
}
