package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.trigger.UndecidedTriggerException.Why;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Brings triggers to the verticles of their indexers, over the event bus of this JVM, a few at a time: anybody may send triggers, and an
 * indexer's heartbeat waits in the same line. Each source of triggers has one of its own, and uses it from one context.
 */
public final class TriggerRouter {
    /** In the order in which they came. One that equals another which waits is the same wish, and gets the same decision. */
    private final Map<Trigger, Promise<JsonObject>> waiting = new LinkedHashMap<>();

    private final Map<String, Integer> waitingOf = new HashMap<>();
    private final EventBus eventBus;
    private final Duration patience;
    private final Observer observer;
    private int underWay;
    private boolean passing;

    /** Sees triggers come and what is decided on them. */
    @FunctionalInterface
    public interface Observer {
        /**
         * A trigger has come.
         *
         * @return gets the decision, once, if one is made in time
         */
        Consumer<JsonObject> came(Trigger trigger);

        /** Both see them, this one first. */
        default Observer and(Observer other) {
            return trigger -> came(trigger).andThen(other.came(trigger));
        }
    }

    /**
     * A router that nobody observes.
     *
     * @param patience how long a decision is waited for
     */
    public TriggerRouter(EventBus eventBus, Duration patience) {
        this(eventBus, patience, trigger -> decision -> {});
    }

    /** @param patience how long a decision is waited for */
    public TriggerRouter(EventBus eventBus, Duration patience, Observer observer) {
        this.eventBus = eventBus;
        this.patience = patience;
        this.observer = observer;
    }

    /** Where an indexer's verticle takes its triggers: JSON {@code {indexer, id, source}}; it replies with its decision. */
    public static String address(String indexer) {
        return "indexer." + indexer + ".trigger";
    }

    /**
     * Asks an indexer for a run.
     *
     * @return the decision: the JSON of the event that tells it, {@code lock-won}, {@code queued} or {@code skipped}. Fails with {@link
     *     UndecidedTriggerException} when none came
     */
    public Future<JsonObject> route(Trigger trigger) {
        @Nullable Promise<JsonObject> same = waiting.get(trigger);
        if (same != null) {
            return same.future();
        }
        int ofThisOne = waitingOf.getOrDefault(trigger.indexer(), 0);
        if (ofThisOne == Limits.TRIGGERS_OF_ONE || waiting.size() == Limits.TRIGGERS) {
            return Future.failedFuture(new UndecidedTriggerException(
                    Why.OVERLOADED,
                    "overloaded: %d triggers are pending, %d of them for \"%s\"; try again later"
                            .formatted(waiting.size(), ofThisOne, trigger.indexer())));
        }
        Promise<JsonObject> decision = Promise.promise();
        waiting.put(trigger, decision);
        waitingOf.put(trigger.indexer(), ofThisOne + 1);
        decision.future().onSuccess(observer.came(trigger)::accept);
        passOn();
        return decision.future();
    }

    private void passOn() {
        if (passing) {
            return; // an answer came at once, and the loop below goes on
        }
        passing = true;
        while (underWay < Limits.TRIGGERS_AT_ONCE && !waiting.isEmpty()) {
            Trigger next = waiting.keySet().iterator().next();
            Promise<JsonObject> decision = waiting.remove(next);
            waitingOf.computeIfPresent(next.indexer(), (indexer, count) -> count == 1 ? null : count - 1);
            underWay++;
            decide(next).onComplete(answer -> {
                underWay--;
                decision.handle(answer);
                passOn();
            });
        }
        passing = false;
    }

    private Future<JsonObject> decide(Trigger trigger) {
        DeliveryOptions options =
                new DeliveryOptions().setSendTimeout(patience.toMillis()).setLocalOnly(true);
        return eventBus.<JsonObject>request(address(trigger.indexer()), trigger.toJson(), options)
                .map(Message::body)
                .recover(failure -> Future.failedFuture(undecided(trigger.indexer(), failure)));
    }

    private UndecidedTriggerException undecided(String indexer, Throwable failure) {
        ReplyFailure kind = failure instanceof ReplyException reply ? reply.failureType() : ReplyFailure.ERROR;
        String message =
                switch (kind) {
                    case NO_HANDLERS ->
                        "job \"%s\" does not accept triggers on this node now; the node is starting or stopping"
                                .formatted(indexer);
                    case TIMEOUT ->
                        "job \"%s\" received the trigger, but has not decided within %d ms"
                                .formatted(indexer, patience.toMillis());
                    default -> "job \"%s\" could not process the trigger: %s".formatted(indexer, failure.getMessage());
                };
        return new UndecidedTriggerException(kind == ReplyFailure.TIMEOUT ? Why.NOT_YET : Why.NOT_TAKEN, message);
    }
}
