package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.indexer.NodePhase;
import io.github.indexercoordinator.trigger.ParsedTriggers;
import io.github.indexercoordinator.trigger.RejectionPublisher;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerDecisions;
import io.github.indexercoordinator.trigger.TriggerParser;
import io.github.indexercoordinator.trigger.TriggerRejection;
import io.github.indexercoordinator.trigger.TriggerRejection.Cause;
import io.github.indexercoordinator.trigger.TriggerRouter;
import io.github.indexercoordinator.trigger.UndecidedTriggerException;
import io.github.indexercoordinator.trigger.UndecidedTriggerException.Reason;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.handler.HttpException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /api/triggers/{indexer}}: requests a run, and responds without waiting for the run to finish. With
 * {@code ?decision=true}, the response includes the job's decision.
 *
 * @param triggers a router whose decision timeout is short enough for an HTTP client
 * @param newId generates the id of a trigger that has none
 */
public record TriggerRoutes(
        TriggerParser parser,
        TriggerRouter triggers,
        RejectionPublisher rejections,
        Readiness readiness,
        Supplier<String> newId)
        implements HttpRoutes {
    private static final String SOURCE = "http";

    @Override
    public void mount(Router router) {
        router.post("/api/triggers/:indexer")
                .handler(BodyHandler.create(false).setBodyLimit(Limits.BODY_BYTES))
                .handler(this::post);
    }

    private void post(RoutingContext request) {
        if (readiness.phase() == NodePhase.STOPPING) {
            ErrorResponses.send(request, 503, stopping());
            return;
        }
        try {
            dispatch(request, parser.parse(message(request), SOURCE));
        } catch (DecodeException e) {
            throw new HttpException(
                    400,
                    "The body must be empty or a JSON object, not "
                            + PrintableText.excerpt(request.body().asString()));
        }
    }

    private static JsonObject stopping() {
        return error(SkipReason.DRAINING, "The node is stopping and does not accept triggers; use another node.");
    }

    /** Merges the URL's parameters into the request body. */
    private JsonObject message(RoutingContext request) {
        @Nullable Buffer body = request.body().buffer();
        JsonObject message = body == null || body.length() == 0 ? new JsonObject() : new JsonObject(body);
        List<String> ids = request.queryParam("id");
        if (message.getValue("id") == null) {
            message.put("id", ids.isEmpty() ? newId.get() : ids.get(0));
        }
        ProxyLogin.user(request).ifPresent(user -> message.put("source", SOURCE + ":" + user));
        if (ProxyLogin.user(request).isPresent() || request.queryParams().contains(TriggerParser.BY)) {
            message.put(TriggerParser.BY, ProxyLogin.declaredOperator(request, SOURCE + ":"));
        }
        return message.put("indexer", request.pathParam("indexer"));
    }

    private void dispatch(RoutingContext request, ParsedTriggers parsed) {
        parsed.rejections().forEach(this::reject);
        parsed.triggers().forEach(trigger -> route(request, trigger));
    }

    private void reject(TriggerRejection rejection) {
        String error = rejections.reject(rejection, SOURCE).error();
        throw new HttpException(rejection.cause() == Cause.UNKNOWN_INDEXER ? 404 : 400, error);
    }

    private void route(RoutingContext request, Trigger trigger) {
        triggers.route(trigger)
                .onSuccess(decision -> decided(request, trigger, decision))
                .onFailure(failure -> undecided(request, trigger, failure));
    }

    private static void decided(RoutingContext request, Trigger trigger, JsonObject decision) {
        Optional<Duration> remainingWait = TriggerDecisions.remainingWait(decision);
        if (remainingWait.isPresent()) {
            ErrorResponses.send(
                    request,
                    503,
                    unavailable(trigger)
                            .put(
                                    TriggerDecisions.REMAINING_WAIT_MS,
                                    remainingWait.get().toMillis()));
            return;
        }
        Optional<JsonObject> refusal =
                TriggerDecisions.skipReason(decision).flatMap(reason -> refusal(reason, trigger));
        if (refusal.isPresent()) {
            ErrorResponses.send(request, 503, refusal.get());
        } else if (request.queryParam("decision").isEmpty()) {
            accepted(request, responseBody(trigger));
        } else {
            accepted(request, responseBody(trigger).put("decision", decision));
        }
    }

    private static Optional<JsonObject> refusal(SkipReason reason, Trigger trigger) {
        return switch (reason) {
            case UNAVAILABLE -> Optional.of(unavailable(trigger));
            case NOT_ELIGIBLE ->
                Optional.of(error(reason, "The job was not started: " + NodeProfile.NO_ELIGIBLE_NODE + "."));
            case DRAINING -> Optional.of(stopping());
            case HELD, DUPLICATE, PAUSED, DISABLED, GIVEN_UP -> Optional.empty();
        };
    }

    /**
     * The job may still run, because a store may have granted the lock although its reply was lost. The message
     * includes the trigger id, which the node may have generated.
     */
    private static JsonObject unavailable(Trigger trigger) {
        return error(
                SkipReason.UNAVAILABLE,
                "The job has not started yet: its lock stores are unavailable. See /api/status. "
                        + retryAdvice(trigger));
    }

    private static String retryAdvice(Trigger trigger) {
        return "The job may still run, so retry with the same id ("
                + trigger.id().orElseThrow() + ").";
    }

    private static JsonObject error(SkipReason reason, String detail) {
        return JsonObject.of("detail", detail, "reason", reason.label());
    }

    private static JsonObject responseBody(Trigger trigger) {
        return new JsonObject().put("triggerId", trigger.id().orElseThrow());
    }

    private static void accepted(RoutingContext request, JsonObject responseBody) {
        request.response().setStatusCode(202);
        request.json(responseBody);
    }

    private static void undecided(RoutingContext request, Trigger trigger, Throwable failure) {
        if (failure instanceof UndecidedTriggerException undecided && undecided.reason() == Reason.TIMED_OUT) {
            String detail = "The node has received the trigger, but has not decided yet. " + retryAdvice(trigger);
            ErrorResponses.send(
                    request, 503, JsonObject.of("detail", detail, "reason", UndecidedTriggerException.HTTP_REASON));
        } else {
            request.fail(new HttpException(503, failure.getMessage()));
        }
    }
}
