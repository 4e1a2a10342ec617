package io.github.indexercoordinator.store.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.store.link.MysqlLink.Priority;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OperationQueueTest {
    private final AtomicLong now = new AtomicLong();
    private final OperationQueue queue = new OperationQueue(Runnable::run, now::get, Duration.ofSeconds(2), "late");
    private final List<String> started = new ArrayList<>();
    private Promise<Void> running = Promise.promise();

    @Test
    void renewalsRunBeforeReleasesAndReleasesBeforeGrants() {
        submitGrants(2);
        submit(Priority.RELEASE, "release");
        submit(Priority.RENEWAL, "renewal");

        succeedOncePerSecond(4);

        assertThat(started).containsExactly("grant", "renewal", "release", "grant");
    }

    @Test
    void operationsWaitForUpToAMinuteWhileOthersSucceed() {
        List<Future<Void>> results = submitGrants(70);

        succeedOncePerSecond(60);

        assertThat(results.subList(0, 60)).allMatch(Future::succeeded);
        assertNotSent(results.subList(60, 70));
    }

    @Test
    void waitingOperationsFailWhenNoneHasSucceededForTheTimeout() {
        List<Future<Void>> results = submitGrants(10);
        succeedOncePerSecond(5);

        afterSeconds(1).fail("lock wait timeout");
        afterSeconds(1).fail("lock wait timeout");

        assertThat(started).hasSize(7);
        assertNotSent(results.subList(7, 10));
    }

    @Test
    void operationThatExceedsTheTimeoutFailsTheQueuedOperations() {
        List<Future<Void>> results = submitGrants(2);

        afterSeconds(3).complete();
        submit(Priority.NORMAL, "next");

        assertNotSent(results.subList(1, 2));
        assertThat(started).containsExactly("grant", "next");
    }

    private static void assertNotSent(List<Future<Void>> results) {
        assertThat(results)
                .allMatch(result ->
                        result.cause() instanceof LinkFailure failure && failure.kind() == LinkFailure.Kind.NOT_SENT);
    }

    private void succeedOncePerSecond(int count) {
        for (int i = 0; i < count; i++) {
            afterSeconds(1).complete();
        }
    }

    private Promise<Void> afterSeconds(int seconds) {
        now.addAndGet(Duration.ofSeconds(seconds).toNanos());
        return running;
    }

    @CanIgnoreReturnValue
    private List<Future<Void>> submitGrants(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> submit(Priority.NORMAL, "grant"))
                .toList();
    }

    @CanIgnoreReturnValue
    private Future<Void> submit(Priority priority, String name) {
        return queue.submit(priority, () -> {
            started.add(name);
            running = Promise.promise();
            return running.future();
        });
    }
}
