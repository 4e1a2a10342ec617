package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.lock.LockStore;
import io.vertx.core.Future;
import java.util.List;

/**
 * A lock store wrapper that disables events, for a fair comparison with locks that publish none. The ledger is still
 * written.
 */
record QuietStore(LockStore store) implements LockStore {
    @Override
    public String name() {
        return store.name();
    }

    @Override
    public Future<View> read(List<String> names) {
        return store.read(names);
    }

    @Override
    public Future<View> write(Write write) {
        return store.write(write);
    }

    @Override
    public Future<Void> close() {
        return store.close();
    }
}
