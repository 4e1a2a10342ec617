package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.SkipReason;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.stream.Stream;

/** The rule, shared by all transports, for when a node's answer to a trigger counts as success. */
public final class TriggerDecisions {
    private TriggerDecisions() {}

    /** Whether the answer confirms that a run was started, queued or deliberately skipped. */
    public static boolean confirms(JsonObject decision) {
        return EventReader.read(decision)
                .filter(published -> confirms(published.event()))
                .isPresent();
    }

    /** The same for a typed event. */
    public static boolean confirms(CoordinatorEvent decision) {
        return decision instanceof LockWon
                || decision instanceof Queued
                || (decision instanceof Skipped skipped && skipped.reason().deliberate());
    }

    /** Empty unless the trigger was skipped. */
    public static Optional<SkipReason> skipReason(JsonObject decision) {
        return Stream.of(SkipReason.values())
                .filter(reason -> "skipped".equals(decision.getString("event"))
                        && reason.label().equals(decision.getString("reason")))
                .findFirst();
    }
}
