package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.command.ShellLine;
import io.github.indexercoordinator.config.command.ShellScanner;
import io.github.indexercoordinator.config.command.ShellScanner.Kind;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One command of a shell line, delimited by operators such as {@code &&} and {@code |}.
 *
 * @param prefix the keywords, variable assignments, wrappers and interpreter before the program
 * @param words the program or script, and its arguments; empty if the command has only a prefix
 * @param next the operator after the command, ignoring parentheses; empty if there is none
 * @param nesting the number of parentheses and nested {@code sh -c} calls around that operator
 */
record Step(List<String> prefix, List<String> words, String next, int nesting) {
    private static final String INTERPRETERS = "(\\S*/)?((ea-)?php[\\d.]*(-cli|-cgi)?|python[\\d.]*|perl|ruby|node(js)?"
            + "|(ba|da|z|k)?sh|java|dotnet|deno|bun|Rscript|bundle|rbenv|npm|npx|pnpm|yarn|composer|poetry|pipenv|uv)"
            + "|\\$\\{?(PHP|PYTHON)[^/]*";
    private static final Pattern INTERPRETER = Pattern.compile(INTERPRETERS);
    private static final Pattern PREFIX =
            Pattern.compile("(?s)[\\w.]+=.*|[-\\d{][^/]*|\\$\\{?NICE[^/]*|KILL|TERM|.*\\.ini"
                    + "|if|elif|while|until|then|else|do|!|run|"
                    + "(\\S*/)?(nice|ionice|timeout|time|env|exec|nohup|setsid|stdbuf|sudo|runuser|flock|chronic|cronic|run-one|solo)|"
                    + INTERPRETERS);
    private static final Pattern PREPARATION = Pattern.compile(
            "cd|test|\\[+|sleep|export|set|umask|mkdir|echo|printf|source|command|\\.|:|true|false|exit|fi|for|case|esac|done|}");
    private static final Pattern FRAMEWORK =
            Pattern.compile("magento|artisan|console|symfony|manage|rake|rails|drush|wp|occ|yii|n98-magerun2?");
    private static final int MAX_DEPTH = 5;

    /**
     * The commands of a line in order. An inner {@code sh -c} call is replaced by the commands of its line, unless it
     * runs under the coordinator's {@code exec}.
     */
    static List<Step> of(String line) {
        return of(line, 0, 0);
    }

    /** @param depth the number of inner shells around the line */
    private static List<Step> of(String line, int outerNesting, int depth) {
        List<Step> steps = new ArrayList<>();
        List<String> words = new ArrayList<>();
        boolean inTest = false;
        int nesting = outerNesting;
        for (Token token : ShellScanner.scan(line)) {
            boolean arithmetic = words.isEmpty() && line.startsWith("((", token.start());
            inTest = (inTest || token.is("[[")) && !token.is("]]");
            if (arithmetic) {
                words.add("test");
            } else if (token.isWord() || inTest) {
                words.add(token.unquoted());
            } else if (token.kind() == Kind.OPERATOR && !token.is("(")) {
                add(steps, words, token.is(")") ? "" : token.text(), nesting, depth);
            }
            if (token.is("(", ")")) {
                // The closing parenthesis of a case pattern has no opening one, so the nesting needs a lower bound.
                nesting = Math.max(outerNesting, nesting + (token.is("(") ? 1 : -1));
            }
        }
        add(steps, words, "", nesting, depth);
        return steps;
    }

    /**
     * Adds the step that these words form, and clears the list. If there are no words, the operator belongs to the
     * previous step.
     */
    private static void add(List<Step> steps, List<String> words, String next, int nesting, int depth) {
        boolean locked = String.join(" ", words).matches("(?s).*\\sexec\\s.*\\s--\\s.*");
        List<Step> inner = innerLine(words)
                .filter(line -> depth < MAX_DEPTH && !locked)
                .map(line -> of(line, nesting + 1, depth + 1))
                .orElse(List.of());
        steps.addAll(inner);
        if (inner.isEmpty() && !words.isEmpty()) {
            int start = startOfProgram(words);
            steps.add(new Step(
                    List.copyOf(words.subList(0, start)),
                    List.copyOf(words.subList(start, words.size())),
                    next,
                    nesting));
        } else if (!inner.isEmpty()
                || (!steps.isEmpty() && steps.get(steps.size() - 1).next.isEmpty())) {
            Step last = steps.remove(steps.size() - 1);
            steps.add(new Step(last.prefix, last.words, next, nesting));
        }
        words.clear();
    }

    /** The line that these words pass to a shell, directly or through {@code su}. */
    static Optional<String> innerLine(List<String> words) {
        int line = words.indexOf("-c") + 1;
        // With -u, runuser starts a program, to which the -c belongs.
        boolean throughSu = line < words.size()
                && String.join(" ", words.subList(0, line))
                        .matches("(?s)((\\S*/)?(sudo|nice) )*(\\S*/)?(su|runuser)(?!.* (-u|--) ) .*");
        return throughSu ? Optional.of(words.get(line)) : ShellLine.in(words);
    }

    private static int startOfProgram(List<String> words) {
        boolean awaitsLockFile = false;
        for (int at = 0; at < words.size(); at++) {
            String word = words.get(at);
            boolean isUser = at > 0
                    && words.get(at - 1).equals("-u")
                    && words.subList(0, at).stream().anyMatch(each -> each.matches(".*(sudo|runuser)"))
                    && words.subList(0, at).stream().noneMatch(INTERPRETER.asMatchPredicate());
            if (PREFIX.matcher(word).matches() || isUser) {
                awaitsLockFile |= word.endsWith("flock");
            } else if (awaitsLockFile) {
                awaitsLockFile = false;
            } else {
                return at;
            }
        }
        return words.size();
    }

    /** The program or script as written; empty if there is none. */
    String path() {
        return words.isEmpty() ? "" : words.get(0);
    }

    /** The program without its directory and extension. */
    String name() {
        return JobNames.baseName(path());
    }

    /** Whether the step does real work, as opposed to preparation such as {@code cd} or {@code test}. */
    boolean isMain() {
        boolean selectsRuntime =
                String.join(" ", words).matches("(?s)(\\S*/)?(rvm|nvm|conda|pyenv) (use|activate)\\b.*");
        return !words.isEmpty() && !PREPARATION.matcher(path()).matches() && !selectsRuntime;
    }

    boolean isInterpreted() {
        return prefix.stream().anyMatch(INTERPRETER.asMatchPredicate());
    }

    /** Whether the program is a framework's console, whose first argument names the task. */
    boolean isFramework() {
        return FRAMEWORK.matcher(name()).matches();
    }

    /** The task of a framework's console without its namespace, or else the program's name. */
    String task() {
        return isFramework() && words.size() > 1 ? words.get(1).replaceFirst(".*:", "") : name();
    }

    boolean feedsPipe() {
        return next.equals("|") || next.equals("|&");
    }
}
