package io.github.indexercoordinator.config;

import java.time.Duration;
import java.util.List;

/**
 * How Redis is reached.
 *
 * @param uris of the form {@code redis[s]://host:port/db}; user and password may stand in them and then win
 * @param sentinel what is known of the sentinels, if the addresses are theirs
 * @param commandTimeout how long one command may take before it counts as unanswered
 * @param required whether no run starts without a lease in this store
 */
public record RedisSettings(
        Topology topology,
        List<String> uris,
        String username,
        Secret password,
        TlsSettings tls,
        Sentinel sentinel,
        Duration commandTimeout,
        boolean required,
        boolean waitAfterStart) {
    /** Settings with {@code waitAfterStart} off. */
    public RedisSettings(
            Topology topology,
            List<String> uris,
            String username,
            Secret password,
            TlsSettings tls,
            Sentinel sentinel,
            Duration commandTimeout,
            boolean required) {
        this(topology, uris, username, password, tls, sentinel, commandTimeout, required, false);
    }

    /** What stands behind the addresses. */
    public enum Topology {
        STANDALONE,
        SENTINEL,
        CLUSTER,
        REDLOCK,
        NONE
    }

    /**
     * How sentinels are asked for the primary.
     *
     * @param master the name of its group
     */
    public record Sentinel(String master, String username, Secret password, TlsSettings tls) {}

    /** The addresses without user and password, for messages. */
    public String addresses() {
        return StoreUri.withoutCredentials(uris);
    }

    @Override
    public String toString() {
        return "RedisSettings[" + topology + " " + addresses() + "]";
    }
}
