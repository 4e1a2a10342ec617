package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.indexer.IndexerVerticle;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.monitor.fleet.LockJson;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.vertx.core.Future;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reports the state of jobs.
 * <ul>
 *   <li>{@code GET /api/indexers}: each job's state on this node, what it reindexes and when it is scheduled. No store
 *       is queried.
 *   <li>{@code GET /api/indexers/{indexer}}: the same for one job, plus its lock holder in the fleet, its last run and
 *       whether it is paused. With {@code ?triggerId=}, the field {@code done} reports whether that trigger's run has
 *       completed.
 * </ul>
 */
public final class IndexerRoutes implements HttpRoutes {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    private final String node;
    private final KnownJobs indexers;
    private final LockOperations locks;
    private final EventBus eventBus;
    private final Function<String, JsonObject> settings;
    private final HistoryReadLimiter limiter = new HistoryReadLimiter();

    /** @param settings returns the settings to show for a job */
    public IndexerRoutes(
            String node,
            KnownJobs indexers,
            LockOperations locks,
            EventBus eventBus,
            Function<String, JsonObject> settings) {
        this.node = node;
        this.indexers = indexers;
        this.locks = locks;
        this.eventBus = eventBus;
        this.settings = settings;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/indexers").handler(this::list);
        router.get("/api/indexers/:indexer").handler(this::one);
    }

    private void list(RoutingContext request) {
        limiter.submit(() ->
                        Future.all(indexers.ids().stream().map(this::onThisNode).toList()))
                .onSuccess(known -> request.json(
                        new JsonObject().put("node", node).put("indexers", new JsonArray(known.<JsonObject>list()))))
                .onFailure(request::fail);
    }

    private void one(RoutingContext request) {
        String indexer = Parameters.known(request.pathParam("indexer"), indexers);
        Future<JsonObject> here = onThisNode(indexer);
        Future<JsonObject> anywhere = lockState(indexer, Parameters.text(request, "triggerId"));
        Future.all(here, anywhere)
                .map(known -> {
                    TokenRule.hideOutput(request, anywhere.result());
                    return here.result().put("node", node).mergeIn(anywhere.result());
                })
                .onSuccess(request::json)
                .onFailure(request::fail);
    }

    private Future<JsonObject> lockState(String indexer, Optional<String> triggerId) {
        return locks.status(indexer)
                .map(status -> {
                    JsonObject json = LockJson.write(status);
                    triggerId.ifPresent(id -> json.put("done", status.isSettled(id))
                            .put("skipped", status.wasSkipped(id))
                            .put("waitedForLastRun", status.waitedForLastRun(id))
                            .put("cancelledBy", status.cancelledBy(id).orElse(null)));
                    return json;
                })
                .otherwise(LockJson::unreachable);
    }

    private Future<JsonObject> onThisNode(String indexer) {
        DeliveryOptions options =
                new DeliveryOptions().setSendTimeout(STATUS_TIMEOUT.toMillis()).setLocalOnly(true);
        JsonObject identity = new JsonObject().put("indexer", indexer);
        return eventBus.<JsonObject>request(IndexerVerticle.statusAddress(indexer), new JsonObject(), options)
                .map(Message::body)
                .otherwise(new JsonObject().put("state", "unknown"))
                .map(identity::mergeIn)
                .map(known -> known.mergeIn(settings.apply(indexer)));
    }
}
