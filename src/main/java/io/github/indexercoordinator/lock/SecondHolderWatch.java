package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LockStore.Lock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Distinguishes a live second holder from a stale lock in one store. A store that missed the end of a run keeps that
 * run's locks until they expire, but only a live holder renews them. Used from the job's context.
 */
final class SecondHolderWatch {
    /** An expiry is computed from two readings of the store's clock, so it varies a little. */
    private static final long TOLERANCE_MICROS = 250_000;

    private final Duration settlingTime;
    private final Map<String, Sighting> byOwner = new HashMap<>();

    /**
     * A lock of another owner, with the latest expiry that was seen during the first {@code settlingTime}. A later
     * expiry proves a renewal.
     *
     * @param since when the lock was first seen, by the boot clock
     */
    private record Sighting(Duration since, long expiryMicros) {}

    /**
     * @param settlingTime how long after an outage a store may still apply the delayed last heartbeat of an ended run
     */
    SecondHolderWatch(Duration settlingTime) {
        this.settlingTime = settlingTime;
    }

    /**
     * Records the locks of other owners that a store has returned, and checks them for a live holder.
     *
     * @param clock the store's clock, in µs since 1970
     * @param now the time by the boot clock
     * @return an owner that is known to be alive
     */
    Optional<String> liveOwner(List<Lock> others, long clock, Duration now) {
        byOwner.keySet().retainAll(others.stream().map(Lock::owner).toList());
        return others.stream()
                .filter(lock -> isExternal(lock) || isRenewed(lock, clock, now))
                .map(Lock::owner)
                .findFirst();
    }

    /**
     * Whether an external program holds the lock. Such a holder always counts as alive, because it need not renew its
     * lock.
     */
    private static boolean isExternal(Lock lock) {
        return lock.remainingTtl().isEmpty()
                || (OwnerToken.node(lock.owner()).isEmpty() && !OwnerToken.revoked(lock.owner()));
    }

    private boolean isRenewed(Lock lock, long clock, Duration now) {
        long expiry = clock + lock.remainingTtl().orElseThrow().toNanos() / 1000;
        Sighting first = byOwner.computeIfAbsent(lock.owner(), owner -> new Sighting(now, expiry));
        if (now.minus(first.since()).compareTo(settlingTime) < 0) {
            byOwner.put(lock.owner(), new Sighting(first.since(), Math.max(expiry, first.expiryMicros())));
            return false;
        }
        return expiry > first.expiryMicros() + TOLERANCE_MICROS;
    }

    /** Restarts the observation after a failed request, because the store may again apply a delayed heartbeat. */
    void reset() {
        byOwner.clear();
    }
}
