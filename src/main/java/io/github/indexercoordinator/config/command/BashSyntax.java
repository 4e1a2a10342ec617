package io.github.indexercoordinator.config.command;

import io.github.indexercoordinator.config.command.ShellScanner.Kind;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes syntax that only Bash understands. A POSIX shell often continues instead of failing on it. */
final class BashSyntax {
    private static final Set<String> COMMANDS = Set.of(
            "source",
            "[[",
            "function",
            "declare",
            "typeset",
            "let",
            "pushd",
            "popd",
            "shopt",
            "mapfile",
            "readarray",
            "disown");
    private static final Pattern BEFORE_COMMAND = Pattern.compile("if|then|elif|else|while|until|do|!|\\{|\\w+=.*");
    private static final Pattern QUOTED = Pattern.compile("(?s)\\\\.|'[^']*+'|(\"(?:[^\"\\\\]++|\\\\.)*+\")");

    /** A Bash construct. Warnings show its name instead of the matched text, which could be a secret. */
    private record Form(String name, Pattern pattern, boolean worksInDoubleQuotes) {
        Form(String name, String pattern) {
            this(name, Pattern.compile(pattern), name.startsWith("${"));
        }

        boolean isIn(Token token) {
            String active = QUOTED.matcher(token.text())
                    .replaceAll(quoted -> Matcher.quoteReplacement(
                            worksInDoubleQuotes && quoted.group(1) != null
                                    ? quoted.group().replace("\\$", "")
                                    : quoted.group().substring(0, 1)));
            return pattern.matcher(active).find();
        }
    }

    private static final List<Form> FORMS = List.of(
            new Form("<(…) or >(…)", "[<>]\\("),
            new Form("$(<FILE)", "\\$\\(<[^\\s)]++\\)"),
            new Form("<<<", "^\\d?<<<"),
            new Form("|&", "^\\|&"),
            new Form(">&FILE", "^>& *[^\\d $-]"),
            new Form("$'…'", "\\$'"),
            new Form("{a,b} or {1..9}", "(?<!\\$)\\{([^{},\\s]*+,[^{}\\s]*+|\\w++\\.\\.[\\w.]++)}"),
            new Form("an array or +=", "^\\w++(=\\(|\\+=)"),
            new Form("${NAME…} with /, ^, [ or an offset", "\\$\\{(!\\w|\\w++([/^,\\[]|:[\\d ]))"),
            new Form(
                    "${RANDOM}, ${HOSTNAME} or a similar variable",
                    "(\\$\\{?|\\$(\\(\\(|\\[)[\\d (+*-]{0,20})(HOSTNAME|UID|RANDOM|SECONDS|PIPESTATUS|EUID|BASH_\\w+)\\b"));

    private BashSyntax() {}

    /** The name of the first Bash-only construct found in a line. */
    static Optional<String> in(String line) {
        List<Token> tokens = ShellScanner.scan(line).stream()
                .filter(token -> token.kind() != Kind.COMMENT && token.kind() != Kind.UNCLOSED)
                .toList();
        boolean arithmetic = tokens.stream().anyMatch(token -> token.is("(") && line.startsWith("((", token.start()))
                && line.contains("))");
        return ShellLine.commands(line).stream()
                .flatMap(words ->
                        inCommand(words.stream()
                                        .dropWhile(BEFORE_COMMAND.asMatchPredicate())
                                        .toList())
                                .stream())
                .findFirst()
                .or(() -> FORMS.stream()
                        .filter(form -> tokens.stream().anyMatch(form::isIn))
                        .map(Form::name)
                        .findFirst())
                .or(() -> Optional.of("((…))").filter(name -> arithmetic));
    }

    private static Optional<String> inCommand(List<String> words) {
        String program = words.isEmpty() ? "" : words.get(0);
        if (program.matches("\\[|test") && words.contains("==")) {
            return Optional.of("== in a test");
        }
        return String.join(" ", words).matches("(?s)(echo -n?en?|printf -v|read -r?a) .*|trap .* ERR")
                ? Optional.of("this form of " + program)
                : Optional.of(program).filter(COMMANDS::contains);
    }
}
