package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.config.ServerUri;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Marks the Redis server that a host name currently resolves to. The marker is a temporary key. */
record RedisNameProbe(Vertx vertx, RedisAddress address, String keyPrefix) implements NameWatch.Probe {
    /** Makes a marker expire if the connection is lost before the marker is deleted. */
    private static final Duration MARKER_TTL = Duration.ofMinutes(1);

    NameWatch.Connection connection(RedisLink link) {
        return new NameWatch.Connection(
                () -> link.peer().filter(peer -> link.isUp()),
                marker -> link.send(request(Command.GET, marker)).map(Objects::nonNull),
                link::followName);
    }

    /** @param subscription empty until it has started */
    NameWatch.Connection connection(Supplier<Optional<RedisSubscription>> subscription) {
        return new NameWatch.Connection(
                () -> subscription
                        .get()
                        .filter(RedisSubscription::isConfirmed)
                        .flatMap(open -> open.link().peer()),
                marker -> subscription
                        .get()
                        .orElseThrow()
                        .link()
                        .askWhileSubscribed(request(Command.PTTL, marker))
                        .map(remaining -> remaining >= 0),
                cause -> subscription.get().orElseThrow().link().followName(cause));
    }

    @Override
    public String host() {
        return ServerUri.parse(address.uri()).host();
    }

    @Override
    public <T> Future<T> withMarker(String marker, Supplier<Future<T>> read) {
        Request set = request(Command.SET, marker).arg("1").arg("PX").arg(MARKER_TTL.toMillis());
        return RedisSession.once(
                vertx,
                address,
                session -> session.requirePrimary()
                        .compose(primary -> session.send(set))
                        .compose(marked -> read.get())
                        .compose(result -> remove(session, marker).map(result)));
    }

    private Future<Void> remove(RedisSession session, String marker) {
        return session.send(request(Command.DEL, marker)).compose(deleted -> {
            if (deleted == null || deleted.toInteger() != 1) {
                return Future.failedFuture("the server has lost the marker");
            }
            return Future.succeededFuture();
        });
    }

    private Request request(Command command, String marker) {
        return Request.cmd(command).arg(keyPrefix + marker);
    }
}
