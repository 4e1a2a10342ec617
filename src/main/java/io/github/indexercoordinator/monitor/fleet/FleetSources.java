package io.github.indexercoordinator.monitor.fleet;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.LedgerHistory;
import io.github.indexercoordinator.monitor.history.redis.RedisHistory;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.store.redis.EventNames;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The connections that a snapshot is read from.
 *
 * @param redis the read connection of each Redis server, by store name
 * @param mysql empty without MySQL
 */
public record FleetSources(
        LockOperations locks,
        LedgerCache ledgers,
        StoreHealth health,
        SharedRecords records,
        Map<String, RedisLink> redis,
        EventNames names,
        Optional<MysqlLockStore> mysql) {
    public static FleetSources of(StoreConnections stores) {
        // The Redis servers come first among the lock stores, in the same order.
        Map<String, RedisLink> redis = new LinkedHashMap<>();
        for (RedisLink link : stores.redis().all()) {
            redis.put(stores.locks().members().get(redis.size()).name(), link);
        }
        return new FleetSources(
                stores.operations(),
                stores.ledgers(),
                stores.health(),
                stores.records(),
                redis,
                stores.redis().eventNames(),
                stores.mysql());
    }

    /** The events on all Redis servers. The returned pages do not indicate whether a stream was trimmed. */
    public History history() {
        Configuration.HistorySettings untrimmed =
                new Configuration.HistorySettings(names.stream(), Integer.MAX_VALUE, Duration.ofDays(36_500));
        List<History> servers = redis.values().stream()
                .<History>map(link -> new RedisHistory(link::send, names, untrimmed))
                .toList();
        return new FleetHistory(servers, Optional.empty(), LedgerHistory.NONE, FleetHistory.Local.NONE);
    }

    /** A Redis connection that is up. */
    public Optional<RedisLink> anyRedis() {
        return redis.values().stream().filter(RedisLink::isUp).findFirst();
    }

    /**
     * Identifies the MySQL database; empty if unknown. It is also empty without Redis, because nodes that see each
     * other then share the database anyway.
     */
    public Future<String> database() {
        return mysql.filter(store -> !redis.isEmpty())
                .map(store -> store.identity().otherwise(""))
                .orElseGet(() -> Future.succeededFuture(""));
    }
}
