package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.time.VertxTimers;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerRouter;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The worker verticle of one job. It creates the job's {@link JobWorker}, and passes it the triggers, events and status
 * requests that arrive on the event bus. The static methods send such messages to the jobs of this JVM.
 *
 * <p>All of the {@code JobWorker}'s code runs on this verticle's context, one task at a time. That includes the
 * heartbeats of a run, so a task that blocks for long can make the run lose its lease.
 */
public final class IndexerVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(IndexerVerticle.class);
    private static final String STOP_NOW = "indexer.stop-now";
    private static final String EXITING = "indexer.exiting";
    private static final String RECONNECTED = "indexer.missed";
    private static final String EXPIRED = "indexer.lock-expired";
    private static final String STORE_DOWN = "indexer.store-down";
    private static final String CHANGED = "indexer.ledgers-changed";

    private final IndexerSettings settings;
    private final RunResources resources;
    private final Supplier<StopWait> stopWait;
    private final Promise<Void> waitEnded = Promise.promise();
    private @Nullable JobWorker worker;

    /**
     * Creates the verticle for a job.
     *
     * @param stopWait how long a running command may continue when the node stops
     */
    public IndexerVerticle(IndexerSettings settings, RunResources resources, Supplier<StopWait> stopWait) {
        this.settings = settings;
        this.resources = resources;
        this.stopWait = stopWait;
    }

    /** Makes all jobs of this JVM interrupt their runs now, without waiting for the rest of {@code stop.wait}. */
    public static void stopNow(EventBus eventBus) {
        publishLocally(eventBus, STOP_NOW, "");
    }

    /**
     * Reports to the jobs of this JVM that the process must exit, so that they stop waiting for database statements.
     */
    public static void exiting(EventBus eventBus) {
        publishLocally(eventBus, EXITING, "");
    }

    /**
     * Reports to the jobs of this JVM that the node has connected to this store. They may have missed events while it
     * was disconnected.
     */
    public static void reconnected(EventBus eventBus, String store) {
        publishLocally(eventBus, RECONNECTED, store);
    }

    /** Reports to the jobs of this JVM that a store is unreachable. */
    public static void storeDown(EventBus eventBus) {
        publishLocally(eventBus, STORE_DOWN, "");
    }

    /** Reports to the jobs of this JVM that a run is known to be dead, and that its locks have been freed. */
    public static void lockExpired(EventBus eventBus, String job, String ownerToken) {
        publishLocally(eventBus, EXPIRED, JsonObject.of("job", job, "owner", ownerToken));
    }

    /**
     * Makes all jobs of this JVM reread their ledgers, because some have changed without an event, for example through
     * an operator's command.
     */
    public static void ledgersChanged(EventBus eventBus) {
        publishLocally(eventBus, CHANGED, "");
    }

    /** Makes one job of this JVM reread its ledger, because the ledger has changed without an event. */
    public static void ledgerChanged(EventBus eventBus, String job) {
        publishLocally(eventBus, CHANGED + "." + job, "");
    }

    /**
     * Delivers an event to a job of this JVM. The event may come from any node, and concerns one of the job's locks.
     */
    public static void deliverEvent(EventBus eventBus, String indexer, JsonObject event) {
        publishLocally(eventBus, eventAddress(indexer), event);
    }

    private static void publishLocally(EventBus eventBus, String address, Object body) {
        eventBus.publish(address, body, new DeliveryOptions().setLocalOnly(true));
    }

    private static String eventAddress(String indexer) {
        return "indexer." + indexer + ".heard";
    }

    /**
     * Returns the event bus address at which a job replies to any message with its {@link JobWorker#status()} on this
     * node.
     */
    public static String statusAddress(String indexer) {
        return "indexer." + indexer + ".status";
    }

    @Override
    public Future<?> start() {
        JobWorker created = new JobWorker(
                settings, resources, new VertxTimers(vertx), task -> context.runOnContext(hop -> task.run()));
        worker = created;
        // Vert.x would log an exception from a timer or a callback, but would lose it if the logging backend failed
        // too.
        context.exceptionHandler(created::report);
        EventBus bus = vertx.eventBus();
        bus.<JsonObject>localConsumer(TriggerRouter.address(settings.id()), message -> onTrigger(created, message));
        bus.localConsumer(statusAddress(settings.id()), request -> request.reply(created.status()));
        bus.<JsonObject>localConsumer(eventAddress(settings.id()), event -> created.onEvent(event.body()));
        bus.localConsumer(STORE_DOWN, notice -> created.onStoreDown());
        bus.<String>localConsumer(RECONNECTED, store -> created.onReconnected(store.body()));
        bus.<JsonObject>localConsumer(
                EXPIRED,
                run -> created.onLockExpired(
                        run.body().getString("job"), run.body().getString("owner")));
        bus.localConsumer(CHANGED, notice -> created.onLedgerChanged());
        bus.localConsumer(CHANGED + "." + settings.id(), notice -> created.onLedgerChanged());
        bus.localConsumer(STOP_NOW, now -> created.interrupt());
        bus.localConsumer(EXITING, notice -> created.abandonStatements());
        created.start();
        return Future.succeededFuture();
    }

    /** Applies new settings to later runs. May be called from any thread once the verticle is deployed. */
    public Future<Void> reconfigure(IndexerSettings next) {
        Promise<Void> done = Promise.promise();
        context.runOnContext(hop -> {
            Objects.requireNonNull(worker).reconfigure(next);
            done.complete();
        });
        return done.future();
    }

    /** Completes when the verticle can be undeployed without interrupting a run. May be called from any thread. */
    public Future<Void> retire() {
        Promise<Void> done = Promise.promise();
        context.runOnContext(hop -> Objects.requireNonNull(worker).retire().onComplete(done));
        return done.future();
    }

    /** Starts no more runs, and completes when the current run has ended. May be called from any thread. */
    public Future<Void> drain() {
        Promise<Void> done = Promise.promise();
        context.runOnContext(
                hop -> withinStopWait(Objects.requireNonNull(worker).drain()).onComplete(done));
        return done.future();
    }

    /** See {@link JobWorker#lastKnownLock}. May be called from any thread once the verticle is deployed. */
    public Future<LockStatus> lastKnownLock() {
        Promise<LockStatus> known = Promise.promise();
        context.runOnContext(
                hop -> known.complete(Objects.requireNonNull(worker).lastKnownLock()));
        return known.future();
    }

    private static void onTrigger(JobWorker worker, Message<JsonObject> message) {
        worker.trigger(Trigger.fromJson(message.body()), decision -> {
            if (message.replyAddress() != null) {
                message.reply(decision);
            }
        });
    }

    /** Stops the job. Completes when it has no run on this node, and its locks are released or left to expire. */
    @Override
    public Future<?> stop() {
        return worker == null ? Future.succeededFuture() : withinStopWait(worker.stop());
    }

    /**
     * Completes when the stopping node no longer lets a run of this job continue. The run may still be exiting. May be
     * called from any thread.
     */
    public Future<Void> waitEnded() {
        return waitEnded.future();
    }

    private Future<Void> withinStopWait(Future<Void> runEnded) {
        JobWorker job = Objects.requireNonNull(worker);
        StopWait wait = stopWait.get();
        Duration limit = job.policyOfRun().map(wait::forRun).orElse(Duration.ZERO);
        if (limit.isZero()) {
            waitEnded.tryComplete();
        } else {
            LoggingEventBuilder line = LogLine.at(LOG, Level.INFO)
                    .addKeyValue("indexer", settings.id())
                    .addKeyValue("limitMs", limit.toMillis());
            if (!wait.embedded()) {
                line = line.addKeyValue("hint", "a second signal ends the wait");
            }
            line.log("waiting for the run to finish");
        }
        if (!runEnded.isComplete()) {
            vertx.setTimer(Math.max(1, limit.toMillis()), waited -> job.interrupt());
        }
        return runEnded.onComplete(ended -> waitEnded.tryComplete());
    }
}
