package io.github.indexercoordinator;

import io.github.indexercoordinator.cli.CliEnvironment;
import io.github.indexercoordinator.cli.CommandLines;
import io.github.indexercoordinator.cli.ProcessEncoding;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.ConfigurationSource;
import io.github.indexercoordinator.config.host.LaunchMechanism;
import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardLauncher;
import io.github.indexercoordinator.guard.GuardTools;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.monitor.metrics.NodeRegistry;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.SystemBootClock;
import java.time.Clock;
import java.util.List;
import picocli.CommandLine;

/** The entry point of the executable jar. */
public final class Main {
    private Main() {}

    /** Runs the command line and exits with its exit code. */
    public static void main(String[] args) {
        LaunchMechanism.preferFork();
        LogLine.useInStandaloneProgram();
        System.exit(ProcessEncoding.execute(() -> commandLine(args), args));
    }

    private static CommandLine commandLine(String[] args) {
        BootClock clock = SystemBootClock.ofThisHost();
        ConfigurationSource source =
                ConfigurationLoader.ofProcess(MagentoInstallations.ofProcess().forArguments(List.of(args)));
        return CommandLines.create(
                source, node(clock, source), new CliEnvironment(clock, System.getenv(), () -> launcher(clock)));
    }

    private static ForegroundNode node(BootClock clock, ConfigurationSource source) {
        return new ForegroundNode(
                () -> new HostResources(
                        clock,
                        Clock.systemUTC(),
                        launcher(clock),
                        NodeRegistry.ofThisProcess(),
                        HostResources.StatusPage.NONE),
                source);
    }

    private static CommandLauncher launcher(BootClock clock) throws CommandStartException {
        return new GuardLauncher(GuardTools.find(), clock);
    }
}
