package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.trigger.TriggerRejection.Cause;
import io.github.indexercoordinator.trigger.UndecidedTriggerException.Reason;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point for a source of triggers, such as the event bus, Redis pub/sub or a schedule. It sends each valid
 * trigger to its job, and publishes an event for each invalid one. Use it from one Vert.x context.
 */
public record TriggerIntake(TriggerRouter router, RejectionPublisher rejections, EventJson json) {
    private static final Logger LOG = LoggerFactory.getLogger(TriggerIntake.class);

    /**
     * Submits a message's triggers and collects the replies. Never fails.
     *
     * @param source the source to report in rejections
     * @return the reply of {@link TriggerRouter#route} for each trigger, followed by a {@code trigger-rejected} event
     *     for each rejection. A trigger that got no decision has {@code {indexer, error}} instead, or a
     *     {@code trigger-rejected} event if the node is overloaded.
     */
    public Future<List<JsonObject>> submit(ParsedTriggers message, String source) {
        List<Future<JsonObject>> decisions = Stream.concat(
                        message.triggers().stream().map(this::decide),
                        message.rejections().stream().map(rejection -> reject(rejection, source)))
                .toList();
        return Future.all(decisions).map(all -> all.<JsonObject>list());
    }

    /** Like {@link #submit}, for a sender that expects no reply. Failures are published or logged. */
    public void submitWithoutReply(ParsedTriggers message, String source) {
        message.rejections().forEach(rejection -> rejections.publish(rejection, source));
        message.triggers()
                .forEach(trigger -> router.route(trigger)
                        .onFailure(failure -> overload(trigger, failure)
                                .ifPresent(rejection -> rejections.publish(rejection, trigger.source()))));
    }

    private Future<JsonObject> decide(Trigger trigger) {
        return router.route(trigger)
                .otherwise(failure -> overload(trigger, failure)
                        .map(rejection -> json.write(rejections.reject(rejection, trigger.source())))
                        .orElseGet(() ->
                                new JsonObject().put("indexer", trigger.job()).put("error", failure.getMessage())));
    }

    private static Optional<TriggerRejection> overload(Trigger trigger, Throwable failure) {
        if (failure instanceof UndecidedTriggerException undecided && undecided.reason() == Reason.OVERLOADED) {
            return Optional.of(new TriggerRejection(
                    Cause.OVERLOADED,
                    Optional.of(trigger.job()),
                    trigger.id(),
                    () -> String.valueOf(failure.getMessage())));
        }
        LOG.warn("no decision for a trigger from {}: {}", trigger.source(), failure.getMessage());
        return Optional.empty();
    }

    private Future<JsonObject> reject(TriggerRejection rejection, String source) {
        return Future.succeededFuture(json.write(rejections.reject(rejection, source)));
    }
}
