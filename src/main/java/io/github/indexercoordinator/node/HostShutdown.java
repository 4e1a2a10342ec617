package io.github.indexercoordinator.node;

import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;

/**
 * Detects that the JVM or the {@code Vertx} that hosts a node is shutting down. Shutdown hooks run concurrently, and
 * Vert.x closes its clients in any order, so the shutdown can begin before the node is stopped, or without the node
 * being stopped at all. Thread-safe.
 */
record HostShutdown(Vertx vertx) {
    /** Once this is true, it stays true. */
    boolean hasBegun() {
        return ((VertxInternal) vertx).closeFuture().isClosed() || isJvmShuttingDown();
    }

    /**
     * The JVM has no query for a shutdown, but refuses changes to its hooks during one. The call removes nothing,
     * because the current thread is not a pending hook.
     */
    private static boolean isJvmShuttingDown() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException shuttingDown) {
            return true;
        }
    }
}
