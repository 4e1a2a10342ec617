package io.github.indexercoordinator.store.link;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Times the replies of a connection that answers in order. A request's time starts when the previous one is answered,
 * so waiting behind our own requests is not a timeout. One timer serves all. Used on the link's context only.
 */
final class DeadlineQueue {
    private static final long NO_TIMER = -1;

    private final Vertx vertx;
    private final Duration limit;
    private final Runnable overdue;
    private final Deque<Promise<?>> queue = new ArrayDeque<>();
    private long timer = NO_TIMER;

    /** For the oldest unanswered request. */
    private long deadline;

    /** @param overdue called when one has not been kept within the limit */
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
        promise.future().onComplete(replied -> letGo());
        if (timer == NO_TIMER) {
            arm(limit.toNanos());
        }
    }

    /** Whether everything was answered. */
    boolean isEmpty() {
        letGo();
        return queue.isEmpty();
    }

    /** Answers may be large, and many may come before the first of them would have been late. */
    private void letGo() {
        while (!queue.isEmpty() && queue.getFirst().future().isComplete()) {
            queue.removeFirst();
            restart();
        }
    }

    /** Fails all that is not answered. */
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
        timer = vertx.setTimer(Math.max(1, nanos / 1_000_000 + 1), id -> look(this::lookOnceMore));
    }

    /** If this process has stalled, the reply may be in the socket already. */
    private void lookOnceMore() {
        timer = vertx.setTimer(1, id -> look(overdue));
    }

    private void look(Runnable ifLate) {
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
