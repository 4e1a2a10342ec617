package io.github.indexercoordinator.store.link;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects restarts of a Redis server, which may have lost leases that are still in use. Every new connection inspects
 * the server before it is used, and no connection outlives a restart. Thread-safe.
 */
public final class ServerRun {
    private static final RedisScript DATA_AGE = RedisScript.ofResource("/lua/data-age.lua");

    private final boolean waitAfterStart;
    private final String markerKey;
    private final Promise<String> outdated = Promise.promise();
    private String id = "";
    private Optional<Long> marker = Optional.empty();

    /** When data may last have been lost, by {@link System#nanoTime}. */
    private Optional<Long> lossAt = Optional.empty();

    /** When data may have been lost in a server start before the first connection, by {@link System#nanoTime}. */
    private Optional<Long> startedAt = Optional.empty();

    private boolean countsEarlierStart;

    /**
     * The data of a server that syncs every write to disk.
     *
     * @param marker stays the same for as long as the data is kept
     */
    private record DurableData(long marker, Duration age) {}

    /**
     * Creates a detector, which has no information until the first connection.
     *
     * @param waitAfterStart whether a server start before the first connection counts as a restart
     * @param markerKey the key of a marker that shows whether data has survived a restart; written only on a server
     *     with {@code appendfsync always}
     */
    public ServerRun(boolean waitAfterStart, String markerKey) {
        this.waitAfterStart = waitAfterStart;
        countsEarlierStart = waitAfterStart;
        this.markerKey = markerKey;
    }

    /**
     * Makes a server start before the first connection count as a restart, as {@code waitAfterStart} does. In contrast
     * to that setting, this leaves a server usable if it forbids INFO.
     */
    public synchronized void countEarlierStart() {
        countsEarlierStart = true;
    }

    /** The server's run id, which changes at each start; empty if it is unknown. */
    public synchronized String id() {
        return id;
    }

    /** The time since a restart that may have lost data; empty if none is known. */
    public synchronized Optional<Duration> sinceDataLoss() {
        return lossAt.or(() -> startedAt.filter(start -> countsEarlierStart))
                .map(nanos -> Duration.ofNanos(System.nanoTime() - nanos));
    }

    /** Completes with a {@link RedisVersion#fault} when the first connection finds one, and otherwise never. */
    public Future<String> outdated() {
        return outdated.future();
    }

    Future<Void> inspect(RedisSession session) {
        RedisVersion.fault(session.version()).ifPresent(outdated::tryComplete);
        return session.send(Request.cmd(Command.INFO))
                .map(String::valueOf)
                .compose(info -> durableData(session, info).<Void>map(data -> {
                    observe(info, data);
                    return null;
                }))
                .recover(cause ->
                        !waitAfterStart && forbidden(cause) ? Future.succeededFuture() : Future.failedFuture(cause));
    }

    /** Locks work without INFO, which an ACL or a managed service may block. */
    private static boolean forbidden(Throwable cause) {
        return Set.of("NOPERM", "ERR").contains(RedisErrors.of(cause).code());
    }

    private synchronized void observe(String info, Optional<DurableData> data) {
        String newId = field(info, "run_id").orElse("");
        Optional<Long> newMarker = data.map(DurableData::marker);
        boolean keptData = newMarker.isPresent() && newMarker.equals(marker);
        if (id.isEmpty()) {
            startedAt = timeOf(data.map(DurableData::age).orElseGet(() -> uptime(info)));
        } else if (!id.equals(newId) && !keptData && (waitAfterStart || !promoted(info))) {
            lossAt = timeOf(uptime(info));
        }
        id = newId;
        marker = newMarker;
    }

    private static Optional<Long> timeOf(Duration age) {
        return Optional.of(System.nanoTime() - age.toNanos());
    }

    /**
     * Whether the server is a promoted replica, so that its different run id means a failover and not a restart. Redis
     * 7 also sets {@code second_repl_offset} when it loads a snapshot, but has then received no replication data.
     */
    private static boolean promoted(String info) {
        return number(info, "second_repl_offset") > 0
                && !field(info, "total_net_repl_input_bytes").equals(Optional.of("0"));
    }

    /**
     * A lower bound of the uptime. Redis subtracts two times in whole seconds, which can overstate the uptime by almost
     * a second.
     */
    private static Duration uptime(String info) {
        long millisIntoSecond = number(info, "server_time_usec") / 1000 % 1000;
        return Duration.ofMillis(Math.max(0, (number(info, "uptime_in_seconds") - 1) * 1000 + millisIntoSecond));
    }

    /**
     * Reads the marker of a server that syncs every write to disk. Empty for any other server, because a snapshot or a
     * log that is synced once a second can lack the newest lease.
     */
    private Future<Optional<DurableData>> durableData(RedisSession session, String info) {
        if (number(info, "aof_enabled") != 1) {
            return Future.succeededFuture(Optional.empty());
        }
        return session.send(Request.cmd(Command.CONFIG).arg("GET").arg("*appendfsync*"))
                .compose(settings -> syncsEveryWrite(settings)
                        ? session.run(DATA_AGE, 1, markerKey, uptime(info).toMillis())
                        : Future.succeededFuture())
                .map(reply -> Optional.ofNullable(reply).map(times -> {
                    long since = times.get(0).toLong();
                    return new DurableData(
                            since, Duration.ofMillis(Math.max(0, times.get(1).toLong() - since)));
                }))
                .otherwise(Optional.empty());
    }

    private static boolean syncsEveryWrite(@Nullable Response settings) {
        return settings != null
                && String.valueOf(settings.get("appendfsync")).equals("always")
                && String.valueOf(settings.get("no-appendfsync-on-rewrite")).equals("no");
    }

    private static long number(String info, String name) {
        return field(info, name).map(Long::parseLong).orElse(0L);
    }

    private static Optional<String> field(String info, String name) {
        return info.lines()
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1))
                .findFirst();
    }
}
