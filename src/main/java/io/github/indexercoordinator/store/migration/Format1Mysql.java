package io.github.indexercoordinator.store.migration;

import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.lock.Ledger.Request;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.MysqlLink;
import io.github.indexercoordinator.store.link.MysqlSession;
import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.vertx.core.Future;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import io.vertx.sqlclient.Tuple;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads format 1 from MySQL: the old columns of the lock table, and a second table of used trigger ids. Thread-safe.
 */
public final class Format1Mysql implements Format1Source {
    private static final Logger LOG = LoggerFactory.getLogger(Format1Mysql.class);
    private static final String DUPLICATE_COLUMN = "1060";
    private static final String COMMAND_DENIED = "1142";
    private static final String UNKNOWN_TABLE = "1146";

    private final MysqlLink link;
    private final String table;
    private final LockKeys keys;
    private volatile boolean mayHaveOldColumns = true;

    public Format1Mysql(MysqlLink link, String table, LockKeys keys) {
        this.link = link;
        this.table = table;
        this.keys = keys;
    }

    /** Adds the columns of format 2 to a table of format 1. Any other table is left unchanged. */
    public static Future<Void> addColumns(MysqlSession session, String database, String table) {
        String alter = "ALTER TABLE `" + database.replace("`", "``") + "`.`" + table + "`"
                + " ADD ledger VARBINARY(16000) NOT NULL DEFAULT '', ADD writes BIGINT NOT NULL DEFAULT 0";
        return session.query("SELECT * FROM `" + table + "` LIMIT 0").compose(columns -> {
            if (!isFormat1(columns)) {
                return Future.succeededFuture();
            }
            return session.query(alter)
                    .onSuccess(added -> LOG.info("added two columns to the format 1 table {}", table))
                    .<Void>mapEmpty()
                    .recover(cause -> alterFailed(cause, alter));
        });
    }

    private static Future<Void> alterFailed(Throwable cause, String alter) {
        if (hasCode(cause, COMMAND_DENIED)) {
            return Future.failedFuture(new LinkFailure(
                    LinkFailure.Kind.FAULT,
                    COMMAND_DENIED,
                    "the lock table has format 1 and this user may not alter it; run as an administrator: " + alter
                            + ";"));
        }
        // A duplicate column means that another session has already added the columns.
        return hasCode(cause, DUPLICATE_COLUMN) ? Future.succeededFuture() : Future.failedFuture(cause);
    }

    private static boolean isFormat1(RowSet<Row> rows) {
        return rows.columnsNames().containsAll(List.of("run_owner", "pending_mark"));
    }

    @Override
    public Future<Optional<Format1Job>> read(String job) {
        if (!mayHaveOldColumns) {
            return Future.succeededFuture(Optional.empty());
        }
        return select("SELECT * FROM `" + table + "` WHERE name = ?", Tuple.of(keys.of(job)))
                .map(rows -> {
                    mayHaveOldColumns = isFormat1(rows);
                    return isFormat1(rows) ? rows.stream().findFirst().map(Format1Mysql::job) : Optional.empty();
                });
    }

    private static Format1Job job(Row row) {
        String[] outcomeAndDetail = text(row, "outcome").split("/", 2);
        Format1Job.Run run = new Format1Job.Run(
                row.getLong("run_fence"),
                text(row, "run_owner"),
                new Request(text(row, "trigger_id"), text(row, "source"), millis(row, "started_at")),
                row.getInteger("attempt"),
                row.getInteger("abandoned"),
                outcomeAndDetail[0],
                outcomeAndDetail.length > 1 ? outcomeAndDetail[1] : "",
                millis(row, "ended_at"));
        return new Format1Job(
                row.getLong("fence"),
                run,
                text(row, "pending_mark").isEmpty() ? 0 : row.getLong("pending_fence"),
                new Request(text(row, "pending_trigger_id"), text(row, "pending_source"), millis(row, "pending_at")),
                new Pause(
                        1,
                        row.getLong("paused_until"),
                        text(row, "paused_by"),
                        text(row, "paused_reason"),
                        millis(row, "paused_since")));
    }

    @Override
    public Future<Map<String, Duration>> usedIds(String job, long clock) {
        String sql = "SELECT trigger_hash, done_until FROM `" + table + "_done`"
                + " WHERE name = ? AND done_until > ? ORDER BY done_until DESC LIMIT 1000";
        return select(sql, Tuple.of(keys.of(job), clock))
                .map(rows -> {
                    Map<String, Duration> ids = new HashMap<>();
                    for (Row row : rows) {
                        ids.put(
                                text(row, "trigger_hash"),
                                Duration.of(row.getLong("done_until") - clock, ChronoUnit.MICROS));
                    }
                    return ids;
                })
                .recover(cause ->
                        hasCode(cause, UNKNOWN_TABLE) ? Future.succeededFuture(Map.of()) : Future.failedFuture(cause));
    }

    private Future<RowSet<Row>> select(String sql, Tuple values) {
        return link.run(List.of(new Statement(sql, values))).map(results -> results.get(0));
    }

    private static boolean hasCode(Throwable cause, String code) {
        return cause instanceof LinkFailure failure && failure.code().equals(code);
    }

    private static String text(Row row, String column) {
        return row.getValue(column).toString();
    }

    private static long millis(Row row, String column) {
        return row.getLong(column) / 1000;
    }
}
