package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.MysqlSession;
import io.github.indexercoordinator.store.migration.Format1Mysql;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares each new session: applies its settings, and creates or upgrades the lock table if needed and permitted. */
final class SessionInitializer {
    private static final Logger LOG = LoggerFactory.getLogger(SessionInitializer.class);
    private static final String UNKNOWN_TABLE = "1146";
    private static final String UNKNOWN_COLUMN = "1054";

    private final MysqlNames names;
    private final Statements statements;
    /**
     * Ensures that the table's creation is logged once. Both of a store's sessions can find the table missing, and both
     * creations then succeed.
     */
    private final AtomicInteger loggedCreations = new AtomicInteger();

    SessionInitializer(MysqlNames names, Statements statements) {
        this.names = names;
        this.statements = statements;
    }

    Future<Void> initialize(MysqlSession session) {
        int knownCreations = loggedCreations.get();
        return session.query("SET SESSION sql_mode = 'STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION'")
                .compose(set -> session.query("SET SESSION TRANSACTION READ WRITE"))
                .compose(set -> checkTable(session))
                .recover(cause -> cause instanceof LinkFailure failure
                                && failure.code().equals(UNKNOWN_TABLE)
                        ? session.requireWritable().compose(writable -> createTable(session, failure, knownCreations))
                        : upgrade(session, cause));
    }

    /** Fails if the table cannot be read. */
    Future<Void> checkTable(MysqlSession session) {
        return session.run(List.of(statements.read(List.of("")))).mapEmpty();
    }

    private Future<Void> createTable(MysqlSession session, LinkFailure missing, int knownCreations) {
        return session.query(statements.schema())
                .onSuccess(created -> {
                    if (loggedCreations.compareAndSet(knownCreations, knownCreations + 1)) {
                        LOG.info("created the table {} in MySQL", names.table());
                    }
                })
                .compose(created -> checkTable(session))
                .recover(cause -> Future.failedFuture(explainCreateFailure(cause, missing)));
    }

    private Future<Void> upgrade(MysqlSession session, Throwable cause) {
        if (!(cause instanceof LinkFailure failure && failure.code().equals(UNKNOWN_COLUMN))) {
            return Future.failedFuture(cause);
        }
        return session.requireWritable()
                .compose(writable -> Format1Mysql.addColumns(session, names.database(), names.table()))
                .compose(added -> checkTable(session))
                .recover(still -> Future.failedFuture(explainMissingColumns(still)));
    }

    private Throwable explainCreateFailure(Throwable cause, LinkFailure missing) {
        return cause instanceof LinkFailure failure && failure.kind() == LinkFailure.Kind.FAULT
                ? new LinkFailure(
                        LinkFailure.Kind.FAULT,
                        failure.code(),
                        missing.getMessage() + ", and this user may not create it (" + cause.getMessage()
                                + "): run conf/schema.sql in the database " + names.database()
                                + ", and grant this user SELECT, INSERT and UPDATE on the table")
                : cause;
    }

    private Throwable explainMissingColumns(Throwable cause) {
        return cause instanceof LinkFailure failure && failure.code().equals(UNKNOWN_COLUMN)
                ? new LinkFailure(
                        LinkFailure.Kind.FAULT,
                        failure.code(),
                        "the table " + names.table() + " lacks the columns of conf/schema.sql (" + cause.getMessage()
                                + "): drop it, or set mysql.table to an unused name")
                : cause;
    }
}
