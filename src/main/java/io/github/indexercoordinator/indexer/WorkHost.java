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
 * The services that a process needs to keep work under a lease.
 *
 * @param database the database in which a killed command may leave statements running
 * @param context executes a task, from any thread, on the context that owns the work
 */
public record WorkHost(
        LockStores stores,
        Optional<DatabaseSessions> database,
        Timers timers,
        BootClock clock,
        RandomGenerator random,
        Executor context) {
    /**
     * Returns a future with the same result that completes on the owning context. The given future may complete on any
     * thread.
     */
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
