package io.github.indexercoordinator.node.http;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The health probes. {@code /health/live} reports that the process needs no restart, and {@code /health/ready} that the
 * node can do its work.
 */
public record HealthRoutes(Readiness readiness) implements HttpRoutes {
    private static final Pattern PATHS = Pattern.compile("/health/(live|ready)/?");

    /**
     * Adds a {@code Host} header to a probe that has none, because load balancers such as HAProxy omit it. Browsers
     * always send the header, so this does not enable DNS rebinding. Call it before the router, which rejects HTTP/1.1
     * requests without that header.
     */
    static void supplyMissingHost(HttpServerRequest request) {
        String host = Objects.requireNonNullElse(request.getHeader(HttpHeaders.HOST), "");
        if (host.isEmpty() && PATHS.matcher(String.valueOf(request.path())).matches()) {
            request.headers().set(HttpHeaders.HOST, "localhost");
        }
    }

    @Override
    public void mount(Router router) {
        // OPTIONS is the default method of HAProxy's checks.
        // A store that is down is no reason to restart the process, so it affects only readiness.
        router.get("/health/live")
                .method(HttpMethod.HEAD)
                .method(HttpMethod.OPTIONS)
                .handler(request -> respond(request, "live", readiness.whyNotLive()));
        router.get("/health/ready")
                .method(HttpMethod.HEAD)
                .method(HttpMethod.OPTIONS)
                .handler(request -> respond(request, "ready", readiness.whyNotReady()));
    }

    private static void respond(RoutingContext request, String status, List<String> reasons) {
        if (reasons.isEmpty()) {
            request.json(new JsonObject().put("status", status));
        } else {
            String detail = String.join("; ", reasons);
            ErrorResponses.send(request, 503, JsonObject.of("detail", detail, "reasons", new JsonArray(reasons)));
        }
    }
}
