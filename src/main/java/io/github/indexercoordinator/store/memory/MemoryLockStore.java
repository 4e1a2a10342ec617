package io.github.indexercoordinator.store.memory;

import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.lock.LockStore;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Locks and ledgers in this process's memory, for a node without lock stores. These locks have no effect on other
 * processes. May be used from any thread.
 */
public final class MemoryLockStore implements LockStore {
    /** The store's name. */
    public static final String NAME = "memory";

    private final LongSupplier clock;
    private final boolean grants;
    private final Map<String, Held> locks = new HashMap<>();
    private final Map<String, String> ledgers = new HashMap<>();
    /** Released named socket locks, oldest first, with the time at which each one's ledger may be deleted. */
    private final Map<String, Long> ledgerExpiries = new LinkedHashMap<>();

    /** @param lapse what becomes of the lock at its end; empty if it is free then */
    private record Held(String owner, long end, Optional<Lapse> lapse) {}

    /** @param clock the time in microseconds since 1970 */
    public MemoryLockStore(LongSupplier clock) {
        this(clock, false);
    }

    /** @param grants whether it takes the part of a MySQL that grants the locks, in which they can lapse */
    public MemoryLockStore(LongSupplier clock, boolean grants) {
        this.clock = clock;
        this.grants = grants;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public synchronized Future<View> read(List<String> names) {
        return Future.succeededFuture(view(false, names));
    }

    @Override
    public synchronized Future<View> write(Write write) {
        boolean fits = ledger(write.names()).equals(write.expectedLedger())
                && (!write.acquires()
                        || write.names().stream().allMatch(name -> free(name) || owns(name, write.ownerToken())));
        if (fits) {
            deleteExpiredLedgers();
            ledgers.put(write.names().get(0), write.newLedger());
            write.names().forEach(name -> change(name, write));
        }
        return Future.succeededFuture(view(fits, write.names()));
    }

    @Override
    public synchronized Future<List<String>> namedSocketLocks() {
        return Future.succeededFuture(
                locks.keySet().stream().filter(LockKeys::isChosen).toList());
    }

    @Override
    public synchronized Future<List<String>> lapsedSocketLocks() {
        return namedSocketLocks()
                .map(names -> names.stream()
                        .filter(name -> lock(name).lapse().isPresent())
                        .toList());
    }

    @Override
    public synchronized Future<Void> clearLapse(String name, Lapse seen) {
        if (lock(name).lapse().equals(Optional.of(seen))) {
            locks.remove(name);
        }
        return Future.succeededFuture();
    }

    private void change(String name, Write write) {
        if (write.acquires()) {
            long end = clock.getAsLong() + write.ttl().toNanos() / 1000;
            Optional<Lapse> lapse = grants && write.reliesOnRedis()
                    ? Optional.of(new Lapse(end, Optional.of(write.ttl())))
                    : Optional.empty();
            locks.put(name, new Held(write.ownerToken(), end, lapse));
        } else if (owns(name, write.ownerToken())) {
            if (write.newOwner().isEmpty()) {
                locks.remove(name);
                if (LockKeys.isChosen(name)) {
                    ledgerExpiries.remove(name);
                    ledgerExpiries.put(name, clock.getAsLong() + SOCKET_LOCK_LEDGER_RETENTION.toNanos() / 1000);
                }
            } else {
                locks.computeIfPresent(name, (same, held) -> new Held(write.newOwner(), held.end(), held.lapse()));
            }
        }
    }

    private void deleteExpiredLedgers() {
        Iterator<Map.Entry<String, Long>> oldest = ledgerExpiries.entrySet().iterator();
        while (oldest.hasNext()) {
            Map.Entry<String, Long> freed = oldest.next();
            if (freed.getValue() > clock.getAsLong()) {
                return;
            }
            if (free(freed.getKey())) {
                ledgers.remove(freed.getKey());
            }
            oldest.remove();
        }
    }

    private boolean free(String name) {
        return lock(name).equals(Lock.FREE);
    }

    private boolean owns(String name, String token) {
        return lock(name).owner().equals(token);
    }

    private String ledger(List<String> names) {
        return ledgers.getOrDefault(names.get(0), "");
    }

    private View view(boolean applied, List<String> names) {
        return new View(
                applied,
                clock.getAsLong(),
                ledger(names),
                names.stream().map(this::lock).toList());
    }

    private Lock lock(String name) {
        Held held = locks.get(name);
        long left = held == null ? 0 : held.end() - clock.getAsLong();
        if (held != null && left <= 0 && held.lapse().isPresent()) {
            return Lock.lapsed(held.owner(), held.lapse().get(), held.end() - left);
        }
        return held == null || left <= 0
                ? Lock.FREE
                : new Lock(held.owner(), Optional.of(Duration.ofNanos(left * 1000)));
    }

    @Override
    public Future<Void> close() {
        return Future.succeededFuture();
    }
}
