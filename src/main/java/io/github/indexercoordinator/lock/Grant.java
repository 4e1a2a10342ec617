package io.github.indexercoordinator.lock;

import java.time.Duration;
import java.util.Map;

/**
 * The locks that a {@link Race} has acquired for a run. A {@link Lease} renews and releases them.
 *
 * @param before the job's previous run
 * @param ends when the lease ends in each store that holds the locks, by the boot clock
 * @param copies the ledger in each store that responded
 * @param announced whether every Redis server has published {@code lock-won}
 */
public record Grant(
        LastRun run, LastRun before, Map<LockStore, Duration> ends, Map<LockStore, Copy> copies, boolean announced) {}
