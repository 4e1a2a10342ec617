package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.HandlerHost;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.time.BootClock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * What all indexers of a node share. Each part may be used from any Vert.x context.
 *
 * @param node this node's name
 * @param wallClock for the times in events, never for a decision
 * @param heartbeats told which store is asked to renew a lease; gives what is to be run when it has answered, or has failed to
 * @param tokens makes a token that nobody has had before
 * @param random scatters what many nodes would do at the same moment
 * @param lockKey the key of an indexer's lock, for the command's environment
 * @param remember how long a trigger id is known
 * @param hears whether this node hears the events of others
 * @param outputTail how many bytes of output go into the event of a run that did not succeed
 * @param outputs keeps the output of every run for whoever asks for it
 * @param mask hides secrets in output
 * @param database where commands may leave statements at work; empty: none is known
 * @param plans what the commands of a run are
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
        boolean hears,
        int outputTail,
        RunOutputs outputs,
        UnaryOperator<String> mask,
        Optional<DatabaseSessions> database,
        RunPlans plans,
        JobPeers peers) {
    /** Which jobs this node may run. */
    NodeProfile profile() {
        return HandlerHost.profile(node, launcher);
    }

    /** Whether the job's handler is still running here, although its run has ended. */
    boolean hasRunningHandler(String job) {
        return launcher instanceof HandlerHost handlers && handlers.isRunning(job);
    }
}
