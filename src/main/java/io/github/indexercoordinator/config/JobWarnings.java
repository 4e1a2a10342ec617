package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.command.CommandWarnings;
import java.util.Optional;
import java.util.regex.Pattern;

/** Warns about jobs that are valid but behave differently from the crontab line they were probably copied from. */
record JobWarnings(Values values, Substitution substitution, String node) {
    private static final Pattern SET_AT_RUN_TIME = Pattern.compile(
            "INDEXER_\\w+|BASH\\w*|PWD|OLDPWD|RANDOM|SECONDS|LINENO|PPID|E?UID|REPLY|OPTARG|PIPESTATUS|IFS");

    void check(IndexerSettings job) {
        job.schedules()
                .forEach(schedule -> schedule.differencesFromCron()
                        .forEach(difference -> values.warn(
                                values.origin(job.id(), Schema.SCHEDULE),
                                '"' + schedule.expression().toString() + "\" " + difference)));
        if (job.schedule().isEmpty() && !job.policy().catchUp().isZero() && values.isOwn(job.id(), Schema.CATCH_UP)) {
            values.warn(Schema.CATCH_UP.of(job.id()), "has no effect without a schedule");
        }
        String path = values.origin(job.id(), Schema.COMMAND);
        if (job.hasCommand()) {
            checkCommand(job, path);
        } else if (job.hasAutomaticRuns() && NodeProfile.unknown(node).mayRun(job)) {
            values.warn(path, new Warning(Warning.Kind.MISSING_HANDLER, job.id(), missingHandler(job.id()), ""));
        }
    }

    private static String missingHandler(String job) {
        return "is empty, so the schedule, retries and after of " + job + " start runs only on a node with its Java"
                + " handler; give the job a command, use expectSchedule if cron starts it, or list the handler's nodes"
                + " in nodes";
    }

    private void checkCommand(IndexerSettings job, String path) {
        String line = String.join(" ", job.command());
        for (Substitution.Reference reference : substitution.referencesIn(path)) {
            String name = reference.name();
            if (job.environment().containsKey(name)
                    || SET_AT_RUN_TIME.matcher(name).matches()
                    || assigns(line, name)) {
                values.warn(
                        path,
                        "${" + name + "} is replaced when the file is loaded, which hides the job's own variable;"
                                + " write $${" + name + "} to leave it to the shell");
            } else if (values.isShellLine(path)) {
                values.warn(
                        path,
                        "${" + name + "} is replaced when the file is loaded, so the shell runs its value as code;"
                                + " to pass it as one argument, write \"$" + name + "\" or \"$${" + name
                                + ":-DEFAULT}\""
                                + " outside the shell's single quotes");
            }
        }
        Optional<String> defaultChildWait = Optional.of(job.policy().waitForChildren())
                .filter(JobPolicy.DEFAULT.waitForChildren()::equals)
                .map(Durations::show);
        new CommandWarnings(job.policy().successCodes(), defaultChildWait, Types::quote)
                .of(job.command())
                .forEach(warning -> values.warn(path, warning));
    }

    private static boolean assigns(String line, String name) {
        String assignment = "(?<![\\w-])" + name + "\\+?=";
        String loopOrInput = "\\b(for|select|read|local|getopts)\\s([^;|&\\n]*\\s)?" + name + "\\b";
        return Pattern.compile(assignment + "|" + loopOrInput).matcher(line).find();
    }
}
