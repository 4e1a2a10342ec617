package io.github.indexercoordinator.store;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreDown;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreUp;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.Deployment;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Removes the entries of a {@link LedgerCache} that an event may have made stale. An event's content is never cached,
 * so a forged event can only cause an extra read. Thread-safe.
 *
 * @param jobs supplies the configured jobs by name
 */
public record LedgerInvalidator(LedgerCache cache, Supplier<Map<String, IndexerSettings>> jobs) {
    /** Handles an event from any node. Call this before anything that reads the cache in response to the event. */
    public void onEvent(CoordinatorEvent event) {
        if (event instanceof StoreDown || event instanceof StoreUp) {
            // Events may have been missed, and a restarted store may be empty.
            cache.invalidateAll();
        }
        event.indexer().map(jobs.get()::get).ifPresent(job -> job.lockNames().forEach(cache::invalidate));
        if (event instanceof LockWon won) {
            invalidateLocksOf(won.run());
        } else if (event instanceof Released released) {
            invalidateLocksOf(released.run());
        }
    }

    private void invalidateLocksOf(CoordinatorEvent.Run run) {
        run.locks().forEach(cache::invalidate);
        if (run.kind() == RunKind.DEPLOYMENT) {
            cache.invalidate(Deployment.LOCK);
        }
    }
}
