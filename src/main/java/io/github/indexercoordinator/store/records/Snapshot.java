package io.github.indexercoordinator.store.records;

import io.github.indexercoordinator.store.records.RecordStore.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of reading one kind of record from all stores.
 *
 * @param replicas the results of the stores that responded
 * @param newest the prevailing copy of each record, sorted by name
 */
record Snapshot(String kind, List<Replica> replicas, Map<String, Copy> newest) {
    /** The copies of one write normally arrive, and so expire, within this time of each other. */
    static final Duration WRITE_SPREAD = Duration.ofSeconds(1);

    /**
     * One store's copy of a record.
     *
     * @param record empty for a tombstone, for a record that has outlived its own TTL and for an unreadable entry
     */
    record Copy(Entry entry, Optional<SharedRecord> record, boolean readable) {
        Copy newer(Copy other) {
            if (isSameWrite(other)) {
                // A repaired copy expires a little early, and so overstates the age.
                return entry.timeLeft().compareTo(other.entry.timeLeft()) >= 0 ? this : other;
            }
            int order = Long.compare(entry.version(), other.entry.version());
            return order > 0 || (order == 0 && readable) ? this : other;
        }

        boolean isSameWrite(Copy other) {
            return entry.version() == other.entry.version() && entry.text().equals(other.entry.text());
        }
    }

    /** What one store returned, and its time in microseconds. */
    record Replica(RecordStore store, long clock, Map<String, Copy> copies) {}

    List<RecordStore> responding() {
        return replicas.stream().map(Replica::store).toList();
    }

    Optional<SharedRecord> record(String name) {
        return Optional.ofNullable(newest.get(name)).flatMap(Copy::record);
    }

    long version(String name) {
        Copy copy = newest.get(name);
        return copy == null ? SharedRecords.ABSENT : copy.entry().version();
    }

    /**
     * The version for the next write. It is based on the clock, so that versions keep growing while the store with the
     * newest copy is down.
     */
    long nextVersion(String name) {
        long clock = replicas.stream().mapToLong(Replica::clock).max().orElse(0);
        return Math.max(clock, version(name) + 1);
    }

    SharedRecords.Contents contents() {
        return new SharedRecords.Contents(
                newest.values().stream().flatMap(copy -> copy.record().stream()).toList(),
                newest.values().stream()
                        .filter(copy -> !copy.readable())
                        .map(copy -> copy.entry().name())
                        .toList());
    }
}
