package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.command.CommandWarnings;
import io.github.indexercoordinator.config.command.ShellLine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Warns about variables that only cron reads, and about shell syntax in settings that no shell reads. */
record CronHabitWarnings(Values values, IndexerSettings job) {
    private static final Pattern EXPANSION = Pattern.compile("(?<![^:])~(?=/|$)|\\$\\{?([A-Za-z_]\\w*+)}?");
    private static final Pattern SUBSTITUTION = Pattern.compile("(\\$\\(|`)[a-z/]{2,40}\\d?[ )`]");

    /**
     * Matches a value that clearly uses {@code ~} or a shell variable. Other values with a {@code $} may be passwords
     * or patterns.
     */
    private static final Pattern REFERS_TO_VARIABLE =
            Pattern.compile("(?<![^:])~(/|$)|(?<![^/:=_ -])\\$[A-Z_][A-Z_\\d]++(?![^/:. -])|^\\$[a-z_]++/");

    void check() {
        checkPath(Schema.DIRECTORY_OF_INDEXER, job.directory());
        job.policy().envFiles().forEach(file -> checkPath(Schema.ENV_FILE, file));
        job.policy().maskFiles().orElse(List.of()).forEach(file -> checkPath(Schema.MASK_FILE, file));
        if (REFERS_TO_VARIABLE.matcher(job.policy().ping().value()).find()) {
            warn(values.origin(job.id(), Schema.PING), "no shell expands $NAME here; write ${NAME}", "");
        }
        Set<String> own = values.of(job.id(), Schema.ENVIRONMENT, Map.of()).keySet();
        job.environment().forEach((name, value) -> {
            String path = own.contains(name)
                    ? Schema.ENVIRONMENT.of(job.id())
                    : Schema.ENVIRONMENT.inDefaults().path();
            if (SUBSTITUTION.matcher(value).find()) {
                warn(
                        path,
                        "no shell runs the command in " + name + "; start the job's line with export " + name + "=… &&",
                        "");
            } else if (REFERS_TO_VARIABLE.matcher(value).find()) {
                warn(
                        path,
                        "no shell expands " + name + "; write " + name + ": ",
                        value.matches("[~$/][\\w/$.:~-]*") && !SecretRules.isSecretName(name)
                                ? expanded(value)
                                : "with ${NAME} for $NAME");
            }
            remedyForCronVariable(name, value, own.contains(name))
                    .filter(remedy ->
                            name.equals("HOME") || job.command().stream().noneMatch(word -> word.contains(name)))
                    .ifPresent(remedy ->
                            warn(path, name + " is only a variable here, and does not act as in a crontab; ", remedy));
        });
    }

    private Optional<String> remedyForCronVariable(String name, String value, boolean own) {
        return switch (name) {
            case "CRON_TZ" ->
                Timetable.of(job)
                        .filter(times -> !times.zone().getId().equals(value))
                        .map(times -> "Debian and Ubuntu ignore it too, so check when the line ran;"
                                + " to run in that zone, write scheduleZone: " + value);
            case "MAILTO" ->
                when(
                        !value.isEmpty(),
                        "for alerts about a successful run's output, set warnOnOutput: true;"
                                + " for any mail, add a mail target to notify.targets, with to: "
                                + (value.contains("@") ? value : "ADDRESS"));
            case "MAILFROM" -> Optional.of("in a mail target under notify.targets, write from: " + value);
            case "RANDOM_DELAY" ->
                Optional.of("remove it; the delay counts toward timeout and holds the lock, so only if it is"
                        + " well below the timeout and the interval, start the line with sleep $(shuf -n1 -i0-" + value
                        + ")m &&");
            case "SHELL" ->
                when(
                        ShellLine.usesPosixShell(job.command()) && !value.matches("(.*/)?(da)?sh"),
                        value.endsWith("bash")
                                ? "write shell: bash" + CommandWarnings.PLAIN_BASH
                                : "write command: [" + value + ", -c, 'LINE']");
            case "HOME" ->
                when(
                        !values.has(
                                        own
                                                ? Schema.DIRECTORY_OF_INDEXER.of(job.id())
                                                : values.origin(job.id(), Schema.DIRECTORY_OF_INDEXER))
                                && !job.directory().equals(value)
                                && !ShellLine.in(job.command()).orElse("").startsWith("cd "),
                        "to start the job there, write directory: " + value);
            default -> Optional.empty();
        };
    }

    private static Optional<String> when(boolean applies, String remedy) {
        return applies ? Optional.of(remedy) : Optional.empty();
    }

    private void checkPath(Key<?> key, String value) {
        String path = values.origin(job.id(), key);
        if (SUBSTITUTION.matcher(value).find() || value.contains("*") || value.matches("~\\w.*")) {
            warn(path, "no shell expands this path; write it in full, or use it in the command instead", "");
        } else if (!expanded(value).equals(value)) {
            warn(path, "no shell expands this path; write " + key.name() + ": ", expanded(value));
        }
    }

    /**
     * Expands {@code ~} and {@code $NAME} for a suggested correction. A job variable that holds a simple path is
     * replaced by its value. Any other variable becomes a reference to the node's environment.
     */
    private String expanded(String value) {
        return EXPANSION.matcher(value).replaceAll(found -> {
            String name = found.group(1) == null ? "HOME" : found.group(1);
            String known = job.environment().getOrDefault(name, "");
            return Matcher.quoteReplacement(
                    known.matches("[\\w./-]+") && !SecretRules.isSecretName(name) ? known : "${" + name + "}");
        });
    }

    private void warn(String path, String message, String correction) {
        values.warn(path, new Warning(Warning.Kind.OTHER, path, message, correction));
    }
}
