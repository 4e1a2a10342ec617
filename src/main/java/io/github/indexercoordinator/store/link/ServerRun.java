package io.github.indexercoordinator.store.link;

import static java.util.Objects.requireNonNull;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects restarts and promotions of a Redis server, which may have lost leases that are still in use. Every new
 * connection inspects the server before it is used, and no connection outlives a restart. Redis does not report when it
 * was promoted, so the first process that notices a promotion stores that time in a marker key. Thread-safe.
 */
public final class ServerRun {
    private static final RedisScript DATA_AGE = RedisScript.ofResource("/lua/data-age.lua");
    private static final String NONE = "-";

    private final Policy policy;
    private final String markerKey;
    private final Promise<String> outdated = Promise.promise();
    private @Nullable Inspection latest;

    /** When data may last have been lost in a restart or promotion, by {@link System#nanoTime}. */
    private Optional<Long> lossAt = Optional.empty();

    /** The same, but only for a restart between two of this process's connections. */
    private Optional<Long> observedRestartAt = Optional.empty();

    private boolean countsEveryLoss;

    /** Which events {@link #sinceDataLoss} reports. */
    public enum Policy {
        /** Only restarts after this process's first connection. */
        OBSERVED_RESTARTS,
        /** Every start and promotion, unless the server forbids INFO. */
        EVERY_LOSS,
        /** Every start and promotion. A server that forbids INFO is not used. */
        EVERY_LOSS_OR_FAIL
    }

    /**
     * The marker's times, in milliseconds of the server's clock.
     *
     * @param lost the last restart or promotion that may have lost data
     */
    private record Marker(long now, long created, long lost) {
        static Marker of(@Nullable Response reply) {
            Response times = requireNonNull(reply);
            return new Marker(
                    times.get(0).toLong(), times.get(1).toLong(), times.get(2).toLong());
        }

        Duration sinceLoss() {
            return Duration.ofMillis(now - lost);
        }

        Duration dataAge() {
            return Duration.ofMillis(now - Math.max(created, lost));
        }
    }

    private record Inspection(RedisInfo info, Marker marker, long atNanos) {
        boolean isSameServerAs(Inspection earlier) {
            return info.runId().equals(earlier.info.runId());
        }

        boolean wasPromotedSince(Inspection earlier) {
            return info.promotion().isPresent() && !info.promotion().equals(earlier.info.promotion());
        }

        /** Whether this server ran beside the earlier one and has not received its data, as after a change in DNS. */
        boolean isUnrelatedTo(Inspection earlier) {
            return info.uptime().toNanos() > atNanos - earlier.atNanos && marker.created() != earlier.marker.created();
        }

        Optional<Long> lossAt() {
            return Optional.of(atNanos - marker.sinceLoss().toNanos());
        }
    }

    /** Creates a detector, which has no information until the first connection. */
    public ServerRun(Policy policy, String markerKey) {
        this.policy = policy;
        countsEveryLoss = policy != Policy.OBSERVED_RESTARTS;
        this.markerKey = markerKey;
    }

    /** Switches from {@link Policy#OBSERVED_RESTARTS} to {@link Policy#EVERY_LOSS}. */
    public synchronized void countEarlierStart() {
        countsEveryLoss = true;
    }

    /** The server's run id, which changes at each start; empty if it is unknown. */
    public synchronized String id() {
        return latest == null ? "" : latest.info().runId();
    }

    /** The time since a restart or promotion that may have lost data; empty if none is known. */
    public synchronized Optional<Duration> sinceDataLoss() {
        return since(countsEveryLoss ? lossAt : observedRestartAt);
    }

    /** Asks for a lower bound of the time since the last restart, promotion or flush, whatever the policy. */
    public Future<Duration> dataAge(RedisLink.Scripts server) {
        return server.run(DATA_AGE, List.of(markerKey), List.of())
                .map(reply -> limitToLastLoss(Marker.of(reply).dataAge()));
    }

    /** The marker lacks a loss if the server has refused to store it. */
    private synchronized Duration limitToLastLoss(Duration age) {
        return Collections.min(List.of(age, since(lossAt).orElse(age)));
    }

    private static Optional<Duration> since(Optional<Long> nanoTime) {
        return nanoTime.map(nanos -> Duration.ofNanos(System.nanoTime() - nanos));
    }

    /** Completes with a {@link RedisVersion#fault} when the first connection finds one, and otherwise never. */
    public Future<String> outdated() {
        return outdated.future();
    }

    Future<Void> inspect(RedisSession session) {
        RedisVersion.fault(session.version()).ifPresent(outdated::tryComplete);
        return RedisInfo.read(session)
                .compose(info -> updateMarker(session, info).<Void>map(marker -> {
                    observe(new Inspection(info, marker, System.nanoTime()));
                    return null;
                }))
                .recover(cause -> policy != Policy.EVERY_LOSS_OR_FAIL && forbidden(cause)
                        ? Future.succeededFuture()
                        : Future.failedFuture(cause));
    }

    /** Locks work without INFO, which an ACL or a managed service may block. */
    private static boolean forbidden(Throwable cause) {
        return Set.of("NOPERM", "ERR").contains(RedisErrors.of(cause).code());
    }

    private synchronized void observe(Inspection next) {
        Inspection earlier = latest;
        latest = next;
        if (earlier == null || next.wasPromotedSince(earlier)) {
            lossAt = next.lossAt();
        } else if (!next.isSameServerAs(earlier)) {
            observeNewServer(next, earlier);
        }
    }

    private void observeNewServer(Inspection next, Inspection earlier) {
        if (next.isUnrelatedTo(earlier)) {
            lossAt = Optional.of(next.atNanos());
        } else if (next.marker().lost() != earlier.marker().lost()) {
            lossAt = next.lossAt();
        } else {
            return; // The server has loaded every write from its disk.
        }
        if (next.info().promotion().isEmpty()) {
            observedRestartAt = next.lossAt();
        }
    }

    /** If the marker cannot be read, the result is what the script would have stored in a new one. */
    private Future<Marker> updateMarker(RedisSession session, RedisInfo info) {
        long primaryForMillis = info.promotion().isPresent() ? 0 : info.uptime().toMillis();
        long now = System.currentTimeMillis();
        return syncsEveryWrite(session, info)
                .compose(synced -> session.run(
                        DATA_AGE,
                        1,
                        markerKey,
                        info.runId().isEmpty() ? NONE : info.runId(),
                        info.promotion().orElse(NONE),
                        synced ? 1 : 0,
                        primaryForMillis))
                .map(Marker::of)
                .otherwise(new Marker(now, now, now - primaryForMillis));
    }

    /** A snapshot, or a log that is synced once a second, can lack the newest lease. */
    private static Future<Boolean> syncsEveryWrite(RedisSession session, RedisInfo info) {
        if (!info.hasAppendOnlyFile()) {
            return Future.succeededFuture(false);
        }
        return session.send(Request.cmd(Command.CONFIG).arg("GET").arg("*appendfsync*"))
                .map(settings -> settings != null
                        && String.valueOf(settings.get("appendfsync")).equals("always")
                        && String.valueOf(settings.get("no-appendfsync-on-rewrite"))
                                .equals("no"))
                .otherwise(false);
    }
}
