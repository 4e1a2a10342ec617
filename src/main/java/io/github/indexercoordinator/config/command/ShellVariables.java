package io.github.indexercoordinator.config.command;

import io.github.indexercoordinator.config.command.ShellExpansions.Quoting;
import io.github.indexercoordinator.config.command.ShellExpansions.Script;
import io.github.indexercoordinator.config.command.ShellScanner.Kind;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A shell line from a configuration file, with its references to variables, which are left to the shell.
 *
 * @param line the text for the shell. A {@code ${NAME}} that the line itself sets becomes {@code ${NAME:?}}, because
 *     only the shell can tell whether the assignment has run and has given it a value. So does the trigger's id,
 *     which only some runs have.
 * @param uses each {@code ${NAME}} and {@code ${NAME:-default}} that is neither escaped nor in a comment
 */
public record ShellVariables(String line, List<Use> uses) {
    /** The default is only looked at, so that references inside it are found too. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$\\{|\\$\\{(?:(?<name>[A-Za-z_]\\w*+)"
            + "(?:}|:-(?=(?<default>(?:[^}$]++|\\$(?!\\{))*+(?:\\$|(?=}))))))?");

    private static final Pattern ASSIGNMENT = Pattern.compile("(?s)(\\w++)\\+?=.*");
    private static final Pattern ASSIGNING_DEFAULT = Pattern.compile("\\$\\{(\\w++):?=");
    private static final Pattern KEYWORD = Pattern.compile("if|then|elif|else|while|until|do|!|\\{");

    /** The shell expands {@code ~USER} and <code>{1..9}</code> before it expands variables. */
    private static final Pattern EXPANDED_EARLIER =
            Pattern.compile("(?<=~)|(?<=\\w\\.\\.|}\\.\\.)\\$\\{\\w++}}|(?<=\\{)\\$\\{\\w++}\\.\\.");

    /**
     * One reference to a variable.
     *
     * @param fallback its default, up to the first reference inside that
     * @param isSetByLine whether an earlier command of the line assigns the variable
     */
    public record Use(String name, Optional<String> fallback, Quoting quoting, boolean isSetByLine) {}

    /** @param start the index in the unescaped line */
    private record Found(int start, String name, Optional<String> fallback) {}

    /** Reads a line as it is written in a file, where <code>$${</code> stands for a <code>${</code> without checks. */
    public static ShellVariables of(String written) throws InvalidValueException {
        StringBuilder line = new StringBuilder();
        List<Found> references = new ArrayList<>();
        Matcher reference = REFERENCE.matcher(written);
        while (reference.find()) {
            boolean escaped = reference.group().equals("$${");
            reference.appendReplacement(line, escaped ? "\\${" : "$0");
            if (!escaped) {
                references.add(new Found(
                        line.length() - reference.group().length(),
                        Optional.ofNullable(reference.group("name")).orElse(""),
                        Optional.ofNullable(reference.group("default"))));
            }
        }
        reference.appendTail(line);
        return references.isEmpty() ? new ShellVariables(line.toString(), List.of()) : of(line.toString(), references);
    }

    private static ShellVariables of(String line, List<Found> references) throws InvalidValueException {
        ShellExpansions expansions = ShellExpansions.of(line);
        Map<String, Integer> assignments = assignments(line, expansions);
        List<Use> uses = new ArrayList<>();
        StringBuilder guarded = new StringBuilder();
        int copied = 0;
        for (Found found : references) {
            Quoting quoting = quoting(line, found, expansions);
            if (quoting == Quoting.COMMENT) {
                continue;
            }
            if (found.name().isEmpty()) {
                throw new InvalidValueException(
                        "\"${\" must start ${NAME} or ${NAME:-default}; write $${ for the shell's other forms");
            }
            boolean isSet = assignments.getOrDefault(found.name(), Integer.MAX_VALUE) <= found.start();
            // A line that is only ${NAME:-} would succeed without running anything.
            Optional<String> fallback = found.fallback().filter(text -> !isWholeLine(line, found));
            uses.add(new Use(found.name(), fallback, quoting, isSet));
            if ((isSet || found.name().equals("INDEXER_TRIGGER_ID"))
                    && found.fallback().isEmpty()) {
                int brace = line.indexOf('}', found.start());
                guarded.append(line, copied, brace).append(":?");
                copied = brace;
            }
        }
        return new ShellVariables(guarded + line.substring(copied), uses);
    }

    private static boolean isWholeLine(String line, Found found) {
        return found.start() == 0 && line.strip().equals("${" + found.name() + ":-}");
    }

    private static Quoting quoting(String line, Found found, ShellExpansions expansions) {
        Quoting quoting = expansions.quotingAt(found.start());
        boolean tooLate = quoting == Quoting.UNQUOTED
                && EXPANDED_EARLIER
                        .matcher(line)
                        .useTransparentBounds(true)
                        .region(found.start(), line.length())
                        .lookingAt();
        return tooLate ? Quoting.LITERAL : quoting;
    }

    /** For each variable that the line sets, the index from which it can have that value. */
    private static Map<String, Integer> assignments(String line, ShellExpansions expansions) {
        Map<String, Integer> from = new HashMap<>();
        ASSIGNING_DEFAULT.matcher(line).results().forEach(found -> from.putIfAbsent(found.group(1), found.end()));
        for (Script script : expansions.scripts()) {
            List<Token> words = new ArrayList<>();
            for (Token token : ShellScanner.scan(script.text() + "\n")) {
                if (token.kind() == Kind.OPERATOR) {
                    assignedBy(words).forEach((name, end) -> from.merge(name, script.start() + end, Math::min));
                    words.clear();
                } else if (token.isWord()
                        && !(words.isEmpty() && KEYWORD.matcher(token.text()).matches())) {
                    words.add(token);
                }
            }
        }
        return from;
    }

    /**
     * The variables that one command sets, with the index at which each is set. An assignment before a program does not
     * count, because the shell expands the program's arguments first.
     */
    private static Map<String, Integer> assignedBy(List<Token> words) {
        Map<String, Integer> ends = new HashMap<>();
        List<Token> command = words.stream()
                .dropWhile(word -> ASSIGNMENT.matcher(word.text()).matches())
                .toList();
        if (command.isEmpty()) {
            words.forEach(word -> ends.putIfAbsent(word.text().split("\\+?=", 2)[0], word.end()));
            return ends;
        }
        List<String> arguments = command.stream().skip(1).map(Token::unquoted).toList();
        List<String> names =
                switch (command.get(0).text()) {
                    case "export", "readonly", "local", "declare", "typeset", "let" ->
                        arguments.stream()
                                .filter(ASSIGNMENT.asMatchPredicate())
                                .map(word -> word.split("\\+?=", 2)[0])
                                .toList();
                    case "read", "getopts", "mapfile", "readarray" -> arguments;
                    case "for", "select" -> arguments.stream().limit(1).toList();
                    case "printf" ->
                        arguments.indexOf("-v") == 0
                                ? arguments.stream().limit(2).toList()
                                : List.of();
                    default -> List.of();
                };
        names.forEach(name -> ends.put(name, words.get(words.size() - 1).end()));
        return ends;
    }
}
