package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.config.host.JarText;
import io.github.indexercoordinator.lock.LockStore.Lapse;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.vertx.core.buffer.Buffer;
import io.vertx.sqlclient.Tuple;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** Builds the lock store's SQL statements for one table, mostly from the resources in {@code sql/}. Immutable. */
final class Statements {
    static final int CHECKSUM_DIGITS = 16;

    /** The checksum includes the name, so it can match only the known ledger of the same row. */
    private static final String CHANGED_LEDGER = "IF(LOCATE(CAST(LEFT(SHA2(CONCAT(name, ' ', ledger), 256), "
            + CHECKSUM_DIGITS + ") AS BINARY), ?) > 0, NULL, ledger)";

    /**
     * The server's time in microseconds since 1970. It depends on no session setting, such as the time zone, because a
     * proxy may send each statement to a different session.
     */
    private static final String NOW = "TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))";

    private static final Pattern COMMENT = Pattern.compile("(?m) *--.*$");

    private final String name;
    private final String table;
    private final String expired;
    private final String read;
    private final String take;
    private final String takeOne;
    private final String free;
    private final String freeOne;
    private final String identity;
    private final String sweep;
    private final String heldNamedLocks;
    private final String lapsedNamedLocks;
    private final String clear;

    /** @param grants whether a lock whose run relies on Redis lapses, instead of becoming free when it expires */
    Statements(String table, boolean grants) {
        expired = grants ? "(expires_at <= {now} AND {run_ttl} = 0)" : "(expires_at <= {now})";
        name = table;
        this.table = "`" + table + "`";
        read = file("look.sql");
        take = file("take.sql");
        takeOne = file("take-one.sql");
        free = file("free.sql");
        freeOne = file("free-one.sql");
        identity = file("identity.sql");
        sweep = file("sweep.sql");
        heldNamedLocks = file("chosen.sql");
        lapsedNamedLocks = file("lapsed.sql");
        clear = file("clear.sql");
    }

    private String file(String name) {
        return COMMENT.matcher(JarText.read("/sql/" + name))
                .replaceAll("")
                .replace("`indexer_lock`", table)
                .replace("{table}", table)
                .replace("{expired}", expired)
                .replace("{run_ttl}", RowStamp.RUN_TTL)
                .replace("{stamp}", RowStamp.NEW)
                .replace("{next_write}", RowStamp.NEXT_WRITE)
                .replace("{now}", NOW)
                .strip();
    }

    /** The statement that creates the table. */
    String schema() {
        return file("schema.sql");
    }

    Statement read(List<String> rows) {
        return read(rows, List.of());
    }

    /**
     * Reads the rows, and also returns the column {@code in_use}, with the digit 1 or 0 for each of these GET_LOCK
     * names. Trailing zeros are omitted, because every row repeats that column.
     */
    Statement read(List<String> rows, List<String> getLocks) {
        return read("ledger", List.of(), rows, getLocks);
    }

    /**
     * Like {@link #read(List, List)}, but a ledger is null if it has one of these checksums. The last name is repeated
     * until the number of names is a power of two, so that batches of all sizes share a few prepared statements.
     */
    Statement readChanges(List<String> rows, List<String> getLocks, List<String> checksums) {
        return read(CHANGED_LEDGER, List.of(String.join(",", checksums)), padded(rows), padded(getLocks));
    }

    private Statement read(String ledger, List<String> ledgerValues, List<String> rows, List<String> getLocks) {
        String digits = "CONCAT(''" + ", IS_USED_LOCK(?) IS NOT NULL".repeat(getLocks.size()) + ")";
        List<Object> values = new ArrayList<>(ledgerValues);
        values.addAll(getLocks);
        values.addAll(rows);
        String sql = withNamePlaceholders(read, rows)
                .replace("{ledger}", ledger)
                .replace("{in_use}", "TRIM(TRAILING '0' FROM " + digits + ")");
        return new Statement(sql, Tuple.wrap(values));
    }

    private static List<String> padded(List<String> names) {
        List<String> padded = new ArrayList<>(names);
        while (Integer.bitCount(padded.size()) > 1) {
            padded.add(names.get(names.size() - 1));
        }
        return padded;
    }

    /**
     * Replaces a ledger that is not valid UTF-8 with its decoded text, unless the ledger has changed since it was read.
     */
    Statement reencode(String row, Buffer stored) {
        return new Statement(
                "UPDATE " + table + " SET ledger = ? WHERE name = ? AND ledger = UNHEX(?)",
                Tuple.of(stored.toString(), row, HexFormat.of().formatHex(stored.getBytes())));
    }

    Statement identity() {
        return new Statement(identity, Tuple.of(name));
    }

    /**
     * Deletes the expired rows of named socket locks.
     *
     * @param prefix the prefix of their row names
     */
    Statement sweep(String prefix) {
        return new Statement(sweep, Tuple.of(prefix, prefix + '\u007f'));
    }

    /**
     * Selects the row names of the named socket locks that are held.
     *
     * @param prefix the prefix of their row names
     */
    Statement heldNamedLocks(String prefix) {
        return new Statement(heldNamedLocks, Tuple.of(prefix, prefix + '\u007f'));
    }

    /** @param prefix the prefix of the row names of named socket locks */
    Statement lapsedNamedLocks(String prefix) {
        return new Statement(lapsedNamedLocks, Tuple.of(prefix, prefix + '\u007f'));
    }

    Statement clear(String row, Lapse seen) {
        return new Statement(clear, Tuple.of(row, seen.expiredAtMicros()));
    }

    Statement write(Write write, List<String> rows) {
        return write.acquires() ? take(write, rows) : free(write, rows);
    }

    Statement freeOne(Write write, String row) {
        return new Statement(freeOne, Tuple.of(write.newLedger(), row, write.expectedLedger(), write.ownerToken()));
    }

    private Statement take(Write write, List<String> rows) {
        long micros = write.ttl().toNanos() / 1000;
        if (rows.size() == 1) {
            List<Object> values = new ArrayList<>(List.of(write.newLedger(), write.ownerToken(), micros));
            values.addAll(RowStamp.values(write));
            values.addAll(List.of(rows.get(0), write.expectedLedger(), write.ownerToken()));
            return new Statement(takeOne, Tuple.wrap(values));
        }
        List<Object> values = new ArrayList<>(rows);
        values.addAll(List.of(
                rows.get(0),
                write.expectedLedger(),
                write.ownerToken(),
                rows.size(),
                rows.get(0),
                write.newLedger(),
                write.ownerToken(),
                micros));
        values.addAll(RowStamp.values(write));
        values.addAll(rows);
        return new Statement(withNamePlaceholders(take, rows), Tuple.wrap(values));
    }

    private Statement free(Write write, List<String> rows) {
        List<Object> values = new ArrayList<>(List.of(
                rows.get(0),
                write.expectedLedger(),
                rows.get(0),
                write.newLedger(),
                write.ownerToken(),
                write.newOwner()));
        values.addAll(rows);
        return new Statement(withNamePlaceholders(free, rows), Tuple.wrap(values));
    }

    /** Creates the rows that are missing. The statements that write locks only update existing rows. */
    Statement insert(List<String> rows) {
        String values = String.join(", ", Collections.nCopies(rows.size(), "(?)"));
        return new Statement("INSERT IGNORE INTO " + table + " (name) VALUES " + values, Tuple.wrap(rows.toArray()));
    }

    Statement delete(List<String> rows) {
        String delete = "DELETE FROM " + table + " WHERE name IN ({names})";
        return new Statement(withNamePlaceholders(delete, rows), Tuple.wrap(rows.toArray()));
    }

    private static String withNamePlaceholders(String text, List<String> rows) {
        return text.replace("{names}", String.join(", ", Collections.nCopies(rows.size(), "?")));
    }
}
