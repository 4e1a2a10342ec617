package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.http.HttpVerticle;
import io.github.indexercoordinator.run.NodePhase;
import io.vertx.core.Closeable;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.internal.VertxInternal;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The whole node. Starts its parts in the order stores, jobs, trigger sources, HTTP. Stops them in the steps of {@link
 * NodePhase}, so that the connections outlast the runs. Vert.x alone would close the connections first.
 */
public final class NodeVerticle extends VerticleBase {
    private static final int MOST_INDEXER_THREADS = 8;

    private final LiveConfiguration configuration;
    private final HostResources host;
    private final Secret httpToken;
    private final Deque<String> sources = new ArrayDeque<>();
    private final Deque<String> followUps = new ArrayDeque<>();
    private final Deque<String> fronts = new ArrayDeque<>();
    /** Vertx.close() runs its hooks first, and then undeploys all verticles at once. It holds hooks only weakly. */
    private final Closeable stopBeforeVertxCloses =
            done -> context.runOnContext(hop -> stop().onComplete(stopped -> done.succeed()));

    private @Nullable Future<?> stopping;
    private @Nullable Node parts;
    private volatile @Nullable JobRegistry registry;
    private volatile int httpPort;

    /**
     * A node, not yet started.
     *
     * @param httpToken what changes over HTTP need
     */
    public NodeVerticle(Configuration configuration, HostResources host, Secret httpToken) {
        this.configuration = new LiveConfiguration(configuration);
        this.host = host;
        this.httpToken = httpToken;
    }

    /** The active configuration, which a {@link Reloader} replaces. */
    public LiveConfiguration configuration() {
        return configuration;
    }

    Future<?> apply(Configuration next) {
        JobRegistry jobs = registry;
        return jobs == null ? Future.failedFuture("the node has not started") : jobs.apply(next);
    }

    /** Succeeds when every store connection is open or has failed once. Call it after the deployment. */
    public Future<?> connectionsTried() {
        return Objects.requireNonNull(parts).connectionsTried();
    }

    /** The port of the HTTP interface, once started. From any thread. */
    public int httpPort() {
        return httpPort;
    }

    /** Fails when a part cannot be started, an address taken, or Redis is not what is configured; what has begun by then is stopped and released first. */
    @Override
    public Future<?> start() {
        Node made = new Node(vertx, configuration, host);
        parts = made;
        stopping = null;
        ((VertxInternal) vertx).addCloseHook(stopBeforeVertxCloses);
        HttpVerticle http = made.http(httpToken);
        made.start();
        JobRegistry jobs = new JobRegistry(vertx, configuration, made.resources(), job -> deploy(job, workers()));
        registry = jobs;
        return deployAll(made.notifiers(), new DeploymentOptions(), fronts)
                .compose(deployed -> jobs.start())
                .compose(deployed -> deploy(made.followUps(), new DeploymentOptions(), followUps))
                .compose(deployed -> deployAll(made.triggerSources(), new DeploymentOptions(), sources))
                .compose(deployed -> deploy(http, new DeploymentOptions(), fronts))
                .compose(deployed -> made.openDoor())
                .compose(deployed -> made.fit())
                // Last, so that a node that fails to start never touches the heartbeat of a running namesake.
                .compose(fit -> deploy(made.monitor(), FleetSide.deployment(), fronts))
                .onSuccess(deployed -> {
                    httpPort = http.port();
                    made.readSuccesses();
                    made.checkZones();
                })
                .recover(failure -> stop().transform(stopped -> Future.failedFuture(failure)));
    }

    private DeploymentOptions workers() {
        return new DeploymentOptions()
                .setThreadingModel(ThreadingModel.WORKER)
                .setWorkerPoolName("indexers")
                .setWorkerPoolSize(MOST_INDEXER_THREADS);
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
        // From a thread without a context they are no children of ours, which Vert.x would undeploy all at once before
        // our stop().
        CompletionStage<Future<String>> elsewhere =
                CompletableFuture.supplyAsync(() -> vertx.deployVerticle(verticle, options));
        // Composed here and not there, where a failure would come wrapped and nobody would know it.
        return Future.fromCompletionStage(elsewhere, context).compose(deploying -> deploying);
    }

    /** Completes once nothing of ours runs and every lock is released, or has run out. */
    @Override
    public Future<?> stop() {
        if (stopping == null) {
            stopping =
                    stopInOrder().onComplete(stopped -> ((VertxInternal) vertx).removeCloseHook(stopBeforeVertxCloses));
        }
        return stopping;
    }

    private Future<?> stopInOrder() {
        Node made = parts;
        JobRegistry jobs = registry;
        if (made == null || jobs == null) {
            return Future.succeededFuture();
        }
        made.enter(NodePhase.DRAINING);
        // Follow-ups are already stored. Queuing one here would hide it from the other nodes' frequent follow-up polls.
        Future<?> followUpsStopped = undeployAll(followUps);
        // Without a lock store, a stored trigger would be lost with this process, so triggers are refused at once.
        Future<?> drained = Servers.shared(configuration.current()) ? jobs.drain() : Future.succeededFuture();
        // Each whatever became of the one before: a source that will not go must not keep locks held.
        return Future.join(followUpsStopped, drained)
                .andThen(idle -> made.enter(NodePhase.STOPPING))
                .eventually(() -> undeployAll(sources))
                .eventually(jobs::stop)
                .eventually(() -> undeployAll(fronts))
                .eventually(made::closeDoor)
                .eventually(made::close);
    }

    private Future<?> undeployAll(Deque<String> deployed) {
        return Future.join(deployed.stream().map(vertx::undeploy).toList());
    }
}
