package io.github.indexercoordinator.magento.watch;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The failures of one Magento cron job since its last success. Magento deletes successes after an hour and failures
 * after three days, so its table alone does not show which failures were consecutive. Runs are identified by the time
 * at which they were due. Copies from different nodes can be merged in any order.
 *
 * @param settled the newest failure that a success has followed; further successes change nothing and need no write
 * @param errors the first error and the newest errors after {@code settled}, in ascending order
 * @param misses the first and the newest missed runs after {@code settled}, in ascending order
 * @param message the message of the newest error
 */
record CronStreak(Instant settled, List<Instant> errors, List<Instant> misses, String message) {
    static final CronStreak NONE = new CronStreak(Instant.EPOCH, List.of(), List.of(), "");

    /** How long a job is remembered after its last failure. Covers monthly jobs. */
    static final Duration REMEMBERED = Duration.ofDays(35);

    private static final int THRESHOLD = 3;
    /**
     * How long runs must be missed before that is reported. A slow job or a short outage makes a frequent job miss many
     * runs in a row.
     */
    private static final Duration MISSES_TOLERATED = Duration.ofHours(1);

    private static final Duration LISTED_AT_LEAST = Duration.ofDays(3);

    CronStreak {
        errors = firstAndNewest(errors, settled);
        misses = firstAndNewest(misses, settled);
        message = errors.isEmpty() ? "" : message;
    }

    private static List<Instant> firstAndNewest(List<Instant> times, Instant settled) {
        List<Instant> open =
                times.stream().filter(settled::isBefore).distinct().sorted().toList();
        return open.size() <= THRESHOLD
                ? open
                : concat(open.subList(0, 1), open.subList(open.size() - THRESHOLD + 1, open.size()));
    }

    private static List<Instant> concat(List<Instant> one, List<Instant> other) {
        return Stream.concat(one.stream(), other.stream()).toList();
    }

    private static Instant newest(List<Instant> times) {
        return times.stream().max(Instant::compareTo).orElse(Instant.EPOCH);
    }

    CronStreak merge(CronStreak other) {
        return new CronStreak(
                newest(List.of(settled, other.settled)),
                concat(errors, other.errors),
                concat(misses, other.misses),
                newest(other.errors).isBefore(newest(errors)) ? message : other.message);
    }

    /**
     * Adds a job's rows. {@code running} rows are ignored, because a killed process may have left them.
     *
     * @param completeSince successes before this time may have been deleted before any node saw them
     */
    CronStreak after(CronSchedule table, String job, Instant completeSince) {
        List<Instant> errorRows = times(table, job, "error");
        List<Instant> missedRows = times(table, job, "missed");
        List<Instant> failureRows = concat(errorRows, missedRows);
        Instant success = newest(times(table, job, "success"));
        Instant nowSettled = newest(Stream.of(List.of(settled), failureRows, errors, misses)
                .flatMap(List::stream)
                .filter(failure -> !failure.isAfter(success))
                .toList());
        if (newest(failureRows).isBefore(completeSince)) {
            return merge(new CronStreak(nowSettled, List.of(), List.of(), ""));
        }
        return merge(new CronStreak(
                newest(List.of(settled, nowSettled)),
                errorRows,
                missedRows,
                table.of(job, "error").map(CronSchedule.Rows::message).orElse("")));
    }

    private static List<Instant> times(CronSchedule table, String job, String status) {
        return table.of(job, status).map(CronSchedule.Rows::scheduled).orElse(List.of());
    }

    boolean isFailing() {
        return errors.size() >= THRESHOLD;
    }

    boolean keepsBeingMissed() {
        return misses.size() >= THRESHOLD
                && !misses.get(0).plus(MISSES_TOLERATED).isAfter(newest(misses));
    }

    Instant lastFailure() {
        return newest(concat(List.of(settled), concat(errors, misses)));
    }

    /** The first error or missed run since the last success. Requires at least one failure. */
    Instant firstFailure() {
        return Collections.min(concat(errors, misses));
    }

    /**
     * The time at which a job without further results is presumed disabled: two of its intervals after its last
     * failure, but at least 3 and at most 34 days. Requires two failures.
     */
    Instant expiry() {
        List<Instant> all = concat(errors, misses).stream().sorted().toList();
        Duration twoIntervals =
                Duration.between(all.get(all.size() - 2), lastFailure()).multipliedBy(2);
        Duration listed = Collections.max(List.of(LISTED_AT_LEAST, twoIntervals));
        return lastFailure().plus(Collections.min(List.of(listed, REMEMBERED.minusDays(1))));
    }

    JsonObject toJson() {
        return JsonObject.of(
                "settled", settled.getEpochSecond(),
                "errors", seconds(errors),
                "misses", seconds(misses),
                "message", message);
    }

    private static JsonArray seconds(List<Instant> times) {
        return new JsonArray(times.stream().map(Instant::getEpochSecond).toList());
    }

    /** Empty if the JSON is malformed. */
    static Optional<CronStreak> fromJson(JsonObject json) {
        if (CronActivity.isTime(json.getValue("settled"))
                && json.getValue("errors") instanceof JsonArray errors
                && json.getValue("misses") instanceof JsonArray misses
                && json.getValue("message") instanceof String message
                && Stream.concat(errors.stream(), misses.stream()).allMatch(CronActivity::isTime)) {
            return Optional.of(new CronStreak(
                    CronActivity.time(json.getValue("settled")),
                    errors.stream().map(CronActivity::time).toList(),
                    misses.stream().map(CronActivity::time).toList(),
                    message));
        }
        return Optional.empty();
    }
}
