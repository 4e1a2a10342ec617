package io.github.indexercoordinator.config.host;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the timeouts of {@link CompletableFuture}, whose timer thread never exits and keeps the class loader of its
 * first caller in memory. As with those timeouts, dependent stages run on the timer's thread and must not block.
 */
public final class Timeouts {
    private static final ScheduledThreadPoolExecutor TIMER = DaemonThreads.scheduler("timeouts");

    static {
        TIMER.setRemoveOnCancelPolicy(true);
        // The long idle time keeps this thread alive while a node runs, so that timeouts still work when the host
        // allows no further threads.
        ThreadLifetime.manage(TIMER, Duration.ofDays(365));
    }

    private Timeouts() {}

    /** Completes the future with this value at the limit, unless it is complete by then. Returns the same future. */
    @CanIgnoreReturnValue
    public static <T> CompletableFuture<T> complete(CompletableFuture<T> future, @Nullable T value, Duration limit) {
        return unlessComplete(future, () -> future.complete(value), limit);
    }

    /** Like {@link #complete}, but fails the future with a {@link TimeoutException}. */
    public static <T> CompletableFuture<T> fail(CompletableFuture<T> future, Duration limit) {
        return unlessComplete(future, () -> future.completeExceptionally(new TimeoutException()), limit);
    }

    private static <T> CompletableFuture<T> unlessComplete(
            CompletableFuture<T> future, Runnable action, Duration limit) {
        if (!future.isDone()) {
            ScheduledFuture<?> timer = TIMER.schedule(action, limit.toMillis(), TimeUnit.MILLISECONDS);
            var unused = future.whenComplete((value, failure) -> timer.cancel(/* mayInterruptIfRunning= */ false));
        }
        return future;
    }
}
