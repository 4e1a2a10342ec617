package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.IndexerSettings;

/** Makes the plan of each run. May be used from any thread. */
@FunctionalInterface
public interface RunPlans {
    /** Each run is its indexer's command. */
    RunPlans ONE_COMMAND =
            (run, settings) -> RunPlan.of(settings.command(), settings.policy().successCodes());

    /** The plan of a run. */
    RunPlan of(RunStart run, IndexerSettings settings);

    /** Whether the job is known to reach the database through a Unix socket, where the node sees no sessions. */
    default boolean usesDatabaseSocket(IndexerSettings settings) {
        return false;
    }
}
