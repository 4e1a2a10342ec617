package io.github.indexercoordinator.lock;

import java.time.Duration;
import java.util.Map;

/**
 * The locks that a {@link Race} has acquired for a run. A {@link Lease} renews and releases them.
 *
 * @param leaseEnds when the lease ends in each store that holds the locks, by the boot clock
 * @param copies the ledger in each store that responded
 * @param lockWonPublished whether every Redis server has published {@code lock-won}
 * @param reliesOnRedis the {@linkplain RedisReliance statement} that MySQL has stored
 */
public record Grant(
        LastRun run,
        LastRun previousRun,
        Map<LockStore, Duration> leaseEnds,
        Map<LockStore, Copy> copies,
        boolean lockWonPublished,
        boolean reliesOnRedis) {}
