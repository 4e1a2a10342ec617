package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * What a process needs to keep work under a lease.
 *
 * @param database where a killed command may leave statements running
 * @param context runs tasks from other threads on the context that owns the work
 */
public record WorkHost(
        LockStores stores,
        Optional<DatabaseSessions> database,
        Timers timers,
        BootClock clock,
        RandomGenerator random,
        Executor context) {
    /** The result of a future, which may complete on any thread, on the owning context. */
    <T> Future<T> onContext(Future<T> future) {
        Promise<T> here = Promise.promise();
        if (future.isComplete()) {
            here.handle(future);
        } else {
            future.onComplete(result -> context.execute(() -> here.handle(result)));
        }
        return here.future();
    }
}
