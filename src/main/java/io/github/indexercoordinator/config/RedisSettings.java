package io.github.indexercoordinator.config;

import java.time.Duration;
import java.util.List;

/**
 * The settings of the Redis lock store.
 *
 * @param topology the kind of servers
 * @param uris of the form {@code redis[s]://host:port/db}; a login in a URI overrides {@code username} and {@code
 *     password}. Empty only with {@link Topology#NONE}.
 * @param username the ACL user; may be empty
 * @param password the user's password
 * @param tls the TLS settings
 * @param sentinel used only with {@link Topology#SENTINEL}
 * @param commandTimeout the timeout of one command
 * @param required whether a run needs a lease in this store to start
 * @param waitAfterStart whether a promotion, and a start before this process's first connection, also count as a
 *     restart, after which no locks are granted for one TTL; {@link Topology#REDLOCK} always behaves this way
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

    /** The kind of servers that the URIs name. */
    public enum Topology {
        /** One server. */
        STANDALONE,
        /** Sentinels, which name the current primary. */
        SENTINEL,
        /** Members of a Redis Cluster. */
        CLUSTER,
        /** Independent servers, of which a majority must grant a lock. */
        REDLOCK,
        /** Redis is not used. */
        NONE
    }

    /**
     * The login to the sentinels.
     *
     * @param master the name under which they monitor the primary
     * @param username the ACL user; may be empty
     * @param password the user's password
     * @param tls the TLS settings
     */
    public record Sentinel(String master, String username, Secret password, TlsSettings tls) {}

    /** {@return the URIs without user and password, for {@link Configuration#fleet}} */
    public String addresses() {
        return StoreUri.withoutCredentials(uris);
    }

    @Override
    public String toString() {
        return "RedisSettings[" + topology + " "
                + uris.stream().map(Redactor::withoutLogin).toList() + "]";
    }
}
