package io.github.indexercoordinator;

import io.vertx.core.Future;

/** One run of a {@link BlockingJob} or a {@link JobHandler}. All methods may be called from any thread. */
public interface JobContext {
    /**
     * The job that is running.
     *
     * @return its name in the configuration
     */
    String job();

    /**
     * Identifies this run.
     *
     * @return the id that events and the {@code runs} and {@code logs} commands use
     */
    String runId();

    /**
     * A number that grows with every run of the job. Storage can reject a write whose token is lower than one that it
     * has seen.
     *
     * @return the {@code fence} of the run's events
     */
    long fencingToken();

    /**
     * The number of this attempt. It increases with each retry, and with each restart of an interrupted run.
     *
     * @return 1 for the first attempt
     */
    int attempt();

    /**
     * Adds to the run's output, which is masked and stored like a command's. It is ignored once the run has ended.
     *
     * @param line one or more lines of text
     */
    void log(String line);

    /**
     * Asks the handler to stop after a timeout, a cancellation or a lost lease, and when its node stops. The handler
     * should then end its work and complete its own future. A {@link BlockingJob} is also interrupted.
     *
     * @return succeeds on a separate thread, even while the handler blocks. It never fails, and never completes if no
     *     stop is requested.
     */
    Future<Void> stopRequested();

    /**
     * Whether the run's lease is still valid. It reads the clock and sends no request, so it is cheap, and correct
     * after a pause of the JVM. It turns false about {@code killGrace} before the lease expires, and stays false. A
     * lock that a store has lost, or that an operator has freed, is noticed only at the next heartbeat.
     *
     * @return false if the lease is lost or about to expire, or if the run has ended
     */
    boolean holdsLease();
}
