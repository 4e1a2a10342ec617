package io.github.indexercoordinator.monitor.poll;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import java.util.Optional;
import java.util.function.Consumer;

/** The health reports that a node produces continuously for the fleet. Thread-safe. */
public interface HealthFeed {
    /** The latest report; empty until the first evaluation has finished. */
    Optional<HealthReport> latest();

    /**
     * Calls the listener after every evaluation, normally every few seconds, whether or not anything changed.
     *
     * @param listener runs on the monitor's thread and must not block
     * @return cancels the subscription
     */
    @CanIgnoreReturnValue
    Runnable subscribe(Consumer<HealthReport> listener);
}
