package io.github.indexercoordinator.store;

import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A process's most recent reading of each job's lock and ledger, shared by health checks, follow-ups and the HTTP API.
 * Each caller states the age that it accepts, and older entries are read from the lock stores in batches. The cache has
 * no timer, and acquiring or renewing a lock never uses it.
 *
 * <p>Thread-safe. Futures complete on the caller's context and never fail.
 */
public final class LedgerCache {
    /**
     * The maximum number of names in one request. It limits the size of the reply, and how long a trigger's read can
     * wait behind the request.
     */
    static final int BATCH_SIZE = 200;

    private final LockOperations locks;
    private final BootClock clock;
    private final Map<String, Slot> slots = new ConcurrentHashMap<>();

    /**
     * The result of reading one name.
     *
     * @param status fails if no store responded. Its remaining times refer to the moment of the read.
     * @param readAt when the request was sent, by the boot clock
     */
    public record Entry(AsyncResult<LockStatus> status, Duration readAt) {
        private boolean isFresh(Function<LockStatus, Duration> maxAge, Duration now) {
            return status.succeeded() && now.minus(readAt).compareTo(maxAge.apply(status.result())) < 0;
        }
    }

    /**
     * Holds one name's entry. A read takes the slot before it sends its request, and an invalidation discards the slot,
     * so a reply that was in flight during a change is never cached.
     */
    private static final class Slot {
        private Optional<Entry> entry = Optional.empty();
        private long requested;
        private long stored;

        synchronized Optional<Entry> entry() {
            return entry;
        }

        Optional<LockStatus> lastStatus() {
            return entry().map(Entry::status).filter(AsyncResult::succeeded).map(AsyncResult::result);
        }

        /** Registers a new request, and returns the callback that stores its reply. */
        synchronized Consumer<Entry> expectReply() {
            long request = ++requested;
            return reply -> store(request, reply);
        }

        /** Keeps only the reply to the newest request, because replies on different threads can arrive in any order. */
        private synchronized void store(long request, Entry reply) {
            if (request > stored) {
                stored = request;
                entry = Optional.of(reply);
            }
        }
    }

    public LedgerCache(LockOperations locks, BootClock clock) {
        this.locks = locks;
        this.clock = clock;
    }

    /** Reads all of these jobs or groups from the stores, whatever the cache holds. */
    public Future<Map<String, Entry>> refresh(Collection<String> names) {
        return read(names, status -> Duration.ZERO);
    }

    /**
     * Returns an entry for each job or group. A name whose last read failed is always read again.
     *
     * @param maxAge the age at which a cached status is read again
     */
    public Future<Map<String, Entry>> read(Collection<String> names, Function<LockStatus, Duration> maxAge) {
        return read(names, maxAge, Future::succeededFuture);
    }

    /**
     * Like {@link #read(Collection, Function)}, but runs other work before each batch.
     *
     * @param beforeBatch urgent work that cannot wait while thousands of jobs are read from a slow store
     */
    public Future<Map<String, Entry>> read(
            Collection<String> names, Function<LockStatus, Duration> maxAge, Supplier<Future<?>> beforeBatch) {
        Map<String, Entry> found = new LinkedHashMap<>();
        List<String> stale = new ArrayList<>();
        Duration now = clock.now();
        for (String name : names) {
            slot(name)
                    .entry()
                    .filter(entry -> entry.isFresh(maxAge, now))
                    .ifPresentOrElse(entry -> found.put(name, entry), () -> stale.add(name));
        }
        Future<?> reads = Future.succeededFuture();
        for (int from = 0; from < stale.size(); from += BATCH_SIZE) {
            List<String> batch = stale.subList(from, Math.min(stale.size(), from + BATCH_SIZE));
            reads = reads.compose(previous -> beforeBatch.get().otherwiseEmpty())
                    .compose(ready -> readBatch(batch))
                    .map(entries -> {
                        found.putAll(entries);
                        return null;
                    });
        }
        return reads.map(found);
    }

    private Future<Map<String, Entry>> readBatch(List<String> names) {
        Duration readAt = clock.now();
        List<Consumer<Entry>> receivers =
                names.stream().map(name -> slot(name).expectReply()).toList();
        List<Future<LockStatus>> statuses =
                locks.statusOfEach(names, name -> slot(name).lastStatus());
        return Future.join(statuses).transform(done -> {
            Map<String, Entry> entries = new LinkedHashMap<>();
            for (int i = 0; i < names.size(); i++) {
                Entry entry = new Entry(statuses.get(i), readAt);
                receivers.get(i).accept(entry);
                entries.put(names.get(i), entry);
            }
            return Future.succeededFuture(entries);
        });
    }

    private Slot slot(String name) {
        return slots.computeIfAbsent(name, missing -> new Slot());
    }

    /** The time since this entry was read. */
    public Duration age(Entry entry) {
        return clock.now().minus(entry.readAt());
    }

    /** Makes the next read of this name go to the stores. */
    public void invalidate(String name) {
        slots.remove(name);
    }

    /** Makes the next read of every name go to the stores. */
    public void invalidateAll() {
        slots.clear();
    }
}
