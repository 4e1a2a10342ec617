package io.github.indexercoordinator;

/**
 * The work of a job, as Java code that may block and throw. Pass it to {@link EmbeddedNode.Builder#job(String,
 * BlockingJob)}. A value that a lambda returns is ignored, so the job must wait for any asynchronous work.
 *
 * <p><b>A job is interrupted, but cannot be killed.</b> If it continues after its lease is lost, it can overlap with a
 * run on another node. Before each write, check {@link JobContext#holdsLease()}, or let the storage check {@link
 * JobContext#fencingToken()}.
 */
@FunctionalInterface
public interface BlockingJob {
    /**
     * Performs one run on a pooled thread, while the node holds the job's lock. The thread is interrupted once, when
     * {@link JobContext#stopRequested()} completes. Such a run is not a success, even if this method returns normally.
     *
     * @param context the run's identity, output and lease
     * @throws Exception to fail the run
     */
    void run(JobContext context) throws Exception;
}
