package io.github.indexercoordinator.node.http;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** Probes: live says that the process needs no restart, ready that the node can do its work. */
public record HealthRoutes(Readiness readiness) implements HttpRoutes {
    @Override
    public void mount(Router router) {
        // A store that is down is no reason to restart the process, so it affects only readiness.
        router.get("/health/live").handler(request -> respond(request, "live", readiness.whyNotLive()));
        router.get("/health/ready").handler(request -> respond(request, "ready", readiness.whyNotReady()));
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
