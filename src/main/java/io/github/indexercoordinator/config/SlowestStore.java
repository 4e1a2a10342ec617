package io.github.indexercoordinator.config;

import java.time.Duration;
import java.util.Optional;

/**
 * The lock store with the longest command timeout. That timeout is how much of a lease can be lost waiting for a store
 * that does not respond.
 *
 * @param key the path of the setting that holds the timeout
 */
record SlowestStore(String key, Duration commandTimeout) {
    static SlowestStore of(RedisSettings redis, Optional<MysqlSettings> mysql) {
        SlowestStore first = new SlowestStore(Schema.REDIS_COMMAND_TIMEOUT.path(), redis.commandTimeout());
        return mysql.map(store -> new SlowestStore(Schema.MYSQL_COMMAND_TIMEOUT.path(), store.commandTimeout()))
                .filter(second -> second.commandTimeout().compareTo(first.commandTimeout()) > 0)
                .orElse(first);
    }

    /** Whether a command can still be killed before its lease expires after one renewal has timed out. */
    boolean fits(Duration ttl, Duration heartbeat, Duration killGrace) {
        return heartbeat.plus(commandTimeout).plus(killGrace).compareTo(ttl) < 0;
    }
}
