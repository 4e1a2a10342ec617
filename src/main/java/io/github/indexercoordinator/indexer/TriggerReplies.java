package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.QueueReason;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.TriggerRequest;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Builds the replies to one job's triggers, and publishes those that are events. Used from the job's context. */
final class TriggerReplies {
    private final RunResources resources;
    private final Supplier<RunEvents> events;
    private final Function<TriggerRequest, Optional<Holder>> coveredBy;

    /**
     * @param events supplies the event factory for the job's current settings
     * @param coveredBy given a trigger, returns the holder whose run made it unnecessary when a node first tried to
     *     decide it
     */
    TriggerReplies(
            RunResources resources, Supplier<RunEvents> events, Function<TriggerRequest, Optional<Holder>> coveredBy) {
        this.resources = resources;
        this.events = events;
        this.coveredBy = coveredBy;
    }

    /**
     * Returns the reply for the trigger that started a run. The event is not published here, because it already has
     * been.
     */
    JsonObject won(CoordinatorEvent lockWon) {
        return resources.json().write(lockWon);
    }

    JsonObject queued(Trigger trigger, QueueReason reason, long wantedFence, Optional<Holder> holder) {
        Optional<Duration> remaining = reason == QueueReason.RECOVERY
                ? events.get().restartWaitIn(resources.stores())
                : holder.flatMap(Holder::expiresIn);
        return publish(events.get().queued(trigger, reason, wantedFence, holder, remaining));
    }

    /**
     * Returns the reply for a skipped trigger. A trigger that arrived during a run is reported as {@code held}, not as
     * {@code duplicate}, even if that run ended before the trigger was decided.
     *
     * @param ledger the ledger after the decision
     */
    JsonObject skipped(Trigger trigger, TriggerRequest request, Kind decision, Optional<Holder> holder, Ledger ledger) {
        if (decision == Kind.PAUSED && DroppedTrigger.includes(ledger, trigger.id())) {
            return report(trigger, events.get().dropped(trigger.id(), trigger.source(), ledger));
        }
        if (decision == Kind.SETTLED) {
            Optional<Holder> earlier = coveredBy.apply(request);
            if (earlier.isPresent()) {
                return skip(trigger, SkipReason.HELD, earlier, Optional.empty());
            }
        }
        return skip(trigger, skipReason(decision), holder, Optional.empty());
    }

    private static SkipReason skipReason(Kind decision) {
        return switch (decision) {
            case SETTLED -> SkipReason.DUPLICATE;
            case PAUSED -> SkipReason.PAUSED;
            case GIVEN_UP -> SkipReason.GIVEN_UP;
            case COVERED, WAITS, GRANTED -> SkipReason.HELD;
        };
    }

    JsonObject unavailable(Trigger trigger, Duration waited) {
        return skip(trigger, SkipReason.UNAVAILABLE, Optional.empty(), Optional.of(waited));
    }

    /**
     * Skips a trigger without reading the lock stores, for example because the job is disabled or the node is stopping.
     */
    void reject(Trigger trigger, SkipReason reason, Consumer<JsonObject> reply) {
        reply.accept(skip(trigger, reason, Optional.empty(), Optional.empty()));
    }

    private JsonObject skip(Trigger trigger, SkipReason reason, Optional<Holder> holder, Optional<Duration> waited) {
        return report(trigger, events.get().skipped(trigger, reason, holder, waited));
    }

    private JsonObject report(Trigger trigger, CoordinatorEvent skipped) {
        if (trigger.followUp().isPresent()) {
            // The skip of a retry, catch-up or dependent run is not published, because no run is lost: either the same
            // trigger from another node was accepted, or the trigger is sent again.
            return resources.json().write(skipped);
        }
        return publish(skipped);
    }

    private JsonObject publish(CoordinatorEvent event) {
        resources.publisher().publish(event, /* publishedByStore= */ false);
        return resources.json().write(event);
    }
}
