package io.github.indexercoordinator.testing;

import io.github.indexercoordinator.store.records.MemoryRecordStore;
import io.github.indexercoordinator.store.records.RecordStore;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** An in-memory record store that a test can erase. */
public final class ForgetfulRecordStore implements RecordStore {
    private final LongSupplier clock;
    private RecordStore store;
    private Predicate<String> unreadable = kind -> false;
    private Predicate<String> unwritable = kind -> false;

    /** Uses a clock that counts microseconds. */
    public ForgetfulRecordStore(LongSupplier clock) {
        this.clock = clock;
        store = new MemoryRecordStore(clock);
    }

    public void forget() {
        store = new MemoryRecordStore(clock);
    }

    public void refuseReads(Predicate<String> kinds) {
        unreadable = kinds;
    }

    public void refuseWrites(Predicate<String> kinds) {
        unwritable = kinds;
    }

    @Override
    public String locate(String kind, String name) {
        return store.locate(kind, name);
    }

    @Override
    public Future<Listing> read(String kind, Optional<String> name) {
        if (unreadable.test(kind)) {
            return Future.failedFuture("read refused");
        }
        return store.read(kind, name);
    }

    @Override
    public Future<Boolean> write(String kind, Entry entry, long seenVersion) {
        if (unwritable.test(kind)) {
            return Future.failedFuture("write refused");
        }
        return store.write(kind, entry, seenVersion);
    }
}
