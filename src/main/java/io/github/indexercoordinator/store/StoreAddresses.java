package io.github.indexercoordinator.store;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.MysqlSettings;
import io.github.indexercoordinator.config.RedisSettings;
import io.github.indexercoordinator.config.RedisSettings.Sentinel;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.config.host.Version;
import io.github.indexercoordinator.store.link.AnyRedis;
import io.github.indexercoordinator.store.link.ClusterSlot;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisServer;
import io.github.indexercoordinator.store.link.SentinelGroup;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The addresses and credentials of the configured Redis and MySQL servers. A {@code role} names the purpose of a
 * connection, and becomes part of its client name.
 */
public record StoreAddresses(Configuration configuration) {
    /**
     * Captures the database number at the end of an address, as in {@code redis://host/5} and
     * {@code unix:///run/redis.sock?db=5}.
     */
    private static final Pattern REDIS_DATABASE = Pattern.compile("(?:rediss?://[^/]+/|unix://.*\\?db=)([0-9]+)");

    /**
     * The Redis database number. If Redlock servers use different numbers, this is the lowest, so that the order of the
     * servers does not matter.
     */
    public int redisDatabase() {
        return configuration.redis().uris().stream()
                .map(REDIS_DATABASE::matcher)
                .mapToInt(uri -> uri.matches() ? Integer.parseInt(uri.group(1)) : 0)
                .min()
                .orElse(0);
    }

    /** Whether a lock needs a majority of several independent Redis servers. */
    boolean redlock() {
        return configuration.redis().topology() == Topology.REDLOCK;
    }

    /** The configured Redis, or with Redlock any of the servers. Redis must be configured. */
    public RedisServer anyRedis(String role) {
        return redlock()
                ? new AnyRedis("any of the Redis servers", redis(role))
                : everyRedis(role).get(0);
    }

    /** One entry per Redlock server, or else at most one. A Sentinel group or a cluster counts as one server. */
    public List<RedisServer> everyRedis(String role) {
        List<RedisAddress> servers = redis(role);
        return switch (configuration.redis().topology()) {
            case NONE -> List.of();
            case STANDALONE, REDLOCK -> List.copyOf(servers);
            case CLUSTER -> List.of(new ClusterSlot(servers, configuration.lockKey("")));
            case SENTINEL ->
                List.of(new SentinelGroup(
                        sentinels(role), configuration.redis().sentinel().master(), servers.get(0)));
        };
    }

    private List<RedisAddress> redis(String role) {
        RedisSettings settings = configuration.redis();
        return settings.uris().stream()
                .map(uri -> new RedisAddress(
                        uri,
                        settings.username(),
                        settings.password()::readAgain,
                        settings.tls(),
                        settings.commandTimeout(),
                        clientName(role)))
                .toList();
    }

    private List<RedisAddress> sentinels(String role) {
        RedisSettings settings = configuration.redis();
        Sentinel login = settings.sentinel();
        return settings.uris().stream()
                .map(uri -> new RedisAddress(
                        uri.replaceFirst("/[0-9]*$", ""), // a sentinel has no databases
                        login.username(),
                        login.password()::readAgain,
                        login.tls(),
                        settings.commandTimeout(),
                        clientName(role)))
                .toList();
    }

    public MysqlAddress mysql(MysqlSettings settings, String role) {
        return new MysqlAddress(
                settings.uri(),
                settings.password()::readAgain,
                settings.tls(),
                settings.commandTimeout(),
                shortestTtl(),
                clientName(role));
    }

    private Duration shortestTtl() {
        return Stream.concat(
                        Stream.of(configuration.lock().ttl()),
                        configuration.indexers().values().stream().map(IndexerSettings::ttl))
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** The name under which a server lists a connection. */
    private String clientName(String role) {
        return String.join("/", "indexer-coordinator", Version.current(), configuration.node(), role);
    }
}
