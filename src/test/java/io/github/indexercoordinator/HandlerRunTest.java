package io.github.indexercoordinator;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Tests lease expiry and stop requests for one run of a handler, on a clock that the test advances. */
final class HandlerRunTest {
    private Duration now = Duration.ZERO;
    private final HandlerRun run = new HandlerRun(
            new GuardedCommand(
                    "run",
                    List.of(),
                    Optional.empty(),
                    Map.of("INDEXER_ID", "report"),
                    Duration.ofHours(1),
                    GuardedCommand.Streams.CAPTURED,
                    Duration.ZERO),
            until(10),
            line -> {},
            () -> now,
            Runnable::run);

    @Test
    void leaseExpiresAtItsDeadlineAndALateRenewalDoesNotRestoreIt() {
        run.extend(until(20));
        now = Duration.ofSeconds(19);
        assertThat(run.holdsLease()).isTrue();

        now = Duration.ofSeconds(20);
        assertThat(run.holdsLease()).isFalse();
        answer(run.stopRequested());
        run.extend(until(30));
        assertThat(run.holdsLease()).isFalse();
    }

    @Test
    void handlerThatCompletesAfterItsLeaseCountsAsStopped() {
        now = Duration.ofSeconds(10);

        run.completed(Future.succeededFuture());

        assertThat(answer(run.ended()).byItself()).isFalse();
    }

    private static GuardTerm until(int seconds) {
        return new GuardTerm(Duration.ofSeconds(seconds), Duration.ofSeconds(seconds + 5L));
    }

    @Test
    void interruptIsClearedWhenABlockingJobReturns() {
        Future<?> result = new InterruptingHandler(context -> {
                    run.stop();
                    while (!Thread.currentThread().isInterrupted()) {
                        LockSupport.park();
                    }
                })
                .run(run);
        assertThat(Thread.interrupted()).isFalse();
        run.completed(result);
        assertThat(answer(run.ended()).byItself()).isFalse();
    }

    @Test
    void lateStopRequestDoesNotInterruptTheThreadsNextTask() {
        answer(new InterruptingHandler(context -> {}).run(run));
        CompletableFuture<Boolean> delivered = new CompletableFuture<>();
        run.stopRequested().onSuccess(requested -> delivered.complete(true));
        run.stop();
        delivered.join();
        assertThat(Thread.interrupted()).isFalse();
    }
}
