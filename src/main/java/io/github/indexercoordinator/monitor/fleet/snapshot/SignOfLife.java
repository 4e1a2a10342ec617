package io.github.indexercoordinator.monitor.fleet.snapshot;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.Holder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The liveness of a lock's holder, derived from the lock's remaining TTL, which each heartbeat resets.
 *
 * @param renewedAgo the time since the last heartbeat, or since the lock was acquired
 * @param alive false after three missed heartbeats, or sooner with a short TTL
 */
public record SignOfLife(Duration renewedAgo, boolean alive) {
    private static final int MAX_MISSED_HEARTBEATS = 3;

    /** Empty for an external lock, a revoked lock or a lock without an expiry. */
    static Optional<SignOfLife> of(Holder holder, IndexerSettings settings) {
        return holder.node().flatMap(node -> holder.remainingTtl()).map(left -> {
            Duration ago = settings.ttl().minus(left);
            return of(ago.isNegative() ? Duration.ZERO : ago, settings);
        });
    }

    private static SignOfLife of(Duration ago, IndexerSettings settings) {
        // With a short TTL, the lock would expire before three heartbeats are missed.
        Duration halfway = settings.ttl().plus(settings.heartbeat()).dividedBy(2);
        Duration limit = Collections.min(List.of(settings.heartbeat().multipliedBy(MAX_MISSED_HEARTBEATS), halfway));
        return new SignOfLife(ago, ago.compareTo(limit) <= 0);
    }

    /** A phrase such as {@code renewed 4 s ago} or {@code no heartbeat for 46 s}. */
    public String text() {
        return (alive ? "renewed " : "no heartbeat for ") + TimeText.of(renewedAgo) + (alive ? " ago" : "");
    }
}
