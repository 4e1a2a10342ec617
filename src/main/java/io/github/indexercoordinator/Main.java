package io.github.indexercoordinator;

import io.github.indexercoordinator.cli.CommandLines;
import io.github.indexercoordinator.cli.HostParts;
import io.github.indexercoordinator.cli.StatusText;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardLauncher;
import io.github.indexercoordinator.guard.GuardTools;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.metrics.NodeRegistry;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.SystemBootClock;
import java.nio.file.Path;
import java.time.Clock;
import org.jspecify.annotations.Nullable;

/** The whole of {@code java -jar}. */
public final class Main {
    private Main() {}

    /** Runs the command line and ends the process with its exit code. */
    public static void main(String[] args) {
        BootClock clock = SystemBootClock.ofThisHost();
        System.exit(CommandLines.create(
                        file -> load(MagentoInstallations.ofProcess(), file),
                        node(clock),
                        new HostParts(clock, System.getenv(), () -> launcher(clock)))
                .execute(args));
    }

    private static Configuration load(MagentoInstallations installations, @Nullable Path file)
            throws ConfigurationException {
        return ConfigurationLoader.ofProcess(installations).load(file);
    }

    private static ForegroundNode node(BootClock clock) {
        return new ForegroundNode(
                () -> new HostResources(
                        clock, Clock.systemUTC(), launcher(clock), NodeRegistry.ofThisProcess(), StatusText::read),
                file -> load(MagentoInstallations.ofProcess(), file));
    }

    private static CommandLauncher launcher(BootClock clock) throws CommandStartException {
        return new GuardLauncher(GuardTools.find(), clock);
    }
}
