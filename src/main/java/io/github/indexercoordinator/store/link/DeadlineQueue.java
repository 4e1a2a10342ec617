package io.github.indexercoordinator.store.link;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the reply timeout on a connection that replies in order. A request's timeout starts when the previous
 * request is answered, so time spent behind our own requests does not count. All requests share one timer. Used only on
 * the connection's context.
 */
final class DeadlineQueue {
    private static final long NO_TIMER = -1;

    private final Vertx vertx;
    private final Duration limit;
    private final Runnable overdue;
    private final Deque<Promise<?>> queue = new ArrayDeque<>();
    private long timer = NO_TIMER;

    /** The deadline of the oldest unanswered request, by {@link System#nanoTime}. */
    private long deadline;

    /** @param overdue called when a request has received no reply within the limit */
    DeadlineQueue(Vertx vertx, Duration limit, Runnable overdue) {
        this.vertx = vertx;
        this.limit = limit;
        this.overdue = overdue;
    }

    void add(Promise<?> promise) {
        if (isEmpty()) {
            restart();
        }
        queue.addLast(promise);
        promise.future().onComplete(replied -> removeAnswered());
        if (timer == NO_TIMER) {
            arm(limit.toNanos());
        }
    }

    /** Whether every request has been answered. */
    boolean isEmpty() {
        removeAnswered();
        return queue.isEmpty();
    }

    /**
     * Removes the answered requests. This runs after each reply to free memory, because replies can be large and many
     * can arrive before the timer fires.
     */
    private void removeAnswered() {
        while (!queue.isEmpty() && queue.getFirst().future().isComplete()) {
            queue.removeFirst();
            restart();
        }
    }

    /** Fails all unanswered requests. */
    void fail(LinkFailure cause) {
        vertx.cancelTimer(timer);
        for (@Nullable Promise<?> next = queue.pollFirst(); next != null; next = queue.pollFirst()) {
            next.tryFail(cause);
        }
    }

    private void restart() {
        deadline = System.nanoTime() + limit.toNanos();
    }

    private void arm(long nanos) {
        timer = vertx.setTimer(Math.max(1, nanos / 1_000_000 + 1), id -> checkDeadline(this::recheckDeadline));
    }

    /**
     * Checks again a millisecond later before reporting a timeout. If this process has stalled, the reply may already
     * be waiting in the socket.
     */
    private void recheckDeadline() {
        timer = vertx.setTimer(1, id -> checkDeadline(overdue));
    }

    private void checkDeadline(Runnable ifLate) {
        timer = NO_TIMER;
        if (!isEmpty()) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                ifLate.run();
            } else {
                arm(left);
            }
        }
    }
}
