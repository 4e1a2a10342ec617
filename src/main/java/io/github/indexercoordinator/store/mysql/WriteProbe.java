package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.MysqlSession;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Tests whether the server accepts writes to the lock table. Thread-safe. */
final class WriteProbe {
    /** All probes share the token, so that none of them has to wait for another. */
    private static final String TOKEN = "probe";

    private static final Duration TTL = Duration.ofSeconds(1);

    /** Deadlock, and record changed since last read. */
    private static final Set<String> CONFLICTS = Set.of("1213", "1020");

    private final MysqlNames names;
    private final Statements statements;
    private final BiFunction<MysqlSession, Write, Future<?>> store;

    /** Each number of locks has statements of its own, and the server may refuse only some of them. */
    private volatile int lockCount = 1;

    /** @param store applies a write as the lock store does */
    WriteProbe(MysqlNames names, Statements statements, BiFunction<MysqlSession, Write, Future<?>> store) {
        this.names = names;
        this.statements = statements;
        this.store = store;
    }

    /** Lock names that no job, group or socket client can have. */
    static List<String> lockNames(int count) {
        return IntStream.range(0, count).mapToObj(i -> "#probe." + i).toList();
    }

    /** Makes {@link #withCommit} use the statements of this write. */
    void imitate(Write refused) {
        lockCount = refused.names().size();
    }

    /**
     * Runs an UPDATE that matches no row. It needs the same table locks and privileges as a renewal, but adds nothing
     * to the binary log.
     */
    Future<?> withoutChange(MysqlSession session) {
        return session.query("UPDATE `" + names.table() + "` SET owner = owner WHERE FALSE");
    }

    /**
     * Takes and releases probe locks. This also detects failures that only a real lock statement reveals, such as a
     * full disk, a commit that waits for a replica, or the limit on prepared statements.
     */
    Future<?> withCommit(MysqlSession session) {
        List<String> locks = lockNames(lockCount);
        List<String> rows = locks.stream().map(names::row).toList();
        Write take = new Write(locks, "", "", TOKEN, TOKEN, TTL, Optional.empty());
        Write free = new Write(locks, "", "", TOKEN, "", TTL, Optional.empty());
        return store.apply(session, take)
                .compose(taken -> session.run(statements.freeOne(free, rows.get(0))))
                .compose(freed -> store.apply(session, free))
                // The DELETE privilege is optional, and the rows do no harm.
                .compose(freed -> session.run(statements.delete(rows)).otherwiseEmpty())
                .recover(cause -> lostToAnotherProbe(cause) ? Future.succeededFuture() : Future.failedFuture(cause));
    }

    private static boolean lostToAnotherProbe(Throwable cause) {
        return cause instanceof LinkFailure failure && CONFLICTS.contains(failure.code());
    }
}
