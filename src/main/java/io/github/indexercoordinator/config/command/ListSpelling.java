package io.github.indexercoordinator.config.command;

import io.github.indexercoordinator.config.command.CommandSpelling.Word;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;

/** Corrects the words of a command list that commas, spaces or {@code sh -c} separate in the wrong places. */
record ListSpelling(List<Word> words, List<String> causes) {
    private static final String MISSING_COMMA = "words without a comma between them form one argument";
    private static final String SCRIPT = "\\S*(\\.(php|sh|py|js|pl|rb|phar)|\\b(magento|artisan|console))";
    private static final String PLAIN_WORDS = "[^\\n&|;<>'\"$`]+";
    /** These programs read the words after the shell line as their own arguments. */
    private static final Pattern READS_PAST_LINE = Pattern.compile("(.*/)?(su|runuser|find)");

    private static final Pattern OPTION = Pattern.compile("--?[A-Za-z][\\w-]*");
    private static final Pattern OPTION_WITH_VALUE = Pattern.compile("(?s)(.*\\s)?-(\\S*=\\S+|[A-Za-z]\\d[\\d,]*)");
    /**
     * Matches a program that is followed by its arguments, but not a path with a space, such as
     * {@code /opt/my app/run}.
     */
    private static final Pattern PROGRAM_WITH_ARGUMENTS = Pattern.compile(
            "([\\w.-]+|" + CommandSpelling.INTERPRETER + "|" + SCRIPT + "|\\S*bin/[\\w.-]+) " + PLAIN_WORDS);

    private static final Pattern SEVERAL_ARGUMENTS =
            Pattern.compile("(" + SCRIPT + "|--?[A-Za-z][\\w-]*|\\S+(?=.* --?[A-Za-z])) " + PLAIN_WORDS);
    private static final Pattern TAKES_TEXT_ARGUMENT =
            Pattern.compile("-[a-z]*[cemr]|--command|--message|(.*/)?(ssh|su|runuser|echo|printf|logger)");
    private static final Pattern USES_ARGUMENTS =
            Pattern.compile("\\$\\{?[1-9@*#]|\\b(shift|getopts)\\b|\\bfor \\w+;? do\\b");
    private static final Pattern USES_ARG_ZERO = Pattern.compile("\\$\\{?0");
    private static final Pattern NAME_OF_SHELL = Pattern.compile("(.*/)?(ba|da|a|k|z)?sh|--?|_");

    /**
     * Collects the words, and rejoins the items that YAML has split at a comma inside an argument. A comma without a
     * following space is taken as part of an argument if it follows an option with a value, or if other commas in the
     * list are followed by a space.
     */
    void rejoinAtCommas(List<ScalarNode> items) {
        boolean usesSpaces = false;
        for (int i = 1; i < items.size(); i++) {
            usesSpaces |= !hasBareCommaBetween(items.get(i - 1), items.get(i));
        }
        for (int i = 0; i < items.size(); i++) {
            Word word = new Word(items.get(i).getValue(), items.get(i));
            Word before = words.isEmpty() ? word : words.get(words.size() - 1);
            boolean split = i > 0
                    && hasBareCommaBetween(items.get(i - 1), items.get(i))
                    && before.isUnquoted()
                    && word.isUnquoted()
                    && !word.text().startsWith("-")
                    && (OPTION_WITH_VALUE.matcher(before.text()).matches()
                            || (usesSpaces
                                    && i > 1
                                    && !OPTION.matcher(before.text()).matches()));
            if (split) {
                causes.add("YAML splits an unquoted argument at each comma");
                words.set(words.size() - 1, before.with(before.text() + "," + word.text()));
            } else {
                words.add(word);
            }
        }
    }

    private static boolean hasBareCommaBetween(Node first, Node second) {
        return second.getStartMark().getIndex() == first.getEndMark().getIndex() + 1;
    }

    void separateLineFromOption() {
        String[] parts = words.size() > 1 ? words.get(1).text().split(" +", 2) : new String[0];
        if (parts.length == 2
                && ShellLine.indexIn(List.of(words.get(0).text(), parts[0], parts[1]))
                        .isPresent()) {
            causes.add(MISSING_COMMA);
            words.add(2, words.get(1).with(parts[1]));
            words.set(1, words.get(1).with(parts[0]));
        }
    }

    /**
     * Corrects the words after the shell line at this index. The shell takes the first as {@code $0}, and the others as
     * {@code $1} and so on.
     */
    void correctShellArguments(int index) {
        Word line = words.get(index);
        List<Word> after = words.subList(index + 1, words.size());
        if (after.isEmpty()
                || USES_ARG_ZERO.matcher(line.text()).find()
                || texts().subList(0, index).stream().anyMatch(READS_PAST_LINE.asMatchPredicate())) {
            return;
        }
        boolean hasShellName = NAME_OF_SHELL.matcher(after.get(0).text()).matches();
        if (USES_ARGUMENTS.matcher(line.text()).find()) {
            if (!hasShellName && (after.size() == 1 || after.get(0).text().startsWith("-"))) {
                causes.add("the first word after the shell's line becomes $0, not $1");
                after.add(0, line.with("sh"));
            }
        } else if (after.size() > 1 || !hasShellName) {
            causes.add("the shell runs only the first word after -c, and ignores the others");
            String rest = after.stream()
                    .skip(hasShellName ? 1 : 0)
                    .map(ListSpelling::inShellLine)
                    .collect(Collectors.joining(" "));
            after.clear();
            words.set(index, line.with(line.text() + " " + rest));
        }
    }

    /**
     * Formats a word for appending to the shell line. A quoted word stays one argument. An unquoted word was probably
     * meant as part of the line, and is left as it is.
     */
    private static String inShellLine(Word word) {
        return word.isUnquoted() || word.text().matches("[\\w./=+:,-]+")
                ? word.text()
                : '"' + word.text().replaceAll("[\"`\\\\]", "\\\\$0") + '"';
    }

    /** Splits words that look like several arguments. Spaces in a quoted argument are intentional. */
    void splitAtSpaces() {
        List<Word> split = new ArrayList<>();
        boolean mayBeText = false;
        for (Word word : words) {
            Matcher several = (split.isEmpty() ? PROGRAM_WITH_ARGUMENTS : SEVERAL_ARGUMENTS).matcher(word.text());
            if ((split.isEmpty() || word.isUnquoted())
                    && !mayBeText
                    && several.matches()
                    && !word.text().matches("(cd|source|export) .*")) {
                causes.add(split.isEmpty() ? "the program's name includes the words after it" : MISSING_COMMA);
                List.of(word.text().strip().split(" +", -1)).forEach(part -> split.add(word.with(part)));
            } else {
                split.add(word);
            }
            mayBeText |= TAKES_TEXT_ARGUMENT.matcher(word.text()).matches();
        }
        words.clear();
        words.addAll(split);
    }

    List<String> texts() {
        return words.stream().map(Word::text).toList();
    }
}
