package io.github.indexercoordinator.store.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.lock.LockStoreContract;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class MemoryLockStoreTest extends LockStoreContract {
    private final LockStore store = new MemoryLockStore(() -> System.nanoTime() / 1000);

    @Override
    protected LockStore store() {
        return store;
    }

    @Override
    protected LockStore another() {
        return store;
    }

    @Test
    void ledgerOfANamedSocketLockExpiresAfterItsRetention() {
        AtomicLong clock = new AtomicLong();
        MemoryLockStore alone = new MemoryLockStore(clock::get);
        write(alone, "app_lock:report", "", "1", "token");
        write(alone, "app_lock:report", "1", "2", "");
        write(alone, "app_lock:other", "", "3", "token");
        assertEquals("2", ledger(alone));
        clock.addAndGet(2 * LockStore.SOCKET_LOCK_LEDGER_RETENTION.toNanos() / 1000);
        write(alone, "app_lock:other", "3", "4", "token");
        assertEquals("", ledger(alone));
    }

    private static void write(LockStore store, String lock, String seen, String next, String owner) {
        Duration ttl = Duration.ofMinutes(5);
        assertTrue(store.write(new Write(List.of(lock), seen, next, "token", owner, ttl, Optional.empty()))
                .result()
                .applied());
    }

    private static String ledger(LockStore store) {
        return store.read(List.of("app_lock:report")).result().ledgerText();
    }
}
