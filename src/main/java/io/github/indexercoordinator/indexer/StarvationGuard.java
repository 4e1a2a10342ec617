package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.Reservation;
import io.github.indexercoordinator.time.Timers;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a series of short runs from starving a job that needs several groups at once. After five minutes of waiting,
 * the job reserves its groups for one minute in every ten. All nodes derive the same reservation times from the ledger.
 * Used from the job's context.
 */
final class StarvationGuard {
    private static final Duration FIRST_AFTER = Duration.ofMinutes(5);
    private static final Duration LENGTH = Duration.ofMinutes(1);
    private static final Duration INTERVAL = Duration.ofMinutes(10);

    private final Reservation reservation;
    private final Timers timers;

    /** When the job started to wait, by the stores' clock, as read when it last found a group taken. */
    private Optional<Instant> waitingSince = Optional.empty();

    /** The timer that frees the current reservation on this node. */
    private Timers.@Nullable Timer expiry;

    StarvationGuard(Reservation reservation, Timers timers) {
        this.reservation = reservation;
        this.timers = timers;
    }

    /**
     * Reserves the groups if the job's reservation period is in progress. Returns the time until the next period
     * starts.
     */
    Duration onGroupTaken(Ledger ledger, Instant now) {
        waitingSince = ledger.waitingSince();
        Duration starved = starvedFor(now);
        if (starved.isNegative()) {
            return starved.negated();
        }
        Duration intoInterval = Duration.ofMillis(starved.toMillis() % INTERVAL.toMillis());
        if (intoInterval.compareTo(LENGTH) < 0) {
            reserve(LENGTH.minus(intoInterval));
        }
        return INTERVAL.minus(intoInterval);
    }

    private Duration starvedFor(Instant now) {
        return Duration.between(waitingSince.orElse(now).plus(FIRST_AFTER), now);
    }

    /**
     * Writes the reservation. This is repeated each time that the job finds a group taken, because an earlier write may
     * have failed while another job held the reservation.
     */
    private void reserve(Duration left) {
        var unused = reservation.hold(left);
        if (expiry == null) {
            // The stored reservation expires by itself, but the GET_LOCK that accompanies it in MySQL must be released.
            expiry = timers.after(left, this::free);
        }
    }

    /** Ends the reservation, whichever node made it, because the job has acquired its locks. */
    void onGranted(Instant now) {
        if (!starvedFor(now).isNegative()) {
            free();
        }
        waitingSince = Optional.empty();
    }

    private void free() {
        if (expiry != null) {
            expiry.cancel();
            expiry = null;
        }
        var unused = reservation.free();
    }
}
