package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.store.link.HealthCheck;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.LinkPair;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.store.link.MysqlLink;
import io.github.indexercoordinator.store.link.MysqlLink.Priority;
import io.github.indexercoordinator.store.link.MysqlSession;
import io.github.indexercoordinator.store.mysql.KnownLedgers.Known;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Locks and ledgers in MySQL or MariaDB, with one row for each lock. Writes have a session of their own, so that a
 * heartbeat never waits behind the reads that a flood of triggers causes. May be used from any thread.
 */
public final class MysqlLockStore implements LockStore {
    /** The store's name. */
    public static final String NAME = "mysql";

    /** Lock wait timeout, deadlock, record changed since last read: these are conflicts, not outages. */
    private static final Set<String> CONTENTION = Set.of("1205", "1213", "1020");

    /** The codes of MariaDB and MySQL for a statement that took too long. */
    private static final Set<String> STATEMENT_TIMEOUT = Set.of("1969", "3024");

    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    /**
     * The pause before repeating a write that has found an external GET_LOCK. A closing session releases its locks one
     * by one, so a node's session can briefly appear to be external.
     */
    private static final Duration RECHECK_DELAY = Duration.ofMillis(250);

    private final Vertx vertx;
    private final MysqlLink writes;
    private final MysqlLink reads;
    private final MysqlNames names;
    private final Statements statements;
    private final GetLocks getLocks;
    private final WriteProbe probe;
    private final KnownLedgers knownLedgers = new KnownLedgers();

    /** Repeats the statements of the last read that the server refused, for the health check. */
    private volatile Function<MysqlSession, Future<?>> refusedRead = session -> Future.succeededFuture();

    /** The server's clock minus this JVM's monotonic clock at the last read, in microseconds. */
    private volatile long clockOffset = System.currentTimeMillis() * 1000 - monotonicMicros();

    /**
     * @param grants whether this store {@linkplain io.github.indexercoordinator.lock.LockStores#grantor grants} locks
     *     that Redis also keeps
     * @param listener is notified when the store goes down or comes up
     */
    public MysqlLockStore(
            Vertx vertx,
            MysqlAddress address,
            MysqlNames names,
            boolean grants,
            RandomGenerator random,
            LinkListener listener) {
        this.vertx = vertx;
        this.names = names;
        statements = new Statements(names.table(), grants);
        getLocks = new GetLocks(names, address.idleSeconds());
        SessionInitializer initializer = new SessionInitializer(names, statements);
        probe = new WriteProbe(names, statements, this::apply);
        HealthCheck<MysqlSession> writable =
                new HealthCheck<>(probe::withoutChange, probe::withCommit).after(MysqlSession::requireWritable);
        LinkPair health = new LinkPair(listener);
        writes = new MysqlLink(
                vertx,
                address,
                random,
                health.writes(),
                session -> initializer.initialize(session).compose(ready -> getLocks.begin(session)),
                writable);
        reads = new MysqlLink(
                vertx,
                address.named(address.name() + "-looks"),
                random,
                health.reads(),
                initializer::initialize,
                writable.forReader(
                                writes::isUp,
                                () -> writes.use(
                                        Priority.RENEWAL,
                                        session -> writable.routine().apply(session)))
                        .after(initializer::checkTable)
                        .withThoroughStep(session -> refusedRead.apply(session)));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Duration timeSinceDataLoss() {
        return Collections.min(
                List.of(writes.sinceMove().orElse(FOREVER), reads.sinceMove().orElse(FOREVER)));
    }

    @Override
    public Future<View> read(List<String> wanted) {
        return observe(wanted, this::read).map(seen -> seen.view(wanted));
    }

    /** Only the ledgers that have changed since the previous batch are transferred. */
    @Override
    public List<Future<View>> readEach(List<String> wanted) {
        Future<Observation> all = observe(wanted, this::readChanges);
        return wanted.stream()
                .map(name -> all.map(seen -> seen.view(List.of(name))))
                .toList();
    }

    /** @param external the locks whose GET_LOCK an external program holds */
    private record Observation(LockRows rows, Set<String> external) {
        View view(List<String> locks) {
            return rows.view(locks, false, external);
        }
    }

    @FunctionalInterface
    private interface RowReader {
        Future<LockRows> read(MysqlSession session, List<String> wanted, List<String> getLockNames);
    }

    private Future<Observation> observe(List<String> wanted, RowReader reader) {
        return reads.use(session -> observe(session, wanted, reader)).onFailure(cause -> {
            if (isRefusal(cause)) {
                refusedRead = session -> observe(session, WriteProbe.lockNames(wanted.size()), reader);
            }
            reads.verify(cause);
        });
    }

    /** Reads the locks. This needs only one statement, unless a session holds the GET_LOCK of a free row. */
    private Future<Observation> observe(MysqlSession session, List<String> wanted, RowReader reader) {
        return reader.read(session, wanted, getLocks.namesIfEnabled(wanted))
                .compose(rows -> getLocks.externalHolders(session, rows.freeButInUse())
                        .map(external -> new Observation(rows, external)));
    }

    /** Whether the server has answered with an error that is not caused by other sessions or a time limit. */
    private static boolean isRefusal(Throwable cause) {
        return cause instanceof LinkFailure failure
                && !failure.code().isEmpty()
                && !CONTENTION.contains(failure.code())
                && !STATEMENT_TIMEOUT.contains(failure.code());
    }

    @Override
    public Future<View> write(Write write) {
        return writeOnce(write)
                .compose(view -> view.locks().contains(GetLocks.EXTERNAL)
                        ? vertx.timer(RECHECK_DELAY.toMillis()).compose(waited -> writeOnce(write))
                        : Future.succeededFuture(view));
    }

    private Future<View> writeOnce(Write write) {
        return writeWithin(write, writes.address().timeout().toNanos()).onFailure(cause -> {
            if (isRefusal(cause)) {
                probe.imitate(write);
            }
            writes.verify(cause);
        });
    }

    private static boolean isRenewal(Write write) {
        return write.acquires() && write.newLedger().equals(write.expectedLedger());
    }

    /**
     * Whether the expected ledger contains the writer's owner token. Only a hint, which never changes a write's result.
     */
    private static boolean isByHolder(Write write) {
        return write.expectedLedger().contains('"' + write.ownerToken() + '"');
    }

    /**
     * Gives priority to renewals and to every write by the holder, because a renewal can also change the ledger when it
     * copies state from another store.
     */
    private static Priority priority(Write write) {
        if (isRenewal(write) || isByHolder(write)) {
            return write.acquires() ? Priority.RENEWAL : Priority.RELEASE;
        }
        return Priority.NORMAL;
    }

    /** Writes, and retries after contention until {@code nanos} have passed. Time spent in the queue does not count. */
    private Future<View> writeWithin(Write write, long nanos) {
        AtomicLong startedAt = new AtomicLong(System.nanoTime());
        return writes.use(priority(write), session -> {
                    startedAt.set(System.nanoTime());
                    return write.acquires()
                            ? session.requireWritable().compose(writable -> apply(session, write))
                            : getLocks.releaseAndRequireWritable(session, write)
                                    .compose(writable -> release(session, write));
                })
                .recover(cause -> {
                    long left = nanos - (System.nanoTime() - startedAt.get());
                    return cause instanceof LinkFailure failure && CONTENTION.contains(failure.code()) && left > 0
                            ? writeWithin(write, left)
                            : Future.failedFuture(cause);
                });
    }

    /**
     * Releases locks. In the usual case, where a holder releases one lock, the result is known without reading it back.
     */
    private Future<View> release(MysqlSession session, Write write) {
        if (write.names().size() > 1 || !write.newOwner().isEmpty() || !isByHolder(write)) {
            return apply(session, write);
        }
        return session.run(statements.freeOne(write, names.row(write.names().get(0))))
                .compose(result -> result.rowCount() > 0
                        ? Future.succeededFuture(
                                new View(true, clockOffset + monotonicMicros(), write.newLedger(), List.of(Lock.FREE)))
                        : apply(session, write));
    }

    private Future<View> apply(MysqlSession session, Write write) {
        Future<?> prepared = write.acquires()
                ? Future.succeededFuture()
                : getLocks.release(session, write.names(), write.ownerToken());
        return prepared.compose(ready -> repairEncoding(session, write))
                .compose(ready -> session.run(statements.write(write, rowNames(write.names()))))
                .compose(result -> {
                    boolean applied = result.rowCount() > 0;
                    if (applied && write.acquires()) {
                        return getLocks.acquire(session, write)
                                .compose(external -> external.isEmpty()
                                        ? confirm(session, write)
                                        : withdraw(session, write, external));
                    }
                    return read(session, write.names())
                            .compose(rows -> applied || rows.complete()
                                    ? Future.succeededFuture(rows.view(applied, Set.of()))
                                    : session.run(statements.insert(rowNames(write.names())))
                                            .compose(inserted -> apply(session, write)));
                });
    }

    /** A ledger with invalid UTF-8 never equals its decoded text, so no write could replace it without this step. */
    private Future<?> repairEncoding(MysqlSession session, Write write) {
        if (write.expectedLedger().indexOf(REPLACEMENT_CHARACTER) < 0) {
            return Future.succeededFuture();
        }
        String row = names.row(write.names().get(0));
        return session.run(statements.read(List.of(row)))
                .compose(rows -> rows.iterator().next().getValue("ledger") instanceof Buffer stored
                        ? session.run(statements.reencode(row, stored))
                        : Future.succeededFuture());
    }

    /**
     * Refuses a renewal if an external program has taken a GET_LOCK during the lease. The rows stay held, because they
     * must exclude other nodes until the run has stopped. A write that has changed the ledger cannot be refused.
     */
    private Future<View> confirm(MysqlSession session, Write write) {
        return isRenewal(write)
                ? getLocks.takenDuringLease(session, write).map(external -> held(write, external))
                : Future.succeededFuture(held(write, Set.of()));
    }

    /** Builds the view after an acquisition or renewal without reading the rows back, which saves a round trip. */
    private View held(Write write, Set<String> external) {
        Lock own = new Lock(write.ownerToken(), Optional.of(write.ttl()));
        List<Lock> locks = write.names().stream()
                .map(name -> external.contains(name) ? GetLocks.EXTERNAL : own)
                .toList();
        return new View(external.isEmpty(), clockOffset + monotonicMicros(), write.newLedger(), locks);
    }

    /** Undoes a write, because an external program has taken one of its GET_LOCKs since the last read. */
    private Future<View> withdraw(MysqlSession session, Write write, Set<String> external) {
        Write undo = new Write(
                write.names(),
                /* expectedLedger= */ write.newLedger(),
                /* newLedger= */ write.expectedLedger(),
                write.ownerToken(),
                "",
                Duration.ZERO,
                Optional.empty());
        return apply(session, undo)
                .compose(undone -> read(session, write.names()))
                .map(rows -> rows.view(false, external));
    }

    private Future<LockRows> read(MysqlSession session, List<String> wanted) {
        return read(session, wanted, List.of());
    }

    private Future<LockRows> read(MysqlSession session, List<String> wanted, List<String> getLockNames) {
        return session.run(statements.read(rowNames(wanted), getLockNames))
                .map(result -> lockRows(wanted, result, Map.of()));
    }

    private Future<LockRows> readChanges(MysqlSession session, List<String> wanted, List<String> getLockNames) {
        List<String> rows = rowNames(wanted);
        Map<String, Known> known = knownLedgers.of(rows);
        List<String> checksums = known.values().stream().map(Known::checksum).toList();
        return session.run(statements.readChanges(rows, getLockNames, checksums))
                .map(result -> {
                    for (Row row : result) {
                        if (row.getValue("ledger") != null) {
                            knownLedgers.remember(LockRows.text(row, "name"), LockRows.text(row, "ledger"));
                        }
                    }
                    return lockRows(wanted, result, known);
                });
    }

    private LockRows lockRows(List<String> wanted, RowSet<Row> result, Map<String, Known> known) {
        LockRows rows = new LockRows(wanted, names, result, known);
        clockOffset = rows.clock() - monotonicMicros();
        return rows;
    }

    private static long monotonicMicros() {
        return System.nanoTime() / 1000;
    }

    private List<String> rowNames(List<String> wanted) {
        return wanted.stream().map(names::row).toList();
    }

    /**
     * Identifies the database with eight hexadecimal digits. The value does not depend on the address through which the
     * database is reached. It differs for a copy of the database, and changes when another server takes over.
     */
    public Future<String> identity() {
        return reads.run(List.of(statements.identity()))
                .map(answer -> LockRows.text(answer.get(0).iterator().next(), "identity"));
    }

    /** The session that this store uses for reads. Other components share it. */
    public MysqlLink link() {
        return reads;
    }

    /** Both of this store's sessions. */
    public List<MysqlLink> links() {
        return List.of(writes, reads);
    }

    @Override
    public Future<Void> releaseSessionLocks(List<String> locks, String ownerToken) {
        return writes.use(session -> getLocks.release(session, locks, ownerToken));
    }

    @Override
    public Future<List<String>> namedSocketLocks() {
        return socketLocks(statements.heldNamedLocks(names.row(LockKeys.chosen(""))));
    }

    @Override
    public Future<List<String>> lapsedSocketLocks() {
        return socketLocks(statements.lapsedNamedLocks(names.row(LockKeys.chosen(""))));
    }

    @Override
    public Future<Void> clearLapse(String name, Lapse seen) {
        return writes.change(statements.clear(names.row(name), seen)).mapEmpty();
    }

    private Future<List<String>> socketLocks(MysqlSession.Statement query) {
        return reads.run(List.of(query))
                .map(answer -> answer.get(0).stream()
                        .map(row -> LockRows.text(row, "name"))
                        .map(names.keys()::chosenOf)
                        .flatMap(Optional::stream)
                        .toList());
    }

    @Override
    public Future<Void> deleteExpiredSocketLocks() {
        return writes.change(statements.sweep(names.row(LockKeys.chosen("")))).mapEmpty();
    }

    @Override
    public Future<Void> close() {
        return Future.join(writes.close(), reads.close()).mapEmpty();
    }
}
