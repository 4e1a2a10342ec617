package io.github.indexercoordinator.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits the line of {@code sh -c LINE} into its simple commands. Accurate enough for warnings, not for execution. */
final class ShellLine {
    private static final Pattern SHELL = Pattern.compile("(.*/)?(ba|da|a|k|z)?sh");
    private static final Pattern TOKEN = Pattern.compile(
            "#[^\\n]*+"
                    + "|(?<redirection>[0-9&]?[<>]++&?\\h*+)?+"
                    + "(?<word>(?:'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|`[^`]*+`|\\$\\([^)]*+\\)|\\\\.|[^\\s;&|()<>'\"`\\\\])++)"
                    + "|(?<separator>[;&|()\\n])",
            Pattern.DOTALL);
    private static final Pattern BACKGROUND = Pattern.compile("(?<![&|<>])&(?![&>])");
    private static final Pattern RETURNS_AT_ONCE = Pattern.compile("disown|echo|exit|true|:|done|fi|esac|}");

    private ShellLine() {}

    /** The line that a command passes to a shell, also behind a prefix such as {@code nice}. */
    static Optional<String> in(List<String> command) {
        boolean shell = false;
        for (int i = 0; i + 1 < command.size(); i++) {
            shell |= SHELL.matcher(command.get(i)).matches();
            if (shell && command.get(i).matches("-[a-z]*c[a-z]*")) {
                return Optional.of(command.get(i + 1));
            }
        }
        return Optional.empty();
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
