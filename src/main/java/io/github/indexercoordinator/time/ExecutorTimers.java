package io.github.indexercoordinator.time;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Timers whose actions run on an executor, for work that may block. */
public record ExecutorTimers(ScheduledExecutorService executor) implements Timers {
    @Override
    public Timer after(Duration delay, Runnable action) {
        ScheduledFuture<?> scheduled = executor.schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(/* mayInterruptIfRunning= */ false);
    }
}
