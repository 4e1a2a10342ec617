package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.trigger.TriggerRejection.Cause;
import io.github.indexercoordinator.trigger.UndecidedTriggerException.Why;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What every source does with a message: brings its triggers to their indexers and tells what of it was rejected. */
public record TriggerIntake(TriggerRouter router, TriggerRejections rejections, EventJson json) {
    private static final Logger LOG = LoggerFactory.getLogger(TriggerIntake.class);

    /**
     * Takes a message in.
     *
     * @return the JSON of one decision for each trigger and each rejection, in that order; where no decision came, {@code
     *     {indexer, error}}. Never fails
     */
    public Future<List<JsonObject>> take(ParsedTriggers message, String source) {
        List<Future<JsonObject>> decisions = Stream.concat(
                        message.triggers().stream().map(this::decide),
                        message.rejections().stream().map(rejection -> reject(rejection, source)))
                .toList();
        return Future.all(decisions).map(all -> all.<JsonObject>list());
    }

    /** Takes a message in whose sender waits for no answer. */
    public void tell(ParsedTriggers message, String source) {
        message.rejections().forEach(rejection -> rejections.tell(rejection, source));
        message.triggers()
                .forEach(trigger -> router.route(trigger)
                        .onFailure(failure -> overload(trigger, failure)
                                .ifPresent(rejection -> rejections.tell(rejection, trigger.source()))));
    }

    private Future<JsonObject> decide(Trigger trigger) {
        return router.route(trigger)
                .otherwise(failure -> overload(trigger, failure)
                        .map(rejection -> json.write(rejections.reject(rejection, trigger.source())))
                        .orElseGet(() -> new JsonObject()
                                .put("indexer", trigger.indexer())
                                .put("error", failure.getMessage())));
    }

    private static Optional<TriggerRejection> overload(Trigger trigger, Throwable failure) {
        if (failure instanceof UndecidedTriggerException undecided && undecided.why() == Why.OVERLOADED) {
            return Optional.of(new TriggerRejection(
                    Cause.OVERLOADED,
                    Optional.of(trigger.indexer()),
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
