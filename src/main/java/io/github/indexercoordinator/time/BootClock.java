package io.github.indexercoordinator.time;

import java.time.Duration;

/**
 * The time since this host booted, by which lease deadlines and other local waits are measured. Unlike a wall clock it
 * never jumps, and unlike {@link System#nanoTime()} it includes the time in which the host was suspended. Thread-safe.
 */
@FunctionalInterface
public interface BootClock {
    /** The clock's resolution. {@link #now} may be behind by up to this much. */
    Duration STEP = Duration.ofMillis(10);

    /** {@return the time since boot, rounded down so that a deadline based on it is never late} */
    Duration now();
}
