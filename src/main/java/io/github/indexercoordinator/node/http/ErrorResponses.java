package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.Precondition;
import io.github.indexercoordinator.monitor.history.HistoryUnavailable;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends errors as problem details (RFC 9457). A handler throws an {@link HttpException} whose payload describes the
 * error. An asynchronous handler passes the exception to {@code RoutingContext.fail} instead.
 */
final class ErrorResponses {
    private static final Logger LOG = LoggerFactory.getLogger(ErrorResponses.class);

    /** For the router's own errors, which have no payload. */
    private static final Map<Integer, String> DEFAULT_DETAILS = Map.of(
            400, "The request could not be read.",
            404, "No such route; see /api/openapi.json.",
            408, "The request did not arrive in time.",
            413, "The body is too large.",
            500, "Internal error; see the node's log.",
            503, "Too many concurrent requests; retry later.");

    /** The rest of the request body may still arrive after these errors, so the connection cannot be reused. */
    private static final Set<Integer> CLOSING_STATUSES = Set.of(408, 413);

    private ErrorResponses() {}

    static void mount(Router router) {
        router.route().failureHandler(request -> sendError(request, request.statusCode()));
        // Errors during route matching do not reach a failure handler.
        router.errorHandler(400, request -> sendError(request, 400));
        router.errorHandler(404, request -> sendError(request, 404));
    }

    private static void sendError(RoutingContext request, int status) {
        HttpServerResponse response = request.response();
        if (isOver(response)) {
            return; // A client that disconnects during a request is not a server error.
        }
        if (status == 500) {
            String path = PrintableText.excerpt(request.request().path());
            LOG.error("{} {} failed", request.request().method(), path, request.failure());
        }
        if (CLOSING_STATUSES.contains(status)) {
            response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        String detail = request.failure() instanceof HttpException error && error.getPayload() != null
                ? error.getPayload()
                : DEFAULT_DETAILS.getOrDefault(status, "");
        JsonObject fields = new JsonObject().put("detail", detail);
        if (request.failure() instanceof HttpException error && error.getCause() instanceof MissingOutput missing) {
            fields.mergeIn(missing.errorFields());
        }
        send(request, status, fields);
    }

    static void send(RoutingContext request, int status, JsonObject extraFields) {
        if (isOver(request.response())) {
            return;
        }
        request.response().setStatusCode(status).putHeader(HttpHeaders.CONTENT_TYPE, "application/problem+json");
        request.end(new JsonObject()
                .put("type", "about:blank")
                .put("title", HttpResponseStatus.valueOf(status).reasonPhrase())
                .put("status", status)
                .mergeIn(extraFields)
                .toBuffer());
    }

    private static boolean isOver(HttpServerResponse response) {
        return response.closed() || response.ended();
    }

    /** Fails a request whose history read failed. The status is 503 if the history is unavailable. */
    static void failHistoryRead(RoutingContext request, Throwable failure) {
        if (failure instanceof HistoryUnavailable) {
            request.fail(new HttpException(503, failure.getMessage()));
        } else {
            request.fail(failure);
        }
    }

    /** The error for a failed operation on the lock stores: 409 if its precondition has failed, otherwise 503. */
    static HttpException ofOperation(Throwable failure) {
        if (failure instanceof Precondition.FailedException) {
            return new HttpException(409, failure.getMessage());
        }
        return new HttpException(503, LockOperations.explain(failure));
    }
}
