package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.function.Function;

/** A question to Redis, or to a node where there is no Redis or it is silent. Used on the command's event loop. */
final class RedisOrNode {
    static final String NO_REDIS = "Redis is not configured";

    private RedisOrNode() {}

    static String unavailable(Throwable cause) {
        return "Redis is unavailable: " + cause.getMessage();
    }

    /** @param node asks the node; is told why Redis was not enough */
    static <T> Future<T> ask(
            Vertx vertx,
            Configuration configuration,
            BootClock clock,
            Function<Servers, Future<T>> redis,
            Function<String, Future<T>> node) {
        if (configuration.redis().topology() == Topology.NONE) {
            return node.apply(NO_REDIS);
        }
        Servers servers = Servers.ofCommand(vertx, configuration, clock);
        return servers.redisUp()
                .compose(up -> redis.apply(servers))
                .eventually(servers::close)
                .recover(silent -> node.apply(unavailable(silent)));
    }
}
