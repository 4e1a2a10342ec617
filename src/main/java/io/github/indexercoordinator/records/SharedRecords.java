package io.github.indexercoordinator.records;

import io.github.indexercoordinator.records.RecordStore.Entry;
import io.github.indexercoordinator.records.RecordStore.Listing;
import io.vertx.core.Future;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Small, expiring JSON records that all nodes share, addressed by kind and name. A record is written to every store
 * that responds, and readers take the copy with the highest version.
 *
 * <p>These records are not locks: two nodes that reach different stores can both succeed in {@link #replace}. A future
 * fails if fewer than a quorum of stores respond; a failed write may still have been applied. Thread-safe.
 */
public final class SharedRecords {
    /** The version to pass to {@link #replace} for a record that must not exist yet. */
    public static final long ABSENT = 0;

    /** The largest encoded value, which fits the MySQL column together with its envelope. */
    public static final int MAX_VALUE_BYTES = 15_000;

    private static final int MAX_NAME_BYTES = 300;
    private static final Pattern KIND = Pattern.compile("[a-z][a-z0-9-]{0,31}");

    private final List<RecordStore> stores;
    private final int quorum;

    /** Combines stores that every node lists in the same order: competing writers meet in the first that responds. */
    public SharedRecords(List<RecordStore> stores, int quorum) {
        this.stores = List.copyOf(stores);
        this.quorum = quorum;
    }

    /** Reads a record; empty if it was never written, has expired or was deleted. */
    public Future<Optional<SharedRecord>> read(String kind, String name) {
        return snapshot(kind, Optional.of(name)).map(snapshot -> snapshot.record(name));
    }

    /** Reads all records of a kind, sorted by name. */
    public Future<List<SharedRecord>> list(String kind) {
        return snapshot(kind, Optional.empty())
                .map(snapshot -> snapshot.newest().values().stream()
                        .flatMap(entry -> decode(entry).stream())
                        .toList());
    }

    /** Writes a record whatever its current version. Of simultaneous writes, one prevails. */
    public Future<Void> put(String kind, String name, JsonObject value, Duration ttl) {
        return snapshot(kind, Optional.of(name))
                .compose(snapshot -> write(snapshot, name, encode(value, ttl), ttl))
                .mapEmpty();
    }

    /**
     * Writes a record if it is unchanged since it was read.
     *
     * @param version the version that was read, or {@link #ABSENT}
     * @return false if another writer came first
     */
    public Future<Boolean> replace(String kind, String name, long version, JsonObject value, Duration ttl) {
        return snapshot(kind, Optional.of(name)).compose(snapshot -> {
            long current = snapshot.record(name).map(SharedRecord::version).orElse(ABSENT);
            return current == version ? write(snapshot, name, encode(value, ttl), ttl) : Future.succeededFuture(false);
        });
    }

    /**
     * Deletes a record. A tombstone remains until the record would have expired, so that a store that missed the
     * deletion does not bring the record back.
     *
     * @return false if the record did not exist, or was rewritten at the same moment
     */
    public Future<Boolean> delete(String kind, String name) {
        return snapshot(kind, Optional.of(name)).compose(snapshot -> {
            Entry entry = snapshot.newest().get(name);
            return entry == null || decode(entry).isEmpty()
                    ? Future.succeededFuture(false)
                    : write(snapshot, name, "{}", entry.timeLeft().plusSeconds(1));
        });
    }

    private record Snapshot(String kind, List<RecordStore> responding, long clock, Map<String, Entry> newest) {
        Optional<SharedRecord> record(String name) {
            return Optional.ofNullable(newest.get(name)).flatMap(SharedRecords::decode);
        }
    }

    private Future<Snapshot> snapshot(String kind, Optional<String> name) {
        if (!KIND.matcher(kind).matches()) {
            return Future.failedFuture(new IllegalArgumentException("a record kind must match " + KIND));
        }
        if (name.filter(text -> text.isEmpty() || bytes(text) > MAX_NAME_BYTES).isPresent()) {
            return Future.failedFuture(
                    new IllegalArgumentException("a record name must have 1 to " + MAX_NAME_BYTES + " bytes"));
        }
        List<Future<Listing>> reads =
                stores.stream().map(store -> store.read(kind, name)).toList();
        return Future.join(reads).transform(done -> {
            Snapshot snapshot = merge(kind, reads);
            return snapshot.responding().size() >= quorum
                    ? Future.succeededFuture(snapshot)
                    : Future.failedFuture(errors(reads));
        });
    }

    private Snapshot merge(String kind, List<Future<Listing>> reads) {
        List<RecordStore> responding = new ArrayList<>();
        Map<String, Entry> newest = new TreeMap<>();
        long clock = 0;
        for (int i = 0; i < reads.size(); i++) {
            if (reads.get(i).succeeded()) {
                Listing listing = reads.get(i).result();
                responding.add(stores.get(i));
                clock = Math.max(clock, listing.clock());
                for (Entry entry : listing.entries()) {
                    newest.merge(entry.name(), entry, (one, other) -> one.version() >= other.version() ? one : other);
                }
            }
        }
        return new Snapshot(kind, responding, clock, newest);
    }

    private Future<Boolean> write(Snapshot snapshot, String name, String text, Duration ttl) {
        Entry previous = snapshot.newest().get(name);
        long seen = previous == null ? ABSENT : previous.version();
        // Versions follow the clock, so they keep growing when the store with the newest copy is down.
        Entry entry = new Entry(name, Math.max(snapshot.clock(), seen + 1), text, ttl);
        return write(snapshot.responding(), snapshot.kind(), entry, seen);
    }

    /** The first store that takes writes picks the winner; the others receive a copy. */
    private Future<Boolean> write(List<RecordStore> targets, String kind, Entry entry, long seen) {
        List<RecordStore> others = targets.subList(1, targets.size());
        return targets.get(0).write(kind, entry, seen).transform(first -> {
            if (first.failed()) {
                return others.size() >= quorum ? write(others, kind, entry, seen) : Future.failedFuture(first.cause());
            }
            return first.result() ? replicate(others, kind, entry) : Future.succeededFuture(false);
        });
    }

    private Future<Boolean> replicate(List<RecordStore> others, String kind, Entry entry) {
        List<Future<Boolean>> writes = others.stream()
                .map(store -> store.write(kind, entry, entry.version()))
                .toList();
        return Future.join(writes).transform(done -> {
            long copies = 1 + writes.stream().filter(Future::succeeded).count();
            return copies >= quorum ? Future.succeededFuture(true) : Future.failedFuture(errors(writes));
        });
    }

    private static String errors(List<? extends Future<?>> results) {
        return results.stream()
                .filter(Future::failed)
                .map(result -> String.valueOf(result.cause().getMessage()))
                .collect(Collectors.joining("; "));
    }

    private static String encode(JsonObject value, Duration ttl) {
        if (bytes(value.encode()) > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("a record must not exceed " + MAX_VALUE_BYTES + " bytes");
        }
        return new JsonObject().put("ttlMs", ttl.toMillis()).put("value", value).encode();
    }

    /** Empty for a tombstone and for a corrupt entry, which the next write replaces. */
    private static Optional<SharedRecord> decode(Entry entry) {
        try {
            if (Json.decodeValue(entry.text()) instanceof JsonObject envelope
                    && envelope.getValue("value") instanceof JsonObject value
                    && envelope.getValue("ttlMs") instanceof Number ttl) {
                long age = Math.max(0, ttl.longValue() - entry.timeLeft().toMillis());
                return Optional.of(new SharedRecord(entry.name(), value, entry.version(), Duration.ofMillis(age)));
            }
            return Optional.empty();
        } catch (DecodeException corrupt) {
            return Optional.empty();
        }
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
