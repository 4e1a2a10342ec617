package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.store.StoreAddresses;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisScript;
import io.github.indexercoordinator.store.link.RedisSubscription;
import io.github.indexercoordinator.store.redis.RedisKeys;
import io.github.indexercoordinator.store.redis.RedisLockStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Tests the Redis features that a node needs, because a managed service can lack commands that its ACL allows. */
final class RedisTrial {
    private static final RedisScript MISSING = RedisScript.ofResource("/lua/missing.lua");
    private static final String REMEDY =
            "use a server that has and allows all commands listed in docs/reference/redis.md";

    private RedisTrial() {}

    /** Reports the commands that the server lacks. If it has them all, reports a failed test write. Never fails. */
    static Future<Optional<Finding>> commands(RedisLink redis, Configuration configuration, RedisKeys keys) {
        Request request = Request.cmd(Command.EVAL).arg(MISSING.text()).arg(0);
        RedisRights.commands(configuration, RedisConnections.eventNames(configuration))
                .map(example -> example.split(" ", 2)[0])
                .distinct()
                .forEach(request::arg);
        return redis.send(request)
                .compose(missing -> missing == null || missing.size() == 0
                        ? RedisLockStore.writeCheck(keys)
                                .routine()
                                .apply(redis::run)
                                .map(Optional.<Finding>empty())
                        : Future.succeededFuture(Optional.of(lacks(redis, missing))))
                .otherwise(cause -> Optional.of(StoreChecks.connectionFailure(
                        RedisLockStore.NAME,
                        cause,
                        redis.hostAndPort() + " rejects lock operations: " + cause.getMessage())));
    }

    private static Finding lacks(RedisLink redis, Response commands) {
        String names = commands.stream().map(Response::toString).collect(Collectors.joining(", "));
        return Finding.problem(RedisLockStore.NAME, redis.hostAndPort() + " does not support " + names, REMEDY);
    }

    /**
     * Subscribes to the events as a node does, which a proxy can refuse although the server supports it. Never fails.
     */
    static Future<Optional<Finding>> subscription(Context context, Configuration configuration) {
        Confirmation confirmation = new Confirmation(new CompletableFuture<>());
        RedisSubscription subscription = new RedisSubscription(
                context.owner(),
                new StoreAddresses(configuration).anyRedis("cli"),
                new SecureRandom(),
                List.of(new RedisSubscription.Channel(
                        RedisConnections.eventNames(configuration).channelPattern(), true, 0, confirmation)));
        return Future.fromCompletionStage(confirmation.refusal(), context).eventually(subscription::close);
    }

    private record Confirmation(CompletableFuture<Optional<Finding>> refusal) implements RedisSubscription.Listener {
        @Override
        public void confirmed() {
            refusal.complete(Optional.empty());
        }

        /** An unreachable server is reported elsewhere. */
        @Override
        public void lost(LinkFailure cause) {
            refusal.complete(
                    cause.kind() == LinkFailure.Kind.NOT_SENT
                            ? Optional.empty()
                            : Optional.of(Finding.problem(
                                    RedisLockStore.NAME,
                                    "PSUBSCRIBE failed, so nodes cannot receive triggers: " + cause.getMessage(),
                                    REMEDY)));
        }

        @Override
        public void message(String channel, Buffer payload) {}

        @Override
        public void oversized(String channel, int bytes) {}
    }
}
