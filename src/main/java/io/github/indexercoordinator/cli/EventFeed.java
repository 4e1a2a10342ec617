package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.event.redis.EventNames;
import io.github.indexercoordinator.link.LinkFailure;
import io.github.indexercoordinator.link.RedisServer;
import io.github.indexercoordinator.link.RedisSubscription;
import io.github.indexercoordinator.link.RedisSubscription.Channel;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Consumer;

/** Hears the events of every node, and says where it has missed some. */
final class EventFeed implements RedisSubscription.Listener {
    private static final int LARGEST_EVENT = 64 * 1024;

    private final Consumer<JsonObject> events;
    private final Consumer<String> notes;
    private final Promise<Void> begun = Promise.promise();
    private final RedisSubscription subscription;

    /** @param notes hears what is no event, for people */
    EventFeed(Vertx vertx, RedisServer redis, EventNames names, Consumer<JsonObject> events, Consumer<String> notes) {
        this.events = events;
        this.notes = notes;
        subscription = new RedisSubscription(
                vertx,
                redis,
                new SecureRandom(),
                List.of(new Channel(names.channelPattern(), true, LARGEST_EVENT, this)));
    }

    /** Completes when events are heard; fails when the first try for that does. */
    Future<Void> begun() {
        return begun.future();
    }

    Future<Void> close() {
        return subscription.close();
    }

    @Override
    public void confirmed() {
        if (!begun.tryComplete()) {
            notes.accept("reconnected; the history has the events that were missed");
        }
    }

    @Override
    public void lost(LinkFailure cause) {
        if (!begun.tryFail(cause)) {
            notes.accept("not receiving events: " + cause.getMessage());
        }
    }

    @Override
    public void message(String channel, Buffer payload) {
        JsonObject event;
        try {
            event = new JsonObject(payload);
        } catch (DecodeException | ClassCastException noEvent) {
            return;
        }
        if (event.containsKey("event")) { // nodes are also asked for outputs there
            events.accept(event);
        }
    }

    @Override
    public void oversized(String channel, int bytes) {
        notes.accept("an event of " + bytes + " bytes on " + channel + " is too large and was ignored");
    }
}
