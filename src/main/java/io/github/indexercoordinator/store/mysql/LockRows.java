package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.lock.LockStore.Lapse;
import io.github.indexercoordinator.lock.LockStore.Lock;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.store.mysql.KnownLedgers.Known;
import io.vertx.core.buffer.Buffer;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The rows of some locks, as one statement read them. */
final class LockRows {
    private final List<String> locks;
    private final Map<String, Row> rows = new HashMap<>();
    private final Map<String, String> ledgers = new HashMap<>();
    private final long clock;
    private final String inUse;

    /**
     * @param result the result of look.sql for these locks
     * @param known by row name, the ledgers that the result may omit
     */
    LockRows(List<String> locks, MysqlNames names, RowSet<Row> result, Map<String, Known> known) {
        this.locks = locks;
        Row first = result.iterator().next();
        clock = first.getLong("clock");
        inUse = text(first, "in_use");
        Map<String, String> lockOfRow = new HashMap<>();
        locks.forEach(lock -> lockOfRow.put(names.row(lock), lock));
        for (Row row : result) {
            if (row.getValue("name") != null) {
                String lock = lockOfRow.get(text(row, "name"));
                rows.put(lock, row);
                ledgers.put(lock, ledger(row, known.get(text(row, "name"))));
            }
        }
    }

    private static String ledger(Row row, @Nullable Known known) {
        if (known != null && row.getValue("ledger") == null) {
            return known.text();
        }
        return text(row, "ledger");
    }

    /** The server's time, in microseconds since 1970. */
    long clock() {
        return clock;
    }

    /** Whether every lock has a row. */
    boolean complete() {
        return rows.keySet().containsAll(locks);
    }

    /**
     * The locks whose row has no owner although some session holds their GET_LOCK. Empty if the statement did not check
     * GET_LOCK.
     */
    List<String> freeButInUse() {
        return IntStream.range(0, Math.min(inUse.length(), locks.size()))
                .filter(i -> inUse.charAt(i) == '1')
                .mapToObj(locks::get)
                .filter(name -> lock(name).equals(Lock.FREE))
                .toList();
    }

    /** @param external the locks whose GET_LOCK an external program holds */
    View view(boolean applied, Set<String> external) {
        return view(locks, applied, external);
    }

    /** The view of some of the locks, with the ledger of the first. */
    View view(List<String> some, boolean applied, Set<String> external) {
        List<Lock> shown = new ArrayList<>();
        for (String name : some) {
            Lock lock = lock(name);
            shown.add(lock.equals(Lock.FREE) && external.contains(name) ? GetLocks.EXTERNAL : lock);
        }
        return new View(applied, clock, ledgers.getOrDefault(some.get(0), ""), shown);
    }

    private Lock lock(String name) {
        Row row = rows.get(name);
        if (row == null || text(row, "owner").isEmpty()) {
            return Lock.FREE;
        }
        long expiresAt = row.getLong("expires_at");
        if (expiresAt <= clock) {
            Optional<Duration> ttl = Optional.of(row.getLong("run_ttl"))
                    .filter(seconds -> seconds > 0)
                    .map(Duration::ofSeconds);
            return Lock.lapsed(text(row, "owner"), new Lapse(expiresAt, ttl), clock);
        }
        return new Lock(text(row, "owner"), Optional.of(Duration.ofNanos(1000 * (expiresAt - clock))));
    }

    /** Reads a binary column as text. Some servers return such columns as bytes and others as strings. */
    static String text(Row row, String column) {
        Object value = row.getValue(column);
        return value instanceof Buffer bytes ? bytes.toString() : String.valueOf(value);
    }
}
