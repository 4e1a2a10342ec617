package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.monitor.fleet.snapshot.Expectations;
import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.store.memory.MemoryLockStore;
import io.github.indexercoordinator.store.records.MemoryRecordStore;
import io.github.indexercoordinator.store.records.RecordStore.Entry;
import io.github.indexercoordinator.store.records.RecordStore.Listing;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** A server that keeps locks, ledgers and shared records. It can be down, refuse writes, and lose data. */
final class Store {
    private static final long CLOCK_AT_START = Host.START.toEpochMilli() * MS;

    final String name;
    final boolean redis;

    /** Whether this is a MySQL that grants the locks, while either store keeps them. */
    final boolean grants;

    private final World world;
    private final long clockOffset;
    private final BiConsumer<Store, JsonObject> subscribers;
    private final Set<String> cutOffMachines = new HashSet<>();

    /** The writes that are blocked by a backup lock. */
    private final List<Runnable> blocked = new ArrayList<>();

    /** The owner tokens whose last lock write said that their run relies on Redis. */
    private final Set<String> relyingOnRedis = new HashSet<>();

    /** For each owner token, when the locks of its last grant or renewal expire. */
    private final Map<String, Long> expiries = new HashMap<>();

    private final Set<String> announced = new HashSet<>();
    private final List<DataLoss> losses = new ArrayList<>();
    private final Map<String, Long> schedulesStoredAt = new HashMap<>();
    private State state = State.UP;
    private Contents contents;
    private Contents snapshot;
    private long snapshotAt = -1;
    private long restartedAt = -1;
    private long lastBlockedAt = Long.MIN_VALUE;

    /** Whether all machines could write to the store, keyed by the time of each change. */
    private final NavigableMap<Long, Boolean> usable = new TreeMap<>(Map.of(Long.MIN_VALUE, true));

    enum State {
        UP(""),
        REFUSING_WRITES("stores refusing writes"),
        /** Reads work, and writes time out. */
        BACKUP_LOCK("backup locks"),
        DOWN("stores down");

        final String counter;

        State(String counter) {
            this.counter = counter;
        }
    }

    /** At {@code at}, the server lost everything that was written after {@code keptUntil}, and all of its locks. */
    record DataLoss(String store, long at, long keptUntil) {
        /** Whether a write from this period may be among the lost ones. */
        boolean erased(long from, long to) {
            return keptUntil <= to && from <= at;
        }

        @Override
        public String toString() {
            return "%s lost its writes from %.3f to %.3f".formatted(store, Math.max(0, keptUntil) / 1e6, at / 1e6);
        }
    }

    private record StoredRecord(String kind, Entry entry, long writtenAt) {}

    /** The in-memory stores, and an index of what they hold, because they cannot be listed. */
    private final class Contents {
        final MemoryLockStore locks = new MemoryLockStore(Store.this::clock, grants);
        final MemoryRecordStore records = new MemoryRecordStore(Store.this::clock);
        final Set<String> ledgerNames = new TreeSet<>();
        final Map<String, StoredRecord> newestRecords = new HashMap<>();

        /** Copies the ledgers and records. Locks are omitted, because a snapshot is usually older than their TTL. */
        Contents copy() {
            Contents copy = new Contents();
            for (String name : ledgerNames) {
                String ledger = locks.read(List.of(name)).result().ledgerText();
                var unused = copy.write(
                        new LockStore.Write(List.of(name), "", ledger, "-", "", Duration.ZERO, Optional.empty()));
            }
            for (StoredRecord stored : newestRecords.values()) {
                Entry entry = stored.entry();
                Duration left = entry.timeLeft().minusMillis((world.now() - stored.writtenAt()) / MS);
                var unused = copy.write(stored.kind(), new Entry(entry.name(), entry.version(), entry.text(), left), 0);
            }
            return copy;
        }

        LockStore.View write(LockStore.Write write) {
            ledgerNames.add(write.names().get(0));
            return locks.write(write).result();
        }

        boolean write(String kind, Entry entry, long seenVersion) {
            boolean applied = records.write(kind, entry, seenVersion).result();
            if (applied) {
                newestRecords.put(kind + " " + entry.name(), new StoredRecord(kind, entry, world.now()));
            }
            return applied;
        }
    }

    /**
     * Creates an empty store that is up.
     *
     * @param subscribers receives the published events
     */
    Store(World world, String name, boolean grants, long clockOffset, BiConsumer<Store, JsonObject> subscribers) {
        this.world = world;
        this.name = name;
        redis = isRedis(name);
        this.grants = grants;
        this.clockOffset = clockOffset;
        this.subscribers = subscribers;
        contents = new Contents();
        snapshot = new Contents();
    }

    static boolean isRedis(String name) {
        return name.startsWith("redis");
    }

    private long clock() {
        return CLOCK_AT_START + clockOffset + world.now();
    }

    State state() {
        return state;
    }

    void setState(State next) {
        state = next;
        noteUsability();
        if (next == State.UP) {
            blocked.forEach(write -> world.after(world.upTo(5 * MS), write));
            blocked.clear();
        }
    }

    /** Cuts the machine off from this store. Returns false if it was already cut off. */
    boolean cutOff(String machine) {
        boolean changed = cutOffMachines.add(machine);
        noteUsability();
        return changed;
    }

    void reconnect(String machine) {
        cutOffMachines.remove(machine);
        noteUsability();
    }

    private void noteUsability() {
        usable.put(world.now(), state == State.UP && cutOffMachines.isEmpty());
    }

    /** Whether any machine was unable to write to the store at some time in this period. */
    boolean wasUnusable(long from, long to) {
        return usable.subMap(usable.floorKey(from), true, to, true).containsValue(false);
    }

    boolean isReachableFrom(String machine) {
        return !cutOffMachines.contains(machine);
    }

    boolean isReadableFrom(String machine) {
        return isReachableFrom(machine) && state != State.DOWN;
    }

    boolean isWritableFrom(String machine) {
        return isReachableFrom(machine) && state == State.UP;
    }

    void afterBackupLock(Runnable write) {
        blocked.add(write);
        lastBlockedAt = world.now();
    }

    boolean heldUpWriteSince(long time) {
        return lastBlockedAt >= time;
    }

    /** The remaining TTL of the lock in µs, or 0 if this owner does not hold it. */
    long timeLeft(String lock, String owner) {
        LockStore.Lock stored =
                contents.locks.read(List.of(lock)).result().locks().get(0);
        return stored.owner().equals(owner)
                ? stored.remainingTtl().orElseThrow().toMillis() * MS
                : 0;
    }

    /** When this owner's locks expire unless they are released; 0 if it has never held one here. */
    long expiryOf(String owner) {
        return expiries.getOrDefault(owner, 0L);
    }

    void saveSnapshot() {
        snapshot = contents.copy();
        snapshotAt = world.now();
    }

    void loadSnapshot() {
        contents = snapshot.copy();
        losses.add(new DataLoss(name, world.now(), snapshotAt));
    }

    void erase() {
        contents = new Contents();
        losses.add(new DataLoss(name, world.now(), -1));
    }

    void restarted() {
        restartedAt = world.now();
    }

    Duration uptime() {
        return since(restartedAt);
    }

    Future<Duration> dataAge() {
        long lossAt = losses.isEmpty() ? -1 : losses.get(losses.size() - 1).at();
        return state == State.DOWN ? unavailable() : Future.succeededFuture(since(Math.max(restartedAt, lossAt)));
    }

    private Duration since(long time) {
        return time < 0 ? LockStore.FOREVER : Duration.ofMillis((world.now() - time) / MS);
    }

    Future<Void> clearLapse(String lock, LockStore.Lapse seen) {
        world.trace("      clear the lapse of %s in %s", lock, name);
        return state == State.UP ? contents.locks.clearLapse(lock, seen) : unavailable();
    }

    boolean showsRelianceOnRedis(String token) {
        return relyingOnRedis.contains(token);
    }

    List<DataLoss> losses() {
        return losses;
    }

    Future<LockStore.View> readLocks(List<String> names) {
        return state == State.DOWN ? unavailable() : contents.locks.read(names);
    }

    /** A reply that contains only the store's clock, and is available even while the store is down. */
    LockStore.View clockOnly() {
        return new LockStore.View(false, clock(), "", List.of(LockStore.Lock.FREE));
    }

    Future<LockStore.View> write(LockStore.Write write) {
        if (state != State.UP) {
            return unavailable();
        }
        LockStore.View view = contents.write(write);
        if (view.applied()) {
            if (!write.newLedger().equals(write.expectedLedger())) {
                world.trace("      ledger of %s in %s: %s", write.names().get(0), name, write.newLedger());
            }
            if (write.acquires()) {
                expiries.put(write.ownerToken(), world.now() + write.ttl().toMillis() * MS);
            }
            if (write.reliesOnRedis()) {
                relyingOnRedis.add(write.ownerToken());
            } else if (write.acquires()) {
                relyingOnRedis.remove(write.ownerToken());
            }
            write.event().ifPresent(this::announce);
        }
        return Future.succeededFuture(view);
    }

    private void announce(LockStore.LockEvent event) {
        boolean hasStart = !event.onlyAfterLockWon() || announced.contains("lock-won" + event.ownerToken());
        if (hasStart && announced.add(event.name() + event.ownerToken())) {
            publish(new JsonObject(event.json()));
        }
    }

    void publish(JsonObject event) {
        if (redis && state != State.DOWN) {
            subscribers.accept(this, event);
        }
    }

    Future<Listing> read(String kind, Optional<String> name) {
        return state == State.DOWN ? unavailable() : contents.records.read(kind, name);
    }

    Future<Boolean> write(String kind, Entry entry, long seenVersion) {
        if (state != State.UP) {
            return unavailable();
        }
        if (kind.equals(Expectations.KIND)) {
            schedulesStoredAt.putIfAbsent(entry.name(), world.now());
        }
        return Future.succeededFuture(contents.write(kind, entry, seenVersion));
    }

    /** When a node first recorded that runs of this job are expected. */
    long scheduleStoredAt(String job) {
        return schedulesStoredAt.getOrDefault(job, -Work.NEVER);
    }

    @Override
    public String toString() {
        return name;
    }

    <T> Future<T> unavailable() {
        return Future.failedFuture(state == State.DOWN ? "connection refused" : "writes are refused");
    }
}
