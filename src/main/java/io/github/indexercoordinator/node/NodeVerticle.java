package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.EnvPhpFollower;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.UnloadedEdits;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.ThreadLifetime;
import io.github.indexercoordinator.guard.HandlerHost;
import io.github.indexercoordinator.indexer.NodePhase;
import io.github.indexercoordinator.indexer.StopWait;
import io.github.indexercoordinator.monitor.fleet.EnvPhpProblem;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.ReloadProblems;
import io.github.indexercoordinator.monitor.fleet.RemovedJob;
import io.github.indexercoordinator.monitor.metrics.GlobalTelemetry;
import io.github.indexercoordinator.monitor.metrics.RunTraces;
import io.github.indexercoordinator.node.doctor.ZoneChecks;
import io.github.indexercoordinator.node.http.HttpVerticle;
import io.github.indexercoordinator.node.takeover.EarlyTakeover;
import io.github.indexercoordinator.store.StoreConnections;
import io.vertx.core.Closeable;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.internal.VertxInternal;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops a whole node. The main parts start in this order: stores, jobs, trigger sources, HTTP server, local
 * socket. They stop in the steps of {@link NodePhase}, so that the store connections outlast the runs. Otherwise Vert.x
 * would close the connections first.
 */
public final class NodeVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(NodeVerticle.class);
    private static final int MAX_JOB_THREADS = 8;

    /** Held from reading the active configuration until its replacement is applied, so that no change is lost. */
    final Object reloadLock = new Object();

    final Optional<EnvPhpFollower> envPhp;

    private final LiveConfiguration configuration;
    private final Optional<ConfigurationLoader> discovery;
    private final HostResources host;
    private final Secret httpToken;
    private final NodeExposure exposure;
    private final Executor deployer = DaemonThreads.queue("deployer", 1);
    private final Deque<String> sources = new ArrayDeque<>();
    private final Deque<String> followUps = new ArrayDeque<>();
    /** Notifications, HTTP and the fleet monitor, which outlast the runs in order to report how they ended. */
    private final Deque<String> reporters = new ArrayDeque<>();

    /** Vertx.close() runs its hooks first, and then undeploys all verticles at once. It holds hooks only weakly. */
    private final Closeable stopBeforeVertxCloses =
            done -> context.runOnContext(hop -> stop().onComplete(stopped -> done.succeed()));

    private @Nullable Future<?> stopping;
    private volatile @Nullable Node parts;
    private volatile @Nullable JobRegistry registry;
    private volatile int httpPort;
    private volatile Optional<Path> stateDirectory = Optional.empty();

    /**
     * Creates a node that starts when it is deployed. It does not follow changes to Magento's indexers.
     *
     * @param configuration the node's configuration
     * @param host the host's clocks, launcher and meter registry
     * @param httpToken the token that clients of the HTTP API authenticate with
     */
    public NodeVerticle(Configuration configuration, HostResources host, Secret httpToken) {
        this(configuration, host, httpToken, Optional.empty(), NodeExposure.HTTP_ONLY);
    }

    /**
     * Creates a node that also follows changes to Magento's indexers, if {@code magento.discover} is set.
     *
     * @param configuration the node's configuration
     * @param host the host's clocks, launcher and meter registry
     * @param httpToken the token that clients of the HTTP API authenticate with
     * @param discovery evaluates the configuration's text again, so it needs the environment that first loaded it
     */
    public NodeVerticle(
            Configuration configuration, HostResources host, Secret httpToken, ConfigurationLoader discovery) {
        this(configuration, host, httpToken, Optional.of(discovery), NodeExposure.HTTP_ONLY);
    }

    /**
     * Internal: creates the node of the {@code run} command or of an {@code EmbeddedNode}.
     *
     * @param configuration the node's configuration
     * @param host the host's clocks, launcher and meter registry
     * @param httpToken the token that clients of the HTTP API authenticate with
     * @param discovery empty if the node does not follow changes to Magento's indexers
     * @param exposure where the node exposes its API, meters and events
     */
    public NodeVerticle(
            Configuration configuration,
            HostResources host,
            Secret httpToken,
            Optional<ConfigurationLoader> discovery,
            NodeExposure exposure) {
        this.exposure = exposure;
        this.discovery = discovery;
        this.configuration = new LiveConfiguration(configuration);
        this.host = host;
        this.httpToken = httpToken;
        envPhp = EnvPhpFollower.of(this.configuration, host.wallClock());
    }

    /**
     * Makes the node store its runs and their output in this directory, within the {@code output} settings. Without
     * this call, the node keeps them only in memory, and {@code magento.opcache} has no effect. Call it before this
     * verticle is deployed.
     *
     * @param directory the node's state directory
     */
    public void storeRunsIn(Path directory) {
        stateDirectory = Optional.of(directory);
    }

    /** {@return the active configuration} */
    public LiveConfiguration configuration() {
        return configuration;
    }

    Future<?> apply(Configuration next) {
        JobRegistry jobs = registry;
        return jobs == null ? Future.failedFuture("the node has not started") : jobs.apply(next);
    }

    /** {@return whether {@code /health/ready} would report the node as ready} Does not block. */
    public boolean isReady() {
        Node node = parts;
        return node != null && node.readiness.whyNotReady().isEmpty();
    }

    void retryMysqlLogin() {
        Optional.ofNullable(parts)
                .flatMap(node -> node.stores.mysql())
                .ifPresent(mysql -> mysql.link().retryLogin());
    }

    /** Whether any node runs this job, which need not be configured. */
    Future<Boolean> isRunning(String job) {
        return RemovedJob.isRunning(job, Objects.requireNonNull(parts).stores.operations());
    }

    /**
     * Waits for the first attempt to connect to each store. Call it after this verticle is deployed.
     *
     * @return succeeds when every store connection is open or has failed once
     */
    public Future<?> connectionsTried() {
        Node node = Objects.requireNonNull(parts);
        List<Future<?>> attempts = new ArrayList<>(node.stores.firstAttempts());
        node.socket.ifPresent(socket -> attempts.addAll(socket.stores().firstAttempts()));
        node.triggers.subscriptions().forEach(subscription -> attempts.add(subscription.firstAttempt()));
        return Future.join(attempts).otherwiseEmpty();
    }

    /** {@return the port of the HTTP API, once the node has started; may be read from any thread} */
    public int httpPort() {
        return httpPort;
    }

    /**
     * Fails if a part cannot start, an address is in use, Redis cannot work as configured, or a library is
     * incompatible. The parts that have started by then are stopped first.
     */
    @Override
    public Future<?> start() {
        Optional<IllegalStateException> unsupported = VertxRequirements.unmet()
                .or(() -> VertxRequirements.unmetFor(configuration.current()))
                .or(() -> VertxRequirements.unmetForHttp(configuration.current(), exposure.http()));
        if (unsupported.isPresent()) {
            return Future.failedFuture(unsupported.get());
        }
        if (!exposure.ownsJvm()) {
            NettyMixture.warnOnce();
            GlobalTelemetry.warnIfAgentLacksApi();
        }
        Node node = new Node(
                vertx,
                configuration,
                host,
                exposure.openMeters(host),
                () -> Objects.requireNonNull(registry),
                stateDirectory,
                exposure::publish,
                new RunTraces(host.wallClock(), this::mayTrace));
        parts = node;
        stopping = null;
        registerReloadProblems(node);
        warnAboutMissingStores();
        ((VertxInternal) vertx).addCloseHook(stopBeforeVertxCloses);
        Optional<HttpVerticle> http = exposure.http()
                ? Optional.of(HttpApi.of(vertx, configuration, host, node, httpToken))
                : Optional.empty();
        node.magento.start();
        configuration.onChange(next -> warnAboutTimeZones());
        JobRegistry jobs = new JobRegistry(
                vertx, configuration, node.runResources(), this::stopWait, job -> deploy(job, workers()));
        registry = jobs;
        ThreadLifetime.retain();
        return deployAll(node.notifiers(), new DeploymentOptions(), reporters)
                .compose(deployed -> jobs.start())
                .compose(deployed -> deploy(node.movedStores, new DeploymentOptions(), reporters))
                .compose(deployed -> deployAll(envPhpWatch(), new DeploymentOptions(), reporters))
                .compose(deployed -> deploy(node.followUps, new DeploymentOptions(), followUps))
                .compose(deployed -> deployAll(rediscovery(), new DeploymentOptions(), sources))
                .compose(deployed -> deployAll(node.triggerSources(), new DeploymentOptions(), sources))
                .compose(deployed -> deployAll(http.stream().toList(), new DeploymentOptions(), reporters))
                .compose(deployed -> withSocket(
                        node,
                        socket -> socket.listen(
                                node.triggers,
                                node.status,
                                node.pings,
                                node::publishExec,
                                node.fleet.monitor()::slotMissed,
                                context)))
                .compose(listening -> node.stores.redis().checkSetup())
                // Deployed last, so that a failed start never touches the heartbeat of a running node with the same
                // name.
                .compose(checked -> deploy(node.fleet.monitor(), NodeMonitoring.deployment(), reporters))
                .compose(deployed -> node.stores.checkLibraries())
                .onSuccess(checked -> {
                    node.readiness.started();
                    node.liveness.start();
                    registerInVertx();
                    // Subscribed only now, so that a failed start is not also logged as an outage.
                    if (isEmbedded()) {
                        node.fleet.monitor().subscribe(new ProblemLog());
                    }
                    httpPort = http.map(HttpVerticle::port).orElse(0);
                    node.takeover.ifPresent(EarlyTakeover::start);
                    node.history.start(context);
                    node.readPastSuccesses();
                    warnAboutTimeZones();
                })
                .recover(failure -> stop().transform(stopped -> Future.failedFuture(failure)));
    }

    private boolean mayTrace() {
        if (exposure.ownsJvm()) {
            return GlobalTelemetry.hasApi();
        }
        return GlobalTelemetry.isProvided();
    }

    /** The names of the nodes that run on this Vert.x instance, by deployment. */
    private Map<String, String> nodesInVertx() {
        return vertx.sharedData().getLocalMap("indexer.nodes");
    }

    private void registerInVertx() {
        Map<String, String> nodes = nodesInVertx();
        String name = configuration.current().node();
        nodes.put(deploymentID(), name);
        if (nodes.size() > 1) {
            LOG.warn(
                    "node {} shares its Vertx instance with another node,"
                            + " so they take each other's triggers and events; give each node its own Vertx",
                    name);
        }
    }

    private boolean isEmbedded() {
        return host.launcher() instanceof HandlerHost;
    }

    private void registerReloadProblems(Node node) {
        EnvPhpProblem problem = new EnvPhpProblem(configuration.current().node(), isEmbedded());
        ReloadProblems.register(
                node.fleet.localProblems(),
                configuration,
                () -> envPhp.flatMap(EnvPhpFollower::change)
                        .map(change -> problem.of(change, configuration.reloadStatus())));
        UnloadedEdits edits = new UnloadedEdits(configuration, host.wallClock());
        node.fleet.localProblems().register(ProblemKind.CONFIG_MISMATCH, () -> Optional.of(notLoaded(node, edits)));
    }

    private List<Problem> notLoaded(Node node, UnloadedEdits edits) {
        if (node.readiness.phase() != NodePhase.RUNNING) {
            return List.of(); // A draining node cannot reload.
        }
        String name = configuration.current().node();
        return edits.poll().stream()
                .map(since -> ReloadProblems.notLoaded(
                        name, isEmbedded(), since, host.wallClock().instant()))
                .toList();
    }

    private List<EnvPhpWatch> envPhpWatch() {
        return envPhp.stream().map(EnvPhpWatch::new).toList();
    }

    private List<Rediscovery> rediscovery() {
        return discovery.stream()
                .map(loader -> new Rediscovery(new Reloader(this, host.wallClock()), loader))
                .toList();
    }

    private void warnAboutMissingStores() {
        if (!StoreConnections.hasSharedStore(configuration.current())) {
            LOG.warn("no lock store is configured: locks are kept in memory and exclude no other node");
        } else if (configuration.current().redis().topology() == Topology.NONE) {
            LOG.info("no Redis is configured (redis.topology is none): triggers must be sent to a node directly,"
                    + " and events are not shared between nodes");
        }
    }

    /** Runs in the background, so that neither a start nor a reload waits for it. */
    private void warnAboutTimeZones() {
        ZoneChecks zones = ZoneChecks.ofHost(System.getenv());
        Future.fromCompletionStage(FileAccess.to(zones.zoneinfo())
                        .start(() -> zones.of(
                                configuration.current(), host.wallClock().instant())))
                .onSuccess(findings -> findings.forEach(finding -> LOG.warn(finding.line())))
                .onFailure(cause -> LOG.warn("could not check the time zone data", cause));
    }

    private static Future<?> withSocket(Node node, Function<LocalSocket, Future<?>> action) {
        return node.socket.map(action).orElseGet(Future::succeededFuture);
    }

    private DeploymentOptions workers() {
        return new DeploymentOptions()
                .setThreadingModel(ThreadingModel.WORKER)
                .setWorkerPoolName("indexer-coordinator-jobs")
                .setWorkerPoolSize(MAX_JOB_THREADS);
    }

    private Future<?> deployAll(
            Collection<? extends Deployable> verticles, DeploymentOptions options, Deque<String> deployed) {
        return Future.join(verticles.stream()
                .map(verticle -> deploy(verticle, options, deployed))
                .toList());
    }

    private Future<String> deploy(Deployable verticle, DeploymentOptions options, Deque<String> deployed) {
        return deploy(verticle, options).onSuccess(deployed::push);
    }

    private Future<String> deploy(Deployable verticle, DeploymentOptions options) {
        // Verticles deployed from this context would be its children, which Vert.x undeploys all at once before stop().
        CompletionStage<Future<String>> elsewhere =
                CompletableFuture.supplyAsync(() -> vertx.deployVerticle(verticle, options), deployer);
        // Composing on the other thread would wrap a failure in a CompletionException.
        return Future.fromCompletionStage(elsewhere, context).compose(deploying -> deploying);
    }

    /** Completes when all runs have ended and their locks are released or expired. */
    @Override
    public Future<?> stop() {
        if (stopping == null) {
            stopping =
                    stopInOrder().onComplete(stopped -> ((VertxInternal) vertx).removeCloseHook(stopBeforeVertxCloses));
        }
        return stopping;
    }

    /** {@return how long a stop lets the runs continue} */
    public StopWait stopWait() {
        Configuration current = configuration.current();
        return new StopWait(current.stop().waitFor(), !exposure.ownsJvm(), StoreConnections.hasSharedStore(current));
    }

    /** {@return a future that completes when the stopping node no longer lets any run continue} */
    public Future<?> waitEnded() {
        JobRegistry jobs = registry;
        return jobs == null ? Future.succeededFuture() : jobs.waitEnded();
    }

    private Future<?> stopInOrder() {
        Node node = parts;
        JobRegistry jobs = registry;
        if (node == null || jobs == null) {
            return Future.succeededFuture();
        }
        node.readiness.enter(NodePhase.DRAINING);
        node.fleet.monitor().wakeNow();
        // Pending follow-ups are already stored, so leave them to the other nodes. If this node turned one into a
        // queued trigger, their frequent follow-up polls would no longer find it.
        Future<?> followUpsStopped = undeployAll(followUps);
        // Without a lock store, a stored trigger would be lost with this process, so triggers are refused at once.
        Future<?> drained =
                StoreConnections.hasSharedStore(configuration.current()) ? jobs.drain() : Future.succeededFuture();
        // Every step runs even if an earlier one failed, so that a stuck source cannot keep locks held.
        return Future.join(followUpsStopped, drained)
                .andThen(idle -> node.readiness.enter(NodePhase.STOPPING))
                .eventually(() -> undeployAll(sources))
                .eventually(jobs::stop)
                .andThen(stopped -> node.takeover.ifPresent(EarlyTakeover::close))
                .eventually(() -> node.history.close(context))
                .eventually(() -> node.evaluateLastRuns(context))
                .eventually(() -> undeployAll(reporters))
                .andThen(undeployed -> node.liveness.close())
                .eventually(() -> withSocket(node, LocalSocket::close))
                .eventually(node.events::close)
                .andThen(closed -> node.magento.stop())
                .andThen(closed -> nodesInVertx().remove(deploymentID()))
                .eventually(node.servers::close)
                .eventually(() -> exposure.closeListeners(context))
                .andThen(closed -> exposure.removeMeters(node.meters))
                .eventually(this::releaseThreads);
    }

    private Future<Void> releaseThreads() {
        ThreadLifetime.release();
        if (exposure.ownsJvm()) {
            return Future.succeededFuture(); // The threads end with the process.
        }
        return ThreadLifetime.endUnused(vertx);
    }

    private Future<?> undeployAll(Deque<String> deployed) {
        return Future.join(deployed.stream().map(vertx::undeploy).toList());
    }
}
