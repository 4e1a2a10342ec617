package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.crontab.Translation.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

/** Translates crontabs to a file for {@code include}. Every line of the input appears in it as a comment. */
public final class CrontabImport {
    private static final String HEADER = """
        Imported from cron. Review this file, add it to include, and run: indexer-coordinator config check
        Delete the lines that became jobs from every crontab before you reload the nodes.

        A job or a prefixed line runs on ONE server, and is skipped while its previous run is in progress.
        Per-server lines, such as the cleanup of local files, must stay in cron on every server: remove their jobs here.
        A job's output is stored, not mailed (MAILTO has no effect). Set notify.targets to be told of failures.
        """;

    private final List<Crontab.Line> lines;
    private final CronHost host;
    private final Map<Crontab.Line, Translation> translations = new LinkedHashMap<>();
    private final List<String> output = new ArrayList<>();
    private final Yaml yaml;

    public CrontabImport(List<Crontab.Line> lines, CronHost host) {
        this.lines = lines;
        this.host = host;
        DumperOptions options = new DumperOptions();
        options.setSplitLines(false);
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        yaml = new Yaml(options);
        JobNames names = new JobNames();
        lines.forEach(line ->
                line.entry().ifPresent(entry -> translations.put(line, new Translation(entry, host, names))));
        groupByLockFile();
        writeJobs(writeDefaults());
    }

    /** The lines of the file. */
    public List<String> yaml() {
        return output;
    }

    /** Counts and assumptions for the operator. It quotes no command, because those may contain secrets. */
    public List<String> summary() {
        List<String> summary = new ArrayList<>();
        lines.forEach(line ->
                line.error().ifPresent(error -> summary.add(line.place() + ": not valid in a crontab: " + error)));
        summary.add("Jobs: %d. Lines to prefix: %d. Not imported: %d. Invalid: %d. Lines that can hide a failure: %d."
                .formatted(
                        ofKind(Kind.JOB).size(),
                        ofKind(Kind.PREFIXED).size(),
                        ofKind(Kind.UNCHANGED).size(),
                        summary.size(),
                        translations.values().stream()
                                .filter(each -> each.hidesFailures)
                                .count()));
        summary.addAll(assumptions());
        summary.add("Nothing was changed. Read the comments in the output before you use it.");
        return summary;
    }

    private List<Translation> ofKind(Kind kind) {
        return translations.values().stream().filter(each -> each.kind == kind).toList();
    }

    /** A lock file can be replaced by a group only if all of its users join that group. */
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
            String group = groups.next(JobNames.plain(JobNames.baseName(file)) + "_lock");
            all.stream().filter(each -> each.kind != Kind.UNCHANGED).forEach(each -> {
                if (stillUsed) {
                    each.leaveUnchanged("It shares its lock file with a line whose flock stays");
                } else if (all.size() > 1) {
                    each.keys.put("group", group);
                    each.notes.add("The members of a group wait for each other, even if flock gave up at once.");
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
        all.add("Assumed: cron uses this server's time zone, " + host.zone() + ".");
        if (translations.values().stream()
                .anyMatch(each -> each.entry.variables().containsKey("CRON_TZ"))) {
            all.add(
                    host.honorsCronTz()
                            ? "Assumed: CRON_TZ overrides that zone, as in cronie."
                            : "Assumed: CRON_TZ is ignored, as in Debian's cron. For cronie, copy it to scheduleZone.");
        }
        return all;
    }

    /** Returns the variables that all jobs share. */
    private Map<String, String> writeDefaults() {
        List<Translation> jobs = ofKind(Kind.JOB);
        Map<String, String> shared = new TreeMap<>(jobs.isEmpty() ? Map.of() : jobs.get(0).variables);
        jobs.forEach(job -> shared.entrySet().retainAll(job.variables.entrySet()));
        Stream.concat(HEADER.lines(), assumptions().stream()).forEach(line -> comment("", line));
        output.addAll(List.of("", "defaults:"));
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
        comment("  ", "As under cron. With bash, a line fails if any of its steps fails, not only the last one.");
        write("shell", "sh");
        write("scheduleZone", host.zone().getId());
        write("env", shared);
        return shared;
    }

    private void writeJobs(Map<String, String> shared) {
        output.addAll(List.of("", "jobs:"));
        for (Crontab.Line line : lines) {
            comment("  ", line.text());
            line.error()
                    .ifPresent(error -> comment(
                            "  ",
                            "INVALID at " + line.place() + ": " + error
                                    + ". Check whether cron really runs this crontab."));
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
                output.add("");
            } else if (Translation.CRON_SETTINGS.contains(line.text().split("[\\s=]", 2)[0])) {
                comment("  ", "This instructs cron, so it is not copied. Add it to env if a program reads it.");
            }
        }
    }

    /** Escapes references to variables, which are meant for the shell and not for the loader. */
    private void write(String key, Object value) {
        yaml.dump(Map.of(key, value)).replace("${", "$${").lines().forEach(line -> output.add("  " + line));
    }

    /** YAML would end the comment at any of Unicode's line breaks. */
    private void comment(String indent, String text) {
        output.add((indent + "# " + text.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}\\p{Cn}&&[^\\t]]", "?")).stripTrailing());
    }
}
