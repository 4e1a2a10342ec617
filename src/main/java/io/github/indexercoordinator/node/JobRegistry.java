package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.indexer.IndexerVerticle;
import io.github.indexercoordinator.indexer.RunResources;
import io.github.indexercoordinator.indexer.StopWait;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.fleet.RemovedJob;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the set of jobs on a node: one verticle per job, and the {@link LiveConfiguration} that all other components
 * read. A new configuration is applied as a difference, so runs in progress and accepted triggers are unaffected.
 * Thread-safe: changes are applied one at a time.
 */
final class JobRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(JobRegistry.class);

    private final Vertx vertx;
    private final Context context;
    private final LiveConfiguration live;
    private final RunResources resources;
    private final Supplier<StopWait> stopWait;
    private final Function<Deployable, Future<String>> deployer;
    /** Includes removed jobs until their last run ends. */
    private final Map<String, DeployedJob> jobs = new ConcurrentHashMap<>();

    private final Map<String, Future<Void>> retirements = new ConcurrentHashMap<>();
    private Future<?> lastChange = Future.succeededFuture();
    private volatile boolean stopped;

    private record DeployedJob(IndexerVerticle verticle, String deployment, IndexerSettings settings) {}

    JobRegistry(
            Vertx vertx,
            LiveConfiguration live,
            RunResources resources,
            Supplier<StopWait> stopWait,
            Function<Deployable, Future<String>> deployer) {
        this.vertx = vertx;
        this.context = vertx.getOrCreateContext();
        this.live = live;
        this.resources = resources;
        this.stopWait = stopWait;
        this.deployer = deployer;
    }

    Future<?> start() {
        return enqueue(() -> prepareAll(live.current()));
    }

    /**
     * Activates a configuration. Completes without waiting for the runs of changed or removed jobs. Fails with a {@link
     * CancellationException} if the node is stopping.
     */
    Future<?> apply(Configuration next) {
        return enqueue(() -> {
            if (stopped) {
                return Future.failedFuture(new CancellationException("the node is stopping"));
            }
            // A job can start with its new settings before the configuration is replaced.
            live.redactor().add(next);
            // A job must be able to take triggers before any trigger source knows its name.
            return prepareAll(next).andThen(prepared -> {
                if (prepared.succeeded()) {
                    live.replace(next);
                }
                jobs.forEach(this::retireIfRemoved);
            });
        });
    }

    /** Starts no more runs, while all jobs keep accepting triggers. Completes when all runs have ended. */
    Future<?> drain() {
        stopped = true;
        // The drain can take hours. It runs outside the queue, after earlier changes, so that later changes are refused
        // at once.
        return enqueue(Future::succeededFuture)
                .compose(applied -> Future.join(jobs.values().stream()
                        .map(job -> job.verticle().drain())
                        .toList()));
    }

    /** Completes when the stopping node no longer lets any run continue. */
    Future<?> waitEnded() {
        return Future.join(
                jobs.values().stream().map(job -> job.verticle().waitEnded()).toList());
    }

    /** Completes when all runs have ended and released their locks. */
    Future<?> stop() {
        stopped = true;
        return enqueue(() -> Future.join(jobs.values().stream()
                .map(DeployedJob::deployment)
                .map(vertx::undeploy)
                .toList()));
    }

    /** The removed jobs that are still running or have undecided triggers. */
    List<RemovedJob> retiring() {
        return retirements.keySet().stream()
                .flatMap(id -> Stream.ofNullable(jobs.get(id)))
                .map(job -> RemovedJob.of(job.settings()))
                .toList();
    }

    /**
     * Returns a job's lock status from this node's memory. It has a holder only if the job is running on this node.
     * Fails if the job has no worker on this node.
     */
    Future<LockStatus> lastKnownLock(String id) {
        DeployedJob job = jobs.get(id);
        return job == null
                ? Future.failedFuture(id + " has no worker")
                : job.verticle().lastKnownLock();
    }

    private Future<?> prepareAll(Configuration next) {
        return Future.join(next.indexers().values().stream().map(this::prepare).toList());
    }

    private Future<?> prepare(IndexerSettings settings) {
        String id = settings.id();
        DeployedJob job = jobs.get(id);
        if (job == null) {
            IndexerVerticle verticle = new IndexerVerticle(settings, resources, stopWait);
            return deployer.apply(verticle).map(deployment -> {
                jobs.put(id, new DeployedJob(verticle, deployment, settings));
                return deployment;
            });
        }
        retirements.remove(id);
        jobs.put(id, new DeployedJob(job.verticle(), job.deployment(), settings));
        return settings.equals(live.jobs().get(id))
                ? Future.succeededFuture()
                : job.verticle().reconfigure(settings);
    }

    private void retireIfRemoved(String id, DeployedJob job) {
        if (live.jobs().containsKey(id) || retirements.containsKey(id)) {
            return;
        }
        Future<Void> retirement = job.verticle().retire();
        retirements.put(id, retirement);
        retirement
                .compose(idle -> enqueue(() -> undeploy(id, job, retirement)))
                .onFailure(cause -> LOG.warn("could not stop the removed job {}", id, cause));
    }

    private Future<?> undeploy(String id, DeployedJob job, Future<Void> retirement) {
        // A later reload may have added the job again.
        if (stopped || !retirements.remove(id, retirement)) {
            return Future.succeededFuture();
        }
        jobs.remove(id);
        return vertx.undeploy(job.deployment());
    }

    private Future<?> enqueue(Supplier<Future<?>> change) {
        Promise<Void> done = Promise.promise();
        Future<?> previous;
        synchronized (this) {
            previous = lastChange;
            lastChange = done.future();
        }
        // Changes start on the node's context: an undeployment started from the job's own context never completes.
        return Future.fromCompletionStage(previous.toCompletionStage(), context)
                .transform(ended -> change.get())
                .onComplete(ended -> done.complete());
    }
}
