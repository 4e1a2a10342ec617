package io.github.indexercoordinator.store.records;

import io.github.indexercoordinator.store.records.RecordStore.Entry;
import io.github.indexercoordinator.store.records.RecordStore.Listing;
import io.github.indexercoordinator.store.records.Snapshot.Copy;
import io.github.indexercoordinator.store.records.Snapshot.Replica;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Small, expiring JSON records that all nodes share, addressed by kind and name. A record is written to every store
 * that responds, and readers take the copy with the highest version. {@link #repair} updates the stores that missed a
 * write. Even after its TTL, a record stays stored until the copies that it replaced have expired, so that they never
 * reappear.
 *
 * <p>An oversized or malformed copy is skipped. It is listed by {@link #skipped} until it is overwritten or removed.
 *
 * <p>These records are not locks: two nodes that reach different stores can both succeed in {@link #replace}. A future
 * fails if fewer than a quorum of stores respond; a failed write may still have been applied. Thread-safe.
 */
public final class SharedRecords {
    /** The version to pass to {@link #replace} for a record that must not exist yet. */
    public static final long ABSENT = 0;

    private static final Pattern KIND = Pattern.compile("[a-z][a-z0-9-]{0,31}");

    private final List<RecordStore> stores;
    private final int quorum;
    private final Map<String, Predicate<JsonObject>> validators = new ConcurrentHashMap<>();
    private final Map<String, Duration> longestLifetimes = new ConcurrentHashMap<>();
    private final Set<String> kinds = new CopyOnWriteArraySet<>();
    private final Map<Location, SkippedRecord> skipped = new ConcurrentHashMap<>();

    private record Location(RecordStore store, String kind, String name) {}

    /**
     * All records of a kind, sorted by name.
     *
     * @param unreadable the names of the records whose newest copy was skipped
     */
    public record Contents(List<SharedRecord> records, List<String> unreadable) {}

    /**
     * Combines the stores. Every node must list them in the same order, because the first store that responds decides
     * between competing writers.
     */
    public SharedRecords(List<RecordStore> stores, int quorum) {
        this.stores = List.copyOf(stores);
        this.quorum = quorum;
    }

    /** Makes reads skip the records of this kind whose value fails the test. */
    public void validate(String kind, Predicate<JsonObject> isValid) {
        validators.put(kind, isValid);
        kinds.add(kind);
    }

    /**
     * Declares the longest TTL of a kind whose records differ in their TTL. A write or deletion then also outlives a
     * copy that exists only in an unreachable store.
     */
    public void declareLongestTtl(String kind, Duration longest) {
        longestLifetimes.put(kind, longest);
    }

    /** The copies that were unreadable when this process last read them. */
    public List<SkippedRecord> skipped() {
        return skipped.values().stream()
                .sorted(Comparator.comparing(SkippedRecord::description))
                .toList();
    }

    /** Reads the kinds with skipped copies again, to notice repairs. Never fails. */
    public Future<?> recheckSkipped() {
        return Future.join(skipped.keySet().stream()
                        .map(Location::kind)
                        .distinct()
                        .map(this::list)
                        .toList())
                .otherwiseEmpty();
    }

    /** Reads a record; empty if it was never written, has expired, was deleted or is unreadable. */
    public Future<Optional<SharedRecord>> read(String kind, String name) {
        return snapshot(kind, Optional.of(name)).map(snapshot -> snapshot.record(name));
    }

    /** Reads all readable records of a kind, sorted by name. */
    public Future<List<SharedRecord>> list(String kind) {
        return contents(kind).map(Contents::records);
    }

    /** Like {@link #list}, for callers that must not mistake an unreadable record for an absent one. */
    public Future<Contents> contents(String kind) {
        return snapshot(kind, Optional.empty()).map(Snapshot::contents);
    }

    /** Writes a record regardless of its current version. If several writes are simultaneous, one of them wins. */
    public Future<Void> put(String kind, String name, JsonObject value, Duration ttl) {
        return snapshot(kind, Optional.of(name))
                .compose(snapshot -> overwrite(snapshot, successor(snapshot, name, value, ttl)))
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
            return current == version
                    ? write(snapshot.responding(), kind, successor(snapshot, name, value, ttl), snapshot.version(name))
                    : Future.succeededFuture(false);
        });
    }

    /**
     * Deletes a record by replacing it with a tombstone.
     *
     * @return false if no responding store had the record, or it was rewritten at the same moment
     */
    public Future<Boolean> delete(String kind, String name) {
        return snapshot(kind, Optional.of(name)).compose(snapshot -> {
            boolean exists = snapshot.record(name).isPresent();
            if (!exists && unseenLifetime(snapshot).isZero()) {
                return Future.succeededFuture(false);
            }
            Duration stored = retention(snapshot, name, Duration.ZERO);
            return overwrite(snapshot, new Entry(name, snapshot.nextVersion(name), RecordText.TOMBSTONE, stored))
                    .map(written -> written && exists);
        });
    }

    /**
     * Copies the newest records and tombstones to the stores that lack them, for every kind that this process has
     * validated or used. Writes one record at a time, and nothing if the stores agree. Never fails.
     *
     * @return whether anything was copied
     */
    public Future<Boolean> repair() {
        Future<Boolean> copied = Future.succeededFuture(false);
        if (stores.size() > 1) {
            for (String kind : kinds) {
                copied = copied.compose(earlier ->
                        RecordRepair.run(() -> snapshot(kind, Optional.empty())).map(now -> earlier || now));
            }
        }
        return copied;
    }

    /**
     * Deletes the expired records of every kind that this process has validated or used. A store deletes them only
     * during a read, and nothing else reads the records that are named after a replaced node. Never fails.
     */
    public Future<?> purgeExpired() {
        Future<?> purged = Future.succeededFuture();
        for (RecordStore store : stores) {
            for (String kind : kinds) {
                purged = purged.transform(previous -> store.read(kind, Optional.empty()));
            }
        }
        return purged.otherwiseEmpty();
    }

    private Future<Snapshot> snapshot(String kind, Optional<String> name) {
        if (!KIND.matcher(kind).matches()) {
            return Future.failedFuture(new IllegalArgumentException("a record kind must match " + KIND));
        }
        if (name.filter(text -> !RecordText.isValidName(text)).isPresent()) {
            return Future.failedFuture(new IllegalArgumentException(
                    "a record name must have 1 to " + RecordText.MAX_NAME_BYTES + " bytes"));
        }
        kinds.add(kind);
        List<Future<Listing>> reads =
                stores.stream().map(store -> store.read(kind, name)).toList();
        return Future.join(reads).transform(done -> {
            Snapshot snapshot = merge(kind, name, reads);
            return snapshot.responding().size() >= quorum
                    ? Future.succeededFuture(snapshot)
                    : Future.failedFuture(errors(reads));
        });
    }

    private Snapshot merge(String kind, Optional<String> name, List<Future<Listing>> reads) {
        List<Replica> replicas = new ArrayList<>();
        Map<String, Copy> newest = new TreeMap<>();
        for (int i = 0; i < reads.size(); i++) {
            if (reads.get(i).succeeded()) {
                Listing listing = reads.get(i).result();
                Map<String, Copy> copies = new HashMap<>();
                for (Copy copy : decode(stores.get(i), kind, name, listing)) {
                    copies.put(copy.entry().name(), copy);
                    newest.merge(copy.entry().name(), copy, Copy::newer);
                }
                replicas.add(new Replica(stores.get(i), listing.clockMicros(), copies));
            }
        }
        return new Snapshot(kind, replicas, newest);
    }

    /** Decodes one store's entries, and updates the list of skipped copies for the names that this read covered. */
    private List<Copy> decode(RecordStore store, String kind, Optional<String> name, Listing listing) {
        List<Copy> copies = new ArrayList<>();
        Map<Location, SkippedRecord> found = new HashMap<>();
        for (Entry entry : listing.entries()) {
            try {
                copies.add(new Copy(
                        entry,
                        RecordText.decode(entry, validators.getOrDefault(kind, value -> true)),
                        /* readable= */ true));
            } catch (RecordText.MalformedException e) {
                copies.add(new Copy(entry, Optional.empty(), /* readable= */ false));
                String where = store.locate(kind, entry.name().replaceAll("\\P{Print}", "?"));
                found.put(
                        new Location(store, kind, entry.name()),
                        new SkippedRecord(kind, entry.name(), where + " " + e.getMessage()));
            }
        }
        skipped.putAll(found);
        skipped.keySet()
                .removeIf(known -> !found.containsKey(known)
                        && known.equals(new Location(store, kind, name.orElse(known.name()))));
        return copies;
    }

    private Entry successor(Snapshot snapshot, String name, JsonObject value, Duration ttl) {
        Duration stored = retention(snapshot, name, ttl);
        return new Entry(name, snapshot.nextVersion(name), RecordText.encode(value, ttl, stored), stored);
    }

    /** How long a write must stay stored to outlive every copy that it replaces. */
    private Duration retention(Snapshot snapshot, String name, Duration ttl) {
        Duration replaced = snapshot.replicas().stream()
                .flatMap(replica -> Stream.ofNullable(replica.copies().get(name)))
                .filter(Copy::readable)
                .map(copy -> copy.entry().timeLeft())
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        Duration known = replaced.compareTo(ttl) > 0 ? replaced.plus(Snapshot.WRITE_SPREAD) : ttl;
        return Collections.max(List.of(known, unseenLifetime(snapshot)));
    }

    /**
     * How long a copy can remain in a store that did not respond. Zero if all stores responded, or if no longest TTL
     * was declared for the kind.
     */
    private Duration unseenLifetime(Snapshot snapshot) {
        return snapshot.replicas().size() < stores.size()
                ? longestLifetimes.getOrDefault(snapshot.kind(), Duration.ZERO)
                : Duration.ZERO;
    }

    /**
     * Writes an entry unless the first store that accepts writes has the same or a higher version. An older version
     * that a repair has delivered since the read does not block the write.
     */
    private Future<Boolean> overwrite(Snapshot snapshot, Entry entry) {
        return write(snapshot.responding(), snapshot.kind(), entry, entry.version() - 1);
    }

    /**
     * Writes to the first store that accepts writes, which decides between competing writers, and then copies the entry
     * to the remaining stores.
     */
    private Future<Boolean> write(List<RecordStore> targets, String kind, Entry entry, long expectedVersion) {
        List<RecordStore> others = targets.subList(1, targets.size());
        return targets.get(0).write(kind, entry, expectedVersion).transform(first -> {
            if (first.failed()) {
                return others.size() >= quorum
                        ? write(others, kind, entry, expectedVersion)
                        : Future.failedFuture(first.cause());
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
}
