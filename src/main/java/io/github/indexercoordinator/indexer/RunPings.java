package io.github.indexercoordinator.indexer;

/**
 * Calls a job's {@code ping} URL, if it has one, for a run that no {@link JobWorker} executes, such as an
 * {@code exec --slot}. Thread-safe.
 */
public interface RunPings {
    void started(String job);

    void ended(String job, boolean succeeded);
}
