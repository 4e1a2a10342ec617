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
 * @param starting whether it is down, but is probably only starting together with the node
 * @param stoppage present, even if it is up, while it keeps jobs from starting
 */
public record StoreStatus(
        String name,
        boolean required,
        Optional<Instant> since,
        Optional<String> error,
        Optional<String> remedy,
        boolean starting,
        Optional<Stoppage> stoppage) {
    /**
     * A period in which the stores keep jobs from starting. It includes the wait after a restart, and recoveries that
     * are too brief for a waiting run to start.
     *
     * @param repeated whether it consists of more than one outage or restart of a store
     */
    public record Stoppage(Instant since, boolean repeated) {}

    public StoreStatus(
            String name, boolean required, Optional<Instant> since, Optional<String> error, Optional<String> remedy) {
        this(name, required, since, error, remedy, /* starting= */ false, Optional.empty());
    }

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
