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

/** What is wrong with a lock store that takes no locks, or will take none for too long. */
public final class StoreChecks {
    /** The time from the sentinels' vote until nodes use the new primary, plus a margin. */
    private static final Duration SWITCH = Duration.ofSeconds(5);

    private StoreChecks() {}

    /**
     * A store did not let us in.
     *
     * @param why the cause, worded for the operator
     */
    public static Finding silence(String store, Throwable cause, String why) {
        String code = cause instanceof LinkFailure failure ? failure.code() : "";
        return switch (code) {
            case "READONLY" ->
                Finding.problem(store, why, "point redis.uris at the primary, or wait if a failover is in progress");
            case "1290" ->
                Finding.problem(store, why, "point mysql.uri at the primary, or wait if a failover is in progress");
            case "CROSSSLOT" ->
                Finding.problem(store, why, "use the same namespace on every node; see docs/reference/redis.md");
            case "NOPERM" -> Finding.problem(store, why, RedisChecks.GRANT);
            case "MISCONF" -> Finding.silent(store, why, "free space on its disk; Redis then accepts writes again");
            case "OOM" -> Finding.silent(store, why, "free memory, or raise maxmemory");
            case "NOREPLICAS" -> Finding.silent(store, why, "restore its replicas, or lower min-replicas-to-write");
            case "1205" ->
                Finding.silent(store, why, "a backup or another session has locked the table; see SHOW PROCESSLIST");
            case "1047" -> Finding.silent(store, why, "connect to a Galera member that has quorum");
            default -> Finding.silent(store, why, advice(store.equals("mysql"), cause));
        };
    }

    private static String advice(boolean mysql, Throwable cause) {
        String usual = "check that the server is running, is reachable, and accepts these credentials";
        if (!(cause instanceof LinkFailure failure)) {
            return usual;
        }
        return failure.isUnknownHost()
                ? "correct the name in " + (mysql ? "mysql.uri" : "redis.uris")
                : LinkAdvice.of(mysql, failure).orElse(usual);
    }

    /**
     * Whether runs live through a failover.
     *
     * @param patience for how long sentinels let a primary be silent before they replace it
     */
    public static Optional<Finding> failover(Duration patience, Collection<IndexerSettings> indexers) {
        Duration outage = patience.plus(SWITCH);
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

    /** As in docs/reference/guarantees.md. */
    private static Duration tolerated(IndexerSettings indexer) {
        return indexer.ttl()
                .multipliedBy(99)
                .dividedBy(100)
                .minus(GuardTerm.stoppingTime(indexer.killGrace()))
                .minus(indexer.heartbeat());
    }
}
