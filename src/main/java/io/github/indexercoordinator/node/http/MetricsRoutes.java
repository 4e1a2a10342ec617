package io.github.indexercoordinator.node.http;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code GET /metrics}: returns the metrics in the Prometheus text format. No token is required. */
public final class MetricsRoutes implements HttpRoutes {
    private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";

    private static final Logger LOG = LoggerFactory.getLogger(MetricsRoutes.class);

    private final Vertx vertx;
    private final Supplier<Buffer> scrape;
    private final ResponseCache<Buffer> cache;

    /** @param scrape renders the metrics; called on a worker thread, because it is slow with a thousand jobs */
    public MetricsRoutes(Vertx vertx, Supplier<Buffer> scrape) {
        this.vertx = vertx;
        this.scrape = scrape;
        cache = new ResponseCache<>(vertx);
    }

    @Override
    public void mount(Router router) {
        router.get("/metrics").handler(this::get);
    }

    private void get(RoutingContext request) {
        cache.get("", () -> vertx.executeBlocking(scrape::get))
                .onSuccess(text -> request.response()
                        .putHeader(HttpHeaders.CONTENT_TYPE, TEXT)
                        .end(text)
                        .onFailure(gone -> LOG.debug("a metrics client disconnected", gone)))
                .onFailure(request::fail);
    }
}
