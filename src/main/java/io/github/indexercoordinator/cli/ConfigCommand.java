package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationYaml;
import io.github.indexercoordinator.config.DefaultDirectory;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Purpose;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.node.doctor.PermissionChecks;
import io.github.indexercoordinator.node.doctor.ZoneChecks;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** {@code config check} and {@code config show}. Neither contacts a lock store or a node. */
@Command(name = "config", description = "Validates or prints the configuration.", synopsisSubcommandLabel = "COMMAND")
final class ConfigCommand extends Subcommand {
    private static final int UPCOMING_RUNS = 3;

    ConfigCommand(CoordinatorCommand root) {
        super(root);
    }

    @Command(
            name = "check",
            description = {
                "Validates the configuration offline and prints each schedule's next times.",
                "Exits with 78 if a node would reject it. Warnings do not change the exit code."
            })
    void check() throws ConfigurationException {
        Configuration configuration = load(Purpose.NODE);
        PermissionChecks.writable(configuration).forEach(finding -> note("warning: " + finding.line()));
        DefaultDirectory.warning(configuration).ifPresent(warning -> note("warning: " + warning));
        int jobs = configuration.indexers().size();
        say(configuration.file() + " is valid: " + jobs + (jobs == 1 ? " job" : " jobs") + ", hash "
                + configuration.hash());
        configuration.settings().files().stream().skip(1).forEach(file -> say("included: " + file));
        Instant now = Instant.now();
        ZoneChecks.ofHost(root.host().environment())
                .of(configuration, now)
                .forEach(finding -> note("warning: " + finding.line()));
        configuration
                .indexers()
                .forEach((id, job) -> Timetable.of(job).ifPresent(schedule -> printUpcoming(job, schedule, now)));
    }

    @Command(name = "show", description = "Prints the effective configuration as YAML, with secrets masked.")
    void show() throws ConfigurationException {
        Configuration configuration = load(Purpose.CLIENT);
        print(new ConfigurationYaml(
                        configuration, new Redactor(configuration, root.host().environment()))
                .render()
                .lines()
                .toList());
    }

    private Configuration load(Purpose purpose) throws ConfigurationException {
        Configuration configuration = root.configuration(purpose);
        configuration.warnings().forEach(warning -> note("warning: " + warning));
        return configuration;
    }

    private void printUpcoming(IndexerSettings job, Timetable schedule, Instant now) {
        DateTimeFormatter format = DateTimeFormatter.ofPattern("EEE uuuu-MM-dd HH:mm xxx", Locale.ENGLISH)
                .withZone(schedule.zone());
        boolean enabled = job.policy().enabled();
        say(job.id() + ": " + schedule.expression() + " (" + schedule.zone() + ")" + (enabled ? "" : ", disabled"));
        Stream.iterate(schedule.next(now), schedule::next)
                .limit(enabled ? UPCOMING_RUNS : 0)
                .forEach(slot -> say("  " + format.format(slot)));
    }
}
