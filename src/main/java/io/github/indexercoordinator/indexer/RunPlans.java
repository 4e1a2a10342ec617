package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.IndexerSettings;

/** Creates the {@link RunPlan} for each run of a job. Thread-safe. */
@FunctionalInterface
public interface RunPlans {
    /** Gives every run a plan that executes the job's configured command once. */
    RunPlans ONE_COMMAND =
            (run, settings) -> RunPlan.of(settings.command(), settings.policy().successCodes());

    /** Creates the plan for a run. */
    RunPlan of(RunStart run, IndexerSettings settings);

    /** Whether the job is known to reach the database through a Unix socket, where the node sees no sessions. */
    default boolean usesDatabaseSocket(IndexerSettings settings) {
        return false;
    }
}
