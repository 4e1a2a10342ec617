package io.github.indexercoordinator.config.command;

import io.github.indexercoordinator.config.command.ShellScanner.Kind;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Inspects and corrects the line of {@code sh -c LINE}, and splits it into its commands. The parsing is accurate enough
 * for warnings, but not for execution.
 */
public final class ShellLine {
    /** A program that runs its arguments as a command on this server. */
    public static final Pattern WRAPPER = Pattern.compile(
            "(.*/)?(nice|ionice|timeout|time|env|exec|nohup|setsid|stdbuf|sudo|su|runuser|flock|chronic|cronic"
                    + "|run-one|solo|lockrun|setlock|taskset|chrt|nocache|systemd-cat|cronitor|runitor|busybox|xargs)");

    /** A wrapper, or a command that starts a program elsewhere, such as on another host or in a container. */
    static final Pattern RUNS_PROGRAM =
            Pattern.compile(WRAPPER.pattern() + "|command|ssh|docker(-compose)?|podman|kubectl");

    private static final Pattern SHELL = Pattern.compile("(.*/)?(ba|da|a|k|z)?sh");
    private static final Pattern POSIX_SHELL = Pattern.compile("(.*/)?(da)?sh");
    private static final Pattern OPTION = Pattern.compile("[-+][A-Za-z]+|--[a-z-]*");

    private static final Pattern USER_COLUMN = Pattern.compile(
            "^(root|www-data|www|wwwrun|apache|nobody|ubuntu|ec2-user|(?:nginx|deploy|magento|postgres|backup|app|admin|forge)"
                    + "(?=\\h+(?:" + CommandSpelling.INTERPRETER
                    + "|\\S*bin/\\S+)(?!\\S))|(?!if\\b|time\\b|echo\\b|command\\b)[a-z][\\w-]*(?=\\h+cd\\h))\\h+(?=[\\w/.~$(\\[])");
    private static final Pattern QUOTED_OR_NO_BREAK_SPACE = Pattern.compile("'[^']*+'|\"[^\"]*+\"|(\\xA0)");
    private static final Pattern RETURNS_AT_ONCE = Pattern.compile("disown|echo|exit|true|:|done|fi|esac|}");

    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w./][\\w./+-]*");
    private static final Pattern BUILT_IN = Pattern.compile(
            "[.]|alias|case|cd|command|eval|exec|exit|export|for|getopts|hash|if|read|readonly|set|shift|time|trap|type"
                    + "|source|pushd|declare|let|shopt|function|ulimit|umask|unset|until|wait|while");

    private static final Pattern PROGRAM = Pattern.compile("[\\p{L}\\w./{}+@:-]+");

    private ShellLine() {}

    /** Whether this text needs a shell. A bare program name or path runs without one. */
    public static boolean isShellLine(String text) {
        return !text.isBlank() && !PROGRAM.matcher(text).matches();
    }

    /** Whether a program's name or path is that of a Bourne-style shell, such as sh, bash or zsh. */
    public static boolean isShell(String program) {
        return SHELL.matcher(program).matches();
    }

    /** Whether a word is a brace or an assignment, which the program's name may follow. */
    static boolean precedesProgram(String word) {
        return word.matches("(?s)[{}]|\\w+=.*");
    }

    /**
     * The program that a job's shell line starts first. Empty unless the first word is a literal name or path that is
     * not a shell built-in.
     */
    public static Optional<String> firstProgram(List<String> command) {
        String line = in(command).orElse("");
        if (Stream.of(Shell.values()).noneMatch(shell -> shell.command(line).equals(command))
                || !withoutUser(line).equals(line)) {
            return Optional.empty();
        }
        return Optional.of(line.strip().split("[\\s;&|]", 2)[0])
                .filter(PLAIN_WORD.asMatchPredicate())
                .filter(BUILT_IN.asMatchPredicate().negate());
    }

    /** The line that a command passes to a shell, even if a wrapper such as {@code nice} starts that shell. */
    public static Optional<String> in(List<String> command) {
        OptionalInt index = indexIn(command);
        return index.isPresent() ? Optional.of(command.get(index.getAsInt())) : Optional.empty();
    }

    /**
     * The index of the shell line in a command: the first word that follows a shell's options, if they include
     * {@code -c}.
     */
    static OptionalInt indexIn(List<String> command) {
        boolean shell = false;
        boolean takesLine = false;
        for (int i = 0; i < command.size(); i++) {
            String word = command.get(i);
            if (shell && OPTION.matcher(word).matches()) {
                takesLine |= word.matches("-[a-z]*c[a-z]*");
                i += word.matches("[-+][a-z]*[oO]") ? 1 : 0; // Skips the option's value, as in -o pipefail.
            } else if (takesLine) {
                return OptionalInt.of(i);
            } else {
                // su and runuser take the shell as an option, and the user's name may follow it.
                shell = SHELL.matcher(word).matches() || (shell && command.contains("-s"));
            }
        }
        return OptionalInt.empty();
    }

    /** Whether a command passes its line to a shell that may lack Bash's extensions. */
    public static boolean usesPosixShell(List<String> command) {
        return command.stream().limit(indexIn(command).orElse(0)).anyMatch(POSIX_SHELL.asMatchPredicate());
    }

    /** The position of a {@code #} that follows a command and starts a word, as in {@code --channel #ops}. */
    static OptionalInt accidentalComment(String line) {
        boolean afterWord = false;
        for (Token token : ShellScanner.scan(line)) {
            if (afterWord && token.text().matches("#\\w.*")) {
                return OptionalInt.of(token.start());
            }
            afterWord = token.kind() != Kind.OPERATOR;
        }
        return OptionalInt.empty();
    }

    /** Rewrites Bash's {@code &> FILE}, which a POSIX shell reads as {@code &} and a separate redirection. */
    public static String withPosixRedirections(String line) {
        StringBuilder result = new StringBuilder();
        int copied = 0;
        for (Token token : ShellScanner.scan(line)) {
            if (token.text().startsWith("&>")) {
                result.append(line, copied, token.start())
                        .append(line.startsWith(" ", token.start() - 1) ? "" : " ")
                        .append(token.text().substring(1))
                        .append(" 2>&1");
                copied = token.end();
            }
        }
        return result + line.substring(copied);
    }

    /** Quotes or escapes each {@code &} inside a word, as in a URL, so that it does not start a background process. */
    public static String withQuotedAmpersands(String line) {
        List<Token> tokens = ShellScanner.scan(line);
        StringBuilder result = new StringBuilder();
        int copied = 0;
        for (int i = 0; i < tokens.size(); i++) {
            int start = tokens.get(i).start();
            List<String> parts = new ArrayList<>(List.of(tokens.get(i).text()));
            for (; isInsideWord(tokens, i + 1); i += 2) {
                parts.add(tokens.get(i + 2).text());
            }
            if (parts.size() > 1) {
                String word = String.join("&", parts);
                result.append(line, copied, start)
                        .append(
                                word.matches("\\w[^'\"\\\\]*") && word.contains("?")
                                        ? '"' + word + '"'
                                        : String.join("\\&", parts));
                copied = tokens.get(i).end();
            }
        }
        return result + line.substring(copied);
    }

    private static boolean isInsideWord(List<Token> tokens, int index) {
        return index + 1 < tokens.size()
                && tokens.get(index).is("&")
                && tokens.get(index - 1).isWord()
                && tokens.get(index + 1).isWord()
                && !tokens.get(index + 1).is("wait")
                && tokens.get(index - 1).end() + 1 == tokens.get(index + 1).start();
    }

    /** Removes what looks like the user column of {@code /etc/crontab}. */
    public static String withoutUser(String line) {
        return USER_COLUMN.matcher(line).replaceFirst("");
    }

    public static boolean isUnclosed(String line) {
        return ShellScanner.scan(line).stream().anyMatch(token -> token.kind() == Kind.UNCLOSED);
    }

    /** Replaces the no-break spaces outside quotes, which pasting from a web page leaves between words. */
    static String withPlainSpaces(String line) {
        return QUOTED_OR_NO_BREAK_SPACE
                .matcher(line)
                .replaceAll(found -> found.group(1) == null ? Matcher.quoteReplacement(found.group()) : " ");
    }

    /** Whether the shell exits right after it has started a command with {@code &}. */
    public static boolean endsInBackground(String line) {
        int rest = ShellScanner.scan(line).stream()
                .filter(token -> token.is("&"))
                .mapToInt(Token::end)
                .max()
                .orElse(-1);
        return rest >= 0
                && commands(line.substring(rest)).stream()
                        .map(words -> words.get(0))
                        .allMatch(RETURNS_AT_ONCE.asMatchPredicate());
    }

    /** The whole line, and the text of each command substitution in it. */
    public static List<String> scripts(String line) {
        return ShellExpansions.of(line).scripts().stream()
                .map(ShellExpansions.Script::text)
                .toList();
    }

    /** The words of each command, without quotes, comments and redirections. */
    public static List<List<String>> commands(String line) {
        List<List<String>> commands = new ArrayList<>();
        List<String> words = new ArrayList<>();
        for (Token token : ShellScanner.scan(line + "\n")) {
            if (token.kind() == Kind.OPERATOR && !words.isEmpty()) {
                commands.add(List.copyOf(words));
                words.clear();
            } else if (token.isWord()) {
                words.add(token.unquoted());
            }
        }
        return commands;
    }
}
