package io.github.indexercoordinator.node;

import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;

/**
 * Detects that the JVM or the {@code Vertx} around a node is shutting down. Shutdown hooks run concurrently, and Vert.x
 * closes its clients in any order, so this can begin before the node is stopped, or without that. Thread-safe.
 */
record HostShutdown(Vertx vertx) {
    /** Once this is true, it stays true. */
    boolean hasBegun() {
        return ((VertxInternal) vertx).closeFuture().isClosed() || isJvmShuttingDown();
    }

    /** Java has no query for this, but it refuses changes to the hooks. This thread is not a pending hook. */
    private static boolean isJvmShuttingDown() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException shuttingDown) {
            return true;
        }
    }
}
