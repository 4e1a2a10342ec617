package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.trigger.UndecidedTriggerException.Reason;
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
 * Sends triggers to the worker verticles of their jobs over the local event bus, and returns each job's decision. It
 * limits the triggers in flight, because a flood would delay the heartbeats that run on the same workers.
 *
 * <p>Not thread-safe: each source of triggers has its own router and uses it from one Vert.x context.
 */
public final class TriggerRouter {
    /**
     * The triggers that have not been sent yet, in order of arrival. Equal triggers share one entry and one decision.
     */
    private final Map<Trigger, Promise<JsonObject>> waiting = new LinkedHashMap<>();

    private final Map<String, Integer> waitingPerJob = new HashMap<>();
    private final EventBus eventBus;
    private final Duration decisionTimeout;
    private final Observer observer;
    private int inFlight;
    private boolean dispatching;

    /** Observes triggers and their decisions for metrics and traces. Called on the router's context. */
    @FunctionalInterface
    public interface Observer {
        /**
         * Called when the router accepts a trigger.
         *
         * @return receives the decision once, if it is made in time
         */
        Consumer<JsonObject> onTrigger(Trigger trigger);

        /** An observer that calls this one and then the other. */
        default Observer and(Observer other) {
            return trigger -> onTrigger(trigger).andThen(other.onTrigger(trigger));
        }
    }

    /** A router without an observer. */
    public TriggerRouter(EventBus eventBus, Duration decisionTimeout) {
        this(eventBus, decisionTimeout, trigger -> decision -> {});
    }

    /** @param decisionTimeout how long to wait for a job's reply after sending it a trigger */
    public TriggerRouter(EventBus eventBus, Duration decisionTimeout, Observer observer) {
        this.eventBus = eventBus;
        this.decisionTimeout = decisionTimeout;
        this.observer = observer;
    }

    /** The event bus address at which a job receives {@link Trigger#toJson} and replies with its decision. */
    public static String address(String job) {
        String address = "indexer." + job + ".trigger";
        // The address of a job named "fleet" would otherwise be the cluster-wide address for the triggers of all jobs.
        return address.equals(EventBusTriggerVerticle.FLEET_ADDRESS) ? address + ".job" : address;
    }

    /**
     * Requests a run.
     *
     * @return the JSON of a {@code lock-won}, {@code queued} or {@code skipped} event. A slot that waits for
     *     a lock store gets {@link TriggerDecisions#waiting} instead. Fails with an
     *     {@link UndecidedTriggerException} if the job does not reply or too many triggers are waiting.
     */
    public Future<JsonObject> route(Trigger trigger) {
        @Nullable Promise<JsonObject> same = waiting.get(trigger);
        if (same != null) {
            return same.future();
        }
        int forThisJob = waitingPerJob.getOrDefault(trigger.job(), 0);
        if (forThisJob == Limits.TRIGGERS_OF_ONE || waiting.size() == Limits.TRIGGERS) {
            return Future.failedFuture(new UndecidedTriggerException(
                    Reason.OVERLOADED,
                    "overloaded: %d triggers are pending, %d of them for \"%s\"; try again later"
                            .formatted(waiting.size(), forThisJob, trigger.job())));
        }
        Promise<JsonObject> decision = Promise.promise();
        waiting.put(trigger, decision);
        waitingPerJob.put(trigger.job(), forThisJob + 1);
        decision.future().onSuccess(observer.onTrigger(trigger)::accept);
        dispatch();
        return decision.future();
    }

    private void dispatch() {
        if (dispatching) {
            return; // A reply arrived synchronously, so the loop below is still running.
        }
        dispatching = true;
        while (inFlight < Limits.TRIGGERS_AT_ONCE && !waiting.isEmpty()) {
            Trigger next = waiting.keySet().iterator().next();
            Promise<JsonObject> decision = waiting.remove(next);
            waitingPerJob.computeIfPresent(next.job(), (job, count) -> count == 1 ? null : count - 1);
            inFlight++;
            decide(next).onComplete(answer -> {
                inFlight--;
                decision.handle(answer);
                dispatch();
            });
        }
        dispatching = false;
    }

    private Future<JsonObject> decide(Trigger trigger) {
        DeliveryOptions options =
                new DeliveryOptions().setSendTimeout(decisionTimeout.toMillis()).setLocalOnly(true);
        return eventBus.<JsonObject>request(address(trigger.job()), trigger.toJson(), options)
                .map(Message::body)
                .recover(failure -> Future.failedFuture(undecided(trigger.job(), failure)));
    }

    private UndecidedTriggerException undecided(String job, Throwable failure) {
        ReplyFailure kind = failure instanceof ReplyException reply ? reply.failureType() : ReplyFailure.ERROR;
        String message =
                switch (kind) {
                    case NO_HANDLERS ->
                        "job \"%s\" does not accept triggers on this node now; the node is starting or stopping"
                                .formatted(job);
                    // The message states no duration, because the event bus also reports a timeout when it closes.
                    case TIMEOUT -> "job \"%s\" received the trigger, but has not decided yet".formatted(job);
                    default -> "job \"%s\" could not process the trigger: %s".formatted(job, failure.getMessage());
                };
        return new UndecidedTriggerException(
                kind == ReplyFailure.TIMEOUT ? Reason.TIMED_OUT : Reason.NOT_ACCEPTED, message);
    }
}
