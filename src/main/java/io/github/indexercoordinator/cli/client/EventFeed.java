package io.github.indexercoordinator.cli.client;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.store.StoreAddresses;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.RedisServer;
import io.github.indexercoordinator.store.link.RedisSubscription;
import io.github.indexercoordinator.store.link.RedisSubscription.Channel;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.github.indexercoordinator.store.redis.EventNames;
import io.github.indexercoordinator.store.redis.RedisEvents;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Receives the events of all nodes from Redis, and reports when some may have been missed. */
public final class EventFeed implements RedisSubscription.Listener {
    private static final int LARGEST_EVENT = 64 * 1024;

    private final DatabaseTag tag;
    private final Consumer<JsonObject> events;
    private final Consumer<String> notes;
    private final Promise<Void> firstSubscription = Promise.promise();
    private final RedisSubscription subscription;

    /**
     * Starts the subscription.
     *
     * @param notes receives messages for the user about lost connections and ignored events
     */
    private EventFeed(
            Vertx vertx, RedisServer redis, EventNames names, Consumer<JsonObject> events, Consumer<String> notes) {
        tag = names.tag();
        this.events = events;
        this.notes = notes;
        subscription = new RedisSubscription(
                vertx,
                redis,
                new SecureRandom(),
                List.of(new Channel(names.channelPattern(), true, LARGEST_EVENT, this)));
    }

    /**
     * Subscribes to the events, and completes once Redis has confirmed. With Redlock, every server carries the events,
     * so this fails only after each server has been tried.
     */
    public static Future<EventFeed> open(
            Vertx vertx, Configuration configuration, Consumer<JsonObject> events, Consumer<String> notes) {
        RedisServer redis = new StoreAddresses(configuration).anyRedis("cli-events");
        int servers = configuration.redis().topology() == Topology.REDLOCK
                ? configuration.redis().uris().size()
                : 1;
        Supplier<Future<EventFeed>> attempt = () ->
                new EventFeed(vertx, redis, RedisConnections.eventNames(configuration), events, notes).subscribed();
        Future<EventFeed> opened = attempt.get();
        for (int i = 1; i < servers; i++) {
            opened = opened.recover(down -> attempt.get());
        }
        // Return to the caller's context, because a subscription's context is closed when the subscription fails.
        return Future.fromCompletionStage(opened.toCompletionStage(), vertx.getOrCreateContext());
    }

    private Future<EventFeed> subscribed() {
        return firstSubscription
                .future()
                .map(this)
                .recover(cause -> close().transform(closed -> Future.failedFuture(cause)));
    }

    public Future<Void> close() {
        return subscription.close();
    }

    @Override
    public void confirmed() {
        if (!firstSubscription.tryComplete()) {
            notes.accept("reconnected; the history has the events that were missed");
        }
    }

    @Override
    public void lost(LinkFailure cause) {
        if (!firstSubscription.tryFail(cause)) {
            notes.accept("not receiving events: " + cause.getMessage());
        }
    }

    @Override
    public void message(String channel, Buffer payload) {
        if (tag.foreignIn(payload).isPresent()) {
            return;
        }
        // These channels also carry requests for output.
        RedisEvents.parse(payload).filter(json -> json.containsKey("event")).ifPresent(events);
    }

    @Override
    public void oversized(String channel, int bytes) {
        notes.accept("an event of " + bytes + " bytes on " + channel + " is too large and was ignored");
    }
}
