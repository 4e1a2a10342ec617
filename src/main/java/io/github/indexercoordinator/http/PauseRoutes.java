package io.github.indexercoordinator.http;

import io.github.indexercoordinator.config.Durations;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.UnfitException;
import io.github.indexercoordinator.fleet.LockJson;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.trigger.KnownIndexers;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.handler.HttpException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code PUT /api/pauses/{indexer}}: has an indexer start nothing on any node for a while; {@code DELETE}: ends that. Both may be
 * repeated.
 */
public record PauseRoutes(KnownIndexers indexers, LockOperations locks, Supplier<Future<Void>> wakeNodes)
        implements HttpRoutes {
    @Override
    public void mount(Router router) {
        router.put("/api/pauses/:indexer")
                .handler(BodyHandler.create(false).setBodyLimit(Limits.BODY_BYTES))
                .handler(this::put);
        router.delete("/api/pauses/:indexer").handler(this::delete);
    }

    private void put(RoutingContext request) {
        String indexer = Parameters.known(request.pathParam("indexer"), indexers);
        String by = "http:" + request.request().remoteAddress().hostAddress();
        answer(request, locks.pause(indexer, order(request.body().buffer(), by)), indexer);
    }

    private void delete(RoutingContext request) {
        String indexer = Parameters.known(request.pathParam("indexer"), indexers);
        answer(request, locks.resume(indexer), indexer);
    }

    /** Reads nothing, or {@code {"for": "1h", "forMs": 3600000, "reason": "…"}}, of which each may be missing. */
    private static Pause.Order order(@Nullable Buffer body, String by) {
        try {
            JsonObject order = body == null || body.length() == 0 ? new JsonObject() : new JsonObject(body);
            return new Pause.Order(length(order), by, order.getString("reason", ""));
        } catch (UnfitException e) {
            throw new HttpException(400, "\"for\" " + e.getMessage());
        } catch (DecodeException | ClassCastException e) {
            throw new HttpException(
                    400, "The body must be empty or a JSON object such as {\"for\": \"1h\", \"reason\": \"deploy\"}.");
        } catch (IllegalArgumentException e) {
            throw new HttpException(400, e.getMessage());
        }
    }

    private static Duration length(JsonObject order) throws UnfitException {
        if (order.getValue("forMs") != null) {
            return Duration.ofMillis(order.getLong("forMs"));
        }
        return order.getValue("for") == null ? Pause.USUAL : Durations.read(order.getString("for"));
    }

    private void answer(RoutingContext request, Future<LockOperations.Changed> change, String indexer) {
        change.compose(changed -> wakeNodes.get().map(changed))
                .onSuccess(changed -> request.json(new JsonObject()
                        .put("indexer", indexer)
                        .put("paused", LockJson.pause(changed.after()))
                        .put(
                                "missedAt",
                                DroppedTrigger.outstanding(changed.ledger())
                                        .map(Instant::toString)
                                        .orElse(null))))
                .onFailure(failure -> request.fail(Problems.silent(failure)));
    }
}
