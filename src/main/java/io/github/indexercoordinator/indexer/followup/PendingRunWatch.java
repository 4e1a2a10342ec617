package io.github.indexercoordinator.indexer.followup;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds the pending runs that other nodes have stored because they may not run the job themselves. It is needed without
 * Redis, where no events announce these runs. It reads in one batch the ledgers of the jobs that this node may run but
 * some nodes may not, and wakes the workers that can start a run. Used from one context.
 */
public final class PendingRunWatch {
    /** Leaves time for the worker's own poll, so that a run starts within three seconds. */
    private static final Duration INTERVAL = Duration.ofMillis(2500);

    private final NodeProfile node;
    private final Supplier<Collection<IndexerSettings>> jobs;
    private final LedgerCache ledgers;
    private final Consumer<String> wake;
    private final Timers timers;
    private Future<?> reading = Future.succeededFuture();

    public PendingRunWatch(
            NodeProfile node,
            Supplier<Collection<IndexerSettings>> jobs,
            LedgerCache ledgers,
            Consumer<String> wake,
            Timers timers) {
        this.node = node;
        this.jobs = jobs;
        this.ledgers = ledgers;
        this.wake = wake;
        this.timers = timers;
    }

    /** Polls for as long as the timers fire, which in a verticle is until it is undeployed. */
    public void start() {
        RepeatingTimer.of(timers, "the poll for pending runs", () -> INTERVAL, this::poll)
                .start();
    }

    private void poll() {
        if (reading.isComplete()) {
            reading = ledgers.refresh(restrictedJobs())
                    .onSuccess(entries -> entries.values().forEach(this::wakeIfPending));
        }
    }

    private List<String> restrictedJobs() {
        return jobs.get().stream()
                .filter(job -> job.policy().enabled() && node.mayRun(job) && !NodeProfile.mayAllRun(job))
                .map(IndexerSettings::id)
                .toList();
    }

    private void wakeIfPending(LedgerCache.Entry entry) {
        if (entry.status().succeeded()) {
            LockStatus job = entry.status().result();
            if (job.ledger().hasPendingRun()
                    && job.holder().isEmpty()
                    && job.remainingPause().isEmpty()) {
                wake.accept(job.name());
            }
        }
    }
}
