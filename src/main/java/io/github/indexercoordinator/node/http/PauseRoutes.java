package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.monitor.fleet.LockJson;
import io.github.indexercoordinator.monitor.status.ActionText;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * {@code PUT /api/pauses/{indexer}} pauses a job on all nodes for a limited time, and {@code DELETE} resumes it. Both
 * are safe to repeat.
 */
public record PauseRoutes(
        KnownJobs indexers,
        Supplier<Map<String, IndexerSettings>> settings,
        LockOperations locks,
        Supplier<Future<Void>> wakeNodes)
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
        String by = ProxyLogin.declaredOperator(request, "http:");
        PauseRequest pause = read(request, by);
        Pause.Order order = pause.order();
        LockOperations checked = locks.onlyIf(Parameters.seenPause(request));
        answer(
                request,
                pause.keepLonger() ? checked.pauseAtLeast(indexer, order) : checked.pause(indexer, order),
                changed -> ActionText.paused(changed, order.length()));
    }

    private void delete(RoutingContext request) {
        String indexer = Parameters.known(request.pathParam("indexer"), indexers);
        // An empty reason selects the pauses that have none.
        List<String> reason = request.queryParam("reason");
        LockOperations checked = locks.onlyIf(Parameters.seenPause(request));
        answer(
                request,
                reason.isEmpty() ? checked.resume(indexer) : checked.resume(indexer, reason.get(0)),
                changed -> ActionText.resumed(changed, settings.get()));
    }

    private record PauseRequest(Pause.Order order, boolean keepLonger) {}

    /** The body and each of its fields are optional. The body takes precedence over the query. */
    private static PauseRequest read(RoutingContext request, String by) {
        String reason = Parameters.text(request, "reason").orElse("");
        boolean keepLonger = Parameters.flag(request, "keepLonger");
        return JsonBody.read(
                request,
                "The body must be empty or a JSON object such as {\"for\": \"1h\", \"reason\": \"deploy\"}.",
                body -> new PauseRequest(
                        new Pause.Order(
                                PauseLength.of(request, body),
                                by,
                                Objects.requireNonNullElse(body.getString("reason"), reason)),
                        Objects.requireNonNullElse(body.getBoolean("keepLonger"), keepLonger)));
    }

    private void answer(
            RoutingContext request,
            Future<LockOperations.Changed> change,
            Function<LockOperations.Changed, String> message) {
        change.compose(changed -> wakeNodes.get().map(changed))
                .onSuccess(changed -> request.json(new JsonObject()
                        .put("indexer", changed.before().name())
                        .put("message", message.apply(changed))
                        .put("wasPaused", changed.before().remainingPause().isPresent())
                        .put("paused", LockJson.pause(changed.after()))
                        .put(
                                "missedAt",
                                DroppedTrigger.outstanding(changed.ledger())
                                        .map(Instant::toString)
                                        .orElse(null))))
                .onFailure(failure -> request.fail(ErrorResponses.ofOperation(failure)));
    }
}
