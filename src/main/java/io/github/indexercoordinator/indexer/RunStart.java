package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.LastRun;

/**
 * A run that begins.
 *
 * @param before the last run before it
 * @param onlyInvalid whether it rebuilds the invalid Magento indexes of its group, instead of the job's own
 */
public record RunStart(String indexer, LastRun run, LastRun before, boolean onlyInvalid) {
    /** The run's id, {@code 0123456789abcdef}. */
    public String id() {
        return run.id();
    }

    /** Whether it repeats a run that was not finished. */
    public boolean repeats() {
        return !run.info().previousRun().isEmpty();
    }
}
