package io.github.indexercoordinator.time;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats an action, the <em>tick</em>, until it is cancelled, and continues after a tick that throws or fails. Ticks
 * never overlap: the interval starts when a tick has completed.
 *
 * <p>The first of consecutive failures is logged as an error, and the others at debug level. A tick should therefore
 * handle the failures that it expects, such as an unreachable store.
 *
 * <p>The first tick runs on the context that starts the timer, and each later one on the context where the previous
 * tick completed. Undeploying a verticle cancels only a timer that is waiting, so cancel a timer with asynchronous
 * ticks explicitly. Thread-safe.
 */
public final class RepeatingTimer {
    private static final Logger LOG = LoggerFactory.getLogger(RepeatingTimer.class);
    /** The delay to use if the interval supplier throws. */
    private static final Duration FALLBACK_INTERVAL = Duration.ofSeconds(1);

    private final Timers timers;
    private final String name;
    private final Supplier<Duration> interval;
    private final Supplier<Future<?>> tick;

    private Timers.@Nullable Timer next;
    private boolean active;
    private boolean ticking;
    private volatile boolean failing;

    /**
     * Creates a timer that has not started.
     *
     * @param name names the tick in the log, such as "the schedule poll"
     * @param interval supplies the delay after each tick
     */
    public RepeatingTimer(Timers timers, String name, Supplier<Duration> interval, Supplier<Future<?>> tick) {
        this.timers = timers;
        this.name = name;
        this.interval = interval;
        this.tick = tick;
    }

    /** Creates a timer that has not started, for a tick that is complete when it returns. */
    public static RepeatingTimer of(Timers timers, String name, Supplier<Duration> interval, Runnable tick) {
        return new RepeatingTimer(timers, name, interval, () -> {
            tick.run();
            return Future.succeededFuture();
        });
    }

    /** Runs the next tick after one interval. */
    public void start() {
        startAfter(interval.get());
    }

    /** Runs the next tick after this delay, in place of a tick that is already scheduled. */
    public synchronized void startAfter(Duration delay) {
        Timers.Timer replacement = timers.after(delay, this::runTick);
        unschedule();
        next = replacement;
        active = true;
    }

    /**
     * Runs the next tick in this call, unless one is in progress.
     *
     * @return succeeds when the new tick has completed, even if it has failed, or at once if a tick was in progress
     */
    @CanIgnoreReturnValue
    public Future<Void> startNow() {
        synchronized (this) {
            active = true;
        }
        return runTick();
    }

    /** Runs no further tick until the timer is started again. A tick may call this. */
    public synchronized void cancel() {
        active = false;
        unschedule();
    }

    private synchronized void unschedule() {
        if (next != null) {
            next.cancel();
            next = null;
        }
    }

    /** {@return whether the timer has been started and not cancelled since} */
    public synchronized boolean isActive() {
        return active;
    }

    @CanIgnoreReturnValue
    private Future<Void> runTick() {
        if (!beginTick()) {
            return Future.succeededFuture();
        }
        Future<?> result;
        try {
            result = requireNonNull(tick.get());
        } catch (Throwable thrown) { // Includes OutOfMemoryError, which an embedding application may survive.
            endTick(thrown);
            return Future.succeededFuture();
        }
        return result.transform(ended -> {
            endTick(ended.cause());
            return Future.succeededFuture();
        });
    }

    private synchronized boolean beginTick() {
        unschedule();
        if (!active || ticking) {
            return false;
        }
        ticking = true;
        return true;
    }

    private void endTick(@Nullable Throwable failure) {
        boolean failedBefore = failing;
        failing = failure != null;
        // Schedule first, because logging can fail for the same reason as the tick.
        scheduleNextTick();
        if (failure == null) {
            return;
        }
        if (failedBefore) {
            LOG.debug("{} failed again", name, failure);
        } else {
            LOG.error("{} failed; will retry", name, failure);
        }
    }

    private synchronized void scheduleNextTick() {
        ticking = false;
        if (!active || next != null) {
            return;
        }
        try {
            start();
        } catch (Throwable thrown) {
            startAfter(FALLBACK_INTERVAL);
            LOG.error("could not schedule {} at its usual interval", name, thrown);
        }
    }
}
