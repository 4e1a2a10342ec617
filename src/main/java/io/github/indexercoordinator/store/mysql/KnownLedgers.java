package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.config.Digest;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The ledgers that batch reads have received. The next batch read sends their checksums, and the server omits each
 * ledger that still has its checksum. A checksum covers the whole text, so a restored backup is a change like any
 * other, and nothing has to be invalidated. Thread-safe.
 */
final class KnownLedgers {
    /** Room for about 5,000 ledgers of long-established jobs. A ledger that was evicted is read in full. */
    private static final long MAX_BYTES = 16 << 20;

    private static final int BYTES_PER_ENTRY = 300;

    /** By row name, the least recently used first. */
    private final Map<String, Known> byRow = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    private long bytes;

    /** A ledger, with the checksum that {@link Statements#readChanges} computes on the server. */
    record Known(String text, String checksum) {
        private long bytes() {
            return BYTES_PER_ENTRY + (long) text.length();
        }
    }

    /** The known ledgers of these rows, by row name. Later changes do not affect the result. */
    synchronized Map<String, Known> of(List<String> rows) {
        Map<String, Known> found = new HashMap<>();
        for (String row : rows) {
            Known known = byRow.get(row);
            if (known != null) {
                found.put(row, known);
            }
        }
        return found;
    }

    synchronized void remember(String row, String text) {
        String checksum = Digest.hex("SHA-256", row + " " + text).substring(0, Statements.CHECKSUM_DIGITS);
        Known known = new Known(text, checksum);
        Known replaced = byRow.put(row, known);
        bytes += known.bytes();
        if (replaced != null) {
            bytes -= replaced.bytes();
        }
        Iterator<Known> oldest = byRow.values().iterator();
        while (bytes > MAX_BYTES) {
            bytes -= oldest.next().bytes();
            oldest.remove();
        }
    }
}
