package io.github.indexercoordinator.cli;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.cli.log.LogSetup;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationSource;
import io.github.indexercoordinator.config.Purpose;
import io.github.indexercoordinator.monitor.status.Terminal;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The top-level command, with the options that all commands share. */
@Command(
        name = "indexer-coordinator",
        description = "Runs cron jobs and Magento indexers once per fleet, however many servers trigger them.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = VersionSource.class,
        synopsisSubcommandLabel = "COMMAND",
        usageHelpAutoWidth = true,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:the run failed (exec: the command's own code)",
            "64:invalid usage, unknown job or rejected trigger",
            "65:an invalid crontab line, or incomplete output",
            "69:no lock store or no node is available",
            "70:internal error",
            "75:skipped: the lock is held or the job is paused",
            "76:the lease was lost, or the run was cancelled",
            "78:invalid configuration",
            "124:--wait timed out"
        })
final class CoordinatorCommand {
    private final ConfigurationSource source;
    private final CliEnvironment host;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "The configuration file. Default: $$COORDINATOR_CONFIG, conf/coordinator.yaml next to the"
                    + " installed jar, or /etc/indexer-coordinator/coordinator.yaml.")
    private @Nullable Path file;

    @Option(
            names = {"-v", "--verbose"},
            scope = ScopeType.INHERIT,
            description = "Log connections and stack traces to standard error.")
    private boolean verbose;

    @Spec
    private @Nullable CommandSpec spec;

    private @Nullable Path loadedFile;

    CoordinatorCommand(ConfigurationSource source, CliEnvironment host) {
        this.source = source;
        this.host = host;
    }

    CliEnvironment host() {
        return host;
    }

    Configuration configuration() throws ConfigurationException {
        return configuration(Purpose.CLIENT);
    }

    Configuration configuration(Purpose purpose) throws ConfigurationException {
        if (verbose) {
            LogSetup.logConnections();
        }
        return use(source.load(file, purpose), purpose);
    }

    /**
     * Like {@link #configuration()}, but only warns about errors in included files. Jobs may then be missing, so use
     * this only for commands that run no job and change only what the user has named.
     */
    Configuration configurationForStores() throws ConfigurationException {
        try {
            return configuration();
        } catch (ConfigurationException invalid) {
            Configuration remainder = invalid.remainder().orElseThrow(() -> invalid);
            invalid.faults().forEach(this::warn);
            warn("continuing despite an invalid included file; its jobs may be unknown to this command");
            return use(remainder, Purpose.CLIENT);
        }
    }

    private Configuration use(Configuration configuration, Purpose purpose) throws ConfigurationException {
        loadedFile = configuration.file();
        if (purpose == Purpose.CLIENT || purpose == Purpose.TRIGGER) {
            MagentoAccess.requireAllJobs(configuration);
        }
        if (purpose == Purpose.CLIENT) {
            MagentoAccess.requireAllStores(configuration);
            boolean quiet = requireNonNull(spec).commandLine().getParseResult().subcommands().stream()
                    .anyMatch(call -> call.hasMatchedOption('q'));
            MagentoAccess.warnings(configuration, quiet).forEach(this::warn);
        }
        return configuration;
    }

    private void warn(String text) {
        if (spec != null) {
            spec.commandLine().getErr().println("warning: " + Terminal.text(text));
            spec.commandLine().getErr().flush();
        }
    }

    /** The configuration file that was read; empty until the configuration has been loaded. */
    Optional<Path> loadedFile() {
        return Optional.ofNullable(loadedFile);
    }

    boolean verbose() {
        return verbose;
    }
}
