package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.command.Redirections;
import io.github.indexercoordinator.config.command.ShellLine;
import io.github.indexercoordinator.config.command.ShellScanner;
import io.github.indexercoordinator.config.command.ShellScanner.Kind;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rewrites a crontab's command for a job. A leading {@code cd} becomes the job's directory, {@code flock} is replaced
 * by the job's lock, and redirections that discard output are removed. Each rewrite is skipped where it could change
 * what the program does.
 */
final class CronCommand {
    private static final Pattern BEFORE_INPUT = Pattern.compile("(?s)(?:[^\\\\%]++|\\\\.?)*+");
    private static final Pattern DISCARDS_OUTPUT = Pattern.compile("[12&]?>>?\\s*/dev/null");
    private static final Pattern WRITES_CONTAINER_LOG =
            Pattern.compile("[12&]?>>?\\s*(['\"]?)" + Redirections.CONTAINER_LOG.pattern() + "\\1");
    private static final Pattern WRITES_LOG = Pattern.compile("(?is)[12&]?>.*\\blog(s|file)?\\b.*");
    private static final Pattern VARIABLE = Pattern.compile("^~(?=/|$)|\\$(\\w+)|\\$\\{(\\w+)}");
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\w./+@:,-]+");
    private static final Pattern BEFORE_FLOCK = Pattern.compile("\\w+=.*|(.*/)?(nice|ionice|timeout)|-\\w+|\\d+[smh]?");

    private final Map<String, String> variables;
    private final String written;
    private final String writtenInput;
    private final boolean mailed;
    private String line;
    private String directory;
    private Optional<Flock> flock = Optional.empty();

    /**
     * A call of {@code flock} that the job's lock replaces.
     *
     * @param followsStep whether the line runs something other than {@code cd} before it takes the lock
     */
    record Flock(String file, boolean waits, boolean followsStep) {}

    CronCommand(String command, Map<String, String> variables) {
        this.variables = variables;
        written = BEFORE_INPUT
                .matcher(command)
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        writtenInput = command.substring(written.length());
        line = written.replaceAll("\\\\([%\\\\])", "$1");
        directory = variables.getOrDefault("HOME", "/");
        line = withoutEnding(line);
        boolean hasRecipient = !variables.getOrDefault("MAILTO", "").isBlank();
        // Output that cron may mail causes a warning in a job (warnOnOutput). Such a line keeps its redirections, so
        // that discarded output causes no warning.
        boolean mayBeMailed = hasRecipient && Redirections.reachesCaller(line);
        if (!mayBeMailed) {
            keepOutput();
        }
        moveDirectory();
        removeFlock();
        mailed = mayBeMailed && Redirections.reachesCaller(line);
    }

    /** Whether cron sends the line's output to a {@code MAILTO} address. */
    boolean isMailed() {
        return mailed;
    }

    /** The shell line, without the standard input that follows the first {@code %}. */
    String line() {
        return line;
    }

    /** The line with the values of the crontab's variables, for recognizing its programs. */
    String expandedLine() {
        return expand(line, variables);
    }

    /** Expands the variables in a text, except for those whose value could change the shell syntax. */
    static String expand(String text, Map<String, String> variables) {
        return VARIABLE.matcher(text).replaceAll(found -> {
            return Matcher.quoteReplacement(valueOf(found.group(), variables)
                    .filter(value -> value.matches("[\\w./:= -]{1,200}"))
                    .orElse(found.group().replaceAll("[{}]", "")));
        });
    }

    private static Optional<String> valueOf(String reference, Map<String, String> variables) {
        return Optional.ofNullable(variables.get(reference.equals("~") ? "HOME" : reference.replaceAll("\\W", "")));
    }

    String directory() {
        return directory;
    }

    Optional<Flock> flock() {
        return flock;
    }

    String shell() {
        return variables.getOrDefault("SHELL", "");
    }

    boolean hasInput() {
        return writtenInput.length() > 1;
    }

    boolean writesLogFile() {
        return tokens().stream()
                .filter(token -> token.kind() == Kind.REDIRECTION)
                .anyMatch(token -> WRITES_LOG
                        .matcher(token.text() + " " + expand(token.text(), variables))
                        .matches());
    }

    /**
     * The shell line, with the text after the first {@code %} as its standard input. A here-document is preferred to a
     * pipe, because a script that searches the process list would take the pipe's subshell for a second copy of itself.
     */
    String lineWithInput() {
        if (!hasInput()) {
            return line;
        }
        String input = writtenInput.substring(1).replaceAll("(?<!\\\\)%", "\n").replace("\\%", "%");
        // To decide whether to append a line break, cron checks the last character that is not a backslash.
        String last = input.replaceFirst("\\\\+\\z", "");
        input += last.isEmpty() || last.endsWith("\n") ? "" : "\n";
        Optional<String> delimiter = delimiterFor(input);
        if (delimiter.isPresent() && input.endsWith("\n")) {
            return "exec <<" + quoted(delimiter.get()) + "\n" + input + delimiter.get() + "\n" + line;
        }
        boolean compound = tokens().stream().anyMatch(token -> token.kind() == Kind.OPERATOR || token.is("!"));
        return "printf %b " + quoted(input.replace("\\", "\\\\").replace("\n", "\\n")) + " | "
                + (compound ? "( " + line + " )" : line);
    }

    /**
     * Chooses a here-document delimiter whose first character starts no line of the input. Dash drops a non-ASCII byte
     * from a line that starts like the delimiter.
     */
    private static Optional<String> delimiterFor(String input) {
        return Stream.of("END", "INPUT", "_END_")
                .filter(word -> input.lines().noneMatch(text -> text.strip().startsWith(word.substring(0, 1))))
                .findFirst();
    }

    /**
     * The crontab command, prefixed with {@code indexer-coordinator exec --slot}. Unless it is a plain program call, it
     * is passed to a shell, so that all of it runs under the lock and in the foreground.
     */
    String prefixed(String job) {
        String text = ShellLine.withPosixRedirections(withoutEnding(written));
        boolean simple = text.matches("[\\w./-]*/[\\w./-]+( [\\w./ =:,@+-]*)?");
        return "indexer-coordinator exec -q --slot " + job + " -- " + (simple ? text : shell() + " -c " + quoted(text))
                + writtenInput;
    }

    /** Quotes text for a shell without adding backslashes, which cron would interpret. */
    static String quoted(String text) {
        return "'" + text.replace("'", "'\"'\"'") + "'";
    }

    private List<Token> tokens() {
        return ShellScanner.scan(line);
    }

    /**
     * Removes a final comment and a final {@code ;}. A final {@code &} is removed too, unless the line has standard
     * input.
     */
    private String withoutEnding(String text) {
        return text.substring(
                0,
                ShellScanner.scan(text).stream()
                        .filter(token ->
                                token.kind() != Kind.COMMENT && !token.is(";") && (!token.is("&") || hasInput()))
                        .mapToInt(Token::end)
                        .max()
                        .orElse(0));
    }

    /**
     * Removes the final redirections to {@code /dev/null} or to a container's log, so that the node can store the
     * output.
     */
    private void keepOutput() {
        List<Token> tokens = tokens();
        int kept = tokens.size();
        while (kept > 1 && isNeededOnlyUnderCron(tokens.get(kept - 1))) {
            kept--;
        }
        if (kept > 0
                && tokens.subList(0, kept).stream()
                        .noneMatch(token ->
                                token.kind() == Kind.REDIRECTION && token.text().contains(">"))
                && (tokens.get(kept - 1).kind() != Kind.OPERATOR
                        || tokens.get(kept - 1).is(")"))) {
            line = line.substring(0, tokens.get(kept - 1).end());
        }
    }

    private static boolean isNeededOnlyUnderCron(Token token) {
        return token.is("2>&1")
                || DISCARDS_OUTPUT.matcher(token.text()).matches()
                || WRITES_CONTAINER_LOG.matcher(token.text()).matches();
    }

    /**
     * Turns a leading {@code cd DIR &&} into the job's directory. A line that uses the directory's name keeps its
     * {@code cd}, which preserves symbolic links in {@code $PWD}.
     */
    private void moveDirectory() {
        List<Token> tokens = tokens();
        if (tokens.size() > 3
                && tokens.get(0).is("cd")
                && tokens.get(2).is("&&")
                && !variables.containsKey("CDPATH")
                && tokens.stream()
                        .skip(3)
                        .noneMatch(token ->
                                token.is(";", "||", "&") || token.text().matches("(?is).*(pwd|\\bcd\\b).*"))) {
            path(tokens.get(1)).filter(path -> !path.contains("..")).ifPresent(path -> {
                directory = path;
                line = line.substring(tokens.get(3).start());
            });
        }
    }

    private void removeFlock() {
        List<Token> tokens = tokens();
        int start = 0;
        for (boolean startsCommand = true;
                start < tokens.size()
                        && !(startsCommand && tokens.get(start).text().matches("([\\w/]*/)?flock"));
                start++) {
            Token token = tokens.get(start);
            startsCommand = token.kind() == Kind.OPERATOR
                    || (startsCommand && BEFORE_FLOCK.matcher(token.text()).matches());
        }
        int at = start + 1;
        boolean waits = true;
        while (at < tokens.size()
                && tokens.get(at)
                        .text()
                        .matches(
                                "-[xenoF]+|-[xenoF]*[wE][\\d.]*|--(nonblock(ing)?|nb|exclusive|close|(wait|timeout|conflict-exit-code)(=.*)?)|[\\d.]+")) {
            waits &= !tokens.get(at).text().matches("-\\w*n.*|--n.*|(-w|.*=)?0");
            at++;
        }
        if (at + 1 >= tokens.size() || !tokens.get(at + 1).isWord()) {
            return;
        }
        Optional<String> file = path(tokens.get(at));
        String before = line.substring(0, tokens.get(start).start());
        Token next = tokens.get(at + 1);
        boolean afterCd = before.matches("(?s).*\\bcd\\b.*")
                && !literal(tokens.get(at)).orElse("").startsWith("/");
        // "flock FILE true" only tests a lock that a different process takes, so it is kept.
        if (file.isPresent() && !afterCd && !next.is("true", "/bin/true")) {
            boolean followsStep = Step.of(before).stream()
                    .anyMatch(step -> !step.words().isEmpty() && !step.path().equals("cd"));
            flock = Optional.of(new Flock(file.get(), waits, followsStep));
            Optional<String> inner =
                    before.isEmpty() && tokens.size() == at + 3 ? literal(tokens.get(at + 2)) : Optional.empty();
            line = next.is("-c", "--command")
                    ? inner.orElse(before + shell() + " -c" + line.substring(next.end()))
                    : before + line.substring(next.start());
        }
    }

    private Optional<String> path(Token word) {
        return literal(word)
                .filter(path -> !path.isBlank() && !path.startsWith("-"))
                .map(path -> path.startsWith("/") ? path : directory + "/" + path)
                .map(path -> path.replaceAll("/(\\.?/)+", "/"));
    }

    /** The value of a word, if the crontab's variables determine it. */
    private Optional<String> literal(Token word) {
        if (word.text().matches("'[^']*'")) {
            return Optional.of(word.text().substring(1, word.text().length() - 1));
        }
        String text = VARIABLE.matcher(word.text()).replaceAll(found -> {
            return Matcher.quoteReplacement(valueOf(found.group(), variables)
                    .filter(value -> !value.contains("\""))
                    .orElse("$"));
        });
        return text.matches("\"[^\"$`\\\\]*\"")
                ? Optional.of(text.substring(1, text.length() - 1))
                : Optional.of(text).filter(PLAIN.asMatchPredicate());
    }
}
