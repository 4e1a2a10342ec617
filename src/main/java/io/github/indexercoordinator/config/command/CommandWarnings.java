package io.github.indexercoordinator.config.command;

import io.github.indexercoordinator.config.command.HiddenFailures.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Recognizes crontab lines that break when they become a job's {@code command}, and says what to do instead.
 *
 * @param defaultChildWait the default of {@code waitForChildren}, for display; empty if the job has a different value,
 *     which turns off the warning about background work
 * @param quote makes a word safe to show in a warning
 */
public record CommandWarnings(
        List<Integer> successCodes, Optional<String> defaultChildWait, UnaryOperator<String> quote) {
    /**
     * Appended to advice to use {@code shell: bash} for Bash syntax, because that setting also stops the line at its
     * first failure.
     */
    public static final String PLAIN_BASH = "; to continue after a failed command, write command: [bash, -c, 'LINE']";

    static final String GUIDE = " (see docs/reference/crontab-lines.md)";

    private static final Pattern INVERTED = Pattern.compile("-[a-zA-Z]*v[a-zA-Z]*|--invert-match");
    private static final String HANDLE_GREP = "; remove grep if it only shortens the log, or else write"
            + " { grep … || test $? = 1; } with shell: bash. successCodes: [0, 1] would hide failures";

    private static final String USE_SHELL = "; shell syntax needs sh -c: [sh, -c, 'LINE']";

    private static final Pattern SCHEDULE = Pattern.compile("^\\h*([\\d*][\\d*/,-]*\\h+){3}\\S+\\h+\\S+\\h");
    private static final Pattern CONSUMER =
            Pattern.compile("queue:(consumers:start|work|listen)|messenger:consume|rabbitmq:consumer|horizon");
    private static final Pattern ENDS_BY_ITSELF = Pattern.compile("--(once|stop-when-empty|max-time|time-limit)(=.*)?");
    private static final Pattern WORKER =
            Pattern.compile("(?i)(?<![a-z])(consumer?s?|work(ers?)?|queues?|scheduled-task|runJobs)(?![a-z]|\\S*/)");
    private static final Pattern TIME_LIMIT = Pattern.compile(
            " --(time-?limit|max-?(run-?|execution-)?time)[= ](?!0+\\b)|messenger:consume (.* )?-t ?[1-9]");

    private static final Pattern QUIET = Pattern.compile("-[a-zA-Z]*q[a-zA-Z]*|--quiet|--silent");
    private static final Pattern OPERATOR = Pattern.compile("&&?|\\|\\|?|<|[0-9&]?>>?(&[0-9]|\\s*[\\w./-]+)?");
    private static final Pattern LINE_AS_PROGRAM = Pattern.compile("(?s)cd|source|export|\\w+=.*|.*\\s[-&|;<>].*");
    private static final Pattern EXPANSION = Pattern.compile(
            "(?s)([\\w-]+=|[0-9]?>>?)?(~/.*|[\\w./-]*(\\$\\{?[A-Z_]{2,}|\\$\\(|`).*)|~|[\\w./][\\w./-]*;");
    private static final Pattern GLOB = Pattern.compile("(?!-)(?=.*[/.])[\\w./-]*\\*[\\w./*-]*");
    /** Options whose value the program itself interprets, as code or as a pattern. */
    private static final Pattern INTERPRETS_VALUE = Pattern.compile(
            "-[ceErx]|-i?(name|path|wholename|regex)|--(exclude|include|filter|pattern|match|glob)[\\w-]*");
    /** These programs pass their arguments to a shell. */
    private static final Pattern REMOTE_SHELL = Pattern.compile("ssh|scp|su|runuser");

    public List<String> of(List<String> command) {
        Optional<String> line = ShellLine.in(command);
        List<List<String>> steps = line.map(ShellLine::commands).orElse(List.of(command));
        List<String> warnings = new ArrayList<>();
        for (List<String> step : steps) {
            unfitAsJob(step, "remove the job, and ").ifPresent(warnings::add);
        }
        if (steps.stream().anyMatch(CommandWarnings::usesFlock) || usesFlock(command)) {
            warnings.add("flock excludes only processes on one server, and the job can run on any; remove it, and give"
                    + " jobs that shared a lock file the same group" + GUIDE);
        }
        if (endsWithGrepFilter(steps)) {
            warnings.add(
                    String.join(" ", command).contains("pipefail")
                            ? "the final grep fails the run if it prints nothing" + HANDLE_GREP + GUIDE
                            : "the final grep decides the exit code, so a run that prints nothing fails, and a failure that"
                                    + " prints something succeeds" + HANDLE_GREP
                                    + GUIDE);
        }
        line.filter(text -> ShellLine.usesPosixShell(command))
                .flatMap(BashSyntax::in)
                .ifPresent(syntax ->
                        warnings.add(syntax + " needs Bash, but sh runs this line; " + useBash(command) + PLAIN_BASH));
        if (defaultChildWait.isPresent()
                && line.filter(ShellLine::endsInBackground).isPresent()) {
            warnings.add("the work that & starts in the background is killed " + defaultChildWait.get()
                    + " after the shell exits; remove the &, add wait $! after it, or set waitForChildren"
                    + " to the longest time that the work may take, which ignores its exit code" + GUIDE);
        }
        if (line.filter(SCHEDULE.asPredicate()).isPresent()) {
            warnings.add("starts with the times of a crontab line; move them to schedule");
        }
        if (line.filter(CommandWarnings::isComment).isPresent()) {
            warnings.add("is only a comment, so each run succeeds without doing anything; remove the #, or the job");
        }
        if (command.stream().anyMatch(Redirections.CONTAINER_LOG.asPredicate())) {
            warnings.add("output that goes to /proc/1/fd is not stored and not masked; remove that redirection,"
                    + " because the node copies a job's output to its own log");
        }
        unusedShellSyntax(command, line).ifPresent(warnings::add);
        if (String.join(" ", command).contains("\\%")) {
            warnings.add("\\% is crontab's escape and is not removed here; write % alone");
        }
        return warnings;
    }

    /** A warning if a step of the command's shell line can fail while the run succeeds. */
    public Optional<String> hiddenFailure(List<String> command) {
        Optional<String> line = ShellLine.in(command).filter(text -> !endsWithGrepFilter(ShellLine.commands(text)));
        return line.flatMap(text -> HiddenFailures.in(command)).map(cause -> {
            Optional<Cause> underBash = HiddenFailures.in(Shell.BASH.command(line.orElseThrow()));
            if (underBash.isEmpty()) {
                return (cause == Cause.PIPE ? "the last command of a pipe" : "a later command")
                        + " can hide a failure, so the run would succeed; " + useBash(command);
            }
            if (underBash.get() == Cause.INNER_SHELL) {
                return "the inner shell can hide a failure, even with shell: bash; start it as bash -eo pipefail -c";
            }
            return underBash.get() == Cause.BACKGROUND
                    ? "a single & can hide a failure of the command before it, even with shell: bash;"
                            + " write && to run the commands in order"
                    : "a later command can hide a failure before &&, even with shell: bash; join all commands with &&,"
                            + " or write each on its own line with shell: bash";
        });
    }

    /** Why a single command must not become a job, if it starts a scheduler or a queue consumer. */
    public static Optional<String> unfitAsJob(List<String> words) {
        return unfitAsJob(words, "");
    }

    private static Optional<String> unfitAsJob(List<String> words, String firstStep) {
        return Schedulers.in(words)
                .map(name -> Schedulers.warning(name, firstStep))
                .or(() -> consumer(words, firstStep));
    }

    /** Whether a single command starts a queue worker that exits after a time limit. */
    public static boolean isTimedWorker(List<String> words) {
        String text = String.join(" ", words);
        // curl has an option --max-time too.
        return !text.matches("(?is).*\\bcurl\\b.*")
                && WORKER.matcher(text).find()
                && TIME_LIMIT.matcher(text).find();
    }

    /**
     * Advice on how to run the command with Bash. The {@code shell} setting has no effect on a command that is written
     * as a list.
     */
    private static String useBash(List<String> command) {
        boolean mayBeLine = Shell.SH.command(command.get(command.size() - 1)).equals(command);
        return "write " + (mayBeLine ? "shell: bash, or for a list" : "command")
                + ": [bash, -eo, pipefail, -c, 'LINE']";
    }

    private static boolean isComment(String line) {
        return !line.isBlank()
                && line.lines().map(String::strip).allMatch(text -> text.isEmpty() || text.startsWith("#"));
    }

    private static Optional<String> consumer(List<String> words, String firstStep) {
        return first(words, CONSUMER)
                .filter(name -> first(words, ENDS_BY_ITSELF).isEmpty() && !isTimedWorker(words))
                .filter(name -> !name.equals("horizon") || words.stream().anyMatch(word -> word.endsWith("artisan")))
                .map(name -> name + " is a queue consumer that keeps running: as a job, it blocks exec --all and is"
                        + " killed at its timeout; " + firstStep + "run it as a systemd service" + GUIDE);
    }

    private boolean endsWithGrepFilter(List<List<String>> steps) {
        List<String> last = steps.size() > 1 ? steps.get(steps.size() - 1) : List.of();
        return isGrep(last) && !isQuietGrep(last) && !successCodes.contains(1);
    }

    /** Whether the command is a quiet grep, whose purpose is to decide the exit code and not to filter output. */
    static boolean isQuietGrep(List<String> words) {
        return isGrep(words) && first(words, QUIET).isPresent();
    }

    /** Whether the command is a grep that fails without a match, so that a handler after it tests for that match. */
    static boolean isSelectingGrep(List<String> words) {
        return isGrep(words) && selectsMatches(words);
    }

    /** Whether these arguments make grep, or a program with the same options, fail without a match. */
    static boolean selectsMatches(List<String> arguments) {
        return first(arguments, QUIET).isPresent() || first(arguments, INVERTED).isEmpty();
    }

    private static boolean isGrep(List<String> words) {
        return words.stream()
                .dropWhile(word -> word.matches("(?s)\\w+=.*"))
                .limit(1)
                .anyMatch(word -> program(word).matches("[ef]?grep"));
    }

    private static boolean usesFlock(List<String> words) {
        return words.stream().map(CommandWarnings::program).anyMatch("flock"::equals);
    }

    /** Warns about the first argument that contains shell syntax but is not passed to a shell. */
    private Optional<String> unusedShellSyntax(List<String> command, Optional<String> line) {
        Optional<String> operator = first(command, OPERATOR);
        if (operator.isPresent()) {
            return Optional.of(quote.apply(operator.get()) + " is passed as an ordinary argument" + USE_SHELL);
        }
        if (LINE_AS_PROGRAM.matcher(command.get(0)).matches()) {
            return Optional.of(quote.apply(command.get(0)) + " is taken as the name of a program" + USE_SHELL);
        }
        if (line.isPresent()
                || command.stream().map(CommandWarnings::program).anyMatch(REMOTE_SHELL.asMatchPredicate())) {
            return Optional.empty();
        }
        for (int i = 0; i < command.size(); i++) {
            String word = command.get(i);
            boolean interpreted =
                    i > 0 && INTERPRETS_VALUE.matcher(command.get(i - 1)).matches();
            if (!interpreted
                    && (EXPANSION.matcher(word).matches() || GLOB.matcher(word).matches())) {
                // The warning does not show the argument, because it could be a password that contains a $.
                return Optional.of((i == 0 ? "the program's name" : "argument " + i)
                        + " is passed as written, with its $, ~, *, ` or ;" + USE_SHELL);
            }
        }
        return Optional.empty();
    }

    private static Optional<String> first(List<String> words, Pattern pattern) {
        return words.stream().filter(pattern.asMatchPredicate()).findFirst();
    }

    static String program(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
