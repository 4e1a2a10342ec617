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
 * The store connections and readers from which the state of the fleet is read.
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
        // The lock stores start with the Redis servers, in the order of their connections, so the index gives the
        // store's name.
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

    /**
     * The merged events of all Redis servers. The configured history limits are not applied, so do not rely on the
     * returned pages to show whether a stream was trimmed.
     */
    public History history() {
        Configuration.HistorySettings untrimmed =
                new Configuration.HistorySettings(names.stream(), Integer.MAX_VALUE, Duration.ofDays(36_500));
        List<History> servers = redis.values().stream()
                .<History>map(link -> new RedisHistory(link::send, names, untrimmed, Optional.empty()))
                .toList();
        return new FleetHistory(servers, Optional.empty(), LedgerHistory.NONE, FleetHistory.Local.NONE);
    }

    /** A Redis connection that is up. */
    public Optional<RedisLink> anyRedis() {
        return redis.values().stream().filter(RedisLink::isUp).findFirst();
    }

    /**
     * Identifies the MySQL database, so that nodes can detect that they use different ones; empty if unknown. It is
     * also empty without Redis, because nodes then find each other only if they share the database.
     */
    public Future<String> database() {
        return mysql.filter(store -> !redis.isEmpty())
                .map(store -> store.identity().otherwise(""))
                .orElseGet(() -> Future.succeededFuture(""));
    }
}
