package io.github.indexercoordinator.node.http;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** Probes: live says that the process answers, ready that the node can do its work. */
public record HealthRoutes(Readiness readiness) implements HttpRoutes {
    @Override
    public void mount(Router router) {
        // A store that is down is no reason to restart the process, so this asks nothing.
        router.get("/health/live").handler(request -> request.json(new JsonObject().put("status", "live")));
        router.get("/health/ready").handler(this::ready);
    }

    private void ready(RoutingContext request) {
        List<String> reasons = readiness.whyNotReady();
        if (reasons.isEmpty()) {
            request.json(new JsonObject().put("status", "ready"));
        } else {
            String detail = String.join("; ", reasons);
            ErrorResponses.send(request, 503, JsonObject.of("detail", detail, "reasons", new JsonArray(reasons)));
        }
    }
}
