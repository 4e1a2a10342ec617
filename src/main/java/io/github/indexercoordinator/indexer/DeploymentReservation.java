package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.Reservation;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Holds back new job runs for as long as a deployment waits for its locks. An instance serves one deployment, on the
 * context of its {@link WorkHost}.
 */
final class DeploymentReservation {
    /**
     * Blocked jobs poll again when the reservation would expire, so this also limits how long they stay idle after the
     * reservation is freed.
     */
    private static final Duration MAX_TTL = Duration.ofSeconds(5);

    private final Reservation reservation;
    private final RepeatingTimer renewals;
    private boolean stopped;

    DeploymentReservation(WorkHost host, String owner, Duration lockTtl) {
        reservation = Reservation.ofFleet(host.stores(), owner);
        Duration ttl = Collections.min(List.of(MAX_TTL, lockTtl.dividedBy(2)));
        // If another deployment has the reservation, a renewal takes it over as soon as it is free.
        renewals = new RepeatingTimer(
                host.timers(), "the deployment's reservation", () -> ttl.dividedBy(4), () -> reservation.hold(ttl));
    }

    /** Takes the reservation and keeps renewing it. Completes after the first attempt, and never fails. */
    Future<?> start() {
        if (renewals.isActive() || stopped) {
            return Future.succeededFuture();
        }
        return renewals.startNow();
    }

    /** Stops renewing the reservation and frees it. Never fails. */
    Future<Void> stop() {
        boolean held = renewals.isActive();
        renewals.cancel();
        stopped = true;
        return held ? reservation.free() : Future.succeededFuture();
    }
}
