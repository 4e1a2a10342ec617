package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.host.JarText;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /}: serves the dashboard, whose files are all in the jar. Its content security policy forbids loading
 * anything from other origins. It uses the same routes under {@code /api} as any other client.
 */
public final class DashboardRoutes implements HttpRoutes {
    // Allows only what the page needs: no inline script or style, and no strings parsed as markup (Trusted Types).
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; trusted-types 'none'";
    private static final String CHARTS = "/META-INF/resources/webjars/uplot/%s/dist/";

    private final Vertx vertx;
    private final String charts;
    /** The assets requested so far, by path. They never expire, because the jar does not change. */
    private final Map<String, Asset> assets = new HashMap<>();

    /** @param uplot the version of the chart library in the jar */
    public DashboardRoutes(Vertx vertx, String uplot) {
        this.vertx = vertx;
        charts = CHARTS.formatted(uplot);
    }

    @Override
    public void mount(Router router) {
        router.get("/").handler(request -> send(request, "/dashboard/index.html"));
        router.get("/dashboard/uplot.js").handler(request -> send(request, charts + "uPlot.esm.js"));
        router.get("/dashboard/uplot.css").handler(request -> send(request, charts + "uPlot.min.css"));
        router.getWithRegex("/dashboard/(?<file>[a-z][a-z-]*\\.(?:js|css|svg))")
                .handler(request -> send(request, "/dashboard/" + request.pathParam("file")));
    }

    private void send(RoutingContext request, String path) {
        @Nullable Asset known = assets.get(path);
        if (known == null) {
            vertx.executeBlocking(() -> Asset.read(path), false)
                    .onSuccess(found -> found.ifPresentOrElse(
                            asset -> {
                                assets.put(path, asset);
                                send(request, asset);
                            },
                            () -> request.fail(404)))
                    .onFailure(request::fail);
        } else {
            send(request, known);
        }
    }

    private static void send(RoutingContext request, Asset asset) {
        MultiMap headers = request.response().headers();
        headers.set("Content-Security-Policy", POLICY);
        // The browser revalidates each time, so that a new version's page never loads an old version's script.
        headers.set("Cache-Control", "no-cache");
        headers.set("ETag", asset.tag());
        if (asset.tag().equals(request.request().getHeader("If-None-Match"))) {
            request.response().setStatusCode(304);
            request.end();
        } else {
            headers.set("Content-Type", asset.type());
            request.end(asset.content());
        }
    }

    /**
     * A static file of the dashboard.
     *
     * @param type the media type
     * @param tag the quoted ETag, which is derived from the content
     */
    private record Asset(String type, String tag, Buffer content) {
        private static final Map<String, String> TYPES = Map.of(
                "html", "text/html; charset=utf-8",
                "css", "text/css; charset=utf-8",
                "js", "text/javascript; charset=utf-8",
                "svg", "image/svg+xml");

        /** Reads an asset; empty if there is none at this path. Blocks on the file system. */
        static Optional<Asset> read(String path) throws IOException {
            try (@Nullable InputStream in = open(path)) {
                return in == null ? Optional.empty() : Optional.of(of(path, in.readAllBytes()));
            }
        }

        /** The chart library is in a jar of its own when the node is embedded. */
        private static @Nullable InputStream open(String path) throws IOException {
            try {
                return path.startsWith("/dashboard/") ? JarText.open(path) : Asset.class.getResourceAsStream(path);
            } catch (FileNotFoundException missing) {
                return null;
            }
        }

        private static Asset of(String path, byte[] content) {
            String type = TYPES.getOrDefault(path.substring(path.lastIndexOf('.') + 1), "application/octet-stream");
            String tag = '"' + UUID.nameUUIDFromBytes(content).toString() + '"';
            return new Asset(type, tag, Buffer.buffer(content));
        }
    }
}
