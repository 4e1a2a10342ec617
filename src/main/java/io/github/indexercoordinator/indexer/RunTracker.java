package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.guard.RunProcessIds;

/** Tracks the processes of a node's runs, so that the restarted node can find them after a crash. Never blocks. */
public interface RunTracker {
    RunTracker NONE = new RunTracker() {};

    /**
     * One of a run's commands has started. Called on any thread.
     *
     * @param repeat whether the run repeats an interrupted one
     */
    default void started(IndexerSettings job, String ownerToken, boolean repeat, RunProcessIds processes) {}

    /** The run has released its locks, or has left them to expire. */
    default void ended(String runId) {}
}
