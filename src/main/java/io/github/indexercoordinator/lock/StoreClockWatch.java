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

    /** Until the clock has caught up, tokens are counted up from the last one. No run starts and ends this quickly. */
    private static final long COUNTED_MICROS = 100;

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
        boolean isCounted = undatedFence > 0 && fence <= undatedFence + COUNTED_MICROS;
        if (isCounted || clockMicros + TOLERANCE_MICROS < Math.max(expected, fence)) {
            undatedFence = Math.max(undatedFence, fence);
        }
        lastClockMicros = clockMicros;
        lastSeenAt = now;
    }

    /** The largest fencing token that was issued before a clock that was set back had caught up; 0 if none was. */
    long undatedFence() {
        return undatedFence;
    }
}
