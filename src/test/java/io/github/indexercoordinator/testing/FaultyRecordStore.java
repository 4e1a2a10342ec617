package io.github.indexercoordinator.testing;

import io.github.indexercoordinator.store.records.RecordStore;
import io.vertx.core.Future;
import java.util.Optional;

/** One process's connection to a record store, which a test can break or delay. */
public final class FaultyRecordStore implements RecordStore {
    private final RecordStore store;

    public boolean down;
    public boolean refusesWrites;

    /** Writes wait until this completes. */
    public Future<?> writeGate = Future.succeededFuture();

    /** The number of writes, including refused ones. */
    public int writes;

    public FaultyRecordStore(RecordStore store) {
        this.store = store;
    }

    @Override
    public String locate(String kind, String name) {
        return store.locate(kind, name);
    }

    @Override
    public Future<Listing> read(String kind, Optional<String> name) {
        return down ? Future.failedFuture("connection refused") : store.read(kind, name);
    }

    @Override
    public Future<Boolean> write(String kind, Entry entry, long seenVersion) {
        writes++;
        return down || refusesWrites
                ? Future.failedFuture("the write timed out")
                : writeGate.compose(open -> store.write(kind, entry, seenVersion));
    }
}
