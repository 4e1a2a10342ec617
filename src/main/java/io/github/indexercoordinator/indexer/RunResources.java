package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.MaskFile;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.HandlerHost;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.store.memory.MemoryLockStore;
import io.github.indexercoordinator.time.BootClock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * The services and settings that all jobs of a node share. Each may be used from any Vert.x context.
 *
 * @param node this node's name
 * @param wallClock dates events and slots; no lease or deadline is measured with it
 * @param heartbeats called with the store's name before a renewal; returns a callback for its reply or failure
 * @param tokens generates unique owner tokens
 * @param random adds jitter, so that nodes do not act at the same moment
 * @param lockKey the key of a job's lock, for the command's environment
 * @param remember how long a trigger id is kept to detect duplicates
 * @param receivesEvents whether this node receives the events of other nodes
 * @param outputTail how many bytes of output go into the event of a run that did not succeed
 * @param outputs stores the output of every run
 * @param redactor hides secrets in output
 * @param maskFiles reads the further secrets of a run, without blocking
 * @param database where commands may leave statements running; empty if none is known
 * @param plans chooses the commands of a run
 * @param hostIsClosing whether the JVM or its {@code Vertx} is shutting down, even if the node has not been stopped
 */
public record RunResources(
        String node,
        LockStores stores,
        CommandLauncher launcher,
        BootClock clock,
        InstantSource wallClock,
        EventPublisher publisher,
        EventJson json,
        Function<String, Runnable> heartbeats,
        Supplier<String> tokens,
        RandomGenerator random,
        UnaryOperator<String> lockKey,
        Duration remember,
        boolean receivesEvents,
        int outputTail,
        RunOutputs outputs,
        Redactor redactor,
        Function<IndexerSettings, CompletableFuture<MaskFile>> maskFiles,
        Optional<DatabaseSessions> database,
        RunPlans plans,
        RunTracker tracker,
        JobPeers peers,
        BooleanSupplier hostIsClosing) {
    /** Returns this node's name and handlers, which determine the jobs that it may run. */
    NodeProfile profile() {
        return HandlerHost.profile(node, launcher);
    }

    /** Whether a stored trigger outlives this process. */
    boolean hasSharedStore() {
        return stores.members().stream().noneMatch(store -> store.name().equals(MemoryLockStore.NAME));
    }

    /** Whether the job's handler is still running here, although its run has ended. */
    boolean hasRunningHandler(String job) {
        return launcher instanceof HandlerHost handlers && handlers.isRunning(job);
    }
}
