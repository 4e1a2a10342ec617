package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationYaml;
import io.github.indexercoordinator.config.DefaultDirectory;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.Purpose;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.config.crontab.CronHost;
import io.github.indexercoordinator.config.crontab.Crontab;
import io.github.indexercoordinator.config.crontab.CrontabFile;
import io.github.indexercoordinator.config.crontab.CrontabImport;
import io.github.indexercoordinator.config.host.FileContent;
import io.github.indexercoordinator.node.doctor.PermissionChecks;
import io.github.indexercoordinator.node.doctor.ZoneChecks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code config} commands. None of them contacts a lock store or a node. */
@Command(
        name = "config",
        description = "Validates or prints the configuration, or imports a crontab.",
        synopsisSubcommandLabel = "COMMAND")
final class ConfigCommand extends Subcommand {
    private static final int UPCOMING_RUNS = 3;
    private static final Path STANDARD_INPUT = Path.of("-");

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
        Configuration configuration = load(Purpose.CHECK);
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

    @Command(
            name = "import",
            description = {
                "Translates crontabs to a file for include, prints it, and changes nothing.",
                "Run it as the crontab's user. Exits with 65 if a line is not valid in a crontab."
            })
    int importCrontabs(
            @Option(
                            names = "--system",
                            description = "Lines have a user column. Implied for /etc/crontab and /etc/cron.d.")
                    boolean system,
            @Parameters(paramLabel = "FILE", arity = "0..*", description = "Crontabs. Default: standard input.")
                    @Nullable
                    List<Path> files)
            throws CommandFailure {
        try {
            CronHost host = CronHost.local(root.host().environment());
            List<Crontab.Line> lines = new ArrayList<>();
            for (Path file : new LinkedHashSet<>(files == null ? List.of(STANDARD_INPUT) : files)) {
                lines.addAll(
                        file.equals(STANDARD_INPUT)
                                ? Crontab.parse("stdin", readStandardInput(), system)
                                : CrontabFile.read(file, system, host));
            }
            CrontabImport imported = new CrontabImport(lines, host);
            print(imported.yaml());
            if (commandLine().getOut().checkError()) {
                throw new CommandFailure(
                        ExitCode.INTERNAL, "the output is incomplete, because it could not be written");
            }
            imported.summary().forEach(this::note);
            return (lines.stream().anyMatch(line -> line.error().isPresent()) ? ExitCode.PARTIAL : ExitCode.DONE)
                    .value();
        } catch (IOException unreadable) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(unreadable.getMessage()));
        }
    }

    private static String readStandardInput() throws IOException {
        byte[] bytes = System.in.readNBytes(Limits.CONFIGURATION_BYTES + 1);
        if (bytes.length > Limits.CONFIGURATION_BYTES) {
            throw new IOException("the input is larger than 1 MiB; is it a crontab?");
        }
        // Invalid bytes are often only in a comment, so decode leniently. An entry that contains them is not imported.
        return FileContent.decodeLeniently(bytes);
    }

    private Configuration load(Purpose purpose) throws ConfigurationException {
        Configuration configuration = root.configuration(purpose);
        configuration.warnings().forEach(warning -> note("warning: " + warning));
        return configuration;
    }

    private void printUpcoming(IndexerSettings job, Timetable schedule, Instant now) {
        boolean enabled = job.policy().enabled();
        List<Instant> slots = Stream.iterate(schedule.next(now), schedule::next)
                .limit(enabled ? UPCOMING_RUNS : 0)
                .toList();
        String seconds = slots.stream().allMatch(slot -> slot.getEpochSecond() % 60 == 0) ? "" : ":ss";
        DateTimeFormatter format = DateTimeFormatter.ofPattern(
                        "EEE uuuu-MM-dd HH:mm" + seconds + " xxx", Locale.ENGLISH)
                .withZone(schedule.zone());
        say(job.id() + ": " + schedule.expression() + " (" + schedule.zone() + ")" + (enabled ? "" : ", disabled"));
        slots.forEach(slot -> say("  " + format.format(slot)));
    }
}
