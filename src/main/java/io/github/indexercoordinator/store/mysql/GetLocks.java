package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.config.Digest;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.store.link.MysqlSession;
import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.vertx.core.Future;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import io.vertx.sqlclient.Tuple;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a GET_LOCK in addition to each lock row, so that jobs and external programs that use only GET_LOCK exclude each
 * other.
 *
 * <p>Between coordinators, only the rows count. Each coordinator session therefore holds a marker lock named after its
 * connection id. A GET_LOCK held by such a marked session is ignored: either the row will show its holder, or the
 * GET_LOCK is stale.
 *
 * <p>{@link #externalHolders} and {@link #namesIfEnabled} may be called from any thread, everything else only on the
 * write connection's context.
 */
final class GetLocks {
    /** Shown as the owner of an external GET_LOCK, about which nothing else is known. */
    static final String OWNER = "(GET_LOCK of another session)";

    static final LockStore.Lock EXTERNAL = new LockStore.Lock(OWNER, Optional.empty());

    private static final Logger LOG = LoggerFactory.getLogger(GetLocks.class);

    /**
     * Takes a GET_LOCK unless this session holds it. The server counts acquisitions, so a second one would need a
     * second release.
     */
    private static final String ACQUIRE = "IF(IS_USED_LOCK(?) = CONNECTION_ID(), 1, GET_LOCK(?, 0))";

    private static final String RELEASE = "RELEASE_LOCK(?)";

    private final MysqlNames names;
    private final long idleSeconds;
    private final String markerPrefix;

    /**
     * The name of a GET_LOCK that this store's newest session holds. The next session uses it to find and kill its
     * predecessor.
     */
    private String instanceLock = newInstanceLock();

    /**
     * For each lock, the owner token of the admitted lease. A lease is admitted once it has passed the check for
     * external holders. The entries survive the loss of a session.
     */
    private final Map<String, String> admitted = new HashMap<>();

    private final Set<String> heldBySession = new HashSet<>();

    private volatile boolean enabled;
    private boolean warned;

    /** @param idleSeconds how long the locks of a frozen node stay held */
    GetLocks(MysqlNames names, long idleSeconds) {
        this.names = names;
        this.idleSeconds = idleSeconds;
        // The marker depends on the table, so a fleet that uses a different table counts as an external program.
        String table = Digest.hex("SHA-256", names.database() + "/" + names.table());
        markerPrefix = "indexer-coordinator/" + table.substring(0, 16) + "/";
    }

    /** Prepares a new write session. */
    Future<Void> begin(MysqlSession session) {
        heldBySession.clear();
        if (!names.getLock()) {
            return Future.succeededFuture();
        }
        return session.query("SHOW GLOBAL VARIABLES WHERE Variable_name = 'wsrep_on' AND Value = 'ON'")
                .compose(galera ->
                        galera.size() > 0 ? disable("the members of a Galera cluster do not share it") : mark(session));
    }

    private Future<Void> mark(MysqlSession session) {
        String mark = "SELECT CONNECTION_ID(), IS_USED_LOCK('%s'), GET_LOCK(CONCAT('%s', CONNECTION_ID()), 0)"
                .formatted(instanceLock, markerPrefix);
        return session.query(mark)
                .map(GetLocks::onlyRow)
                .compose(first -> session.query("SELECT CONNECTION_ID()")
                        .compose(second ->
                                first.getLong(0).equals(onlyRow(second).getLong(0))
                                        ? enable(session, first.getLong(0), first.getLong(1))
                                        : disable("a proxy switches sessions between statements")));
    }

    /**
     * Enables GET_LOCK and kills the previous session. If the server has not noticed that session's end, its locks
     * would keep blocking external programs.
     */
    private Future<Void> enable(MysqlSession session, long id, @Nullable Long previousId) {
        enabled = true;
        Future<Void> killed =
                previousId == null || previousId == id ? Future.succeededFuture() : session.kill(previousId);
        return killed.compose(gone -> session.query("SET SESSION wait_timeout = " + idleSeconds))
                .compose(set -> {
                    // The killed session may not have released the old name yet.
                    instanceLock = newInstanceLock();
                    return session.query("SELECT GET_LOCK('" + instanceLock + "', 0)");
                })
                .mapEmpty();
    }

    private static String newInstanceLock() {
        return "indexer-coordinator/" + UUID.randomUUID();
    }

    private Future<Void> disable(String reason) {
        enabled = false;
        if (!warned) {
            warned = true;
            LOG.warn(
                    "GET_LOCK is disabled because {}. Nodes still exclude each other, but not external programs that"
                            + " use GET_LOCK. Set mysql.getLock: false to silence this warning",
                    reason);
        }
        return Future.succeededFuture();
    }

    /** The GET_LOCK names of these locks, or none if GET_LOCK is not used. */
    List<String> namesIfEnabled(List<String> locks) {
        return enabled ? locks.stream().map(names::lock).toList() : List.of();
    }

    /** Returns the locks whose GET_LOCK is held by a session without a marker. */
    Future<Set<String>> externalHolders(MysqlSession session, List<String> locks) {
        if (!enabled) {
            return Future.succeededFuture(Set.of());
        }
        // The holder can change between the function calls, so test for a holder before and after checking its marker.
        String unmarked = "IS_USED_LOCK(?) IS NOT NULL AND IS_FREE_LOCK(CONCAT('" + markerPrefix
                + "', COALESCE(IS_USED_LOCK(?), 0))) AND IS_USED_LOCK(?) IS NOT NULL";
        return matching(session, unmarked, locks);
    }

    /**
     * Takes the locks that this session lacks, after the write has taken or renewed their rows.
     *
     * @return the locks that an external program holds; empty for a lease that was admitted earlier
     */
    Future<Set<String>> acquire(MysqlSession session, Write write) {
        if (!enabled) {
            return Future.succeededFuture(Set.of());
        }
        return matching(session, ACQUIRE, missing(write)).compose(taken -> {
            heldBySession.addAll(taken);
            List<String> contested = missing(write).stream()
                    .filter(name -> !write.ownerToken().equals(admitted.get(name)))
                    .toList();
            taken.forEach(name -> admitted.put(name, write.ownerToken()));
            return externalHolders(session, contested).map(external -> {
                if (external.isEmpty()) {
                    write.names().forEach(name -> admitted.put(name, write.ownerToken()));
                }
                return external;
            });
        });
    }

    /** The locks for which this lease was admitted, but which this session does not hold. */
    private List<String> unprotected(Write write) {
        return missing(write).stream()
                .filter(name -> enabled && write.ownerToken().equals(admitted.get(name)))
                .toList();
    }

    /** The locks that an external program has taken since this lease was admitted. Empty if the check fails. */
    Future<Set<String>> takenDuringLease(MysqlSession session, Write write) {
        return externalHolders(session, unprotected(write)).otherwise(Set.of());
    }

    private List<String> missing(Write write) {
        return write.names().stream()
                .filter(name -> !heldBySession.contains(name))
                .toList();
    }

    /** Releases the token's locks, even if an operator has already revoked their rows. */
    Future<Void> release(MysqlSession session, List<String> locks, String token) {
        return release(session, admittedFor(locks, token));
    }

    private Future<Void> release(MysqlSession session, List<String> locks) {
        List<String> held = locks.stream().filter(heldBySession::contains).toList();
        return matching(session, RELEASE, held).map(released -> {
            forget(locks);
            return null;
        });
    }

    /**
     * Releases the token's GET_LOCKs and fails if the server has {@code read_only} set, in one statement if possible.
     */
    Future<Void> releaseAndRequireWritable(MysqlSession session, Write write) {
        List<String> locks = admittedFor(write.names(), write.ownerToken());
        return locks.isEmpty() || !heldBySession.containsAll(locks)
                ? session.requireWritable().compose(writable -> release(session, locks))
                : session.selectAndRequireWritable(select(RELEASE, locks), () -> forget(locks));
    }

    private List<String> admittedFor(List<String> locks, String token) {
        return locks.stream().filter(name -> token.equals(admitted.get(name))).toList();
    }

    private void forget(List<String> locks) {
        locks.forEach(heldBySession::remove);
        locks.forEach(admitted::remove);
    }

    /** Evaluates an expression for each lock, with its name for every placeholder, and returns those that yield 1. */
    private Future<Set<String>> matching(MysqlSession session, String expression, List<String> locks) {
        if (locks.isEmpty()) {
            return Future.succeededFuture(Set.of());
        }
        return session.run(select(expression, locks))
                .map(GetLocks::onlyRow)
                .map(row -> IntStream.range(0, locks.size())
                        .filter(column -> Objects.equals(row.getInteger(column), 1))
                        .mapToObj(locks::get)
                        .collect(Collectors.toSet()));
    }

    private Statement select(String expression, List<String> locks) {
        int placeholders =
                (int) expression.chars().filter(character -> character == '?').count();
        List<String> values = new ArrayList<>();
        locks.forEach(lock -> values.addAll(Collections.nCopies(placeholders, names.lock(lock))));
        String sql = "SELECT " + String.join(", ", Collections.nCopies(locks.size(), expression));
        return new Statement(sql, Tuple.wrap(values.toArray()));
    }

    private static Row onlyRow(RowSet<Row> rows) {
        return rows.iterator().next();
    }
}
