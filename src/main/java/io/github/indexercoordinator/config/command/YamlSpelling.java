package io.github.indexercoordinator.config.command;

import io.github.indexercoordinator.config.command.CommandSpelling.Word;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.error.Mark;

/** Restores the text of a command that YAML has dropped or joined: a leading {@code !}, a {@code #} and line breaks. */
record YamlSpelling(List<String> fileLines, List<String> causes) {
    private static final Pattern UNFINISHED_LINE = Pattern.compile(".*([&|;({]|\\b(do|then|else|in))");
    private static final Pattern EXPECTS_A_PROGRAM = Pattern.compile("(.*\\s)?(" + CommandSpelling.INTERPRETER
            + "|-[\\w-]*|nice|nohup|exec|env|sudo|time|xargs|timeout \\S+|-n \\d+|cp|mv|rm)");
    private static final Pattern COMPLETE_COMMAND =
            Pattern.compile("(.*(&&|;)\\s*)?(cd|export|set|source|\\.|umask|sleep|echo) .+|#.*");
    private static final Pattern STARTS_A_COMMAND = Pattern.compile(
            "(" + CommandSpelling.INTERPRETER + "|\\./\\S+\\.(sh|php|py)|\\S*bin/[\\w.-]+"
                    + "|cd|export|echo|rm|cp|mv|mkdir|touch|curl|wget|tar|gzip|rsync|find|git|composer|npm|mysql(dump)?)( .*)?");
    private static final Pattern CONTINUATION_LINE = Pattern.compile("[-&|;<>)}].*|\\d>.*");
    private static final Pattern COMMENT = Pattern.compile("\\h+#.*");

    /**
     * Restores a leading {@code !}, which YAML reads as a tag. Without the {@code !}, a shell line has the opposite
     * result.
     */
    Word restoreNegation(Word word) {
        Mark start = word.node().getStartMark();
        return fileLine(start.getLine()).startsWith("! ", start.getColumn())
                ? word.correctedTo(("! " + word.text()).strip(), "YAML ignores a leading !", causes)
                : word;
    }

    /**
     * Restores the part of a command that YAML took for a comment. A comment counts as intentional if it has a space
     * after its {@code #} and does not start inside quotes.
     */
    Word restoreYamlComment(Word word) {
        String line = fileLine(word.node().getEndMark().getLine());
        int column = word.node().getEndMark().getColumn();
        if (!word.isUnquoted()
                || !(word.text().contains(" ") || word.text().startsWith("--"))
                || line.length() > CommandSpelling.MAX_LENGTH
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

    /**
     * Separates commands on consecutive lines that YAML has folded into one. Only a block that starts with {@code |}
     * keeps its line breaks.
     */
    Word separateFoldedLines(Word word) {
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
                text = text.replace(joined, correctedJoin(previous, next).orElse(joined));
            }
            previous = line;
        }
        if (!text.equals(word.text())) {
            causes.add("YAML joins these lines into one, unless the block starts with |");
        }
        return word.with(text.strip());
    }

    /**
     * The part of a word that is on its first line in the file; empty for a folded YAML block, whose text starts on the
     * next line.
     */
    private String startOf(Word word) {
        String line = fileLine(word.node().getStartMark().getLine());
        int start = word.node().getStartMark().getColumn() + (word.isUnquoted() ? 0 : 1);
        return word.node().getScalarStyle() == ScalarStyle.FOLDED || start > line.length()
                ? ""
                : line.substring(start).strip();
    }

    /**
     * Joins two lines as the author probably intended. Empty if the second looks like a continuation of the first, for
     * which YAML's folding is right.
     */
    private static Optional<String> correctedJoin(String first, String second) {
        if (first.endsWith("\\")) {
            return Optional.of(first.substring(0, first.length() - 1).strip() + " " + second);
        }
        if (first.startsWith("#")) {
            return Optional.of(second);
        }
        boolean twoCommands = !UNFINISHED_LINE.matcher(first).matches()
                && !CONTINUATION_LINE.matcher(second).matches()
                && (COMPLETE_COMMAND.matcher(first).matches()
                        || (STARTS_A_COMMAND.matcher(second).matches()
                                && !EXPECTS_A_PROGRAM.matcher(first).matches()));
        return twoCommands ? Optional.of(first + " && " + second) : Optional.empty();
    }
}
