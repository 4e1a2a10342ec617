package io.github.indexercoordinator.config.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Finds text in a {@code command} that YAML or {@code sh -c} splits, joins or ignores against the author's likely
 * intent. Each check works on the result of the previous one, so one warning shows the whole corrected command. An
 * instance checks one command.
 */
public final class CommandSpelling {

    private static final String USER_COLUMN =
            "starts with a crontab's user column, but a job always runs as the node's user";
    static final String INTERPRETER = "(\\S*/)?(php[\\d.]*|python[\\d.]*|node|perl|ruby|(ba|da|z)?sh)";

    /**
     * Longer commands are not checked, which keeps the time to load a file linear. They are usually generated or
     * scripts, and rarely mistyped.
     */
    static final int MAX_LENGTH = 2000;

    private final List<String> causes = new ArrayList<>();
    private final List<Word> words = new ArrayList<>();
    private final ListSpelling list = new ListSpelling(words, causes);
    private final YamlSpelling yaml;

    /** What is wrong with a command, and its corrected words, in which variables are not yet replaced. */
    public record Correction(String causes, List<String> words, boolean isList) {
        /** Formats the corrected command as a YAML value. The {@code mask} function hides the secrets in its words. */
        public String toYaml(UnaryOperator<List<String>> mask) {
            String text =
                    mask.apply(words).stream().map(CommandSpelling::quoted).collect(Collectors.joining(", "));
            return isList ? "[" + text + "]" : text;
        }
    }

    /** @param node where the word starts in the file */
    record Word(String text, ScalarNode node) {
        Word with(String other) {
            return new Word(other, node);
        }

        Word correctedTo(String corrected, String cause, List<String> causes) {
            if (!corrected.equals(text)) {
                causes.add(cause);
            }
            return with(corrected);
        }

        boolean isUnquoted() {
            return node.getScalarStyle() == ScalarStyle.PLAIN;
        }
    }

    private CommandSpelling(List<String> fileLines) {
        yaml = new YamlSpelling(fileLines, causes);
    }

    /** Checks a command. Returns its correction, or empty if it looks right. */
    public static Optional<Correction> correction(Node command, Shell shell, List<String> fileLines) {
        if (command instanceof ScalarNode line && line.getValue().length() <= MAX_LENGTH) {
            return new CommandSpelling(fileLines).checkLine(line, shell);
        }
        if (!(command instanceof SequenceNode list)
                || list.getValue().isEmpty()
                || !list.getValue().stream().allMatch(ScalarNode.class::isInstance)) {
            return Optional.empty();
        }
        List<ScalarNode> items =
                list.getValue().stream().map(ScalarNode.class::cast).toList();
        return items.stream().mapToInt(item -> item.getValue().length() + 1).sum() > MAX_LENGTH
                ? Optional.empty()
                : new CommandSpelling(fileLines).check(items);
    }

    private Optional<Correction> check(List<ScalarNode> items) {
        list.rejoinAtCommas(items);
        words.replaceAll(word -> yaml.restoreYamlComment(yaml.restoreNegation(word)));
        String joined = String.join(" ", list.texts());
        if (!words.get(0).text().contains(" ")
                && words.size() > 1
                && !ShellLine.withoutUser(joined).equals(joined)) {
            causes.add(USER_COLUMN);
            words.remove(0);
        }
        list.separateLineFromOption();
        OptionalInt line = ShellLine.indexIn(list.texts());
        if (line.isPresent()) {
            Word corrected = correctLine(words.get(line.getAsInt()));
            boolean posix = ShellLine.usesPosixShell(list.texts());
            words.set(line.getAsInt(), posix ? correctRedirections(corrected) : corrected);
            list.correctShellArguments(line.getAsInt());
        } else {
            list.splitAtSpaces();
        }
        return result(/* isList= */ true);
    }

    private Optional<Correction> checkLine(ScalarNode line, Shell shell) {
        Word written = yaml.restoreNegation(new Word(line.getValue(), line));
        if (!ShellLine.isShellLine(written.text())) {
            return Optional.empty();
        }
        Word corrected = correctLine(yaml.restoreYamlComment(written));
        words.add(shell == Shell.SH ? correctRedirections(corrected) : corrected);
        return result(/* isList= */ false);
    }

    private Word correctLine(Word written) {
        Word line = escapeShellComment(yaml.separateFoldedLines(written));
        line = line.correctedTo(ShellLine.withoutUser(line.text()), USER_COLUMN, causes);
        line = line.correctedTo(
                ShellLine.withQuotedAmpersands(line.text()),
                "an & without quotes cuts the argument and moves the command to the background, which hides its failure",
                causes);
        return line.correctedTo(
                ShellLine.withPlainSpaces(line.text()), "a no-break space (U+00A0) does not separate words", causes);
    }

    private Word correctRedirections(Word line) {
        return line.correctedTo(
                ShellLine.withPosixRedirections(line.text()),
                "unless sh is Bash, &> moves the command to the background, where it is killed and its failure is ignored",
                causes);
    }

    private Optional<Correction> result(boolean isList) {
        String why = causes.stream().distinct().collect(Collectors.joining(", and "));
        return causes.isEmpty() ? Optional.empty() : Optional.of(new Correction(why, list.texts(), isList));
    }

    private Word escapeShellComment(Word word) {
        OptionalInt hash = ShellLine.accidentalComment(word.text());
        if (hash.isEmpty()) {
            return word;
        }
        causes.add("the shell ignores the text after a space and #");
        return word.with(
                new StringBuilder(word.text()).insert(hash.getAsInt(), '\\').toString());
    }

    private static String quoted(String word) {
        if (word.contains("\n")) {
            return '"' + word.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
        }
        return word.matches("([\\w./]|-(?=.))[\\w./=+:-]*(?<!:)") ? word : "'" + word.replace("'", "''") + "'";
    }
}
