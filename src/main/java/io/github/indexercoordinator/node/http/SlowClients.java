package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Limits;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents slow or idle clients from blocking other clients. A request's headers and then its body must each arrive
 * within a time limit, because an idle timeout alone never expires while bytes trickle in.
 *
 * <p>The number of connections is limited, but a new connection is always accepted. It replaces the connection that has
 * been idle, or sending its request, for the longest time. If all connections await a response, it replaces the one
 * that has waited longest. Used on the HTTP verticle's context only.
 */
final class SlowClients implements HttpRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(SlowClients.class);

    private final Vertx vertx;
    private final Duration requestTimeout;
    private final Function<HttpServerRequest, Future<Void>> preparation;
    /** Ordered by last activity, oldest first. */
    private final Map<HttpConnection, Client> clients = new LinkedHashMap<>();

    private long unread;

    /**
     * The state of a connection.
     *
     * @param finished whether its last request has fully arrived and still awaits a response
     * @param timer the id of the timer that fires when the request is overdue
     * @param responseBytes the size of the last response in bytes, which counts as unread until the next request
     *     arrives
     */
    private record Client(BooleanSupplier finished, long timer, long responseBytes) {}

    /** @param preparation completes when a request may be routed; its body is held back until then */
    SlowClients(Vertx vertx, Duration requestTimeout, Function<HttpServerRequest, Future<Void>> preparation) {
        this.vertx = vertx;
        this.requestTimeout = requestTimeout;
        this.preparation = preparation;
    }

    /** Registers a connection. Call it for each new connection. */
    void connected(HttpConnection connection) {
        if (clients.size() >= Limits.CONNECTIONS) {
            close(slowest());
        }
        awaitRequest(connection, 0);
        connection.closeHandler(closed -> forget(connection));
    }

    private HttpConnection slowest() {
        return clients.entrySet().stream()
                .filter(client -> !client.getValue().finished().getAsBoolean())
                .findFirst()
                .orElseGet(() -> clients.entrySet().iterator().next())
                .getKey();
    }

    private void close(HttpConnection connection) {
        forget(connection); // Do this now, because another client may connect before the close completes.
        connection.close().onFailure(failure -> LOG.debug("A slow client's connection did not close", failure));
    }

    @Override
    public void mount(Router router) {
        router.route().handler(this::arrived);
    }

    private void arrived(RoutingContext request) {
        HttpConnection connection = request.request().connection();
        track(connection, request.request()::isEnded, () -> failIfIncomplete(request), 0);
        request.addEndHandler(ended -> {
            if (ended.succeeded() && clients.containsKey(connection)) {
                awaitRequest(connection, request.response().bytesWritten());
                closeUnread(connection);
            }
        });
        request.request().pause();
        preparation.apply(request.request()).onComplete(prepared -> {
            // Skip a client that has already disconnected, because an event stream would never detect that.
            if (!request.response().closed()) {
                routeAfterYield(request);
            }
        });
    }

    /**
     * Yields the event loop before routing a request. Otherwise a client that pipelines a hundred requests would have
     * all of them handled before any other client's.
     */
    private void routeAfterYield(RoutingContext request) {
        vertx.runOnContext(turn -> {
            request.next();
            request.request().resume();
        });
    }

    /**
     * Closes the oldest connections while unread responses take too much memory. The connection with the latest
     * response is kept, because its client may still be reading.
     */
    private void closeUnread(HttpConnection last) {
        while (unread > Limits.UNREAD_BYTES) {
            Optional<HttpConnection> oldest = clients.entrySet().stream()
                    .filter(client -> client.getValue().responseBytes() > 0)
                    .map(Map.Entry::getKey)
                    .filter(connection -> !connection.equals(last))
                    .findFirst();
            if (oldest.isEmpty()) {
                return;
            }
            close(oldest.get());
        }
    }

    private static void failIfIncomplete(RoutingContext request) {
        if (!request.request().isEnded()) {
            request.fail(408);
        }
    }

    private void awaitRequest(HttpConnection connection, long responseBytes) {
        track(connection, () -> false, () -> close(connection), responseBytes);
    }

    private void track(HttpConnection connection, BooleanSupplier finished, Runnable whenLate, long responseBytes) {
        forget(connection);
        long timer = vertx.setTimer(requestTimeout.toMillis(), late -> whenLate.run());
        clients.put(connection, new Client(finished, timer, responseBytes));
        unread += responseBytes;
    }

    private void forget(HttpConnection connection) {
        @Nullable Client known = clients.remove(connection);
        if (known != null) {
            vertx.cancelTimer(known.timer());
            unread -= known.responseBytes();
        }
    }
}
