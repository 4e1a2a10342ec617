package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.SkipReason;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Interprets a node's reply to a trigger, which is called its <em>decision</em>. The rule for which decisions count as
 * success is the same however the trigger was sent.
 */
public final class TriggerDecisions {
    /** The field that says for how many more milliseconds a slot waits for a lock store. */
    public static final String REMAINING_WAIT_MS = "remainingWaitMs";

    private TriggerDecisions() {}

    /** Whether the decision confirms that a run was started or queued, or that the trigger was deliberately skipped. */
    public static boolean confirms(JsonObject decision) {
        return EventReader.read(decision)
                .filter(published -> confirms(published.event()))
                .isPresent();
    }

    /** Like {@link #confirms(JsonObject)}, for a typed event. */
    public static boolean confirms(CoordinatorEvent decision) {
        return decision instanceof LockWon
                || decision instanceof Queued
                || (decision instanceof Skipped skipped && skipped.reason().deliberate());
    }

    /**
     * Creates the reply for a slot that waits for a lock store. The reply is not published as an event, and does not
     * confirm the trigger.
     *
     * @param remaining how much longer the slot waits
     */
    public static JsonObject waiting(Trigger slot, Duration remaining) {
        return JsonObject.of(
                        "event",
                        "waiting",
                        "indexer",
                        slot.job(),
                        "triggerId",
                        slot.id().orElse(null))
                .put(REMAINING_WAIT_MS, remaining.toMillis());
    }

    /** Returns how much longer the trigger waits for a lock store; empty unless the reply is {@link #waiting}. */
    public static Optional<Duration> remainingWait(JsonObject answer) {
        return Optional.ofNullable(answer.getLong(REMAINING_WAIT_MS)).map(Duration::ofMillis);
    }

    /** Returns why the trigger was skipped; empty if the decision is not a skip. */
    public static Optional<SkipReason> skipReason(JsonObject decision) {
        return Stream.of(SkipReason.values())
                .filter(reason -> "skipped".equals(decision.getString("event"))
                        && reason.label().equals(decision.getString("reason")))
                .findFirst();
    }
}
