package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.EventReader;
import io.vertx.core.json.JsonObject;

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
}
