package io.github.indexercoordinator.testing;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.vertx.core.Vertx;
import io.vertx.mysqlclient.MySQLBuilder;
import io.vertx.mysqlclient.MySQLConnectOptions;
import io.vertx.sqlclient.Pool;
import io.vertx.sqlclient.PoolOptions;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import io.vertx.sqlclient.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reads and changes data in a MySQL server as an external client, using a single session. */
public final class MysqlProbe implements AutoCloseable {
    private final Pool pool;
    private final SqlConnection session;

    /**
     * Opens the session.
     *
     * @param uri the URI of a database, which is created if it does not exist
     */
    public MysqlProbe(Vertx vertx, String uri) throws Exception {
        MySQLConnectOptions options = MySQLConnectOptions.fromUri(uri);
        String database = options.getDatabase();
        pool = MySQLBuilder.pool()
                .with(new PoolOptions().setMaxSize(1))
                .connectingTo(options.setDatabase(""))
                .using(vertx)
                .build();
        session = pool.getConnection().await(10, TimeUnit.SECONDS);
        query("CREATE DATABASE IF NOT EXISTS `" + database + "`");
        query("USE `" + database + "`");
    }

    /**
     * Runs one or more statements. Returns the first value of the last statement's first row, or the string
     * {@code "null"} if there is no row.
     */
    @CanIgnoreReturnValue
    public String query(String sql) throws Exception {
        RowSet<Row> answer = queryRows(sql);
        return answer.iterator().hasNext()
                ? String.valueOf(answer.iterator().next().getValue(0))
                : "null";
    }

    /** Runs statements that can take minutes on a busy host. */
    public void runSlow(String sql) throws Exception {
        var unused = session.query(sql).execute().await(3, TimeUnit.MINUTES);
    }

    private RowSet<Row> queryRows(String sql) throws Exception {
        RowSet<Row> answer = session.query(sql).execute().await(20, TimeUnit.SECONDS);
        while (answer.next() != null) {
            answer = answer.next();
        }
        return answer;
    }

    /** The ids of all other client sessions. */
    public List<Long> otherSessions() throws Exception {
        long self = Long.parseLong(query("SELECT CONNECTION_ID()"));
        List<Long> sessions = new ArrayList<>();
        for (Row process : queryRows("SHOW PROCESSLIST")) {
            long id = process.getLong("Id");
            if (id != self && !process.getString("User").matches("system user|event_scheduler")) {
                sessions.add(id);
            }
        }
        return sessions;
    }

    /** Kills all other client sessions, as a restart would, and waits until they are gone. */
    public void killOthers() throws Exception {
        List<Long> sessions = otherSessions();
        for (long id : sessions) {
            kill(id);
        }
        Eventually.eventually("killed", () -> otherSessions().stream().noneMatch(sessions::contains));
    }

    private void kill(long id) throws Exception {
        try {
            query("KILL " + id);
        } catch (io.vertx.mysqlclient.MySQLException gone) {
            if (gone.getErrorCode() != 1094) {
                throw gone;
            }
        }
    }

    /** Whether any session is running, or waiting to run, a statement that contains this text. */
    public boolean runs(String text) throws Exception {
        for (Row process : queryRows("SHOW FULL PROCESSLIST")) {
            String statement = process.getString("Info");
            if (statement != null && statement.contains(text) && !statement.contains("PROCESSLIST")) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        Eventually.answer(pool.close());
    }
}
