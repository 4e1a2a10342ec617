package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.LastRun;

/**
 * Describes a run that is about to start.
 *
 * @param indexer the job's name
 * @param previousRun the job's previous run
 * @param onlyInvalid whether the run rebuilds only the invalid Magento indexes of the job's group, instead of the
 *     indexes that the job names
 */
public record RunStart(String indexer, LastRun run, LastRun previousRun, boolean onlyInvalid) {
    /** Returns the run's id, such as {@code 0123456789abcdef}. */
    public String id() {
        return run.id();
    }

    /** Whether this run repeats an unfinished run. */
    public boolean repeats() {
        return !run.info().previousRun().isEmpty();
    }
}
