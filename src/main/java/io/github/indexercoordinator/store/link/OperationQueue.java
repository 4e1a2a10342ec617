package io.github.indexercoordinator.store.link;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.store.link.MysqlLink.Priority;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs asynchronous operations one at a time, by priority. A waiting operation does not time out while the operations
 * ahead of it succeed in time, but it fails after {@link #MAX_WAIT}. Each operation must limit its own duration. Used
 * on one context only.
 */
final class OperationQueue {
    /**
     * The longest wait in the queue, which bounds its size under permanent overload. With the default TTL, a lease that
     * was requested longer ago would have expired anyway.
     */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final Executor context;
    private final LongSupplier nanoTime;
    private final long timeoutNanos;
    private final String timeoutMessage;
    private final Map<Priority, Deque<Operation<?>>> waiting = new EnumMap<>(Priority.class);
    private long progressAt;
    private boolean busy;

    private record Operation<T>(Supplier<Future<T>> work, Promise<T> result, long submittedAt) {
        Future<T> start() {
            return Future.succeededFuture().compose(now -> work.get()).onComplete(result);
        }
    }

    /**
     * Creates an empty queue.
     *
     * @param timeout an operation that takes this long does not count as progress. After this long without a success
     *     that counts, the operations that have waited at least this long fail.
     */
    OperationQueue(Executor context, LongSupplier nanoTime, Duration timeout, String timeoutMessage) {
        this.context = context;
        this.nanoTime = nanoTime;
        this.timeoutNanos = timeout.toNanos();
        this.timeoutMessage = timeoutMessage;
        progressAt = nanoTime.getAsLong();
        for (Priority priority : Priority.values()) {
            waiting.put(priority, new ArrayDeque<>());
        }
    }

    <T> Future<T> submit(Priority priority, Supplier<Future<T>> work) {
        Operation<T> operation = new Operation<>(work, Promise.promise(), nanoTime.getAsLong());
        requireNonNull(waiting.get(priority)).addLast(operation);
        if (!busy) {
            startNext();
        }
        return operation.result().future();
    }

    /** Fails the operations that have not started. */
    void failWaiting(LinkFailure cause) {
        for (Operation<?> next = poll(); next != null; next = poll()) {
            next.result().tryFail(cause);
        }
    }

    private @Nullable Operation<?> poll() {
        for (Deque<Operation<?>> queue : waiting.values()) {
            if (!queue.isEmpty()) {
                return queue.removeFirst();
            }
        }
        return null;
    }

    private void startNext() {
        Operation<?> next = poll();
        busy = next != null;
        if (next != null) {
            long startedAt = nanoTime.getAsLong();
            next.start().onComplete(done -> {
                failOverdue(done, startedAt);
                // Calling startNext directly would overflow the stack if many operations complete immediately.
                context.execute(this::startNext);
            });
        }
    }

    private void failOverdue(AsyncResult<?> last, long startedAt) {
        long now = nanoTime.getAsLong();
        if (last.succeeded() && now - startedAt < timeoutNanos) {
            progressAt = now;
        }
        boolean stalled = now - progressAt >= timeoutNanos;
        long limit = stalled ? timeoutNanos : MAX_WAIT.toNanos();
        String message = stalled ? timeoutMessage : "overloaded: the request has waited a minute behind others";
        for (Deque<Operation<?>> queue : waiting.values()) {
            while (!queue.isEmpty() && now - queue.getFirst().submittedAt() >= limit) {
                queue.removeFirst().result().tryFail(LinkFailure.notSent(message));
            }
        }
    }
}
