package io.github.indexercoordinator.store.link;

import static java.util.Objects.requireNonNullElse;

import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.vertx.core.Future;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.util.List;
import java.util.Set;

/**
 * Reads a server's sessions. The table in {@code information_schema} is preferred, because the server can filter it,
 * and a proxy cannot send parts of one query to different servers. MySQL 9 fails to fill that table while any statement
 * contains a four-byte character, such as an emoji. {@code SHOW PROCESSLIST} is the fallback for that case.
 */
final class ProcessList {
    private static final String CANNOT_CONVERT = "3854";
    private static final Set<String> IDLE = Set.of("Sleep", "Connect", "Daemon", "Binlog Dump", "Binlog Dump GTID");

    /** The columns in the order of {@code SHOW PROCESSLIST}, whose next column is the statement. */
    private static final String COLUMNS = "ID, USER, HOST, DB, COMMAND, TIME, STATE";

    private static final String OWN_ID = "CONNECTION_ID() AS own_id";

    private static final String IDENTITY =
            OWN_ID + ", CONCAT(@@global.read_only) IN ('0', 'OFF') AS writable, @@port AS port, @@hostname AS name";

    /**
     * Only MariaDB executes the SQL comment, so {@code soft_kill} is 1 where {@link MysqlSession#killStatement} is
     * soft.
     */
    private static final String FEATURES = OWN_ID + ", 0 /*M! + 1 */ AS soft_kill";

    /** @param server a row with columns that describe the server, and with the id of our own session */
    record Entry(Session session, boolean busy, long seconds, String state, String statement, Row server) {
        boolean isOwn() {
            return session.id() == server.getLong("own_id");
        }
    }

    private ProcessList() {}

    /**
     * Lists all sessions, without their statements. Each entry's {@code server} row has the columns {@code writable},
     * {@code port} and {@code name}.
     */
    static Future<List<Entry>> all(MysqlSession own) {
        return select(own, "'', " + IDENTITY, "TRUE")
                .recover(cause -> showInstead(own, cause, "SHOW PROCESSLIST", IDENTITY));
    }

    /**
     * Lists sessions with their complete statements. Each entry's {@code server} row has the column {@code soft_kill}.
     *
     * @param condition an SQL filter that only saves traffic; the result may include other sessions
     */
    static Future<List<Entry>> including(MysqlSession own, String condition) {
        return select(own, "INFO, " + FEATURES, condition)
                .recover(cause -> showInstead(own, cause, "SHOW FULL PROCESSLIST", FEATURES));
    }

    static boolean isConversionError(Throwable cause) {
        return cause instanceof LinkFailure failure && failure.code().equals(CANNOT_CONVERT);
    }

    private static Future<List<Entry>> select(MysqlSession own, String moreColumns, String condition) {
        return own.query("SELECT " + COLUMNS + ", " + moreColumns + " FROM information_schema.PROCESSLIST WHERE "
                        + condition)
                .map(rows -> rows.stream().map(row -> entry(row, row)).toList());
    }

    private static Future<List<Entry>> showInstead(
            MysqlSession own, Throwable cause, String show, String serverValues) {
        if (!isConversionError(cause)) {
            return Future.failedFuture(cause);
        }
        return own.query("SELECT " + serverValues)
                .compose(server -> own.query(show)
                        .map(rows -> entries(rows, server.iterator().next())))
                .compose(entries -> {
                    boolean sameServer = entries.stream()
                            .anyMatch(
                                    entry -> entry.isOwn() && entry.statement().endsWith(show));
                    return sameServer ? Future.succeededFuture(entries) : Future.failedFuture(cause);
                });
    }

    private static List<Entry> entries(RowSet<Row> rows, Row server) {
        return rows.stream().map(row -> entry(row, server)).toList();
    }

    private static Entry entry(Row row, Row server) {
        boolean busy = !IDLE.contains(text(row, 4)) && !text(row, 1).equals("system user");
        long seconds = requireNonNullElse(row.getLong(5), 0L);
        return new Entry(new Session(row.getLong(0), text(row, 2)), busy, seconds, text(row, 6), text(row, 7), server);
    }

    private static String text(Row row, int column) {
        return requireNonNullElse(row.getString(column), "");
    }
}
