package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.host.JarText;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;

/** {@code GET /api/openapi.json}: the API's description, assembled from the YAML files in {@code openapi/}. */
public final class OpenApiRoutes implements HttpRoutes {
    private final String version;
    private @Nullable Future<JsonObject> document;

    public OpenApiRoutes(String version) {
        this.version = version;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/openapi.json").handler(this::get);
    }

    private void get(RoutingContext request) {
        if (document == null) {
            document = request.vertx().executeBlocking(this::assemble);
        }
        document.onSuccess(request::json).onFailure(request::fail);
    }

    private JsonObject assemble() {
        JsonObject api = load("routes.yaml");
        api.getJsonObject("info").put("version", version);
        api.getJsonObject("components")
                .put(
                        "schemas",
                        load("responses.yaml").mergeIn(load("contention.yaml")).mergeIn(load("events.yaml")));
        return api;
    }

    private static JsonObject load(String file) {
        return new JsonObject(new Yaml().<Map<String, Object>>load(JarText.read("/openapi/" + file)));
    }
}
