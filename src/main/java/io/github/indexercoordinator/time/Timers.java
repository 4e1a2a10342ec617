package io.github.indexercoordinator.time;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;

/**
 * One-shot timers. The implementation determines where an action runs: {@link VertxTimers} uses the Vert.x context that
 * set the timer, and {@link ExecutorTimers} uses an executor.
 */
@FunctionalInterface
public interface Timers {
    /** Runs an action once after a delay; a delay of zero or less means as soon as possible. */
    @CanIgnoreReturnValue
    Timer after(Duration delay, Runnable action);

    /** A handle for a timer that has been set. */
    @FunctionalInterface
    interface Timer {
        /** Cancels the action. Has no effect if the action has already run. */
        void cancel();
    }
}
