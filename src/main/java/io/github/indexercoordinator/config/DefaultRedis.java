package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.RedisSettings.Topology;
import java.util.Optional;

/**
 * Warns about a configuration file without a Redis address. Many servers run Redis as a cache, so the default address
 * can seem to work although the nodes share no locks.
 */
public final class DefaultRedis {
    private DefaultRedis() {}

    /**
     * The warning for node startup, {@code config check} and {@code doctor}. Commands that cron runs must not print it.
     */
    public static Optional<String> warning(Configuration configuration) {
        if (configuration.redis().topology() == Topology.NONE
                || configuration.settings().files().isEmpty()
                || configuration.settings().isGiven(Schema.REDIS_URIS)) {
            return Optional.empty();
        }
        return Optional.of("redis.uris is not set, so the default "
                + Schema.REDIS_URIS.defaultValue().get(0)
                + " is used; all servers must share one Redis, or each can run every job."
                + " Set redis.uris, even if this address is right" + Warning.STOP_NODES_FIRST);
    }
}
