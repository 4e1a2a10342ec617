package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.time.BootClock;
import java.time.Duration;

/**
 * A clock based on {@code System.nanoTime()}. It is sufficient as long as no process has to be killed at one of its
 * deadlines.
 */
final class NanoClock implements BootClock {
    @Override
    public Duration now() {
        return Duration.ofNanos(System.nanoTime());
    }
}
