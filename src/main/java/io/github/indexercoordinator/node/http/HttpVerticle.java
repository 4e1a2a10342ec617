package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Configuration.HttpSettings;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.store.link.FailureText;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.HostAndPort;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's HTTP server. It applies the checks that are common to all requests, and then the given routes. */
public final class HttpVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(HttpVerticle.class);

    private final HttpSettings settings;
    private final Optional<URI> publicUrl;
    private final Secret token;
    private final ChallengeKeys keys;
    private final Duration requestTimeout;
    private final List<HttpRoutes> routes;
    private @Nullable HttpServer server;
    private volatile int port;

    /**
     * Creates a server that starts to listen when it is deployed.
     *
     * @param token the configured token, or the one from the {@link TokenFile}
     * @param requestTimeout how long a request may take to arrive
     */
    public HttpVerticle(
            HttpSettings settings, Secret token, ChallengeKeys keys, Duration requestTimeout, List<HttpRoutes> routes) {
        this.settings = settings;
        this.publicUrl =
                Optional.of(settings.publicUrl()).filter(url -> !url.isEmpty()).map(URI::create);
        this.token = token;
        this.keys = keys;
        this.requestTimeout = requestTimeout;
        this.routes = List.copyOf(routes);
    }

    /** Starts to listen. If that is not possible, fails with a message that names the address. */
    @Override
    public Future<?> start() {
        keys.poll();
        TokenRule tokenRule = new TokenRule(settings, token, keys);
        SlowClients slowClients = new SlowClients(vertx, requestTimeout, tokenRule::loadKeys);
        Router router = router(slowClients, tokenRule);
        return vertx.createHttpServer(options())
                .connectionHandler(slowClients::connected)
                .requestHandler(request -> {
                    HealthRoutes.supplyMissingHost(request);
                    router.handle(request);
                })
                .listen(settings.port(), settings.host())
                .onSuccess(this::listening)
                .recover(failure -> Future.failedFuture(cannotListen(failure)));
    }

    /** Stops accepting connections, and gives responses in progress two seconds to complete. */
    @Override
    public Future<?> stop() {
        routes.forEach(HttpRoutes::end);
        return server == null ? Future.succeededFuture() : server.shutdown(2, TimeUnit.SECONDS);
    }

    /**
     * The port on which the started server listens. It differs from the configured port if that is 0. May be called
     * from any thread.
     */
    public int port() {
        return port;
    }

    private HttpServerOptions options() {
        return new HttpServerOptions()
                .setHttp2ClearTextEnabled(false)
                .setIdleTimeout((int) requestTimeout.multipliedBy(2).toMillis())
                .setIdleTimeoutUnit(TimeUnit.MILLISECONDS);
    }

    private Router router(SlowClients slowClients, TokenRule tokenRule) {
        Router router = Router.router(vertx);
        slowClients.mount(router);
        router.route().handler(HttpVerticle::addSecurityHeaders);
        router.route().handler(HttpVerticle::ignoreFormType);
        router.route().handler(this::checkOrigin);
        new ProxyLogin(publicUrl, tokenRule).mount(router);
        // The token rule precedes the host check, so that a command that uses a different host name for this node still
        // receives a challenge.
        tokenRule.mount(router);
        router.route().handler(request -> checkHost(request, tokenRule));
        ErrorResponses.mount(router);
        routes.forEach(part -> part.mount(router));
        refuseOtherMethods(router);
        return router;
    }

    private void listening(HttpServer started) {
        server = started;
        port = started.actualPort();
        String host = settings.host();
        if (host.contains(":") && !host.startsWith("[")) {
            host = "[" + host + "]";
        }
        LOG.info("dashboard at http://{}:{}/", host, port);
    }

    private IOException cannotListen(Throwable failure) {
        return new IOException(
                "cannot listen on %s:%d (http.host, http.port): %s"
                        .formatted(settings.host(), settings.port(), FailureText.describe(failure)),
                failure);
    }

    /** Adds headers that keep browsers from sniffing, caching, framing or embedding the responses. */
    private static void addSecurityHeaders(RoutingContext request) {
        MultiMap headers = request.response().headers();
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Cache-Control", "no-store");
        headers.set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'");
        headers.set("Cross-Origin-Resource-Policy", "same-origin");
        headers.set("Referrer-Policy", "no-referrer");
        request.next();
    }

    /**
     * Drops the form content type. {@code curl -d} labels JSON as a form, and form decoding fails on a {@code %}. No
     * route takes a form.
     */
    private static void ignoreFormType(RoutingContext request) {
        MultiMap headers = request.request().headers();
        @Nullable String type = headers.get(HttpHeaders.CONTENT_TYPE);
        if (type != null && type.toLowerCase(Locale.ROOT).startsWith("application/x-www-form-urlencoded")) {
            headers.remove(HttpHeaders.CONTENT_TYPE);
        }
        request.next();
    }

    /**
     * Refuses requests from a browser page whose host name an attacker points at this node (DNS rebinding). Such a page
     * does not have the token, so a request with the token may use any host name. {@link ProxyLogin} checks the host of
     * requests to which a proxy has added the token.
     */
    private void checkHost(RoutingContext request, TokenRule tokenRule) {
        @Nullable HostAndPort authority = request.request().authority();
        if (authority == null) {
            throw new HttpException(400, "The Host header is missing or invalid.");
        }
        if (!isOwnHost(authority.host()) && !tokenRule.knows(request.request())) {
            throw new HttpException(
                    421,
                    "Host \"%s\" is not this node: send the token, or use an IP address, localhost, or the name set as http.host or in http.publicUrl."
                            .formatted(PrintableText.excerpt(authority.host())));
        }
        request.next();
    }

    private boolean isOwnHost(String host) {
        return host.equalsIgnoreCase("localhost")
                || host.equalsIgnoreCase(settings.host())
                || publicUrl.map(URI::getHost).filter(host::equalsIgnoreCase).isPresent()
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
    }

    /** Rejects cross-origin browser requests. {@link #checkHost} covers DNS rebinding, which passes this check. */
    private void checkOrigin(RoutingContext request) {
        @Nullable String origin = request.request().getHeader(HttpHeaders.ORIGIN);
        @Nullable String host = request.request().getHeader(HttpHeaders.HOST);
        if (origin != null
                && publicUrl
                        .map(ProxyLogin::origin)
                        .filter(origin::equalsIgnoreCase)
                        .isEmpty()
                && !origin.equalsIgnoreCase("http://" + host)
                && !origin.equalsIgnoreCase("https://" + host)) {
            throw new HttpException(
                    403, "Requests from the origin \"%s\" are not allowed.".formatted(PrintableText.excerpt(origin)));
        }
        request.next();
    }

    /**
     * Responds to an unsupported method with 405 and the allowed methods (RFC 9110, 15.5.6). Call it after all routes
     * are mounted.
     */
    private static void refuseOtherMethods(Router router) {
        Map<String, TreeSet<String>> methods = new TreeMap<>();
        for (Route route : router.getRoutes()) {
            if (route.methods() != null) {
                methods.computeIfAbsent(route.getName(), path -> new TreeSet<>())
                        .addAll(route.methods().stream().map(HttpMethod::name).toList());
            }
        }
        methods.forEach((path, allowed) -> refuseOthers(router, path, String.join(", ", allowed)));
    }

    private static void refuseOthers(Router router, String path, String allowed) {
        router.route(path).handler(request -> {
            request.response().putHeader("Allow", allowed);
            throw new HttpException(405, "This path supports only " + allowed + ".");
        });
    }
}
