package io.github.indexercoordinator.store.redis;

import io.github.indexercoordinator.config.LockKeys;
import java.time.Duration;

/**
 * The names of the Redis keys and channels that a lock store uses, including the namespace.
 *
 * @param channels the channel prefix, such as {@code indexer:events}, to which {@code :EVENT:JOB} is appended
 * @param history the stream of run events
 * @param socketLockHistory the stream for named socket locks, whose many events would displace the runs
 * @param maxEntries the approximate limit of a stream's length
 * @param keep how long a stream keeps an entry
 * @param tag added to each event
 */
public record RedisKeys(
        LockKeys locks,
        String channels,
        String history,
        String socketLockHistory,
        int maxEntries,
        Duration keep,
        DatabaseTag tag) {
    /** {@code indexer_lock:price}: a string with the owner token. External clients may set it too. */
    public String lock(String name) {
        return locks.of(name);
    }

    /** {@code {indexer_lock:price}:ledger}: a hash in the same cluster slot as the lock. */
    public String ledger(String name) {
        return ledgerOf(lock(name));
    }

    /** Like {@link #ledger}, but takes the lock's full key instead of its name. */
    public static String ledgerOf(String lock) {
        return companionOf(lock, "ledger");
    }

    /** Another key in the lock's slot, such as {@code {indexer_lock:price}:paused}. */
    public String companion(String name, String suffix) {
        return companionOf(lock(name), suffix);
    }

    private static String companionOf(String lock, String suffix) {
        return (lock.contains("{") ? lock : "{" + lock + "}") + ":" + suffix;
    }

    /**
     * The channel for an event, such as {@code indexer:events:released:price}. Empty for a named socket lock, whose
     * events are not published.
     */
    String channel(String event, String lock) {
        return LockKeys.isChosen(lock) ? "" : channels + ":" + event + ":" + lock;
    }

    /** The stream for a lock's events. */
    String history(String lock) {
        return LockKeys.isChosen(lock) ? socketLockHistory : history;
    }

    /** {@code indexer:history:leases}: a hash with a record of each held lock, which outlasts the lock's eviction. */
    String leases() {
        return history + ":leases";
    }

    /** {@code indexer:history:data-since}: shows since when the server has kept its data. */
    public String dataMarker() {
        return history + ":data-since";
    }

    /** {@code indexer:history:locks:held}: a sorted set of the keys of named socket locks, scored by their expiry. */
    String held() {
        return socketLockHistory + ":held";
    }
}
