package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.lock.LockStore.Write;
import java.util.List;

/**
 * Stores in a lock's row whether its run {@linkplain Write#reliesOnRedis relies on Redis}. The documented grants allow
 * no new column, so this is kept in the decimal digits of {@code writes}:
 * <ul>
 *   <li>Nine digits repeat the last nine of {@code expires_at}. If they differ, the row was taken by a release that
 *       only increments {@code writes}, and whose runs all rely on Redis.
 *   <li>Six digits are the run's TTL in seconds, or zero if it does not rely on Redis.
 *   <li>Three digits count the writes, so that each of them changes the row.
 * </ul>
 */
final class RowStamp {
    /** The first two parts for a new lease. It takes the {@link #values}. */
    static final String NEW = "({now} + ?) MOD 1000000000 * 1000000000 + ? * 1000";

    /** The third part after one more write. */
    static final String NEXT_WRITE = "(writes + 1) MOD 1000";

    /** The second part; -1 if the row has no stamp. */
    static final String RUN_TTL =
            "IF(writes DIV 1000000000 = expires_at MOD 1000000000, writes DIV 1000 MOD 1000000, -1)";

    private static final long MAX_SECONDS = 999_999;

    private RowStamp() {}

    static List<Long> values(Write write) {
        long seconds = Math.min(MAX_SECONDS, (write.ttl().toMillis() + 999) / 1000);
        return List.of(write.ttl().toNanos() / 1000, write.reliesOnRedis() ? seconds : 0);
    }
}
