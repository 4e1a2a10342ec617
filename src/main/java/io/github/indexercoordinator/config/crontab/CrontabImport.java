package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.config.PrintableYaml;
import io.github.indexercoordinator.config.crontab.Translation.Kind;
import io.github.indexercoordinator.config.host.HostZone;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Translates crontabs to a YAML file of jobs, to be listed under {@code include}. Every line of the input that is not
 * blank appears in it as a comment.
 */
public final class CrontabImport {
    private static final String HEADER = """
        Imported from cron. Review this file, add it to include, and run: indexer-coordinator config check
        Delete the lines that became jobs from every crontab before you reload the nodes.

        A job or a prefixed line runs on ONE server, and is skipped while its previous run is in progress.
        Per-server lines, such as the cleanup of local files, must stay in cron on every server: remove their jobs here.
        A run fails if a background process outlasts its command by 5 s and is killed. To allow longer, set waitForChildren.
        Unlike under cron, a failed step in a pipe fails the run. A shell in the main file's defaults overrides that rule.
        A job's output is stored, not mailed. For alerts, set notify.targets. For alerts about any output, add warnOnOutput.
        """;

    /** A node rejects this value, so no job runs at the wrong time. */
    private static final String UNKNOWN_ZONE = "UNKNOWN";

    private static final String MAY_BE_IGNORED = "Check whether cron really runs this crontab.";

    private final List<Crontab.Line> lines;
    private final CronHost host;
    private final Map<Crontab.Line, Translation> translations = new LinkedHashMap<>();
    private final List<String> output = new ArrayList<>();
    private final PrintableYaml yaml = new PrintableYaml();
    private long bytes;

    /** Translates the lines. Fails if the result would be too large for a node. */
    public CrontabImport(List<Crontab.Line> lines, CronHost host) throws IOException {
        this.lines = lines;
        this.host = host;
        JobNames names = new JobNames();
        List<String> commands = lines.stream()
                .flatMap(line -> line.entry().stream())
                .map(entry -> new CronCommand(entry.command(), host.variablesOf(entry)).line())
                .toList();
        commands.forEach(names::expect);
        Set<String> apparentUsers = Translation.apparentUsersIn(commands);
        lines.forEach(line -> line.entry()
                .ifPresent(entry -> translations.put(line, new Translation(entry, host, names, apparentUsers))));
        groupByLockFile();
        writeJobs(writeDefaults());
    }

    /** The lines of the generated YAML file. */
    public List<String> yaml() {
        return output;
    }

    /** Counts and assumptions for the operator. It quotes no command, because those may contain secrets. */
    public List<String> summary() {
        List<String> summary = new ArrayList<>();
        lines.forEach(line ->
                line.error().ifPresent(error -> summary.add(line.place() + ": not valid in a crontab: " + error)));
        long ignored = lines.stream().filter(line -> line.ignored().isPresent()).count();
        summary.add("Jobs: %d. Lines to prefix: %d. Not imported: %d. Invalid: %d. Lines that can hide a failure: %d."
                .formatted(
                        ofKind(Kind.JOB).size(),
                        ofKind(Kind.PREFIXED).size(),
                        ofKind(Kind.UNCHANGED).size() + ignored,
                        summary.size(),
                        translations.values().stream()
                                .filter(each -> each.hidesFailures)
                                .count()));
        summary.add(
                "Lines with a condition: %d. Lines that may maintain their own server: %d. Lines that cron ignores: %d."
                        .formatted(
                                countImported(line -> line.conditions().exist()),
                                countImported(ServerDependence::mayMaintainServer),
                                ignored));
        lines.forEach(line -> doubtAbout(line).ifPresent(summary::add));
        summary.addAll(assumptions());
        summary.add("Nothing was changed. Read the comments in the output before you use it.");
        return summary;
    }

    private Optional<String> doubtAbout(Crontab.Line line) {
        return line.isVariableWithoutValue() && !host.isCronie()
                ? Optional.of(line.place() + ": Debian's cron needs quotes around an empty value. " + MAY_BE_IGNORED)
                : Optional.empty();
    }

    private long countImported(Predicate<ServerDependence> sign) {
        return translations.values().stream()
                .filter(each -> each.kind != Kind.UNCHANGED && sign.test(each.dependence))
                .count();
    }

    private List<Translation> ofKind(Kind kind) {
        return translations.values().stream().filter(each -> each.kind == kind).toList();
    }

    /**
     * Puts the jobs that share a {@code flock} file into one group. If a line that keeps its {@code flock} uses the
     * same file, none of these lines is imported, because a group would not exclude that line.
     */
    private void groupByLockFile() {
        Map<String, List<Translation>> users = new LinkedHashMap<>();
        translations
                .values()
                .forEach(each -> each.command
                        .flock()
                        .ifPresent(flock -> users.computeIfAbsent(flock.file(), file -> new ArrayList<>())
                                .add(each)));
        JobNames groups = new JobNames();
        users.forEach((file, all) -> {
            boolean stillUsed = all.stream().anyMatch(each -> each.kind == Kind.UNCHANGED)
                    || translations.values().stream()
                            .anyMatch(each -> each.command.flock().isEmpty()
                                    && each.command.line().contains("flock")
                                    && each.command.line().contains(file));
            String group = groups.unique(JobNames.plain(JobNames.baseName(file)) + "_lock");
            all.stream().filter(each -> each.kind != Kind.UNCHANGED).forEach(each -> {
                if (stillUsed) {
                    each.leaveUnchanged("It shares its lock file with a line whose flock stays");
                } else if (all.size() > 1) {
                    each.keys.put("group", group);
                    each.notes.add("The members of a group wait for each other, even if flock gave up at once.");
                    if (each.command
                            .flock()
                            .filter(CronCommand.Flock::followsStep)
                            .isPresent()) {
                        each.notes.add(
                                "The group covers the whole line, including the steps before flock, so the other"
                                        + " members also wait during a sleep there. Put such a delay into the schedule instead.");
                    }
                }
            });
        });
    }

    private List<String> assumptions() {
        List<String> all = new ArrayList<>();
        if (translations.values().stream().anyMatch(each -> each.entry.user().isEmpty())) {
            all.add("Assumed: the crontab belongs to the user " + host.user() + " with the home "
                    + host.homeOf(host.user()) + ", and the node runs as that user.");
            if (!host.user().equals(CronHost.NODE_USER)) {
                all.add("The packaged node runs as " + CronHost.NODE_USER
                        + ". Import its crontab as that user, and prefix the lines of other users.");
            }
        }
        if (translations.values().stream().anyMatch(each -> !each.entry.user().isEmpty())) {
            all.add("Assumed: the node runs as the user " + CronHost.NODE_USER + " with the home "
                    + host.homeOf(CronHost.NODE_USER) + ".");
        }
        all.add(zoneAssumption());
        if (translations.values().stream()
                .anyMatch(each -> each.entry.variables().containsKey("CRON_TZ"))) {
            all.add(
                    host.isCronie()
                            ? "Assumed: CRON_TZ overrides that zone, as in cronie."
                            : "Assumed: CRON_TZ is ignored, as in Debian's cron. For cronie, copy it to scheduleZone.");
        }
        all.addAll(new EnvironmentAdvice(
                        ofKind(Kind.JOB).stream().map(job -> job.entry).toList(), host)
                .lines());
        all.add("Assumed: the crontab is for cron. For supercronic, delete PATH from env, set directory,"
                + " and copy CRON_TZ to scheduleZone.");
        return all;
    }

    private String zoneAssumption() {
        ZoneId zone = host.zone().id();
        return switch (host.zone().source()) {
            case LOCALTIME_FILE -> "Assumed: cron uses this server's time zone, " + zone + ".";
            case TZ_VARIABLE ->
                "Assumed: cron uses the time zone in your variable TZ, " + zone + ", not /etc/localtime.";
            case UNKNOWN ->
                "This server's time zone is unknown, because /etc/localtime matches no known zone."
                        + " In scheduleZone, replace " + UNKNOWN_ZONE + " with its name, such as Europe/Berlin.";
        };
    }

    /** Writes the header and {@code defaults}, and returns the variables that all jobs share. */
    private Map<String, String> writeDefaults() {
        List<Translation> jobs = ofKind(Kind.JOB);
        Map<String, String> shared = new TreeMap<>(jobs.isEmpty() ? Map.of() : jobs.get(0).variables);
        jobs.forEach(job -> shared.entrySet().retainAll(job.variables.entrySet()));
        Stream.concat(HEADER.lines(), assumptions().stream()).forEach(line -> comment("", line));
        MailAdvice.of(jobs.stream()
                        .filter(job -> job.command.isMailed())
                        .map(job -> job.entry)
                        .toList())
                .forEach(line -> comment("", line));
        List.of("", "defaults:").forEach(this::add);
        comment("  ", "As under cron. With repeat, another server finishes a job that is safe to rerun after a crash.");
        write("onInterrupt", "fail");
        comment(
                "  ",
                "No limit, as under cron. A limit such as 2h stops a hung run, which would block all later runs.");
        write("timeout", "0s");
        comment("  ", "A run that takes this long is reported, but not stopped.");
        write("hungAfter", "12h");
        comment("  ", "As under cron. With delays such as [30s, 5m], a failed run is repeated.");
        write("retries", List.of());
        HostZone zone = host.zone();
        write(
                "scheduleZone",
                zone.source() == HostZone.Source.UNKNOWN
                        ? UNKNOWN_ZONE
                        : zone.id().getId());
        write("env", shared);
        return shared;
    }

    private void writeJobs(Map<String, String> shared) throws IOException {
        List.of("", "jobs:").forEach(this::add);
        for (Crontab.Line line : lines) {
            comment("  ", line.text());
            line.error()
                    .ifPresent(error ->
                            comment("  ", "INVALID at " + line.place() + ": " + error + ". " + MAY_BE_IGNORED));
            doubtAbout(line).ifPresent(doubt -> comment("  ", doubt));
            line.ignored().ifPresent(reason -> comment("  ", "NOT IMPORTED. " + reason + "."));
            Translation translation = translations.get(line);
            if (translation != null) {
                translation.notes.forEach(note -> comment("  ", note));
                translation.variables.keySet().removeAll(shared.keySet());
                if (translation.kind == Kind.JOB && !translation.variables.isEmpty()) {
                    translation.keys.put("env", translation.variables);
                }
                if (translation.kind != Kind.UNCHANGED) {
                    write(translation.name, translation.keys);
                }
                add("");
            } else if (line.text().matches("MAILTO\\s*=.*")) {
                comment(
                        "  ",
                        "Notification targets and warnOnOutput replace this. Add it to env if a program reads it.");
            } else if (Translation.CRON_SETTINGS.contains(line.text().split("[\\s=]", 2)[0])) {
                comment("  ", "This instructs cron, so it is not copied. Add it to env if a program reads it.");
            }
            if (bytes > Limits.CONFIGURATION_BYTES) {
                throw new IOException("the result would be larger than 1 MiB, which a node does not read;"
                        + " split the input, and import each part into a file of its own");
            }
        }
    }

    /**
     * Writes a key and its value. References to variables are escaped, because they are meant for the shell and not for
     * the loader.
     */
    private void write(String key, Object value) {
        yaml.dump(Map.of(key, value)).replace("${", "$${").lines().forEach(line -> add("  " + line));
    }

    private void add(String line) {
        output.add(line);
        bytes += line.getBytes(StandardCharsets.UTF_8).length + 1;
    }

    /**
     * Writes a comment. Unprintable characters other than tabs are escaped, because they could hide text or end the comment.
     */
    private void comment(String indent, String text) {
        add((indent + "# " + PrintableText.escapedExceptTabs(text)).stripTrailing());
    }
}
