package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.lang.ref.WeakReference;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class DeadlineQueueTest {
    @Test
    void answeredRequestIsNotRetainedUntilItsDeadline(Vertx vertx) throws Exception {
        DeadlineQueue queue = new DeadlineQueue(vertx, Duration.ofHours(1), () -> {});

        WeakReference<byte[]> answer = answered(queue);
        queue.add(Promise.promise());

        eventually("the answer is gone", () -> {
            System.gc();
            return answer.get() == null;
        });
        assertFalse(queue.isEmpty());
    }

    @Test
    void deadlineCountsFromThePreviousReply(Vertx vertx) {
        Promise<Long> overdueAt = Promise.promise();
        Duration limit = Duration.ofMillis(200);
        DeadlineQueue queue = new DeadlineQueue(vertx, limit, () -> overdueAt.complete(System.nanoTime()));

        long repliedAt = answer(vertx.timer(1).compose(onContext -> {
            Promise<Long> first = Promise.promise();
            vertx.setTimer(100, due -> first.complete(System.nanoTime()));
            queue.add(first);
            queue.add(Promise.promise());
            return first.future();
        }));

        assertThat(Duration.ofNanos(answer(overdueAt.future()) - repliedAt)).isGreaterThanOrEqualTo(limit);
    }

    private static WeakReference<byte[]> answered(DeadlineQueue queue) {
        byte[] large = new byte[1 << 20];
        Promise<byte[]> promise = Promise.promise();
        queue.add(promise);
        promise.complete(large);
        return new WeakReference<>(large);
    }
}
