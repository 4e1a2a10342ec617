package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.BootClock;
import java.time.Duration;

/**
 * This host's boot clock.
 *
 * @deprecated Use {@code time.SystemBootClock}.
 */
@Deprecated(since = "0.2.0")
public final class SystemBootClock implements BootClock {
    private final io.github.indexercoordinator.time.BootClock clock =
            io.github.indexercoordinator.time.SystemBootClock.ofThisHost();

    private SystemBootClock() {}

    /** {@return the boot clock of this host} */
    public static SystemBootClock ofThisHost() {
        return new SystemBootClock();
    }

    @Override
    public Duration now() {
        return clock.now();
    }
}
