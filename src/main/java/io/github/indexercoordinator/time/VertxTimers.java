package io.github.indexercoordinator.time;

import io.vertx.core.Vertx;
import java.time.Duration;

/** Timers that use Vert.x. An action runs on the Vert.x context that set its timer. */
public record VertxTimers(Vertx vertx) implements Timers {
    @Override
    public Timer after(Duration delay, Runnable action) {
        // Rounded up, because an action that runs slightly early would find that it is not due yet, and set the timer
        // again.
        long id = vertx.setTimer(Math.max(1, delay.plusNanos(999_999).toMillis()), fired -> action.run());
        return () -> vertx.cancelTimer(id);
    }
}
