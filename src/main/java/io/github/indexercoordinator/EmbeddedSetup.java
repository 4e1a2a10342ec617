package io.github.indexercoordinator;

import io.github.indexercoordinator.config.CodeSettings;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.host.StateFolder;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.config.host.ThreadLifetime;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardLauncher;
import io.github.indexercoordinator.guard.GuardTools;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.node.NodeExposure;
import io.github.indexercoordinator.node.NodeVerticle;
import io.github.indexercoordinator.node.http.TokenFile;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An application's settings for its {@link EmbeddedNode}. Creates the node's verticle from them. */
record EmbeddedSetup(
        Path file,
        CodeSettings settings,
        Map<String, JobHandler> handlers,
        Function<Configuration, NodeExposure> exposure) {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);

    /** Loads the configuration and checks the host. Blocks. */
    NodeVerticle prepare(Vertx vertx) throws ConfigurationException, CommandStartException, IOException {
        ThreadLifetime.retain();
        try {
            return createNode(vertx);
        } finally {
            ThreadLifetime.release();
        }
    }

    private NodeVerticle createNode(Vertx vertx) throws ConfigurationException, CommandStartException, IOException {
        MagentoInstallations shops = MagentoInstallations.ofProcess();
        Configuration configuration =
                settings.appliedBy(ConfigurationLoader.ofProcess(shops)).load(file);
        NodeProfile profile = new NodeProfile(configuration.node(), handlers.keySet());
        List<String> faults = profile.unusedHandlers(configuration);
        if (!faults.isEmpty()) {
            throw new ConfigurationException(faults);
        }
        profile.warningsOf(configuration).forEach(LOG::warn);
        ThisUser.rootWarning().ifPresent(LOG::warn);
        NodeExposure exposed = exposure.apply(configuration);
        Secret token = configuration.http().token();
        Path home = Path.of(System.getProperty("user.home"));
        if (exposed.http() && !token.present()) {
            token = TokenFile.usual(System.getenv(), home).readOrCreate(new SecureRandom());
        }
        BootClock clock = SystemBootClock.ofThisHost();
        CommandLauncher launcher = new HandlerLauncher(vertx, handlers, commands(configuration, profile, clock), clock);
        HostResources host = new HostResources(clock, Clock.systemUTC(), launcher);
        ConfigurationLoader discovery = settings.appliedBy(ConfigurationLoader.ofProcess(shops.insisting()));
        NodeVerticle node = new NodeVerticle(configuration, host, token, Optional.of(discovery), exposed);
        node.storeRunsIn(StateFolder.defaultPath(System.getenv(), home));
        return node;
    }

    /**
     * Returns the launcher for commands. A node without command jobs still needs the guard if it has a local socket,
     * whose clients use the guard, or a Magento installation, which can add jobs later.
     */
    private static CommandLauncher commands(Configuration configuration, NodeProfile profile, BootClock clock)
            throws CommandStartException {
        if (configuration.door().isPresent()
                || configuration.magento().isPresent()
                || configuration.indexers().values().stream()
                        .anyMatch(job -> job.hasCommand() && profile.mayRun(job))) {
            return new GuardLauncher(GuardTools.find(), clock);
        }
        return (command, first, output) -> {
            throw CommandStartException.mishap("this node runs only Java jobs");
        };
    }
}
