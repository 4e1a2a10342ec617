package io.github.indexercoordinator.store.records;

import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.MysqlLink;
import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.vertx.core.Future;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import io.vertx.sqlclient.Tuple;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps records as ownerless rows of the lock table, so they need no additional table or grant. A row has a name such
 * as {@code indexer_lock:#node@shop:web1}, which no lock can have. The name includes the database, so the records in a
 * dump of a different database are ignored. {@code ledger} holds the text and {@code writes} the version. Thread-safe.
 */
public final class MysqlRecordStore implements RecordStore {
    private static final Logger LOG = LoggerFactory.getLogger(MysqlRecordStore.class);
    private static final String NOW = "TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))";
    /** Deadlock, and row changed since it was read: both mean that another writer came first. */
    private static final Set<String> WRITE_CONFLICTS = Set.of("1213", "1020");

    private static final int MAX_PURGED_PER_READ = 100;

    /** Omits the text of expired rows, of which earlier releases may have left thousands. */
    private static final String SELECT = """
            SELECT {now} AS clock, name, writes, IF(expires_at > {now}, ledger, '') AS ledger, expires_at
            FROM (SELECT 1) AS always LEFT JOIN {table} ON name BETWEEN ? AND ?""";

    private static final String UPDATE = """
            UPDATE {table} SET writes = ?, ledger = ?, expires_at = LEAST({now}, ?) + ?
            WHERE name = ? AND (writes <= ? OR expires_at <= {now} OR GREATEST(writes, expires_at) > {max})""";
    private static final String INSERT =
            "INSERT IGNORE INTO {table} (writes, ledger, expires_at, name) VALUES (?, ?, LEAST({now}, ?) + ?, ?)";
    private static final String DELETE = "DELETE FROM {table} WHERE name = ? AND expires_at <= {now}";

    private final MysqlLink link;
    private final Supplier<Optional<String>> outage;
    private final String table;
    private final LockKeys keys;

    /** @param outage supplies the reason why the server accepts no writes; empty while it accepts them */
    public MysqlRecordStore(MysqlLink link, Supplier<Optional<String>> outage, String table, LockKeys keys) {
        this.link = link;
        this.outage = outage;
        this.table = table;
        this.keys = keys;
    }

    @Override
    public String locate(String kind, String name) {
        return "row " + rowName(kind, name) + " of the MySQL table " + table;
    }

    @Override
    public Future<Listing> read(String kind, Optional<String> name) {
        String prefix = rowName(kind, "");
        // The semicolon follows the colon in ASCII, so this range holds exactly the names with the prefix.
        Tuple range = name.map(one -> Tuple.of(prefix + one, prefix + one))
                .orElseGet(() -> Tuple.of(prefix, kindPrefix(kind) + ";"));
        return link.run(List.of(statement(SELECT, range))).map(results -> listing(results.get(0), prefix));
    }

    private Listing listing(RowSet<Row> rows, String prefix) {
        long clock = rows.iterator().next().getLong("clock");
        List<Entry> entries = new ArrayList<>();
        List<String> expired = new ArrayList<>();
        for (Row row : rows) {
            if (row.getValue("name") == null) {
                continue;
            }
            String name = row.getValue("name").toString();
            long expiry = row.getLong("expires_at");
            long version = row.getLong("writes");
            if (expiry > clock) {
                boolean valid = version >= 0 && Math.max(version, expiry) <= MAX_MICROS;
                entries.add(new Entry(
                        name.substring(prefix.length()),
                        valid ? version : INVALID_VERSION,
                        row.getValue("ledger").toString(),
                        Duration.of(expiry - clock, ChronoUnit.MICROS)));
            } else if (expired.size() < MAX_PURGED_PER_READ) {
                expired.add(name);
            }
        }
        purge(expired);
        return new Listing(clock, entries);
    }

    /** Deletes by primary key: a range would also lock the neighboring row, which a lease heartbeat may need. */
    private void purge(List<String> rows) {
        Future<?> deleted = Future.succeededFuture();
        for (String row : rows) {
            deleted = deleted.compose(previous -> change(DELETE, Tuple.of(row)));
        }
        deleted.onFailure(cause -> LOG.debug("could not delete an expired record", cause));
    }

    @Override
    public Future<Boolean> write(String kind, Entry entry, long seenVersion) {
        String row = rowName(kind, entry.name());
        long ttl = entry.timeLeft().toMillis() * 1000;
        long start = entry.countedFromMicros().orElse(MAX_MICROS);
        return change(UPDATE, Tuple.of(entry.version(), entry.text(), start, ttl, row, seenVersion))
                .compose(updated -> updated.rowCount() > 0
                        ? Future.succeededFuture(updated)
                        : change(INSERT, Tuple.of(entry.version(), entry.text(), start, ttl, row)))
                .map(written -> written.rowCount() > 0)
                .recover(cause -> cause instanceof LinkFailure failure && WRITE_CONFLICTS.contains(failure.code())
                        ? Future.succeededFuture(false)
                        : Future.failedFuture(cause));
    }

    private String rowName(String kind, String name) {
        return kindPrefix(kind) + ":" + name;
    }

    private String kindPrefix(String kind) {
        return keys.of("#" + kind + "@" + link.address().database());
    }

    /**
     * Runs a write, or fails immediately during an outage. Under a backup lock, each write would wait a second and
     * delay the lock reads that share this session.
     */
    private Future<RowSet<Row>> change(String template, Tuple values) {
        return outage.get()
                .map(Future::<RowSet<Row>>failedFuture)
                .orElseGet(() -> link.change(statement(template, values)));
    }

    private Statement statement(String template, Tuple values) {
        String sql = template.replace("{table}", "`" + table + "`")
                .replace("{now}", NOW)
                .replace("{max}", Long.toString(MAX_MICROS));
        return new Statement(sql, values);
    }
}
