package io.github.indexercoordinator.store.records;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One server's copy of the shared records. A failed future means that the server did not respond, or rejected the
 * request.
 */
public interface RecordStore {
    /** The highest valid version and expiry, in the year 2255. Lua cannot represent much larger integers. */
    long MAX_MICROS = 9_000_000_000_000_000L;

    /** The version of an entry whose stored version or expiry is invalid. Any write replaces such an entry. */
    long INVALID_VERSION = -1;

    /** Describes for an operator where a record is stored. */
    String locate(String kind, String name);

    /**
     * Reads the unexpired entries of a kind: the named entry, or all of them. Also deletes expired entries that it
     * finds, though not necessarily all of them.
     */
    Future<Listing> read(String kind, Optional<String> name);

    /**
     * Atomically stores an entry unless an unexpired entry of that name has a version above {@code seenVersion}.
     *
     * @return whether the entry was stored
     */
    Future<Boolean> write(String kind, Entry entry, long seenVersion);

    /**
     * A stored text and the time until it expires.
     *
     * @param countedFromMicros for a write, the server's time from which {@code timeLeft} counts, so that a delay
     *     cannot extend it; empty to count from the write's arrival
     */
    record Entry(String name, long version, String text, Duration timeLeft, OptionalLong countedFromMicros) {
        public Entry(String name, long version, String text, Duration timeLeft) {
            this(name, version, text, timeLeft, OptionalLong.empty());
        }
    }

    /**
     * The result of a read.
     *
     * @param clockMicros the server's time, since 1970
     */
    record Listing(long clockMicros, List<Entry> entries) {}
}
