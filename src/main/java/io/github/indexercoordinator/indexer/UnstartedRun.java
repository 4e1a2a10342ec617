package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Grant;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockTerms;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import java.time.Duration;

/**
 * Releases the locks that were granted for a run if creating its {@link Run} has thrown. It avoids the helper classes
 * of {@code Run}, because one of them may have caused the failure.
 */
record UnstartedRun(Grant grant, LockTerms terms, RunEvents events) implements Lease.Listener {

    /**
     * Releases the locks and leaves the run pending for any node. The run counts toward the limit of three crashed
     * attempts.
     */
    Future<?> release(LedgerMemory memory, RunResources resources, Timers timers) {
        LastRun ended = grant.run()
                .execEnded(RunOutcome.INTERRUPTED, resources.wallClock().millis());
        return new Lease(terms, grant, resources.stores(), memory, timers, resources.clock(), resources.random(), this)
                .release(Settlement.ofHandoff(ended).change(), events.neverStarted(grant.run()));
    }

    @Override
    public void renewed(Duration until) {
        // The lease is never started.
    }

    @Override
    public void lost(Lease.Loss reason) {
        // The lease is never started.
    }
}
