package io.github.indexercoordinator.config.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits the line of {@code sh -c LINE} into its simple commands. Accurate enough for warnings, not for execution. */
public final class ShellLine {
    private static final Pattern SHELL = Pattern.compile("(.*/)?(ba|da|a|k|z)?sh");
    private static final Pattern OPTION = Pattern.compile("[-+][A-Za-z]+|--[a-z-]*");
    private static final Pattern TOKEN = Pattern.compile(
            "#[^\\n]*+"
                    + "|(?<redirection>[0-9&]?[<>]++&?\\h*+)?+"
                    + "(?<word>(?:'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|`[^`]*+`|\\$\\([^)]*+\\)|\\\\.|[^\\s;&|()<>'\"`\\\\])++)"
                    + "|(?<separator>[;&|()\\n])",
            Pattern.DOTALL);
    private static final Pattern BACKGROUND = Pattern.compile("(?<![&|<>])&(?![&>])");
    private static final Pattern QUOTED_OR_NO_BREAK_SPACE = Pattern.compile("'[^']*+'|\"[^\"]*+\"|(\\xA0)");
    private static final Pattern RETURNS_AT_ONCE = Pattern.compile("disown|echo|exit|true|:|done|fi|esac|}");

    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w./][\\w./+-]*");
    private static final Pattern BUILT_IN = Pattern.compile(
            "[.]|alias|case|cd|command|eval|exec|exit|export|for|getopts|hash|if|read|readonly|set|shift|time|trap|type"
                    + "|ulimit|umask|unset|until|wait|while");

    private static final Pattern PROGRAM = Pattern.compile("[\\p{L}\\w./{}+@:-]+");

    private ShellLine() {}

    /** A program's name alone runs without a shell. */
    public static boolean isShellLine(String text) {
        return !text.isBlank() && !PROGRAM.matcher(text).matches();
    }

    /** The program that a job's shell line starts first, if only its name decides which file that is. */
    public static Optional<String> firstProgram(List<String> command) {
        if (command.size() != 3 || !command.subList(0, 2).equals(List.of("/bin/sh", "-c"))) {
            return Optional.empty();
        }
        return Optional.of(command.get(2).strip().split("[\\s;&|]", 2)[0])
                .filter(PLAIN_WORD.asMatchPredicate())
                .filter(BUILT_IN.asMatchPredicate().negate());
    }

    /** The line that a command passes to a shell, also behind a prefix such as {@code nice}. */
    static Optional<String> in(List<String> command) {
        OptionalInt index = indexIn(command);
        return index.isPresent() ? Optional.of(command.get(index.getAsInt())) : Optional.empty();
    }

    /** The position of that line: the first word that follows a shell's options, if they include {@code -c}. */
    static OptionalInt indexIn(List<String> command) {
        boolean shell = false;
        boolean takesLine = false;
        for (int i = 0; i < command.size(); i++) {
            String word = command.get(i);
            if (shell && OPTION.matcher(word).matches()) {
                takesLine |= word.matches("-[a-z]*c[a-z]*");
                i += word.matches("[-+][a-z]*[oO]") ? 1 : 0; // as in -o pipefail
            } else if (takesLine) {
                return OptionalInt.of(i);
            } else {
                // su and runuser take the shell as an option, and the user's name may follow it.
                shell = SHELL.matcher(word).matches() || (shell && command.contains("-s"));
            }
        }
        return OptionalInt.empty();
    }

    /** The position of a {@code #} that follows a command and starts a word, as in {@code --channel #ops}. */
    static OptionalInt accidentalComment(String line) {
        boolean afterWord = false;
        for (Matcher token = TOKEN.matcher(line); token.find(); ) {
            if (afterWord && token.group().matches("#\\w.*")) {
                return OptionalInt.of(token.start());
            }
            afterWord = token.group("word") != null;
        }
        return OptionalInt.empty();
    }

    /** Rewrites Bash's {@code &> FILE}, which a POSIX shell reads as {@code &} and a separate redirection. */
    static String withPosixRedirections(String line) {
        return TOKEN.matcher(line).replaceAll(token -> {
            String text = token.group();
            if (text.startsWith("&>") && !line.startsWith("&", token.start() - 1)) {
                text = (line.startsWith(" ", token.start() - 1) ? "" : " ") + text.substring(1) + " 2>&1";
            }
            return Matcher.quoteReplacement(text);
        });
    }

    /** Replaces the no-break spaces outside quotes, which pasting from a web page leaves between words. */
    static String withPlainSpaces(String line) {
        return QUOTED_OR_NO_BREAK_SPACE
                .matcher(line)
                .replaceAll(found -> found.group(1) == null ? Matcher.quoteReplacement(found.group()) : " ");
    }

    /** Whether the shell exits right after it has started a command with {@code &}. */
    static boolean endsInBackground(String line) {
        Matcher background = BACKGROUND.matcher(line).useTransparentBounds(true);
        int rest = -1;
        for (Matcher token = TOKEN.matcher(line); token.find(); ) {
            if (background.region(token.start(), token.end()).matches()) {
                rest = token.end();
            }
        }
        return rest >= 0
                && commands(line.substring(rest)).stream()
                        .map(words -> words.get(0))
                        .allMatch(RETURNS_AT_ONCE.asMatchPredicate());
    }

    /** The words of each command, without quotes, comments and redirections. */
    static List<List<String>> commands(String line) {
        List<List<String>> commands = new ArrayList<>();
        List<String> words = new ArrayList<>();
        for (Matcher token = TOKEN.matcher(line + "\n"); token.find(); ) {
            if (token.group("separator") != null && !words.isEmpty()) {
                commands.add(List.copyOf(words));
                words.clear();
            } else if (token.group("word") != null && token.group("redirection") == null) {
                words.add(token.group("word").replaceAll("['\"]", ""));
            }
        }
        return commands;
    }
}
