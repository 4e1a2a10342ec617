package io.github.indexercoordinator.node.http;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares an expensive result between requests. A result is cached for twenty times as long as it took to compute, which
 * limits the load for a cached key regardless of the request rate. Used on the HTTP verticle's context only.
 */
final class ResponseCache<T> {
    private static final int TTL_PER_LOAD_TIME = 20;
    private static final int DEFAULT_CAPACITY = 3;

    private final Vertx vertx;
    private final int capacity;
    private final Map<String, Future<T>> entries = new HashMap<>();

    ResponseCache(Vertx vertx) {
        this(vertx, DEFAULT_CAPACITY);
    }

    /** @param capacity the most results to keep */
    ResponseCache(Vertx vertx, int capacity) {
        this.vertx = vertx;
        this.capacity = capacity;
    }

    /**
     * Returns the cached or pending result for this key, or loads a new one. A full cache does not keep the new result.
     */
    Future<T> get(String key, Supplier<Future<T>> loader) {
        @Nullable Future<T> cached = entries.get(key);
        if (cached != null) {
            return cached;
        }
        return entries.size() < capacity ? load(key, loader) : loader.get();
    }

    private Future<T> load(String key, Supplier<Future<T>> loader) {
        long begun = System.nanoTime();
        Future<T> result = loader.get();
        entries.put(key, result);
        return result.onComplete(loaded -> {
            long ttlMillis = Duration.ofNanos(System.nanoTime() - begun).toMillis() * TTL_PER_LOAD_TIME;
            vertx.setTimer(Math.max(1, ttlMillis), over -> entries.remove(key));
        });
    }
}
