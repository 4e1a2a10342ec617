package io.github.indexercoordinator.monitor.fleet.members;

import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.store.link.RedisLink;
import io.vertx.core.Future;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The membership protocol of version 0.1: a Redis hash of timestamps, and the names of the nodes' connections. Current
 * nodes take part in it so that both versions see each other during an upgrade.
 */
record LegacyRegistry(FleetSources sources) {
    /** Version 0.1 nodes write their timestamp once a minute. */
    private static final Duration GONE_AFTER = Duration.ofMinutes(3);

    private static final Pattern CONNECTION = Pattern.compile("(?:^| )addr=(?<host>\\S*?)(?::\\d+)? .*?"
            + "\\bname=indexer-coordinator/(?<version>0\\.1\\.[^/ ]+)/(?<node>[^/ ]+)/(?<hash>[^/ ]+)/(?<names>[^/ ]+)"
            + "/looks(?:/(?<database>[0-9a-f]+))?(?: |$)");

    /** Writes a node's timestamp and names its connection. Never fails. */
    Future<?> register(String node, String connectionName, Instant now) {
        return Future.join(
                everywhere(() -> Request.cmd(Command.HSET).arg(key()).arg(node).arg(now.toEpochMilli())),
                // Unlike CLIENT SETNAME, HELLO needs no extra permission.
                everywhere(
                        () -> Request.cmd(Command.HELLO).arg("3").arg("SETNAME").arg(connectionName)));
    }

    /** Removes a node's timestamp. Never fails. */
    Future<?> remove(String node) {
        return everywhere(() -> Request.cmd(Command.HDEL).arg(key()).arg(node));
    }

    private Future<?> everywhere(Supplier<Request> request) {
        return Future.join(sources.redis().values().stream()
                        .map(link -> link.sendOptional(request.get()))
                        .toList())
                .otherwiseEmpty();
    }

    /** When each node last registered. Fails if Redis is configured but down. */
    Future<Map<String, Instant>> timestamps() {
        if (sources.redis().isEmpty()) {
            return Future.succeededFuture(Map.of());
        }
        return send(Request.cmd(Command.HGETALL).arg(key())).map(hash -> {
            Map<String, Instant> times = new HashMap<>();
            if (hash != null) {
                for (String node : hash.getKeys()) {
                    String millis = hash.get(node).toString();
                    if (millis.matches("\\d{1,15}")) {
                        times.put(node, Instant.ofEpochMilli(Long.parseLong(millis)));
                    }
                }
            }
            return times;
        });
    }

    /**
     * Finds the version 0.1 nodes. If CLIENT LIST is unavailable, liveness depends only on the timestamps. Never fails.
     *
     * @param names identifies this fleet in the name of a connection
     */
    Future<List<Membership.Sighting>> nodes(Map<String, Instant> timestamps, String names, Instant now) {
        return send(Request.cmd(Command.CLIENT).arg("LIST")).transform(list -> {
            List<Membership.Sighting> nodes = new ArrayList<>();
            Map<String, Instant> unconnected = new HashMap<>(timestamps);
            for (String line : String.valueOf(list.result()).lines().toList()) {
                Matcher name = CONNECTION.matcher(line);
                if (name.find() && name.group("names").equals(names)) {
                    Member node = connected(name, timestamps.getOrDefault(name.group("node"), now));
                    nodes.add(new Membership.Sighting(node, isRecent(node.seenAt(), now)));
                    unconnected.remove(node.name());
                }
            }
            unconnected.forEach((name, seenAt) -> nodes.add(new Membership.Sighting(
                    new Member(name, "0.1", "", "", "", seenAt, Optional.empty()),
                    list.failed() && isRecent(seenAt, now))));
            return Future.succeededFuture(nodes);
        });
    }

    private static Member connected(Matcher name, Instant seenAt) {
        return new Member(
                name.group("node"),
                name.group("version"),
                name.group("host"),
                name.group("hash"),
                Objects.requireNonNullElse(name.group("database"), ""),
                seenAt,
                Optional.empty());
    }

    private static boolean isRecent(Instant seenAt, Instant now) {
        return seenAt.plus(GONE_AFTER).isAfter(now);
    }

    private Future<@Nullable Response> send(Request request) {
        Optional<RedisLink> redis = sources.anyRedis();
        return redis.isPresent() ? redis.get().sendOptional(request) : Future.failedFuture("Redis is down");
    }

    private String key() {
        return sources.names().nodes();
    }
}
