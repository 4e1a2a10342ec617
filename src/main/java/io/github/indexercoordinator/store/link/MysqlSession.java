package io.github.indexercoordinator.store.link;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.sqlclient.ClosedConnectionException;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import io.vertx.sqlclient.SqlConnection;
import io.vertx.sqlclient.Tuple;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One live session with MySQL. It sends one statement at a time, because SQL proxies drop clients that pipeline. A
 * statement that exceeds the timeout closes the session. Used only on the connection's context.
 */
public final class MysqlSession extends Link.Session {
    private static final Logger LOG = LoggerFactory.getLogger(MysqlSession.class);

    /** Read-splitting proxies send a plain SELECT to a replica, but one with FOR UPDATE to the primary. */
    private static final String READ_ONLY_COLUMN = "@@global.read_only FOR UPDATE";

    /** MariaDB 12 returns a word instead of a number. */
    private static final Set<String> READ_ONLY_VALUES = Set.of("1", "ON", "NO_LOCK", "NO_LOCK_NO_ADMIN");

    /** The error code with which a read-only server rejects the writes of an unprivileged user. */
    private static final String READ_ONLY_ERROR = "1290";

    private final MysqlAddress address;
    private final Runnable disconnect;
    private final SqlConnection connection;
    private final SocketAddress remote;
    private final String tag;
    private final OperationQueue operations;
    private final DeadlineQueue sent;

    /** A statement with its values kept apart from its text, so that no input becomes SQL. */
    public record Statement(String sql, Tuple values) {
        /** A statement without values. */
        public static Statement of(String sql) {
            return new Statement(sql, Tuple.tuple());
        }
    }

    /** @param tag the comment in front of every statement */
    MysqlSession(Vertx vertx, MysqlAddress address, Runnable disconnect, SqlConnection connection, String tag) {
        this.address = address;
        this.disconnect = disconnect;
        this.connection = connection;
        this.remote = MysqlClient.channel(connection).remoteAddress();
        this.tag = tag;
        operations = new OperationQueue(
                task -> vertx.runOnContext(hop -> task.run()), System::nanoTime, address.timeout(), noResponse());
        sent = new DeadlineQueue(vertx, address.timeout(), () -> lose(LinkFailure.unknown(noResponse())));
        connection
                .exceptionHandler(cause -> lose(LinkFailure.unknown("session lost: " + cause.getMessage())))
                .closeHandler(end -> lose(LinkFailure.unknown("session closed by " + address.hostAndPort())));
    }

    @Override
    String title() {
        return address.title();
    }

    @Override
    Optional<InetAddress> peer() {
        return remote instanceof InetSocketAddress server ? Optional.of(server.getAddress()) : Optional.empty();
    }

    /** Health checks also keep the server from dropping the session as idle. */
    @Override
    Duration checkInterval() {
        return Collections.min(
                List.of(super.checkInterval(), address.idleLimit().dividedBy(3)));
    }

    OperationQueue operations() {
        return operations;
    }

    /** Sends one statement without values. */
    public Future<RowSet<Row>> query(String sql) {
        return limited(() -> connection.query(tag + sql).execute());
    }

    /** Sends one prepared statement. */
    public Future<RowSet<Row>> run(Statement statement) {
        return limited(() -> connection.preparedQuery(tag + statement.sql()).execute(statement.values()));
    }

    /** Sends prepared statements in order, each as its own transaction, and stops at the first failure. */
    public Future<List<RowSet<Row>>> run(List<Statement> statements) {
        List<RowSet<Row>> results = new ArrayList<>();
        Future<?> sent = Future.succeededFuture();
        for (Statement statement : statements) {
            sent = sent.compose(previous -> run(statement)).map(results::add);
        }
        return sent.map(results);
    }

    /**
     * Fails if the server has {@code read_only} set. The server would still accept the writes of a user with
     * CONNECTION_ADMIN or SUPER, although they never reach the primary. Succeeds if the server rejects the query for
     * that variable.
     */
    public Future<Void> requireWritable() {
        return query("SELECT " + READ_ONLY_COLUMN).transform(reply -> {
            if (reply.failed()) {
                return lost == null ? Future.succeededFuture() : Future.failedFuture(reply.cause());
            }
            return failIfReadOnly(reply.result());
        });
    }

    /**
     * Runs a SELECT that has no FROM clause together with {@link #requireWritable()}, in one round trip. If the
     * combined statement fails, the SELECT is repeated on its own, so it must be safe to rerun.
     *
     * @param onSelected called when the SELECT has succeeded, even if the server is read-only
     */
    public Future<Void> selectAndRequireWritable(Statement select, Runnable onSelected) {
        return run(new Statement(select.sql() + ", " + READ_ONLY_COLUMN, select.values()))
                .compose(
                        rows -> {
                            onSelected.run();
                            return failIfReadOnly(rows);
                        },
                        cause -> run(select).compose(rows -> {
                            onSelected.run();
                            return requireWritable();
                        }));
    }

    private static Future<Void> failIfReadOnly(RowSet<Row> rows) {
        boolean readOnly =
                rows.stream().anyMatch(row -> READ_ONLY_VALUES.contains(String.valueOf(row.getValue(row.size() - 1))));
        return readOnly
                ? Future.failedFuture(new LinkFailure(
                        LinkFailure.Kind.REFUSED,
                        READ_ONLY_ERROR,
                        "the server has read_only set, as a replica or a demoted primary does"))
                : Future.succeededFuture();
    }

    /** Kills another session of the same user. Never fails, since that session may be gone already. */
    public Future<Void> kill(long sessionId) {
        return query(killStatement(sessionId))
                .onFailure(cause -> LOG.debug("cannot kill MySQL session {}", sessionId, cause))
                .transform(done -> Future.succeededFuture());
    }

    /**
     * The KILL statement for a session. On MariaDB, SOFT lets a statement finish if an interruption would damage its
     * table. MySQL ignores SOFT, because it is inside a MariaDB-only comment.
     */
    static String killStatement(long sessionId) {
        // The parentheses keep a proxy from treating the number as the id of one of its own clients.
        return "KILL /*M! SOFT */ CONNECTION (" + sessionId + ")";
    }

    /** This host's end of the connection; empty for a Unix socket. */
    Optional<InetSocketAddress> localAddress() {
        return MysqlClient.channel(connection).localAddress() instanceof InetSocketAddress local
                ? Optional.of(local)
                : Optional.empty();
    }

    private Future<RowSet<Row>> limited(Supplier<Future<RowSet<Row>>> statement) {
        if (lost != null) {
            return Future.failedFuture(lost.beforeSending());
        }
        Future<RowSet<Row>> request = statement.get();
        Promise<RowSet<Row>> reply = Promise.promise();
        sent.add(reply);
        request.onSuccess(reply::tryComplete).onFailure(cause -> reply.tryFail(failed(cause)));
        return reply.future();
    }

    private LinkFailure failed(Throwable cause) {
        LinkFailure failure = failure(cause);
        if (failure.code().isEmpty()) {
            lose(failure);
        }
        return failure;
    }

    private LinkFailure failure(Throwable cause) {
        return cause instanceof ClosedConnectionException
                ? LinkFailure.unknown("session with " + title() + " lost before the response")
                : MysqlErrors.of(cause);
    }

    private String noResponse() {
        return "no response from " + title() + " within " + address.timeout().toMillis() + " ms";
    }

    @Override
    void close(LinkFailure cause) {
        operations.failWaiting(cause.beforeSending());
        disconnect.run();
        sent.fail(LinkFailure.unknown(String.valueOf(cause.getMessage())));
    }
}
