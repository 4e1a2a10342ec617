package io.github.indexercoordinator.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Finds text in a {@code command} that YAML or {@code sh -c} splits, joins or ignores. Each check corrects the words that
 * the earlier ones have left, so one warning shows the whole corrected command. For one use.
 */
final class CommandSpelling {
    /** Precedes the corrected command in a warning. */
    static final String CORRECTION = "; if that is not intended, write command: ";

    private static final String MISSING_COMMA = "words without a comma between them form one argument";
    private static final String INTERPRETER = "(\\S*/)?(php[\\d.]*|python[\\d.]*|node|perl|ruby|(ba|da|z)?sh)";
    private static final String SCRIPT = "\\S*(\\.(php|sh|py|js|pl|rb|phar)|\\b(magento|artisan|console))";
    private static final String PLAIN_WORDS = "[^\\n&|;<>'\"$`]+";

    /** Keeps the time to load a file linear. A longer command is generated or a script, and rarely mistyped. */
    private static final int MAX_LENGTH = 2000;

    /** These programs take the words after the line for themselves. */
    private static final Pattern READS_PAST_LINE = Pattern.compile("(.*/)?(su|runuser|find)");

    private static final Pattern OPTION = Pattern.compile("--?[A-Za-z][\\w-]*");
    private static final Pattern OPTION_WITH_VALUE = Pattern.compile("(?s)(.*\\s)?-(\\S*=\\S+|[A-Za-z]\\d[\\d,]*)");

    /** A path with a space, such as {@code /opt/my app/run}, does not start like this. */
    private static final Pattern PROGRAM_WITH_ARGUMENTS =
            Pattern.compile("([\\w.-]+|" + INTERPRETER + "|" + SCRIPT + "|\\S*bin/[\\w.-]+) " + PLAIN_WORDS);

    private static final Pattern SEVERAL_ARGUMENTS =
            Pattern.compile("(" + SCRIPT + "|--?[A-Za-z][\\w-]*|\\S+(?=.* --?[A-Za-z])) " + PLAIN_WORDS);
    private static final Pattern TAKES_A_LINE =
            Pattern.compile("-[a-z]*[cemr]|--command|--message|(.*/)?(ssh|su|runuser|echo|printf|logger)");

    private static final Pattern USES_ARGUMENTS =
            Pattern.compile("\\$\\{?[1-9@*#]|\\b(shift|getopts)\\b|\\bfor \\w+;? do\\b");
    private static final Pattern USES_NAME = Pattern.compile("\\$\\{?0");
    private static final Pattern POSIX_SHELL = Pattern.compile("(.*/)?(da)?sh");
    private static final Pattern NAME_OF_SHELL = Pattern.compile("(.*/)?(ba|da|a|k|z)?sh|--?|_");

    private static final Pattern CONTINUES = Pattern.compile(".*([&|;({]|\\b(do|then|else|in))");
    private static final Pattern EXPECTS_A_PROGRAM = Pattern.compile(
            "(.*\\s)?(" + INTERPRETER + "|-[\\w-]*|nice|nohup|exec|env|sudo|time|xargs|timeout \\S+|-n \\d+|cp|mv|rm)");
    private static final Pattern COMPLETE =
            Pattern.compile("(.*(&&|;)\\s*)?(cd|export|set|source|\\.|umask|sleep|echo) .+|#.*");
    private static final Pattern STARTS_A_COMMAND = Pattern.compile(
            "(" + INTERPRETER + "|\\./\\S+\\.(sh|php|py)|\\S*bin/[\\w.-]+"
                    + "|cd|export|echo|rm|cp|mv|mkdir|touch|curl|wget|tar|gzip|rsync|find|git|composer|npm|mysql(dump)?)( .*)?");
    private static final Pattern CONTINUATION = Pattern.compile("[-&|;<>)}].*|\\d>.*");
    private static final Pattern COMMENT = Pattern.compile("\\h+#.*");

    private final List<String> fileLines;
    private final List<String> causes = new ArrayList<>();
    private final List<Word> words = new ArrayList<>();

    /** @param node where the word starts in the file */
    private record Word(String text, ScalarNode node) {
        Word with(String other) {
            return new Word(other, node);
        }

        boolean isUnquoted() {
            return node.getScalarStyle() == ScalarStyle.PLAIN;
        }
    }

    private CommandSpelling(List<String> fileLines) {
        this.fileLines = fileLines;
    }

    /** The warning for a command, if it needs one. It shows variables as they are written, and hides likely secrets. */
    static Optional<String> warning(Node command, List<String> fileLines) {
        if (command instanceof ScalarNode line && line.getValue().length() <= MAX_LENGTH) {
            return new CommandSpelling(fileLines).checkLine(line);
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

    private Optional<String> check(List<ScalarNode> items) {
        rejoinAtCommas(items);
        words.replaceAll(word -> restoreYamlComment(restoreNegation(word)));
        separateLineFromOption();
        OptionalInt line = ShellLine.indexIn(texts());
        if (line.isPresent()) {
            Word corrected = correctLine(words.get(line.getAsInt()));
            boolean posix = texts().subList(0, line.getAsInt()).stream().anyMatch(POSIX_SHELL.asMatchPredicate());
            words.set(line.getAsInt(), posix ? correctRedirections(corrected) : corrected);
            useWordsAfterLine(line.getAsInt());
        } else {
            splitAtSpaces();
        }
        return describe("[", "]");
    }

    private Optional<String> checkLine(ScalarNode line) {
        Word written = restoreNegation(new Word(line.getValue(), line));
        if (!CommandTypes.isShellLine(written.text())) {
            return Optional.empty();
        }
        words.add(correctRedirections(correctLine(restoreYamlComment(written))));
        return describe("", "");
    }

    private Word correctLine(Word written) {
        Word line = escapeShellComment(separateFoldedLines(written));
        return correct(
                line, ShellLine.withPlainSpaces(line.text()), "a no-break space (U+00A0) does not separate words");
    }

    private Word correctRedirections(Word line) {
        return correct(
                line,
                ShellLine.withPosixRedirections(line.text()),
                "unless sh is Bash, &> moves the command to the background, where it is killed and its failure is ignored");
    }

    /** YAML reads a leading {@code !} as a tag. Without it, a shell line has the opposite result. */
    private Word restoreNegation(Word word) {
        Mark start = word.node().getStartMark();
        return fileLine(start.getLine()).startsWith("! ", start.getColumn())
                ? correct(word, ("! " + word.text()).strip(), "YAML ignores a leading !")
                : word;
    }

    private Word correct(Word word, String corrected, String cause) {
        if (!corrected.equals(word.text())) {
            causes.add(cause);
        }
        return word.with(corrected);
    }

    private Optional<String> describe(String open, String close) {
        if (causes.isEmpty()) {
            return Optional.empty();
        }
        String corrected = Redactor.writtenCommand(texts()).stream()
                .map(CommandSpelling::quoted)
                .collect(Collectors.joining(", ", open, close));
        return Optional.of(causes.stream().distinct().collect(Collectors.joining(", and ")) + CORRECTION + corrected);
    }

    private List<String> texts() {
        return words.stream().map(Word::text).toList();
    }

    /** In a list whose other commas are followed by a space, a comma without one is probably part of an argument. */
    private void rejoinAtCommas(List<ScalarNode> items) {
        boolean usesSpaces = false;
        for (int i = 1; i < items.size(); i++) {
            usesSpaces |= !touches(items.get(i - 1), items.get(i));
        }
        for (int i = 0; i < items.size(); i++) {
            Word word = new Word(items.get(i).getValue(), items.get(i));
            Word before = words.isEmpty() ? word : words.get(words.size() - 1);
            boolean split = i > 0
                    && touches(items.get(i - 1), items.get(i))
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

    private static boolean touches(Node first, Node second) {
        return second.getStartMark().getIndex() == first.getEndMark().getIndex() + 1;
    }

    private void separateLineFromOption() {
        String[] parts = words.size() > 1 ? words.get(1).text().split(" +", 2) : new String[0];
        if (parts.length == 2
                && ShellLine.indexIn(List.of(words.get(0).text(), parts[0], parts[1]))
                        .isPresent()) {
            causes.add(MISSING_COMMA);
            words.add(2, words.get(1).with(parts[1]));
            words.set(1, words.get(1).with(parts[0]));
        }
    }

    /** An ordinary comment has a space after its {@code #}, and does not start inside quotes. */
    private Word restoreYamlComment(Word word) {
        String line = fileLine(word.node().getEndMark().getLine());
        int column = word.node().getEndMark().getColumn();
        if (!word.isUnquoted()
                || !(word.text().contains(" ") || word.text().startsWith("--"))
                || line.length() > MAX_LENGTH
                || column > line.codePointCount(0, line.length())) {
            return word;
        }
        String rest = line.substring(line.offsetByCodePoints(0, column));
        if (!COMMENT.matcher(rest).matches()) {
            return word;
        }
        boolean insideQuotes = word.text().replaceAll("'[^']*'|\"[^\"]*\"", "").matches(".*['\"].*");
        if (!insideQuotes && !rest.strip().matches("#\\w.*")) {
            return word;
        }
        causes.add("YAML ignores the text after a space and #");
        return word.with(word.text() + rest.stripTrailing());
    }

    private String fileLine(int index) {
        return index < fileLines.size() ? fileLines.get(index) : "";
    }

    /** Only a block that starts with {@code |} keeps its line breaks. */
    private Word separateFoldedLines(Word word) {
        String text = word.text();
        String previous = "";
        int first = word.node().getStartMark().getLine();
        if (first == word.node().getEndMark().getLine() || word.node().getScalarStyle() == ScalarStyle.LITERAL) {
            return word;
        }
        for (int index = first; index <= word.node().getEndMark().getLine(); index++) {
            String line = index == first ? startOf(word) : fileLine(index).strip();
            String next = text.contains(previous + " " + line) ? line : line.replaceFirst("['\"]?[,\\]}\\s]*$", "");
            String joined = previous + " " + next;
            if (!previous.isEmpty() && !next.isEmpty() && text.contains(joined)) {
                text = text.replace(joined, separated(previous, next).orElse(joined));
            }
            previous = line;
        }
        if (!text.equals(word.text())) {
            causes.add("YAML joins these lines into one, unless the block starts with |");
        }
        return word.with(text.strip());
    }

    /** The part of a word that is on its first line in the file; empty for a block. */
    private String startOf(Word word) {
        String line = fileLine(word.node().getStartMark().getLine());
        int start = word.node().getStartMark().getColumn() + (word.isUnquoted() ? 0 : 1);
        return word.node().getScalarStyle() == ScalarStyle.FOLDED || start > line.length()
                ? ""
                : line.substring(start).strip();
    }

    /** Empty if the second line looks like a continuation of the first, for which folding is right. */
    private static Optional<String> separated(String first, String second) {
        if (first.endsWith("\\")) {
            return Optional.of(first.substring(0, first.length() - 1).strip() + " " + second);
        }
        if (first.startsWith("#")) {
            return Optional.of(second);
        }
        boolean twoCommands = !CONTINUES.matcher(first).matches()
                && !CONTINUATION.matcher(second).matches()
                && (COMPLETE.matcher(first).matches()
                        || (STARTS_A_COMMAND.matcher(second).matches()
                                && !EXPECTS_A_PROGRAM.matcher(first).matches()));
        return twoCommands ? Optional.of(first + " && " + second) : Optional.empty();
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

    /** The first word after the line becomes {@code $0}, and the others {@code $1} and so on. */
    private void useWordsAfterLine(int index) {
        Word line = words.get(index);
        List<Word> after = words.subList(index + 1, words.size());
        if (after.isEmpty()
                || USES_NAME.matcher(line.text()).find()
                || texts().subList(0, index).stream().anyMatch(READS_PAST_LINE.asMatchPredicate())) {
            return;
        }
        boolean named = NAME_OF_SHELL.matcher(after.get(0).text()).matches();
        if (USES_ARGUMENTS.matcher(line.text()).find()) {
            if (!named && (after.size() == 1 || after.get(0).text().startsWith("-"))) {
                causes.add("the first word after the shell's line becomes $0, not $1");
                after.add(0, line.with("sh"));
            }
        } else if (after.size() > 1 || !named) {
            causes.add("the shell runs only the first word after -c, and ignores the others");
            String rest = after.stream()
                    .skip(named ? 1 : 0)
                    .map(CommandSpelling::inShellLine)
                    .collect(Collectors.joining(" "));
            after.clear();
            words.set(index, line.with(line.text() + " " + rest));
        }
    }

    /** A word in quotes stays one argument. An unquoted one was probably written as a part of the line. */
    private static String inShellLine(Word word) {
        return word.isUnquoted() || word.text().matches("[\\w./=+:,-]+")
                ? word.text()
                : '"' + word.text().replaceAll("[\"`\\\\]", "\\\\$0") + '"';
    }

    /** Quotes show that an argument's spaces are meant. */
    private void splitAtSpaces() {
        List<Word> split = new ArrayList<>();
        boolean mayBeLine = false;
        for (Word word : words) {
            Matcher several = (split.isEmpty() ? PROGRAM_WITH_ARGUMENTS : SEVERAL_ARGUMENTS).matcher(word.text());
            if ((split.isEmpty() || word.isUnquoted())
                    && !mayBeLine
                    && several.matches()
                    && !word.text().matches("(cd|source|export) .*")) {
                causes.add(split.isEmpty() ? "the program's name includes the words after it" : MISSING_COMMA);
                List.of(word.text().strip().split(" +", -1)).forEach(part -> split.add(word.with(part)));
            } else {
                split.add(word);
            }
            mayBeLine |= TAKES_A_LINE.matcher(word.text()).matches();
        }
        words.clear();
        words.addAll(split);
    }

    private static String quoted(String word) {
        if (word.contains("\n")) {
            return '"' + word.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
        }
        return word.matches("([\\w./]|-(?=.))[\\w./=+:-]*(?<!:)") ? word : "'" + word.replace("'", "''") + "'";
    }
}
