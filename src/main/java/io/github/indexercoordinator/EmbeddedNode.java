package io.github.indexercoordinator;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.host.StateFolder;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardLauncher;
import io.github.indexercoordinator.guard.GuardTools;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.node.NodeVerticle;
import io.github.indexercoordinator.node.VertxRequirements;
import io.github.indexercoordinator.node.http.TokenFile;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node that runs inside a Vert.x application. It is a full member of its fleet and runs jobs like any other node.
 *
 * <p>The application sends triggers to the event bus address {@code indexer.trigger}, or from any member of a Vert.x
 * cluster to {@code indexer.fleet.trigger}. It receives this node's events on {@code indexer.events}, and those of all
 * nodes on {@code indexer.fleet.events}. Because these addresses are fixed, a {@code Vertx} instance should host one
 * node at a time. Thread-safe.
 */
public final class EmbeddedNode {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);

    private final Vertx vertx;
    private final NodeVerticle verticle;
    private final String deployment;
    private @Nullable Future<Void> closed;

    private EmbeddedNode(Vertx vertx, NodeVerticle verticle, String deployment) {
        this.vertx = vertx;
        this.verticle = verticle;
        this.deployment = deployment;
    }

    /**
     * Starts a node without blocking the caller. {@code COORDINATOR_*} environment variables override the file.
     *
     * @param vertx the application's instance
     * @param configurationFile the fleet's configuration
     * @return completes when the node accepts triggers, even if a lock store is down; fails with a {@link
     *     ConfigurationException} if the configuration is invalid, and with an {@link IllegalStateException} if the
     *     application's Vert.x is too old for the configured stores
     */
    public static Future<EmbeddedNode> start(Vertx vertx, Path configurationFile) {
        return start(vertx, configurationFile, Map.of());
    }

    /**
     * Starts a node that also runs jobs as Java code. Otherwise it is the same as {@link #start(Vertx, Path)}.
     *
     * @param vertx the application's instance
     * @param configurationFile the fleet's configuration
     * @param handlers by job name; each of these jobs must have {@code command: []}
     * @return completes when the node accepts triggers; also fails with a {@link ConfigurationException} if a handler's
     *     job is unknown or has a command
     */
    public static Future<EmbeddedNode> start(Vertx vertx, Path configurationFile, Map<String, JobHandler> handlers) {
        Optional<IllegalStateException> unsupported = VertxRequirements.unmet();
        if (unsupported.isPresent()) {
            return Future.failedFuture(unsupported.get());
        }
        Map<String, JobHandler> fixed = Map.copyOf(handlers);
        return vertx.executeBlocking(() -> prepare(vertx, configurationFile, fixed))
                .compose(verticle -> vertx.deployVerticle(verticle)
                        .map(deployment -> new EmbeddedNode(vertx, verticle, deployment)));
    }

    private static NodeVerticle prepare(Vertx vertx, Path file, Map<String, JobHandler> handlers)
            throws ConfigurationException, CommandStartException, IOException {
        MagentoInstallations shops = MagentoInstallations.ofProcess();
        Configuration configuration = ConfigurationLoader.ofProcess(shops).load(file);
        NodeProfile profile = new NodeProfile(configuration.node(), handlers.keySet());
        List<String> faults = profile.unusedHandlers(configuration);
        if (!faults.isEmpty()) {
            throw new ConfigurationException(faults);
        }
        profile.warningsOf(configuration).forEach(LOG::warn);
        ThisUser.rootWarning().ifPresent(LOG::warn);
        Secret token = configuration.http().token();
        Path home = Path.of(System.getProperty("user.home"));
        if (!token.present()) {
            token = TokenFile.usual(System.getenv(), home).readOrCreate(new SecureRandom());
        }
        BootClock clock = SystemBootClock.ofThisHost();
        CommandLauncher launcher =
                new HandlerLauncher(vertx, handlers, new GuardLauncher(GuardTools.find(), clock), clock);
        HostResources host = new HostResources(clock, Clock.systemUTC(), launcher);
        NodeVerticle node =
                new NodeVerticle(configuration, host, token, ConfigurationLoader.ofProcess(shops.insisting()));
        node.storeRunsIn(StateFolder.usual(System.getenv(), home));
        return node;
    }

    /** {@return the port of the HTTP API and the dashboard, which is useful with {@code http.port: 0}} */
    public int httpPort() {
        return verticle.httpPort();
    }

    /**
     * Stops the node and leaves the {@code Vertx} instance open. Jobs that outlast {@code stop.wait} are interrupted.
     * May be called more than once. {@link Vertx#close} stops the node in the same way.
     *
     * @return completes when all jobs have exited and their locks are released. A handler that is still running {@code
     *     killGrace} after its interruption is not waited for, and its lock is left to expire.
     */
    public synchronized Future<Void> close() {
        if (closed == null) {
            closed = vertx.deploymentIDs().contains(deployment) ? vertx.undeploy(deployment) : Future.succeededFuture();
        }
        return closed;
    }
}
