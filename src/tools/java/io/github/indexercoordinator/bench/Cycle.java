package io.github.indexercoordinator.bench;

import io.vertx.core.Future;

/** One acquisition and release of a lock. */
@FunctionalInterface
interface Cycle {
    /**
     * Acquires and releases the lock. Fails if the lock is not granted.
     *
     * @param slot the lock's name, which no other cycle may use at the same time
     */
    Future<?> once(String slot);
}
