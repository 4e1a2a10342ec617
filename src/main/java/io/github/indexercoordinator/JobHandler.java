package io.github.indexercoordinator;

import io.vertx.core.Future;

/**
 * The work of a job, as Java code. Pass it to {@link EmbeddedNode.Builder#asyncJob(String, JobHandler)}, or to {@link
 * EmbeddedNode#start(io.vertx.core.Vertx, java.nio.file.Path, java.util.Map)} for a job that has {@code command: []}.
 *
 * <p><b>A handler is asked to stop and cannot be killed.</b> If it continues after its lease is lost, it can overlap
 * with a run on another node. Before each write, check {@link JobContext#holdsLease()}, or let the storage check {@link
 * JobContext#fencingToken()}.
 */
@FunctionalInterface
public interface JobHandler {
    /**
     * Performs one run, while the node holds the job's lock. It is called on a thread of its own, which may block.
     * Callbacks of the Vert.x operations that it starts run on a worker thread. A node never calls it for a job while
     * the previous call's future is incomplete.
     *
     * @param context the run's identity, output and lease
     * @return completes when all of the run's work has ended. A failed future, an exception or null fails the run.
     */
    Future<?> run(JobContext context);
}
