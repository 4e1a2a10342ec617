package io.github.indexercoordinator.testing;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Closes the store connections that a test opens without a node. {@code Vertx.close()} deliberately leaves them open,
 * so that a node can release its locks first. Netty logs an error for each connection that outlives the event loops.
 */
public final class TestLinks {
    /** Keeps the close hooks reachable, because Vert.x holds only weak references to them. */
    private static final Set<Closeable> HOOKS = ConcurrentHashMap.newKeySet();

    private TestLinks() {}

    /** Arranges for {@code link} to be closed before {@code vertx} stops its event loops, and returns {@code link}. */
    @CanIgnoreReturnValue
    public static <T> T closedWith(Vertx vertx, T link, Function<T, Future<Void>> close) {
        Closeable hook = new Closeable() {
            @Override
            public void close(Completable<Void> done) {
                HOOKS.remove(this);
                close.apply(link).onComplete(done);
            }
        };
        HOOKS.add(hook);
        ((VertxInternal) vertx).addCloseHook(hook);
        return link;
    }
}
