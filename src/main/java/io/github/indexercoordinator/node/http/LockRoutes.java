package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.indexer.Revoker;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockOperations.Revocation;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * {@code DELETE /api/locks/{indexer}}: revokes a job's lock from its current holder. With {@code ?now=true}, the lock
 * is freed at once. The request is safe to repeat: it does not change a free lock, nor an already revoked one unless
 * {@code now} is set.
 */
public record LockRoutes(KnownJobs indexers, LockOperations locks, Revoker revoker, EventPublisher events)
        implements HttpRoutes {
    @Override
    public void mount(Router router) {
        router.delete("/api/locks/:indexer").handler(this::delete);
    }

    private void delete(RoutingContext request) {
        Parameters.stoppable(request.pathParam("indexer"), indexers, locks)
                .onSuccess(job -> delete(request, job))
                .onFailure(request::fail);
    }

    private void delete(RoutingContext request, String indexer) {
        boolean now = Parameters.flag(request, "now");
        String by = ProxyLogin.operator(request, "http@");
        locks.status(indexer)
                .map(status -> {
                    Parameters.seenRun(request).check(status);
                    return status;
                })
                .compose(status -> status.holder()
                        .filter(held -> now || !held.revoked())
                        .map(held -> revoker.revoke(held, now, by).compose(answer -> response(indexer, answer)))
                        .orElseGet(() -> Future.succeededFuture(unchanged(status))))
                .onSuccess(request::json)
                .onFailure(failure -> request.fail(httpError(failure)));
    }

    private static HttpException httpError(Throwable failure) {
        if (failure instanceof HttpException error) {
            return error;
        }
        return ErrorResponses.ofOperation(failure);
    }

    private static JsonObject unchanged(LockStatus status) {
        return new JsonObject()
                .put("indexer", status.name())
                .put("revoked", false)
                .put("by", status.revokedBy().orElse(null))
                .put("holder", null)
                .put("remainingMs", millis(status.holder().flatMap(Holder::expiresIn)))
                .put("free", status.holder().isEmpty());
    }

    /** Publishes the event of a confirmed revocation. Fails with an {@link HttpException} for any other result. */
    private Future<JsonObject> response(String indexer, Revoker.Answer answer) {
        if (answer.revocation() instanceof Revocation.Revoked revoked) {
            events.publish(answer.event(), revoked.published());
            return Future.succeededFuture(done(answer.event()));
        }
        if (answer.revocation() instanceof Revocation.Unconfirmed unconfirmed) {
            return Future.failedFuture(new HttpException(503, unconfirmed.explanation()));
        }
        return Future.failedFuture(changed(indexer));
    }

    private static JsonObject done(LockRevoked event) {
        return new JsonObject()
                .put("indexer", event.indexerId())
                .put("revoked", true)
                .put("by", event.by())
                .put("holder", event.holder().orElse(null))
                .put("remainingMs", millis(event.remaining()))
                .put("free", event.free());
    }

    private static @Nullable Long millis(Optional<Duration> time) {
        return time.map(Duration::toMillis).orElse(null);
    }

    private static HttpException changed(String indexer) {
        return new HttpException(
                409, "The lock of " + indexer + " has a new holder and was not revoked. Check its state and retry.");
    }
}
