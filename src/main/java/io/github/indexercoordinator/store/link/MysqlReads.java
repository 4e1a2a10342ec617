package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.security.SecureRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Queries on the shop's own tables, over a session separate from the lock store's. The session is read-only except in
 * {@link #change}, and is opened by the first query. May be used from any thread.
 */
public final class MysqlReads {
    private final Vertx vertx;
    private final MysqlAddress address;
    private @Nullable MysqlLink link;
    private boolean closed;

    public MysqlReads(Vertx vertx, MysqlAddress address) {
        this.vertx = vertx;
        this.address = address;
    }

    /**
     * Runs one query. Once it is sent, the server cancels it after the timeout. If the server does not reply, the
     * future fails after twice the timeout.
     */
    public Future<RowSet<Row>> query(Statement statement) {
        return use(session -> send(session, statement));
    }

    /** Prepares only a statement that has values, because the others vary in their text. */
    private static Future<RowSet<Row>> send(MysqlSession session, Statement statement) {
        if (statement.values().size() == 0) {
            return session.query(statement.sql());
        }
        return session.run(statement);
    }

    /**
     * Runs one write in a transaction. Fails if the server is read-only. The time limits are those of {@link #query},
     * except that only MariaDB cancels a write on the server.
     */
    public Future<RowSet<Row>> change(Statement statement) {
        return use(session -> session.query("START TRANSACTION READ WRITE")
                .compose(begun -> session.requireWritable())
                .compose(writable -> send(session, statement))
                .compose(changed -> session.query("COMMIT").map(changed))
                .recover(cause -> {
                    // Reconnecting would also roll back, but would fail the queries that are waiting.
                    return session.query("ROLLBACK").transform(done -> Future.failedFuture(cause));
                }));
    }

    private synchronized Future<RowSet<Row>> use(Function<MysqlSession, Future<RowSet<Row>>> operation) {
        if (closed) {
            return Future.failedFuture(LinkFailure.notSent("the connection to " + address.title() + " is closed"));
        }
        if (link == null) {
            // The server cancels a statement before the client's timeout, so one slow query does not close the session.
            link = new MysqlLink(
                    vertx,
                    address.withTimeout(address.timeout().multipliedBy(2)),
                    address.timeout(),
                    new SecureRandom(),
                    LinkListener.NONE,
                    session ->
                            session.query("SET SESSION TRANSACTION READ ONLY").mapEmpty(),
                    HealthCheck.of(MysqlLink::ping).after(MysqlSession::requireWritable));
        }
        return link.use(operation);
    }

    /** Reconnects, because the host name has moved to a different server. */
    public synchronized void followName() {
        if (link != null) {
            link.followName(LinkFailure.unknown(address.host() + " has moved"));
        }
    }

    /** Closes the session. Never fails. */
    public synchronized Future<Void> close() {
        closed = true;
        return link == null ? Future.succeededFuture() : link.close();
    }
}
