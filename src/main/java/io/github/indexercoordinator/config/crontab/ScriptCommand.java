package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.command.ShellLine;
import java.io.File;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A single command in a script or crontab line. Unlike {@link Step}, it consults the file system to distinguish a
 * wrapper's arguments from the program, and it keeps an interpreter as the program.
 *
 * @param prefix the keywords, assignments and wrappers, such as {@code nice} or {@code sudo}
 * @param words the program and its arguments; empty if there is no program, or if a wrapper's program was not found
 */
record ScriptCommand(List<String> prefix, List<String> words) {
    static final Pattern ASSIGNMENT = Pattern.compile("(?s)\\w+=.*");

    private static final Pattern KEYWORD =
            Pattern.compile("if|elif|while|until|then|else|do|!|time|builtin|command|export|local|readonly|declare");
    private static final Pattern TAKES_LINE = Pattern.compile("(.*/)?(flock|su|runuser)");
    private static final Pattern FORKS = Pattern.compile("\\bsetsid (-f|--fork) (?!-w|--wait)");
    private static final Pattern DETACHES =
            Pattern.compile("(\\S*/)?(daemonize |screen (.* )?-[a-zA-Z]*(dm|md|d -m)|tmux new(-session)? (.* )?-d"
                    + "|start-stop-daemon (.* )?(-b|--background)\\b)");

    static ScriptCommand of(List<String> all, ScriptFiles files) {
        boolean wrapped = false;
        int start = 0;
        for (; start < all.size(); start++) {
            String word = files.expand(all.get(start));
            // A variable can hold a wrapper with its options.
            if (!ASSIGNMENT.matcher(word).matches()
                    && ShellLine.WRAPPER.matcher(word.split(" ", 2)[0]).matches()) {
                wrapped = true;
            } else if (wrapped ? isProgram(word, files) : startsCommand(word)) {
                break;
            }
        }
        return new ScriptCommand(
                List.copyOf(all.subList(0, start)),
                all.stream().skip(start).map(files::expand).toList());
    }

    private static boolean startsCommand(String word) {
        return !KEYWORD.matcher(word).matches() && !ASSIGNMENT.matcher(word).matches();
    }

    /**
     * Whether a word after a wrapper is the program. A {@code .sh} file need not be executable, because the user who
     * imports a crontab may lack that permission.
     */
    private static boolean isProgram(String word, ScriptFiles files) {
        return ShellLine.isShell(word)
                || word.equals("wait")
                || files.program(word)
                        .filter(file -> file.canExecute() || word.endsWith(".sh"))
                        .isPresent();
    }

    String program() {
        return words.isEmpty() ? "" : words.get(0);
    }

    /** Whether the command returns while its work continues, even without an {@code &}. */
    boolean detaches() {
        return FORKS.matcher(String.join(" ", prefix) + " ").find()
                || DETACHES.matcher(String.join(" ", words)).lookingAt();
    }

    /** The line that the command passes to a shell on this server. */
    Optional<String> innerLine() {
        if (ShellLine.isShell(program())) {
            return ShellLine.in(words).or(this::lineOfWrapper);
        }
        return lineOfWrapper();
    }

    private Optional<String> lineOfWrapper() {
        if (prefix.stream().noneMatch(TAKES_LINE.asMatchPredicate())) {
            return Optional.empty();
        }
        List<String> all = ShellLine.isShell(program()) ? words : prefix;
        int option = all.size() - 2;
        if (option >= 0 && all.get(option).matches("-c|--command")) {
            return Optional.of(all.get(option + 1));
        }
        return Optional.empty();
    }

    /** The file that the command runs, directly or as a shell's argument. */
    Optional<File> file(ScriptFiles files) {
        if (!ShellLine.isShell(program())) {
            return files.program(program());
        }
        for (int at = 1; at < words.size() && !words.get(at).equals("-n"); at++) {
            boolean isOption =
                    words.get(at).matches("[-+].*") || words.get(at - 1).matches("[-+][a-z]*[oO]");
            if (!isOption) {
                return files.argument(words.get(at));
            }
        }
        return Optional.empty();
    }
}
