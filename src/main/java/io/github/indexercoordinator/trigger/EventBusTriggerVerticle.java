package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.trigger.TriggerRejection.Cause;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives triggers on the event bus, as a String or a JsonObject in the format of {@link TriggerParser}. The
 * reply to a request is the decision, or an array of decisions if the message named several jobs.
 */
public final class EventBusTriggerVerticle extends VerticleBase {
    public static final String ADDRESS = "indexer.trigger";

    /**
     * The address that is reachable from every member of a Vert.x cluster. {@link #ADDRESS} is local to this node's
     * {@code Vertx}.
     */
    static final String FLEET_ADDRESS = "indexer.fleet.trigger";

    private static final String SOURCE = "eventbus";

    private final TriggerParser parser;
    private final TriggerIntake intake;

    public EventBusTriggerVerticle(TriggerParser parser, TriggerIntake intake) {
        this.parser = parser;
        this.intake = intake;
    }

    @Override
    public Future<?> start() {
        return Future.all(
                vertx.eventBus().localConsumer(ADDRESS, this::take).completion(),
                vertx.eventBus().consumer(FLEET_ADDRESS, this::take).completion());
    }

    private void take(Message<Object> message) {
        intake.submit(parse(message.body()), SOURCE).onSuccess(decisions -> reply(message, decisions));
    }

    private ParsedTriggers parse(@Nullable Object body) {
        if (body instanceof String text) {
            return parser.parse(text, SOURCE);
        }
        if (body instanceof JsonObject json) {
            return parser.parse(json, SOURCE);
        }
        String kind = body == null ? "nothing" : body.getClass().getSimpleName();
        return ParsedTriggers.rejected(
                TriggerRejection.of(Cause.MALFORMED, "the body must be a String or a JsonObject, not " + kind));
    }

    private static void reply(Message<Object> message, List<JsonObject> decisions) {
        if (message.replyAddress() != null) {
            message.reply(decisions.size() == 1 ? decisions.get(0) : new JsonArray(decisions));
        }
    }
}
