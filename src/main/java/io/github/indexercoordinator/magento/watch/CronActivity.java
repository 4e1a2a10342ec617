package io.github.indexercoordinator.magento.watch;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether Magento's cron starts any jobs. All times use the database's clock, and the epoch means never. Copies
 * from different nodes can be merged in any order.
 *
 * @param watchedSince the time since which the nodes have read {@code cron_schedule} without a long gap
 * @param readAt the time of the latest read
 * @param startedAt the latest start of any job
 * @param suspendedAt the latest time of a deployment or of maintenance mode
 * @param stalledAt when a node last found that no job starts
 */
record CronActivity(Instant watchedSince, Instant readAt, Instant startedAt, Instant suspendedAt, Instant stalledAt) {
    static final CronActivity NONE =
            new CronActivity(Instant.EPOCH, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH);

    static final Duration IDLE_LIMIT = Duration.ofMinutes(15);
    /** Magento needs a few calls of cron:run to schedule and start jobs again. */
    private static final Duration RESTART_GRACE = Duration.ofMinutes(5);
    /** Magento's default history_success_lifetime. */
    private static final Duration SUCCESS_LIFETIME = Duration.ofHours(1);

    private static final long LATEST_SECOND =
            Instant.parse("9999-01-01T00:00:00Z").getEpochSecond();

    CronActivity merge(CronActivity other) {
        CronActivity older = readAt.isBefore(other.readAt) ? this : other;
        CronActivity newer = readAt.isBefore(other.readAt) ? other : this;
        boolean hasGap = older.readAt.plus(SUCCESS_LIFETIME).isBefore(newer.watchedSince);
        return new CronActivity(
                hasGap ? newer.watchedSince : Collections.min(List.of(watchedSince, other.watchedSince)),
                newer.readAt,
                later(startedAt, other.startedAt),
                later(suspendedAt, other.suspendedAt),
                later(stalledAt, other.stalledAt));
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    CronActivity after(CronSchedule table, Instant suspended) {
        Instant now = table.at();
        Instant started = table.rows().stream()
                .flatMap(rows -> rows.started().stream())
                .reduce(Instant.EPOCH, CronActivity::later);
        CronActivity next = merge(new CronActivity(now, now, started, suspended, Instant.EPOCH));
        boolean stalled =
                !now.isBefore(next.idleSince().plus(IDLE_LIMIT)) && !now.isBefore(next.suspendedAt.plus(RESTART_GRACE));
        return stalled ? new CronActivity(next.watchedSince, next.readAt, next.startedAt, next.suspendedAt, now) : next;
    }

    /** Only the start of a job ends a stall. A deployment that begins later is no evidence that cron works. */
    boolean isStalled() {
        Instant idleLimitReached = startedAt.plus(IDLE_LIMIT);
        return !stalledAt.isBefore(idleLimitReached);
    }

    Instant idleSince() {
        return startedAt.equals(Instant.EPOCH) ? watchedSince : startedAt;
    }

    /** The time since which the nodes have seen every successful job. */
    Instant completeSince() {
        return watchedSince.minus(SUCCESS_LIFETIME);
    }

    JsonObject toJson() {
        return JsonObject.of(
                "watchedSince", watchedSince.getEpochSecond(),
                "readAt", readAt.getEpochSecond(),
                "startedAt", startedAt.getEpochSecond(),
                "suspendedAt", suspendedAt.getEpochSecond(),
                "stalledAt", stalledAt.getEpochSecond());
    }

    /** Empty if the JSON is malformed. */
    static Optional<CronActivity> fromJson(JsonObject json) {
        List<Instant> times = Stream.of("watchedSince", "readAt", "startedAt", "suspendedAt", "stalledAt")
                .filter(field -> isTime(json.getValue(field)))
                .map(field -> time(json.getValue(field)))
                .toList();
        return times.size() == 5
                ? Optional.of(new CronActivity(times.get(0), times.get(1), times.get(2), times.get(3), times.get(4)))
                : Optional.empty();
    }

    static boolean isTime(@Nullable Object value) {
        return value instanceof Number seconds && seconds.longValue() >= 0 && seconds.longValue() < LATEST_SECOND;
    }

    static Instant time(Object seconds) {
        return Instant.ofEpochSecond(((Number) seconds).longValue());
    }
}
