package io.github.indexercoordinator.monitor.fleet.snapshot;

import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.github.indexercoordinator.store.redis.RedisLockStore;
import java.time.Instant;
import java.util.Optional;

/**
 * Whether a lock store is usable for the node or command that checked it.
 *
 * @param since when it went down, if that is known
 * @param error why it is unusable; empty if it is up
 * @param remedy a sentence for the operator, if the cause calls for a specific one
 */
public record StoreStatus(
        String name, boolean required, Optional<Instant> since, Optional<String> error, Optional<String> remedy) {
    public StoreStatus(String name, boolean required, Optional<Instant> since, Optional<String> error) {
        this(name, required, since, error, Optional.empty());
    }

    public boolean isUp() {
        return error.isEmpty();
    }

    public boolean isMysql() {
        return name.equals(MysqlLockStore.NAME);
    }

    public boolean isRedis() {
        return name.startsWith(RedisLockStore.NAME);
    }
}
