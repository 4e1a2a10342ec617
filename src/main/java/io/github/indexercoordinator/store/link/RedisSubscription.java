package io.github.indexercoordinator.store.link;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Subscribes to Redis channels on a dedicated connection, and subscribes again after each outage. Messages that are
 * published during an outage are lost, so a listener that depends on them must read the current state in
 * {@link Listener#confirmed()}. Requires RESP3. Thread-safe.
 */
public final class RedisSubscription {
    private final RedisServer server;
    private final List<Channel> channels;
    private final RedisLink link;

    /**
     * A channel and its listener.
     *
     * @param name the full name, or a glob pattern if {@code pattern} is true
     * @param maxBytes larger messages are discarded
     */
    public record Channel(String name, boolean pattern, int maxBytes, Listener listener) {}

    /** Called on the subscription's event loop, one call at a time. It must not block. */
    public interface Listener {
        /** The server has confirmed every channel, for the first time or after an outage. */
        void confirmed();

        /** The subscription was lost, or the first attempt has failed. Called once per outage. */
        void lost(LinkFailure cause);

        void message(String channel, Buffer payload);

        /** A message exceeded {@link Channel#maxBytes} and was discarded. */
        void oversized(String channel, int bytes);
    }

    /** Starts to connect. Messages arrive in the order of their publication, across all channels. */
    public RedisSubscription(Vertx vertx, RedisServer server, RandomGenerator random, List<Channel> channels) {
        this.server = server;
        this.channels = List.copyOf(channels);
        this.link = new RedisLink(vertx, server, random, listener(), this::subscribe, HealthCheck.of(this::checkSlot));
    }

    /**
     * Makes the subscription follow its cluster slot, because PUBLISH counts only the subscribers of its own server.
     * The reply {@code MOVED} closes the connection. No reply is awaited, because messages can delay it.
     */
    private Future<?> checkSlot(RedisSession session) {
        if (server instanceof ClusterSlot slot) {
            var unused = session.askWhileSubscribed(Request.cmd(Command.PTTL).arg(slot.key()));
        }
        return Future.succeededFuture();
    }

    /** Whether the server has confirmed every channel on the current connection. */
    public boolean isConfirmed() {
        return link.isUp();
    }

    RedisLink link() {
        return link;
    }

    /** Ends the subscription. Idempotent, and never fails. */
    public Future<Void> close() {
        return link.close();
    }

    /** The distinct listeners. A listener of several channels appears once. */
    private Stream<Listener> listeners() {
        return channels.stream().map(Channel::listener).distinct();
    }

    private LinkListener listener() {
        return new LinkListener() {
            @Override
            public void up() {
                listeners().forEach(Listener::confirmed);
            }

            @Override
            public void down(LinkFailure cause) {
                listeners().forEach(listener -> listener.lost(cause));
            }
        };
    }

    private Future<Void> subscribe(RedisSession session) {
        Confirmation confirmation = new Confirmation(channels.size());
        session.onPush(push -> pushed(confirmation, push), confirmation.all::tryFail);
        Future<Void> sent = Future.succeededFuture();
        for (Channel channel : channels) {
            Command command = channel.pattern() ? Command.PSUBSCRIBE : Command.SUBSCRIBE;
            sent = sent.compose(before -> session.subscribe(Request.cmd(command).arg(channel.name())));
        }
        return sent.compose(all -> confirmation
                .all
                .future()
                .timeout(server.timeout().toMillis(), TimeUnit.MILLISECONDS)
                .recover(cause -> Future.failedFuture(
                        cause instanceof LinkFailure
                                ? cause
                                : LinkFailure.unknown(server.title() + " did not confirm the subscription in time"))));
    }

    private static final class Confirmation {
        private final Promise<Void> all = Promise.promise();
        private int missing;

        Confirmation(int channels) {
            missing = channels;
        }

        void countDown() {
            missing--;
            if (missing == 0) {
                all.tryComplete();
            }
        }
    }

    private void pushed(Confirmation confirmation, Response push) {
        switch (push.get(0) + "/" + push.size()) {
            case "subscribe/3", "psubscribe/3" -> confirmation.countDown();
            case "message/3" -> deliver(false, push.get(1).toString(), push.get(1), push.get(2));
            case "pmessage/4" -> deliver(true, push.get(1).toString(), push.get(2), push.get(3));
            default -> {}
        }
    }

    private void deliver(boolean pattern, String subscribed, Response channel, Response payload) {
        Buffer bytes = payload.toBuffer();
        channels.stream()
                .filter(each -> each.pattern() == pattern && each.name().equals(subscribed))
                .forEach(each -> {
                    if (bytes.length() > each.maxBytes()) {
                        each.listener().oversized(channel.toString(), bytes.length());
                    } else {
                        each.listener().message(channel.toString(), bytes);
                    }
                });
    }
}
