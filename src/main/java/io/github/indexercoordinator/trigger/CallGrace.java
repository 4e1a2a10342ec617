package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.Timetable;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Decides how long a call of {@code trigger --slot} waits for the lock stores. Thread-safe. */
@FunctionalInterface
public interface CallGrace {
    /** Lets no call wait. */
    CallGrace NONE = (job, age) -> Optional.empty();

    /**
     * Returns the time of a call that was made {@code age} ago, and how long after that time the call waits for the
     * lock stores. Empty if the call does not wait.
     */
    Optional<ScheduledSlot> slotOf(String job, Duration age);

    /**
     * Lets calls wait unless the lock stores refuse this node's login, which waiting would not fix.
     *
     * @param wallClock the clock with which the job's worker measures a slot's age
     */
    static CallGrace of(LiveConfiguration live, InstantSource wallClock, BooleanSupplier loginIsRefused) {
        return (job, age) -> {
            Instant calledAt = wallClock.instant().minus(age);
            return Optional.ofNullable(live.jobs().get(job))
                    .filter(settings -> !loginIsRefused.getAsBoolean())
                    .map(settings -> Timetable.graceOfCall(settings, calledAt))
                    .map(grace -> new ScheduledSlot(calledAt, grace, /* isCall= */ true));
        };
    }
}
