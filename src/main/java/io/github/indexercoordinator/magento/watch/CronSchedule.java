package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.vertx.core.Future;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A snapshot of Magento's {@code cron_schedule} table.
 *
 * @param at the time of the read, by the database's clock
 */
record CronSchedule(Instant at, List<Rows> rows) {
    private static final int MAX_CODE_LENGTH = 100;
    private static final int MAX_MESSAGE_LENGTH = 200;

    /**
     * Reads only the newest rows, because a table whose cleanup is broken has millions. UNIX_TIMESTAMP of a TIMESTAMP
     * column does not depend on the session's time zone. A list of 70 timestamps covers more than an hour of any job,
     * and fits into MySQL's default group_concat_max_len. The outer join returns the database's time even if the table
     * is empty.
     */
    private static final String QUERY = """
            SELECT CAST(UNIX_TIMESTAMP() AS SIGNED), jobs.job_code, jobs.status, jobs.times, jobs.started,
              LEFT(newest.messages, 4000)
            FROM (SELECT 1) clock
            LEFT JOIN (
              SELECT job_code, status, MAX(schedule_id) AS id, CAST(MAX(executed) AS SIGNED) AS started,
                SUBSTRING_INDEX(GROUP_CONCAT(DISTINCT scheduled ORDER BY scheduled DESC), ',', 70) AS times
              FROM (
                SELECT schedule_id, job_code, status, UNIX_TIMESTAMP(scheduled_at) AS scheduled,
                  UNIX_TIMESTAMP(executed_at) AS executed
                FROM %1$s ORDER BY schedule_id DESC LIMIT 20000
              ) recent
              WHERE status IN ('success', 'error', 'missed', 'running') AND scheduled > 0
                AND GREATEST(scheduled, COALESCE(executed, 0)) < UNIX_TIMESTAMP() + 300
              GROUP BY job_code, status ORDER BY id DESC LIMIT 4000
            ) jobs ON TRUE
            LEFT JOIN %1$s newest ON newest.schedule_id = jobs.id AND jobs.status = 'error'""";

    /**
     * The newest rows of one job that have the same status.
     *
     * @param scheduled when they were due; not empty
     * @param started the latest start among them
     * @param message the masked first line of the newest error, or empty
     */
    record Rows(String job, String status, List<Instant> scheduled, Optional<Instant> started, String message) {}

    /** Reads the table. Each message is masked before it is shortened, so that no part of a secret remains. */
    static Future<CronSchedule> read(ShopDatabase shop, UnaryOperator<String> mask) {
        return shop.ask(QUERY.formatted(shop.table("cron_schedule"))).map(result -> of(result, mask));
    }

    private static CronSchedule of(RowSet<Row> result, UnaryOperator<String> mask) {
        List<Rows> rows = new ArrayList<>();
        for (Row row : result) {
            if (row.getValue(1) != null) {
                rows.add(new Rows(
                        safeCode(row.getString(1)),
                        row.getString(2),
                        Stream.of(row.getValue(3).toString().split(",", -1))
                                .map(seconds -> Instant.ofEpochSecond((long) Double.parseDouble(seconds)))
                                .toList(),
                        Optional.ofNullable(row.getLong(4)).map(Instant::ofEpochSecond),
                        firstLine(mask.apply(Objects.toString(row.getValue(5), "")))));
            }
        }
        return new CronSchedule(Instant.ofEpochSecond(result.iterator().next().getLong(0)), rows);
    }

    /** Sanitizes a job code. It becomes a problem's subject, which appears in messages, URLs and commands. */
    private static String safeCode(String code) {
        return code.isEmpty() ? "_" : shorten(code.replaceAll("[^A-Za-z0-9._-]", "_"), MAX_CODE_LENGTH);
    }

    private static String firstLine(String message) {
        String line = message.strip().lines().findFirst().orElse("");
        return shorten(line.replaceAll("\\p{Cc}", " "), MAX_MESSAGE_LENGTH);
    }

    private static String shorten(String text, int length) {
        return text.codePointCount(0, text.length()) <= length
                ? text
                : text.substring(0, text.offsetByCodePoints(0, length));
    }

    Optional<Rows> of(String job, String status) {
        return rows.stream()
                .filter(each -> each.job().equals(job) && each.status().equals(status))
                .findFirst();
    }
}
