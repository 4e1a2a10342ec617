package io.github.indexercoordinator.guard;

import io.github.indexercoordinator.config.NodeProfile;
import java.util.Set;

/** A launcher that runs a job without a command as Java code, in a {@link HandlerProcess}. Thread-safe. */
public interface HandlerHost extends CommandLauncher {
    /** The jobs that have a handler. The set never changes. */
    Set<String> jobs();

    /** The {@link #jobs}, except for those whose handler did not stop in time and is still running. */
    Set<String> availableJobs();

    /** Whether the job's handler has been called and has not completed, even if the node has stopped waiting for it. */
    boolean isRunning(String job);

    /** The jobs for which a node with this launcher reports an available handler to the fleet. */
    static Set<String> availableIn(CommandLauncher launcher) {
        return launcher instanceof HandlerHost host ? host.availableJobs() : Set.of();
    }

    /** The profile that decides which jobs a node with this launcher may run. */
    static NodeProfile profile(String node, CommandLauncher launcher) {
        return new NodeProfile(node, launcher instanceof HandlerHost host ? host.jobs() : Set.of());
    }
}
