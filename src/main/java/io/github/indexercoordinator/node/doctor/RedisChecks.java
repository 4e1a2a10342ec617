package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.config.Warning;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.store.StoreAddresses;
import io.github.indexercoordinator.store.link.LinkAdvice;
import io.github.indexercoordinator.store.link.RedisVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the version, settings and permissions of a Redis server that responds. */
public final class RedisChecks {

    private static final String REDIS = "redis";

    private RedisChecks() {}

    /** The results of all checks, including those that passed. */
    static List<Finding> of(RedisFacts facts, PersistenceAdvice advice) {
        List<Finding> findings = new ArrayList<>();
        findings.add(Finding.ok(REDIS, facts.address() + " (" + facts.product() + ") is up and is a primary"));
        facts.of("redis_version")
                .flatMap(RedisVersion::fault)
                .ifPresent(fault -> findings.add(Finding.problem(REDIS, fault, RedisVersion.REMEDY)));
        findings.add(eviction(facts));
        findings.add(persistence(facts, advice));
        findings.add(permissions(facts));
        sharedDatabase(facts).ifPresent(findings::add);
        return findings;
    }

    /** The names that a script needs to share this fleet's locks, triggers and events. Empty without Redis. */
    public static List<Finding> names(Configuration configuration) {
        if (configuration.redis().topology() == Topology.NONE) {
            return List.of();
        }
        String keys = "Redis database " + new StoreAddresses(configuration).redisDatabase() + ", lock key "
                + configuration.lockKey("JOB");
        String channels = "trigger channel " + configuration.namespace()
                + configuration.triggers().channel() + ", event pattern "
                + RedisConnections.eventNames(configuration).channelPattern();
        return List.of(Finding.ok("configuration", keys), Finding.ok("configuration", channels));
    }

    private static Finding eviction(RedisFacts facts) {
        Optional<String> policy = facts.of("maxmemory_policy");
        if (policy.isEmpty() && hasInfo(facts)) {
            return Finding.warning(
                    REDIS,
                    "cannot check the eviction policy, because INFO does not report it",
                    "check that it is noeviction in the service's settings");
        }
        if (policy.isEmpty()) {
            return uncheckedWithoutInfo("the eviction policy");
        }
        if (policy.get().equals("noeviction") && facts.nearlyFull()) {
            return Finding.problem(
                    REDIS,
                    "more than 90% of maxmemory is in use; a full Redis rejects every lock",
                    "raise maxmemory (on a managed service, choose a larger instance),"
                            + " or use a separate server for the locks" + Warning.STOP_NODES_FIRST);
        }
        if (policy.get().equals("noeviction")) {
            return Finding.ok(REDIS, "keys are never evicted (maxmemory-policy noeviction)");
        }
        if (policy.get().startsWith("volatile-")) {
            return Finding.ok(REDIS, "an evicted lock stays held (maxmemory-policy " + policy.get() + ")");
        }
        String unlimited = facts.is("maxmemory", "0") ? " once maxmemory is set" : "";
        return Finding.warning(
                REDIS,
                "maxmemory-policy is " + policy.get() + ": a running job's lock can be evicted" + unlimited,
                "set maxmemory-policy noeviction (on a managed service, in its parameter group or settings),"
                        + " or use a separate server for the locks" + Warning.STOP_NODES_FIRST);
    }

    private static Finding persistence(RedisFacts facts, PersistenceAdvice advice) {
        if (facts.of("aof_enabled").isEmpty()) {
            return hasInfo(facts)
                    ? advice.withUnknownPersistence()
                    : uncheckedWithoutInfo("persistence or detect restarts");
        }
        if (facts.is("aof_last_write_status", "err") || facts.is("rdb_last_bgsave_status", "err")) {
            return Finding.problem(
                    REDIS,
                    "Redis could not write its data to disk",
                    "check its log and its disk; it may reject writes until this is fixed");
        }
        return facts.is("aof_enabled", "1")
                ? Finding.ok(REDIS, "data survives a restart (appendonly yes)")
                : advice.withoutAppendOnlyFile();
    }

    private static Finding permissions(RedisFacts facts) {
        if (facts.refused().isEmpty()) {
            return Finding.warning(
                    REDIS,
                    "cannot check the user's permissions (requires Redis 7 or later)",
                    "if an ACL is in use, compare it with docs/reference/redis.md");
        }
        List<String> refused = facts.refused().get();
        if (refused.isEmpty()) {
            return Finding.ok(REDIS, "the user has all required permissions");
        }
        return Finding.problem(REDIS, "the user may not " + String.join(", ", refused), LinkAdvice.GRANT);
    }

    private static Optional<Finding> sharedDatabase(RedisFacts facts) {
        String separate = "use a separate server for the locks, or at least a different database number in redis.uris"
                + Warning.STOP_NODES_FIRST;
        return switch (facts.magentoKeys()) {
            case NONE -> Optional.empty();
            case CACHE ->
                Optional.of(Finding.warning(
                        REDIS,
                        "this database also holds a Magento cache: cache:flush would delete the locks",
                        separate));
            case SESSIONS ->
                Optional.of(Finding.warning(
                        REDIS,
                        "this database also holds Magento's sessions: flushing them would delete the locks",
                        separate));
            case UNKNOWN ->
                Optional.of(Finding.warning(
                        REDIS,
                        "could not check whether Magento also uses this database: SCAN was refused, or there are too many keys",
                        "compare redis.uris with app/etc/env.php, or grant +scan"));
        };
    }

    /** Without INFO, at most the version is known. */
    private static boolean hasInfo(RedisFacts facts) {
        return facts.info().size() > 1;
    }

    private static Finding uncheckedWithoutInfo(String what) {
        return Finding.warning(
                REDIS,
                "without INFO, cannot check " + what,
                "grant +info; if a managed service does not allow that, check its settings");
    }
}
