package io.github.indexercoordinator;

import io.github.indexercoordinator.cli.NodeRunner;
import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.exec.Signals;
import io.github.indexercoordinator.cli.log.LogSetup;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.ConfigurationSource;
import io.github.indexercoordinator.config.OperatorGroup;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.config.host.StateFolder;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.config.host.Version;
import io.github.indexercoordinator.indexer.IndexerVerticle;
import io.github.indexercoordinator.indexer.StopWait;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.node.NodeExposure;
import io.github.indexercoordinator.node.NodeVerticle;
import io.github.indexercoordinator.node.NodeVertx;
import io.github.indexercoordinator.node.Reloader;
import io.github.indexercoordinator.node.http.OperatorToken;
import io.github.indexercoordinator.node.http.TokenFile;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the node of the {@code run} command until a signal stops it. It uses signal handlers, because a shutdown hook
 * runs too late to see a second signal and cannot set the exit code to 0.
 */
final class ForegroundNode implements NodeRunner {
    private static final Logger LOG = LoggerFactory.getLogger(ForegroundNode.class);
    // The time that a stop may take in addition to stop.wait and the longest killGrace.
    private static final Duration STOPPING_MARGIN = Duration.ofSeconds(4);
    // The last part of STOPPING_MARGIN, which is reserved for storing and reporting results.
    private static final Duration REPORTING_TIME = Duration.ofSeconds(3);
    // The time allowed for closing Vert.x and the log, and for exiting the JVM.
    private static final Duration EXIT_MARGIN = Duration.ofSeconds(20);

    private final Callable<HostResources> hosts;
    private final ConfigurationSource source;
    private final CompletableFuture<Void> signalled = new CompletableFuture<>();
    private final CompletableFuture<Void> signalledAgain = new CompletableFuture<>();
    private final Semaphore reloadRequests = new Semaphore(0);
    private volatile @Nullable Vertx runningVertx;
    private Set<String> handledSignals = Set.of();

    /**
     * Creates a node without starting it.
     *
     * @param hosts creates the host resources when the node starts
     * @param source reads the configuration for a reload
     */
    ForegroundNode(Callable<HostResources> hosts, ConfigurationSource source) {
        this.hosts = hosts;
        this.source = source;
    }

    /**
     * Installs the signal handlers early, so that a SIGHUP during startup causes a reload instead of killing the JVM.
     */
    @Override
    public void prepare() {
        handledSignals = Signals.handle(signal -> {
            if (signal.name().equals("HUP")) {
                reloadRequests.release();
                return;
            }
            LOG.atInfo().addKeyValue("signal", signal.name()).log("stopping");
            boolean first = signalled.complete(null);
            Vertx vertx = runningVertx;
            if (!first && vertx != null) {
                IndexerVerticle.stopNow(vertx.eventBus());
                signalledAgain.complete(null);
            }
        });
    }

    @Override
    public int run(Configuration configuration) throws Exception {
        LogSetup.forNode(
                configuration.log().format().name(), configuration.log().level());
        try {
            if (!signalled.isDone()) {
                runWith(configuration);
            }
            return 0;
        } finally {
            LogSetup.close();
        }
    }

    private void runWith(Configuration configuration) throws Exception {
        configuration.warnings().forEach(LOG::warn);
        if (configuration.indexers().isEmpty()) {
            LOG.warn("no jobs are configured; add them under jobs and reload");
        }
        ThisUser.rootWarning().ifPresent(LOG::warn);
        if (!handledSignals.contains("HUP")) {
            LOG.warn(
                    "SIGHUP is ignored, so the configuration cannot be reloaded; start the node without nohup or -Xrs");
        }
        JdkFiles.load();
        Secret token = token(configuration);
        try {
            OperatorToken.publish(configuration, token);
        } catch (IOException e) {
            LOG.warn("cannot share the HTTP token with the group {}: {}", OperatorGroup.NAME, e.toString());
        }
        HostResources host = hosts.call();
        Vertx vertx = NodeVertx.start(host.metrics());
        runningVertx = vertx;
        try {
            ConfigurationLoader discovery = ConfigurationLoader.ofProcess(
                    MagentoInstallations.ofProcess().insisting());
            NodeVerticle node =
                    new NodeVerticle(configuration, host, token, Optional.of(discovery), NodeExposure.STANDALONE);
            node.storeRunsIn(StateFolder.defaultPath(System.getenv(), Path.of(System.getProperty("user.home"))));
            runUntilSignal(vertx, node, configuration);
        } finally {
            close(vertx);
        }
    }

    private static void close(Vertx vertx) throws CommandFailure {
        try {
            vertx.close().await(10, TimeUnit.SECONDS);
        } catch (TimeoutException slow) {
            throw new CommandFailure(
                    ExitCode.INTERNAL,
                    "the node did not stop cleanly, so its last runs may count as interrupted;"
                            + " check that the lock stores are reachable");
        }
    }

    private void runUntilSignal(Vertx vertx, NodeVerticle node, Configuration configuration) throws Exception {
        String deployment = vertx.deployVerticle(node)
                .recover(ForegroundNode::asConfigurationError)
                .await();
        LOG.atInfo()
                .addKeyValue("node", configuration.node())
                .addKeyValue("version", Version.current())
                .addKeyValue("indexers", configuration.indexers().size())
                .addKeyValue("config", configuration.hash())
                .log("started");
        // A running job keeps the killGrace of the configuration that it started with.
        AtomicLong killTimeMs = new AtomicLong(killTime(configuration).toMillis());
        node.configuration().onChange(next -> {
            killTimeMs.accumulateAndGet(killTime(next).toMillis(), Math::max);
            LogSetup.setLevel(next.log().level());
        });
        // Reading a Magento installation can take half a minute and must not delay a stop.
        DaemonThreads.start("reload", () -> serveReloads(new Reloader(node, InstantSource.system())));
        reportReadiness(node);
        signalled.get();
        stop(vertx, deployment, node, Duration.ofMillis(killTimeMs.get()));
    }

    /**
     * Schedules the notice that makes jobs stop waiting for their database statements shortly before the exit. All jobs
     * share this deadline, so that a lock is renewed during table maintenance for as long as the node runs.
     */
    private static void announceExit(Vertx vertx, Duration exitIn) {
        vertx.setTimer(exitIn.minus(REPORTING_TIME).toMillis(), due -> IndexerVerticle.exiting(vertx.eventBus()));
    }

    /**
     * Reports readiness to systemd after the first connection attempts, because a node that is still connecting would
     * miss triggers. A store that is down does not prevent the start.
     */
    private void reportReadiness(NodeVerticle node) throws InterruptedException {
        CompletableFuture.anyOf(completable(node.connectionsTried()), signalled).join();
        if (!signalled.isDone()) {
            SystemdNotifier.ready();
        }
    }

    /** Reloads after each SIGHUP. All signals that arrive during a reload cause one further reload. */
    private void serveReloads(Reloader reloader) {
        try {
            while (true) {
                reloadRequests.acquire();
                reloadRequests.drainPermits();
                reloader.reload(source);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reports an I/O failure at startup, such as a port that is already in use, as a configuration error. */
    private static Future<String> asConfigurationError(Throwable failure) {
        return Future.failedFuture(
                failure instanceof IOException
                        ? new ConfigurationException(List.of(String.valueOf(failure.getMessage())))
                        : failure);
    }

    private void stop(Vertx vertx, String deployment, NodeVerticle node, Duration killTime)
            throws InterruptedException {
        StopWait wait = node.stopWait();
        Future<?> stopped = vertx.undeploy(deployment);
        SystemdNotifier.extendStopTimeout(wait.longest().plus(killTime).plus(EXIT_MARGIN));
        Duration limit = killTime;
        if (wait.configured().isPresent()) {
            limit = limit.plus(wait.longest());
        } else {
            // The default wait is only for runs. It must not prolong a stop that a lock store delays.
            awaitAny(wait.longest(), completable(node.waitEnded()), completable(stopped), signalledAgain);
        }
        announceExit(vertx, limit);
        var unused = signalledAgain.thenRun(() -> announceExit(vertx, killTime));
        try {
            stopped.await(limit.toMillis(), TimeUnit.MILLISECONDS);
            LOG.info("stopped");
        } catch (TimeoutException slow) {
            LOG.atError()
                    .addKeyValue("limit", limit)
                    .log("the stop timed out; remaining locks are freed when their leases expire");
        }
    }

    private static void awaitAny(Duration limit, CompletableFuture<?>... events) throws InterruptedException {
        try {
            CompletableFuture.anyOf(events).get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException over) {
            // The stop continues in either case, and reports its own failure.
        }
    }

    private static CompletableFuture<?> completable(Future<?> future) {
        return future.toCompletionStage().toCompletableFuture();
    }

    private static Duration killTime(Configuration configuration) {
        Duration grace = configuration.indexers().values().stream()
                .map(indexer -> indexer.killGrace())
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
        return grace.plus(STOPPING_MARGIN);
    }

    private static Secret token(Configuration configuration) throws CommandFailure {
        Secret configured = configuration.http().token();
        TokenFile file = TokenFile.usual(System.getenv(), Path.of(System.getProperty("user.home")));
        try {
            return configured.present() ? configured : file.readOrCreate(new SecureRandom());
        } catch (IOException e) {
            // A full disk may be temporary, so this is not reported as a configuration error.
            throw new CommandFailure(
                    ExitCode.INTERNAL,
                    "http.token is not set, and a token cannot be created in " + file.path() + ": "
                            + (e instanceof AccessDeniedException ? "permission denied" : e.getMessage())
                            + "; set http.token, or set XDG_STATE_HOME to a writable directory with free space");
        }
    }
}
