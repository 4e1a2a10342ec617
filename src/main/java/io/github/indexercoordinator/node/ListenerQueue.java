package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.config.host.Timeouts;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes events to an application's listener on a separate thread, so that it cannot delay the node. Thread-safe. */
public final class ListenerQueue {
    static final int CAPACITY = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(ListenerQueue.class);

    private final Consumer<JsonObject> listener;
    private final ClassLoader applicationLoader = Thread.currentThread().getContextClassLoader();
    private final AtomicLong dropped = new AtomicLong();
    private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
    private final ThreadPoolExecutor executor =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(CAPACITY),
                    new DaemonThreads("indexer-event-listener"),
                    (event, pool) -> drop()) {
                @Override
                protected void terminated() {
                    drained.complete(true);
                }
            };

    /** Creates a queue whose listener runs with the caller's context class loader. */
    public ListenerQueue(Consumer<JsonObject> listener) {
        this.listener = listener;
    }

    void offer(String event) {
        executor.execute(() -> deliver(event));
    }

    private void deliver(String event) {
        Thread.currentThread().setContextClassLoader(applicationLoader);
        try {
            listener.accept(new JsonObject(event));
        } catch (Exception | Error failure) {
            LOG.warn("an onEvent listener failed", failure);
        }
        if (executor.getQueue().isEmpty()) {
            logDropped();
        }
    }

    private void drop() {
        if (!executor.isShutdown() && dropped.getAndIncrement() == 0) {
            LOG.warn("an onEvent listener is {} events behind, so new events are dropped", CAPACITY);
        }
    }

    private void logDropped() {
        long count = dropped.getAndSet(0);
        if (count > 0) {
            LOG.warn("dropped {} events for a slow onEvent listener", count);
        }
    }

    /** Delivers the queued events within the limit, then interrupts the listener and drops the rest. */
    CompletionStage<Void> close(Duration limit) {
        executor.shutdown();
        return Timeouts.complete(drained, false, limit).thenRun(() -> {
            dropped.addAndGet(executor.shutdownNow().size());
            logDropped();
        });
    }
}
