package io.github.indexercoordinator.cli.trigger;

import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The use of a trigger's id before this call. A node's answer {@code duplicate} does not prove one, because a call that
 * reaches several nodes, or one node twice, gets that answer too.
 *
 * @param fate what became of that trigger, such as {@code already ran}
 */
record EarlierUse(Instant at, String fate) {
    private static final String RAN = "already ran";

    static Optional<EarlierUse> inLedger(LockStatus status, String id, Duration sinceCall) {
        long calledAtMicros = status.clockMicros() - sinceCall.toNanos() / 1000;
        RunInfo last = status.ledger().last().info();
        return status.ledger()
                .wantOf(id)
                .filter(acceptedAtMicros -> acceptedAtMicros < calledAtMicros)
                .map(acceptedAtMicros -> last.triggerId().equals(id) ? last.startedAtMillis() : acceptedAtMicros / 1000)
                .map(millis -> new EarlierUse(Instant.ofEpochMilli(millis), fate(status, id)));
    }

    private static String fate(LockStatus status, String id) {
        if (status.cancelledBy(id).isPresent()) {
            return "was cancelled after it was sent";
        }
        return status.wasSkipped(id) ? "was already skipped" : RAN;
    }

    static Optional<EarlierUse> inEvents(List<PublishedEvent> newestFirst, String id, Instant calledAt) {
        return newestFirst.stream()
                .flatMap(event -> event.as(LockWon.class).stream())
                .filter(start -> start.run().triggerId().equals(Optional.of(id)))
                .findFirst()
                .filter(start -> start.at().isBefore(calledAt))
                .map(start -> new EarlierUse(start.at(), RAN));
    }
}
