package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.MysqlSession;
import io.vertx.core.Future;

/** Tests whether the server accepts writes to the lock table. */
final class WriteProbe {
    /** No lock can have this name. */
    private static final String ROW = "'(write probe)'";

    private static final String DEADLOCK = "1213";

    private final String table;

    WriteProbe(String table) {
        this.table = "`" + table + "`";
    }

    /**
     * Runs an UPDATE that matches no row. It needs the same table locks and privileges as a renewal, but adds nothing
     * to the binary log.
     */
    Future<?> withoutChange(MysqlSession session) {
        return session.query("UPDATE " + table + " SET owner = owner WHERE FALSE");
    }

    /**
     * Commits a change to a probe row. This also detects failures that only a real change reveals, such as a full disk
     * or a commit that waits for a replica.
     */
    Future<?> withCommit(MysqlSession session) {
        return session.query("INSERT INTO " + table + " (name) VALUES (" + ROW + ") ON DUPLICATE KEY UPDATE writes = 0")
                .compose(inserted -> session.query("UPDATE " + table + " SET writes = writes + 1 WHERE name = " + ROW))
                // The DELETE privilege is optional, and the row does no harm.
                .compose(updated -> session.query("DELETE FROM " + table + " WHERE name = " + ROW)
                        .otherwiseEmpty())
                .recover(cause -> lostToAnotherProbe(cause) ? Future.succeededFuture() : Future.failedFuture(cause));
    }

    private static boolean lostToAnotherProbe(Throwable cause) {
        return cause instanceof LinkFailure failure && failure.code().equals(DEADLOCK);
    }
}
