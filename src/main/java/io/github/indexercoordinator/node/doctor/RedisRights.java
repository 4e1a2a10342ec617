package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisScript;
import io.github.indexercoordinator.store.redis.EventNames;
import io.github.indexercoordinator.store.redis.RedisKeys;
import io.vertx.core.Future;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Asks Redis which of the required commands the connected user may not run, without running them. */
final class RedisRights {
    private static final RedisScript PERMISSION_CHECK = RedisScript.ofResource("/lua/may.lua");

    private RedisRights() {}

    /** Returns the refused commands, or an empty optional if the server cannot check permissions. */
    static Future<Optional<List<String>>> refused(RedisLink redis, Configuration configuration, EventNames events) {
        Request question =
                Request.cmd(Command.EVAL).arg(PERMISSION_CHECK.text()).arg(0);
        commands(configuration, events).forEach(question::arg);
        return redis.send(question)
                .map(answer -> Optional.ofNullable(answer)
                        .map(lines -> lines.stream().map(Object::toString).toList()));
    }

    /** An example of each command that a node needs. */
    static Stream<String> commands(Configuration configuration, EventNames events) {
        String key = configuration.lockKey("doctor");
        return Stream.of(
                        onLock(key),
                        onLedger(RedisKeys.ledgerOf(key)),
                        configuration.door().stream()
                                .map(door -> configuration.lockKey(LockKeys.chosen("doctor")))
                                .flatMap(chosen -> Stream.concat(onLock(chosen), onLedger(RedisKeys.ledgerOf(chosen)))),
                        onHistory(events.stream()),
                        onHistory(events.skips()),
                        configuration.door().stream().flatMap(door -> onHeld(events.locks() + ":held")),
                        Stream.of(
                                "EVALSHA 0 0",
                                "TIME",
                                "SUBSCRIBE " + configuration.namespace()
                                        + configuration.triggers().channel(),
                                "PSUBSCRIBE " + events.channelPattern(),
                                "PUBLISH " + configuration.namespace()
                                        + configuration.triggers().channel() + " x",
                                "PUBLISH " + events.channelPrefix() + ":released:doctor x"))
                .flatMap(lines -> lines);
    }

    private static Stream<String> onLock(String key) {
        return Stream.of("GET " + key, "PTTL " + key, "SET " + key + " x PX 1", "DEL " + key);
    }

    private static Stream<String> onLedger(String key) {
        return Stream.of("HGET " + key + " x", "HSET " + key + " x x", "EXPIRE " + key + " 1", "DEL " + key);
    }

    private static Stream<String> onHeld(String key) {
        return Stream.of(
                "ZADD " + key + " 1 x",
                "ZREM " + key + " x",
                "ZRANGE " + key + " 0 1",
                "ZREMRANGEBYSCORE " + key + " 0 1");
    }

    private static Stream<String> onHistory(String key) {
        return Stream.of(
                "XADD " + key + " * event x",
                "XTRIM " + key + " MAXLEN 1",
                "XREVRANGE " + key + " + -",
                "HINCRBY " + key + ":2026-11-30T16Z x 1",
                "HLEN " + key + ":2026-11-30T16Z",
                "HEXISTS " + key + ":2026-11-30T16Z x",
                "EXPIRE " + key + ":2026-11-30T16Z 1",
                "HGETALL " + key + ":2026-11-30T16Z",
                "HSET " + key + ":completeness x 1",
                "HDEL " + key + ":completeness x");
    }
}
