package io.github.indexercoordinator.testing;

import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.store.memory.MemoryLockStore;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** An in-memory lock store whose contents a test can set, and which the test can make unreachable. */
public final class SilenceableStore implements LockStore {
    private final String name;
    private final LongSupplier clock;
    private volatile MemoryLockStore store;
    private volatile long flushedAt = -1;

    /** Whether every read and write fails, as if the store were unreachable. */
    public volatile boolean unreachable;
    /** The error of a read or write while the store is unreachable. */
    public volatile String error = "no answer";
    /** Whether writes fail while reads still work, as during a backup lock. */
    public volatile boolean refusesWrites;
    /** Whether writes are applied but their replies are lost. */
    public volatile boolean answersLost;
    /** Like {@link #answersLost}, but only for writes that carry an event, such as a grant. */
    public volatile boolean eventRepliesLost;

    /** Replies to writes are delayed until this future completes. */
    public volatile Future<?> writeReplies = Future.succeededFuture();

    /**
     * Called before each write reaches the store, so that a test can change the store between a node's read and its
     * write.
     */
    public volatile Consumer<Write> beforeWrite = write -> {};
    /** The owner tokens whose session locks were released, in order. */
    public final List<String> releasedSessionLocks = new CopyOnWriteArrayList<>();

    /** Whether the store claims to publish events. */
    public volatile boolean publishesEvents;
    /** The names of the events that applied writes have carried, in order. */
    public final List<String> publishedEvents = new CopyOnWriteArrayList<>();
    /** All requested writes, in order, including those that failed. */
    public final List<Write> writes = new CopyOnWriteArrayList<>();
    /** Whether locks are reported without a TTL, as if a script had set them without one. */
    public volatile boolean locksHaveNoTtl;
    /** The time since the store last lost data. */
    public volatile Duration age = FOREVER;
    /** Counts reads and writes, including those that failed. */
    public final AtomicInteger requests = new AtomicInteger();
    /** Counts the requests to delete expired named socket locks. */
    public final AtomicInteger sweeps = new AtomicInteger();

    @Override
    public Future<Void> deleteExpiredSocketLocks() {
        sweeps.incrementAndGet();
        return Future.succeededFuture();
    }

    @Override
    public Duration timeSinceDataLoss() {
        return age;
    }

    @Override
    public Future<Duration> dataAge() {
        if (unreachable) {
            return Future.failedFuture("no answer");
        }
        Duration sinceFlush = flushedAt < 0 ? FOREVER : Duration.ofNanos(1000 * (clock.getAsLong() - flushedAt));
        return Future.succeededFuture(age.compareTo(sinceFlush) < 0 ? age : sinceFlush);
    }

    @Override
    public boolean isConfirmedDown() {
        return unreachable;
    }

    @Override
    public Future<List<String>> lapsedSocketLocks() {
        return unreachable ? Future.failedFuture("no answer") : store.lapsedSocketLocks();
    }

    @Override
    public Future<Void> clearLapse(String lock, Lapse seen) {
        return unreachable ? Future.failedFuture("no answer") : store.clearLapse(lock, seen);
    }

    /**
     * Creates an empty store. Locks can lapse in one that is named {@code mysql}.
     *
     * @param clock the store's time, in µs since 1970
     */
    public SilenceableStore(String name, LongSupplier clock) {
        this.name = name;
        this.clock = clock;
        store = new MemoryLockStore(clock, name.equals("mysql"));
    }

    /** Stores a lock for this owner token, without recording a run in the ledger. */
    public void setLock(String lock, String token, Duration left) {
        write(lock, ledger(lock), token, left);
    }

    /**
     * Stores a lock, and a ledger that records its run.
     *
     * @param elapsed how long ago the run started
     */
    public void running(String lock, String token, Duration elapsed, Duration left) {
        long fence = clock.getAsLong() - elapsed.toNanos() / 1000;
        JsonObject info = new JsonObject()
                .put("node", token.substring(0, token.indexOf(':')))
                .put("startedAt", fence / 1000);
        JsonObject ledger = new JsonObject()
                .put("fence", fence)
                .put("run", token)
                .put("tries", 1)
                .put("last", info)
                .put("wanted", fence);
        write(lock, ledger.encode(), token, left);
    }

    /** Stores a lock together with the given ledger for its job. */
    public void running(String lock, String token, JsonObject ledger, Duration left) {
        write(lock, ledger.encode(), token, left);
    }

    /** Overwrites a job's ledger with this JSON, which has the stored format. */
    public void setLedger(String lock, JsonObject ledger) {
        var unused = store.write(
                new Write(List.of(lock), ledger(lock), ledger.encode(), "-", "", Duration.ZERO, Optional.empty()));
    }

    /** Erases all locks and ledgers. */
    public void forget() {
        flushedAt = clock.getAsLong();
        store = new MemoryLockStore(clock, name.equals("mysql"));
    }

    private void write(String lock, String ledger, String token, Duration left) {
        var unused = store.write(new Write(List.of(lock), ledger(lock), ledger, token, token, left, Optional.empty()));
    }

    /** The stored text of a job's ledger. */
    public String ledger(String lock) {
        return store.read(List.of(lock)).result().ledgerText();
    }

    /** The owner token of a lock, or empty if the lock is free. */
    public String owner(String lock) {
        return store.read(List.of(lock)).result().locks().get(0).owner();
    }

    private Future<View> unlessUnreachable(Supplier<Future<View>> answer) {
        requests.incrementAndGet();
        return unreachable ? Future.failedFuture(error) : answer.get().map(this::shown);
    }

    private View shown(View view) {
        return locksHaveNoTtl
                ? new View(
                        view.applied(),
                        view.clockMicros(),
                        view.ledgerText(),
                        view.locks().stream()
                                .map(lock -> new Lock(lock.owner(), Optional.empty()))
                                .toList())
                : view;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Future<View> read(List<String> names) {
        return unlessUnreachable(() -> store.read(names));
    }

    /** Counts as one request, as in the real stores. */
    @Override
    public List<Future<View>> readEach(List<String> names) {
        requests.incrementAndGet();
        return store.readEach(names).stream()
                .map(view -> unreachable ? Future.<View>failedFuture("no answer") : view.map(this::shown))
                .toList();
    }

    @Override
    public Future<View> write(Write write) {
        writes.add(write);
        beforeWrite.accept(write);
        if (refusesWrites) {
            return Future.failedFuture("read-only");
        }
        return unlessUnreachable(() -> store.write(write).compose(view -> {
            write.event().filter(event -> view.applied()).ifPresent(event -> publishedEvents.add(event.name()));
            boolean lost = answersLost || (eventRepliesLost && write.event().isPresent());
            return lost ? Future.failedFuture("no answer") : writeReplies.map(view);
        }));
    }

    @Override
    public boolean publishesEvents() {
        return publishesEvents;
    }

    @Override
    public Future<Void> releaseSessionLocks(List<String> names, String ownerToken) {
        releasedSessionLocks.add(ownerToken);
        return Future.succeededFuture();
    }

    @Override
    public Future<Void> close() {
        return store.close();
    }
}
