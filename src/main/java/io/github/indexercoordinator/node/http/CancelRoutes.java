package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.indexer.Canceller;
import io.github.indexercoordinator.indexer.Revoker;
import io.github.indexercoordinator.lock.LockOperations.Revocation;
import io.github.indexercoordinator.monitor.status.ActionText;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;

/** {@code POST /api/cancellations/{indexer}}: stops the job's current run, and drops its queued trigger and retry. */
public record CancelRoutes(KnownJobs jobs, Canceller canceller, EventPublisher events) implements HttpRoutes {
    static final String PATH = "/api/cancellations/";

    @Override
    public void mount(Router router) {
        router.post(PATH + ":indexer").handler(this::post);
    }

    private void post(RoutingContext request) {
        Parameters.stoppable(request.pathParam("indexer"), jobs, canceller.locks())
                .onSuccess(job -> cancel(request, job))
                .onFailure(request::fail);
    }

    private void cancel(RoutingContext request, String job) {
        canceller
                .cancel(job, ProxyLogin.declaredOperator(request, "http@"), Parameters.seenRun(request))
                .onSuccess(result -> {
                    result.stopped().ifPresent(this::publish);
                    request.json(toJson(job, result));
                })
                .onFailure(failure -> request.fail(ErrorResponses.ofOperation(failure)));
    }

    private void publish(Revoker.Answer stopped) {
        events.publish(stopped.event(), stopped.revocation() instanceof Revocation.Revoked done && done.published());
    }

    private static JsonObject toJson(String job, Canceller.Result result) {
        return new JsonObject()
                .put("indexer", job)
                .put(
                        "stoppedOn",
                        result.stopped().flatMap(run -> run.event().holder()).orElse(null))
                .put("droppedTrigger", result.droppedTrigger())
                .put("droppedRetry", result.droppedRetry())
                .put("stillHeld", result.otherHolder().isPresent())
                .put("message", ActionText.cancelled(job, result));
    }
}
