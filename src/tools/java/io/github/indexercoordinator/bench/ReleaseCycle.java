package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.lock.LockStores;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.function.Function;

/**
 * A {@link RunCycle} with events, in the release whose class loader has loaded this class. It implements only
 * interfaces that all releases share.
 */
public final class ReleaseCycle implements Function<String, Future<?>>, Closeable {
    private final LockStores stores;
    private final Cycle cycle;

    public ReleaseCycle(Vertx vertx, String redisUri) {
        stores = CyclesPart.stores(vertx, redisUri);
        cycle = new RunCycle(vertx, stores);
    }

    @Override
    public Future<?> apply(String slot) {
        return cycle.once(slot);
    }

    @Override
    public void close(Completable<Void> closed) {
        stores.close().<Void>mapEmpty().onComplete(closed);
    }
}
