package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Durations;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.UnfitException;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.monitor.fleet.LockJson;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * {@code PUT /api/pauses/{indexer}}: has an indexer start nothing on any node for a while; {@code DELETE}: ends that. Both may be
 * repeated.
 */
public record PauseRoutes(KnownJobs indexers, LockOperations locks, Supplier<Future<Void>> wakeNodes)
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
        String by = ProxyLogin.operator(request, "http:");
        answer(request, locks.pause(indexer, order(request, by)), indexer);
    }

    private void delete(RoutingContext request) {
        String indexer = Parameters.known(request.pathParam("indexer"), indexers);
        answer(request, locks.resume(indexer), indexer);
    }

    /** Reads nothing, or {@code {"for": "1h", "forMs": 3600000, "reason": "…"}}, of which each may be missing. */
    private static Pause.Order order(RoutingContext request, String by) {
        return JsonBody.read(
                request,
                "The body must be empty or a JSON object such as {\"for\": \"1h\", \"reason\": \"deploy\"}.",
                body -> new Pause.Order(length(body), by, body.getString("reason", "")));
    }

    private static Duration length(JsonObject order) throws UnfitException {
        if (order.getValue("forMs") != null) {
            return Duration.ofMillis(order.getLong("forMs"));
        }
        return order.getValue("for") == null ? Pause.DEFAULT_LENGTH : Durations.read(order.getString("for"));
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
