package io.github.indexercoordinator.lock;

import java.time.Duration;

/**
 * Detects that the stores' clock was set back. A fencing token normally shows when its run started. Such a clock passes
 * the last run's token a second time, and that run would then appear to have started after a new trigger. Used from the
 * job's context.
 */
final class StoreClockWatch {
    /** Allows for the steps of the boot clock, and for small differences between the clocks of several stores. */
    private static final long TOLERANCE_MICROS = 1_000_000;

    private long lastClockMicros;
    private Duration lastSeenAt = Duration.ZERO;
    private long undatedFence;

    /**
     * Records the result of a read.
     *
     * @param fence the last run's fencing token
     * @param sentAt when the read was sent, by the boot clock
     * @param now when its replies had arrived, by the boot clock
     */
    void observe(long clockMicros, long fence, Duration sentAt, Duration now) {
        // The store's clock may run up to 1% slower than the boot clock.
        long elapsedMicros = sentAt.minus(lastSeenAt).toMillis() * 990;
        long expected = lastClockMicros == 0 ? 0 : lastClockMicros + elapsedMicros;
        if (clockMicros + TOLERANCE_MICROS < Math.max(expected, fence)) {
            undatedFence = Math.max(undatedFence, fence);
        }
        lastClockMicros = clockMicros;
        lastSeenAt = now;
    }

    /** The largest fencing token that was issued before the clock was set back; 0 if it never was. */
    long undatedFence() {
        return undatedFence;
    }
}
