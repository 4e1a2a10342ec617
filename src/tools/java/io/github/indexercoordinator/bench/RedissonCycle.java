package io.github.indexercoordinator.bench;

import static java.util.Objects.requireNonNull;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Acquires and releases Redisson's lock. Each slot uses its own thread id, so Redisson treats it as a separate owner.
 */
final class RedissonCycle implements Cycle, AutoCloseable {
    private final RedissonClient client;
    private final Map<String, RLock> locks = new ConcurrentHashMap<>();
    private final Map<String, Long> threads = new ConcurrentHashMap<>();
    private final AtomicLong thread = new AtomicLong();

    RedissonCycle(String uri) {
        Config config = new Config();
        config.useSingleServer().setAddress(uri);
        client = Redisson.create(config);
    }

    @Override
    public Future<?> once(String slot) {
        RLock lock = locks.computeIfAbsent(slot, name -> client.getLock("redisson:" + name));
        long id = threads.computeIfAbsent(slot, name -> thread.incrementAndGet());
        Context context = requireNonNull(Vertx.currentContext());
        return Future.fromCompletionStage(lock.tryLockAsync(0, 30, TimeUnit.SECONDS, id), context)
                .compose(taken -> taken
                        ? Future.fromCompletionStage(lock.unlockAsync(id), context)
                        : Future.failedFuture(slot + " was not granted"));
    }

    @Override
    public void close() {
        client.shutdown();
    }
}
