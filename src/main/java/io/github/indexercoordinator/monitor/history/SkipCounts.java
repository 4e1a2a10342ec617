package io.github.indexercoordinator.monitor.history;

import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * How often jobs were skipped within one hour. Immutable.
 *
 * @param hour the start of the hour (UTC)
 * @param totals all skips, by job and reason
 * @param details the skips whose node is known
 * @param withoutJob further skips whose job was not recorded, because the hour had reached its limit of counters
 */
public record SkipCounts(Instant hour, Map<Cause, Long> totals, Map<Detail, Long> details, long withoutJob) {
    /** The maximum number of details stored per hour. {@code publish.lua} has the same limit. */
    public static final int MAX_DETAILS = 1_000;

    /** Counters expire a week after their last change, which is at the end of their hour. */
    private static final Duration KEPT = Duration.ofDays(7).plusHours(1);

    private static final int HOURS_AT_ONCE = 6;

    public SkipCounts {
        totals = Map.copyOf(totals);
        details = Map.copyOf(details);
    }

    /** A job, and a reason for skipping it. */
    public record Cause(String job, String reason) {}

    /**
     * A job and skip reason, with the node that skipped the job.
     *
     * @param holder the node that held the lock; empty if it was free, revoked or held by an external client
     */
    public record Detail(Cause cause, String node, Optional<String> holder) {}

    /**
     * Passes each hour of a period to a reader, newest first. Only a few hours are in memory at a time. Fails if an
     * hour cannot be read.
     *
     * @param maxDetails the maximum number of details to read per hour
     * @param reader called on the caller's context
     */
    public static Future<?> read(
            History history, Instant since, Instant until, int maxDetails, Consumer<SkipCounts> reader) {
        Instant first = since.truncatedTo(ChronoUnit.HOURS);
        List<Instant> hours = new ArrayList<>();
        Instant hour = until.truncatedTo(ChronoUnit.HOURS);
        while (!hour.isBefore(first) && !hour.isBefore(until.minus(KEPT))) {
            hours.add(hour);
            hour = hour.minus(1, ChronoUnit.HOURS);
        }
        Future<?> done = Future.succeededFuture();
        for (int from = 0; from < hours.size(); from += HOURS_AT_ONCE) {
            List<Instant> piece = hours.subList(from, Math.min(hours.size(), from + HOURS_AT_ONCE));
            done = done.compose(previous -> readTogether(history, piece, maxDetails, reader));
        }
        return done;
    }

    private static Future<?> readTogether(
            History history, List<Instant> hours, int maxDetails, Consumer<SkipCounts> reader) {
        List<Future<SkipCounts>> reads =
                hours.stream().map(hour -> history.skipCounts(hour, maxDetails)).toList();
        return Future.all(reads).map(all -> {
            reads.forEach(read -> reader.accept(read.result()));
            return null;
        });
    }

    /**
     * Combines the counts of two Redlock servers. Every server counts every skip, so the larger count is the more
     * complete.
     */
    SkipCounts merge(SkipCounts other) {
        Map<Detail, Long> bestDetails = new HashMap<>(details);
        other.details.forEach((detail, count) -> bestDetails.merge(detail, count, Math::max));
        Map<Cause, Long> bestTotals = new HashMap<>();
        bestDetails.forEach((detail, count) -> bestTotals.merge(detail.cause(), count, Long::sum));
        totals.forEach((cause, count) -> bestTotals.merge(cause, count, Math::max));
        other.totals.forEach((cause, count) -> bestTotals.merge(cause, count, Math::max));
        return new SkipCounts(hour, bestTotals, bestDetails, Math.max(withoutJob, other.withoutJob));
    }
}
