package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.config.Warning;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.RedisLink;
import io.vertx.core.Future;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;

/**
 * Advice for the operator of a Redis server that has no append-only file, a feature that many managed services lack.
 */
record PersistenceAdvice(ConfigCommand config, OtherStores others) {
    private static final String REDIS = "redis";

    /** Managed services remove or deny {@code CONFIG}. The documented ACL denies it too. */
    enum ConfigCommand {
        ALLOWED,
        DENIED,
        REMOVED
    }

    /** The other stores that also hold the locks. */
    enum OtherStores {
        NONE,
        MYSQL_BEHIND_REQUIRED_REDIS,
        MYSQL,
        REDLOCK
    }

    /**
     * Collects the facts for the advice. Tries {@code CONFIG} only if the advice depends on it, because Redis logs each
     * denial. Never fails.
     */
    static Future<PersistenceAdvice> read(RedisLink redis, RedisFacts facts, Configuration configuration) {
        OtherStores others = otherStores(configuration);
        if (!facts.is("aof_enabled", "0") || others == OtherStores.MYSQL) {
            return Future.succeededFuture(new PersistenceAdvice(ConfigCommand.DENIED, others));
        }
        return redis.send(Request.cmd(Command.CONFIG).arg("GET").arg("appendonly"))
                // Some services accept the command, but hide the settings that they manage.
                .map(setting -> setting == null || setting.size() == 0 ? ConfigCommand.REMOVED : ConfigCommand.ALLOWED)
                .otherwise(PersistenceAdvice::refusal)
                .map(config -> new PersistenceAdvice(config, others));
    }

    private static ConfigCommand refusal(Throwable cause) {
        boolean unknown = cause instanceof LinkFailure failure && failure.code().equals("ERR");
        return unknown ? ConfigCommand.REMOVED : ConfigCommand.DENIED;
    }

    private static OtherStores otherStores(Configuration configuration) {
        if (configuration.redis().topology() == Topology.REDLOCK) {
            return OtherStores.REDLOCK;
        }
        return configuration
                .mysql()
                .map(mysql -> mysql.required() || !configuration.redis().required()
                        ? OtherStores.MYSQL
                        : OtherStores.MYSQL_BEHIND_REQUIRED_REDIS)
                .orElse(OtherStores.NONE);
    }

    Finding withoutAppendOnlyFile() {
        if (others == OtherStores.MYSQL) {
            return Finding.ok(REDIS, "appendonly is off, but MySQL also holds every lock; a crash can lose history");
        }
        String onOwnServer =
                switch (config) {
                    case ALLOWED ->
                        "set appendonly yes on the running server (CONFIG SET appendonly yes, then CONFIG REWRITE),"
                                + " because a restart with only the file changed loses all data. ";
                    case DENIED ->
                        "on your own server, have its administrator set appendonly yes without a restart"
                                + " (see docs/reference/redis.md). ";
                    case REMOVED -> "this server does not offer CONFIG. ";
                };
        return Finding.warning(
                REDIS,
                "appendonly is off: a crash loses the locks and history written since the last snapshot",
                onOwnServer + onManagedService());
    }

    Finding withUnknownPersistence() {
        String unknown = "cannot check persistence, because INFO does not report it";
        if (others == OtherStores.MYSQL) {
            return Finding.ok(REDIS, unknown + "; MySQL also holds every lock");
        }
        return Finding.warning(REDIS, unknown, "check the server's settings. " + onManagedService());
    }

    private String onManagedService() {
        String enable = "On a managed service, enable persistence if it is offered";
        String replica = enable + ", or use a replica with automatic failover. To keep every lock, ";
        return switch (others) {
            case NONE -> replica + "configure MySQL" + Warning.STOP_NODES_FIRST;
            case MYSQL_BEHIND_REQUIRED_REDIS -> replica + "remove redis.required" + Warning.STOP_NODES_FIRST;
            case MYSQL, REDLOCK -> enable + "; without it, the other servers still hold the locks";
        };
    }
}
