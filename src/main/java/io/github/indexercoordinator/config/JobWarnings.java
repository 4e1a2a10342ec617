package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.command.CommandWarnings;
import io.github.indexercoordinator.config.command.CurlCalls;
import io.github.indexercoordinator.config.command.Shell;
import io.github.indexercoordinator.config.command.ShellLine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Warns about job settings that are valid but have no effect, or that behave differently from the crontab line they
 * were probably copied from.
 */
record JobWarnings(Values values, Substitution substitution, String node) {
    private static final Pattern SET_AT_RUN_TIME = Pattern.compile(
            "INDEXER_\\w+|BASH\\w*|PWD|OLDPWD|RANDOM|SECONDS|LINENO|PPID|E?UID|REPLY|OPTARG|PIPESTATUS|IFS");

    private static final Pattern ASSIGNMENT = Pattern.compile(
            "(?<![\\w-])\\w++(?=\\+?=)|\\b(for|select|getopts)\\s+(\\S*:\\S*\\s+)?\\w+|\\b(read|local)\\s[^;|&\\n<$]*+");

    private static final String HIDDEN_BY_SUCCESS_CODES =
            "A failure with exit code 1 stays hidden until you remove 1 from successCodes";

    void check(IndexerSettings job) {
        job.schedules()
                .forEach(schedule -> schedule.differencesFromCron()
                        .forEach(difference -> values.warn(
                                values.origin(job.id(), Schema.SCHEDULE),
                                '"' + schedule.expression().toString() + "\" " + difference)));
        if (!job.hasSchedule() && !job.policy().catchUp().isZero() && values.isOwn(job.id(), Schema.CATCH_UP)) {
            values.warn(Schema.CATCH_UP.of(job.id()), "has no effect without a schedule");
        }
        if (!job.hasCommand() && !job.policy().expectSchedules().isEmpty()) {
            notForPrefixedLine(job.id(), Schema.NODES, List.of(), "put the line only in the crontabs of those servers");
        }
        if (!job.hasCommand() && setsOtherThan(job.id(), Schema.WARN_ON_OUTPUT, false)) {
            values.warn(
                    Schema.WARN_ON_OUTPUT.of(job.id()),
                    "has no effect on a job without a command; cron mails the output of a prefixed line, and a Java"
                            + " handler has none");
        }
        String path = values.origin(job.id(), Schema.COMMAND);
        if (job.hasCommand()) {
            checkCommand(job, path);
            checkShell(job, path);
            new CronHabitWarnings(values, job).check();
        } else if (NodeProfile.unknown(node).mayRun(job)) {
            checkWithoutCommand(job, path);
        }
    }

    /**
     * Warns about settings that have no effect on a job without a command. Apart from {@code schedule} and {@code
     * after}, inherited settings cause no warning, because {@code defaults} are meant for the other jobs.
     */
    private void checkWithoutCommand(IndexerSettings job, String path) {
        String id = job.id();
        if (NodeProfile.isStartedByNodes(job) || setsOtherThan(id, Schema.RETRIES, List.of())) {
            values.warn(path, new Warning(Warning.Kind.MISSING_HANDLER, id, missingHandler(id), ""));
        }
        if (!NodeProfile.isStartedByNodes(job)) {
            notForPrefixedLine(
                    id, Schema.TIMEOUT, Duration.ZERO, "put timeout before the line's command, or set hungAfter");
            notForPrefixedLine(id, Schema.WHEN_BUSY, WhenBusy.SKIP, "a call during a run is always skipped");
            notForPrefixedLine(id, Schema.ON_INTERRUPT, OnInterrupt.FAIL, "an interrupted line is never repeated");
            notForPrefixedLine(id, Schema.DIRECTORY_OF_INDEXER, "", "put cd DIRECTORY && before the prefix");
            notForPrefixedLine(id, Schema.ENVIRONMENT, Map.of(), "set the variables in the crontab");
            notForPrefixedLine(id, Schema.ENV_FILE, List.of(), "put set -a; . FILE; before the prefix");
            notForPrefixedLine(id, Schema.SHELL, Shell.SH, "use bash -eo pipefail -c in the line");
        }
    }

    private <T> void notForPrefixedLine(String job, Key<T> key, T harmless, String instead) {
        if (setsOtherThan(job, key, harmless)) {
            String message = "does not apply to a crontab line that runs under exec (command: []); " + instead;
            values.warn(key.of(job), new Warning(Warning.Kind.MISSING_HANDLER, job, message, ""));
        }
    }

    private <T> boolean setsOtherThan(String job, Key<T> key, T harmless) {
        return values.isOwn(job, key) && !values.of(job, key).equals(harmless);
    }

    private static String missingHandler(String job) {
        return "is empty, so the schedule, retries and after of " + job + " start runs only on a node with its Java"
                + " handler; give the job a command, use expectSchedule if cron starts it, or list the handler's nodes"
                + " in nodes";
    }

    private void checkCommand(IndexerSettings job, String path) {
        Set<String> assigned = assignedIn(String.join(" ", job.command()));
        for (Substitution.Reference reference : substitution.referencesIn(path)) {
            String name = reference.name();
            if (reference.role() != Substitution.Role.LEFT_TO_SHELL
                    && (job.environment().containsKey(name)
                            || SET_AT_RUN_TIME.matcher(name).matches()
                            || assigned.contains(name))) {
                values.warn(
                        path,
                        "${" + name + "} is replaced when the file is loaded, which hides the job's own variable;"
                                + " write $${" + name + "} to leave it to the shell");
            }
        }
    }

    private void checkShell(IndexerSettings job, String path) {
        boolean isChosen = values.has(values.origin(job.id(), Schema.SHELL));
        Shell shell = isChosen ? values.of(job.id(), Schema.SHELL) : Shell.SH;
        values.checkLine(path, shell);
        if (ShellLine.in(job.command()).filter(ShellLine::isUnclosed).isPresent() && !values.hasCorrection(path)) {
            values.warn(
                    path,
                    "has an unclosed quote or substitution, so the shell rejects it; close it, and write the line"
                            + " below \"command: |\", where YAML needs no quotes");
        }
        Optional<String> defaultChildWait = Optional.of(job.policy().waitForChildren())
                .filter(JobPolicy.DEFAULT.waitForChildren()::equals)
                .map(Durations::show);
        CommandWarnings checks = new CommandWarnings(job.policy().successCodes(), defaultChildWait, Types::quote);
        checks.of(job.command()).forEach(warning -> values.warn(path, warning));
        CurlCalls.warning(job.command()).ifPresent(warning -> values.warn(path, warning));
        boolean acceptsOne = job.policy().successCodes().contains(1);
        if (shell == Shell.BASH || (!isChosen && !values.isShellLine(path))) {
            String caveat = acceptsOne ? ". " + HIDDEN_BY_SUCCESS_CODES : "";
            checks.hiddenFailure(job.command())
                    .ifPresent(warning -> values.warn(
                            path,
                            warning + caveat + (shell == Shell.SH ? ". To keep it as it is, write shell: sh" : "")));
        } else if (!isChosen && acceptsOne && !ShellLine.usesPosixShell(job.command())) {
            values.warn(
                    path,
                    "runs under Bash, so that a failure in its pipe fails the run. " + HIDDEN_BY_SUCCESS_CODES
                            + ". To accept that, write shell: bash");
        }
    }

    /** The names of the variables that a shell line sets. The result may also contain other words. */
    private static Set<String> assignedIn(String line) {
        return ASSIGNMENT
                .matcher(line)
                .results()
                .flatMap(found -> Stream.of(found.group().split("\\W+")))
                .collect(Collectors.toSet());
    }
}
