package io.github.indexercoordinator.link;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Runs asynchronous operations one at a time, in order. An operation that times out while waiting is never started,
 * so an overloaded connection sheds load instead of falling further behind. Used on one context only.
 */
final class OperationQueue {
    private final Vertx vertx;
    private final Duration timeout;
    private final String timeoutMessage;
    private final Deque<Operation<?>> waiting = new ArrayDeque<>();
    private boolean busy;

    private record Operation<T>(Supplier<Future<T>> work, Promise<T> result) {
        Future<T> start() {
            return Future.succeededFuture()
                    .compose(now -> work.get())
                    .onSuccess(result::tryComplete)
                    .onFailure(result::tryFail);
        }
    }

    /** @param timeout for waiting and running together */
    OperationQueue(Vertx vertx, Duration timeout, String timeoutMessage) {
        this.vertx = vertx;
        this.timeout = timeout;
        this.timeoutMessage = timeoutMessage;
    }

    <T> Future<T> submit(Supplier<Future<T>> work) {
        Operation<T> operation = new Operation<>(work, Promise.promise());
        long timer = vertx.setTimer(timeout.toMillis(), due -> expire(operation));
        waiting.addLast(operation);
        if (!busy) {
            startNext();
        }
        return operation.result().future().onComplete(done -> vertx.cancelTimer(timer));
    }

    /** Fails the operations that have not started. */
    void failWaiting(LinkFailure cause) {
        while (!waiting.isEmpty()) {
            waiting.removeFirst().result().tryFail(cause);
        }
    }

    private void expire(Operation<?> operation) {
        boolean started = !waiting.remove(operation);
        operation.result().tryFail(started ? LinkFailure.unknown(timeoutMessage) : LinkFailure.notSent(timeoutMessage));
    }

    private void startNext() {
        busy = !waiting.isEmpty();
        if (busy) {
            // Without the hop, many operations that complete immediately would overflow the stack.
            waiting.removeFirst().start().onComplete(done -> vertx.runOnContext(hop -> startNext()));
        }
    }
}
