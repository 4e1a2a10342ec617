package io.github.indexercoordinator.time;

import java.time.Duration;

/**
 * The time since this host booted, which all deadlines use. Unlike a wall clock it never jumps, and unlike {@link
 * System#nanoTime()} it includes the time in which the host was suspended. Thread-safe.
 */
@FunctionalInterface
public interface BootClock {
    /** The clock's resolution, by which {@link #now} may be behind. */
    Duration STEP = Duration.ofMillis(10);

    /** {@return the time since boot, rounded down so that a deadline based on it is never late} */
    Duration now();
}
