package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.history.CapturedOutputs;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.LedgerHistory;
import io.github.indexercoordinator.monitor.history.redis.OutputRelay;
import io.github.indexercoordinator.monitor.history.redis.RedisHistory;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.link.RedisLink;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Assembles a {@link FleetHistory} from the Redis streams, the jobs' ledgers and the other nodes' output. */
public record HistoryFactory(Vertx vertx, Configuration configuration, StoreConnections stores) {
    /** How long to wait for a node's output. It allows for a node that has to read a slow disk. */
    private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(5);

    /** Returns the history from all sources. A query that names no job reads the ledgers of {@code jobs}. */
    public FleetHistory fleet(Supplier<Collection<String>> jobs, FleetHistory.Local local) {
        return fleet(jobs, local, link -> Future.succeededFuture());
    }

    /** @param beforeRead must succeed before each request for events to a Redis server */
    FleetHistory fleet(
            Supplier<Collection<String>> jobs, FleetHistory.Local local, Function<RedisLink, Future<?>> beforeRead) {
        return fleet(jobs, local, RELAY_TIMEOUT, beforeRead);
    }

    /**
     * Returns a history without local sources, which waits at most the given time for a node's output. A query that
     * names no job reads no ledgers. Empty without Redis.
     */
    public Optional<FleetHistory> inRedis(Duration relayTimeout) {
        return stores.redis()
                .any()
                .map(configured ->
                        fleet(List::of, FleetHistory.Local.NONE, relayTimeout, link -> Future.succeededFuture()));
    }

    private FleetHistory fleet(
            Supplier<Collection<String>> jobs,
            FleetHistory.Local local,
            Duration relayTimeout,
            Function<RedisLink, Future<?>> beforeRead) {
        RedisConnections redis = stores.redis();
        List<History> servers = redis.all().stream()
                .<History>map(link -> new RedisHistory(
                        request -> beforeRead.apply(link).compose(ready -> link.send(request)),
                        redis.eventNames(),
                        configuration.history(),
                        Optional.of(redis.keys())))
                .toList();
        Optional<History> relay =
                redis.any().map(configured -> new OutputRelay(vertx, redis.all(), redis.eventNames(), relayTimeout));
        LedgerHistory ledgers = StoreConnections.hasSharedStore(configuration)
                ? new LedgerHistory(names -> readLocks(names, Set.copyOf(jobs.get())), jobs)
                : LedgerHistory.NONE;
        return new FleetHistory(servers, relay, ledgers, local, new CapturedOutputs(stores.records()));
    }

    private Future<Map<String, LockStatus>> readLocks(Collection<String> names, Set<String> configured) {
        return stores.ledgers().refresh(names).map(entries -> {
            Map<String, LockStatus> locks = new LinkedHashMap<>();
            entries.forEach((job, entry) -> {
                if (entry.status().succeeded()) {
                    locks.put(job, entry.status().result());
                }
                if (!configured.contains(job)) {
                    // The name may come from a request, and must not stay in the cache.
                    stores.ledgers().invalidate(job);
                }
            });
            return locks;
        });
    }
}
