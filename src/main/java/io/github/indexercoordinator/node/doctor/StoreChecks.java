package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.store.link.LinkAdvice;
import io.github.indexercoordinator.store.link.LinkFailure;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/** Checks of {@code doctor} for a lock store that is unavailable, or whose failover takes too long. */
public final class StoreChecks {
    /** The time from the sentinels' vote until nodes use the new primary, plus a margin. */
    private static final Duration SWITCH = Duration.ofSeconds(5);

    private StoreChecks() {}

    /**
     * Grades a failed connection to a store.
     *
     * @param why the cause, worded for the operator
     */
    public static Finding connectionFailure(String store, Throwable cause, String why) {
        LinkFailure failure = cause instanceof LinkFailure known ? known : LinkFailure.unknown(why);
        String advice = LinkAdvice.forStore(store).on(failure);
        return Set.of("READONLY", "1290", "CROSSSLOT", "NOPERM").contains(failure.code())
                ? Finding.problem(store, why, advice)
                : Finding.silent(store, why, advice);
    }

    /**
     * Checks whether runs survive a failover, using the job that tolerates the shortest outage.
     *
     * @param failoverDelay how long the sentinels wait before they replace an unreachable primary
     */
    public static Optional<Finding> failover(Duration failoverDelay, Collection<IndexerSettings> indexers) {
        Duration outage = failoverDelay.plus(SWITCH);
        return indexers.stream()
                .min(Comparator.comparing(StoreChecks::tolerated))
                .map(weakest -> {
                    String runs = "runs of " + weakest.id() + " survive " + TimeText.of(tolerated(weakest))
                            + " without Redis; a failover takes about " + TimeText.of(outage);
                    return tolerated(weakest).compareTo(outage) >= 0
                            ? Finding.ok("redis", runs)
                            : Finding.warning(
                                    "redis",
                                    runs,
                                    "set a smaller down-after-milliseconds in the sentinels, or a longer ttl");
                });
    }

    /** The longest Redis outage that a run of the job survives, as defined in docs/reference/guarantees.md. */
    private static Duration tolerated(IndexerSettings indexer) {
        return indexer.ttl()
                .multipliedBy(99)
                .dividedBy(100)
                .minus(GuardTerm.stoppingTime(indexer.killGrace()))
                .minus(indexer.heartbeat());
    }
}
