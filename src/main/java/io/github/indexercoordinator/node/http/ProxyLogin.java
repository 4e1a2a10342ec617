package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.PrintableText;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the user that a reverse proxy has authenticated. The proxy adds the token to every request from the user's
 * browser, including cross-site requests. The token therefore proves only the user's name. The request must also have
 * the host of {@code http.publicUrl} and, unless it is read-only, that URL's origin.
 */
record ProxyLogin(Optional<URI> publicUrl, TokenRule tokenRule) implements HttpRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyLogin.class);
    private static final String HEADER = "Coordinator-User";
    private static final String USER = "proxy.user";
    private static final Set<HttpMethod> READING = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);

    @Override
    public void mount(Router router) {
        router.route().handler(this::check);
    }

    /** The authenticated user's name, shortened and safe to print. */
    static Optional<String> user(RoutingContext request) {
        return Optional.ofNullable(request.get(USER));
    }

    /** The name under which an action is recorded: the user's name, or else the prefix and the client's address. */
    static String operator(RoutingContext request, String addressPrefix) {
        return user(request)
                .orElseGet(
                        () -> addressPrefix + request.request().remoteAddress().hostAddress());
    }

    /** Like {@link #operator}, but a client without a login may name its user in the parameter {@code by}. */
    static String declaredOperator(RoutingContext request, String addressPrefix) {
        return Parameters.text(request, "by")
                .filter(name -> user(request).isEmpty())
                .map(PrintableText::excerpt)
                .orElseGet(() -> operator(request, addressPrefix));
    }

    /** The origin as browsers send it, which omits the scheme's default port. */
    static String origin(URI url) {
        int defaultPort = "https".equalsIgnoreCase(url.getScheme()) ? 443 : 80;
        return url.getScheme() + "://" + url.getHost()
                + (url.getPort() < 0 || url.getPort() == defaultPort ? "" : ":" + url.getPort());
    }

    private void check(RoutingContext context) {
        HttpServerRequest request = context.request();
        if (request.headers().contains(HEADER)) {
            // Not 401, which would make the browser discard the proxy's login.
            if (!tokenRule.knows(request)) {
                throw new HttpException(
                        403, HEADER + " requires the token. Configure the proxy with this node's current token.");
            }
            URI url = publicUrl.orElseThrow(
                    () -> new HttpException(403, HEADER + " requires http.publicUrl. Set it, and restart the node."));
            checkHost(request, url);
            String name = name(request.headers().getAll(HEADER));
            if (!READING.contains(request.method())) {
                checkOrigin(request, url);
                LOG.info("{} requested {} {}", name, request.method(), PrintableText.excerpt(request.path()));
            }
            context.put(USER, name);
        }
        context.next();
    }

    private static void checkHost(HttpServerRequest request, URI url) {
        @Nullable HostAndPort authority = request.authority();
        if (authority == null || !authority.host().equalsIgnoreCase(url.getHost())) {
            throw new HttpException(
                    421, "A request with %s needs the host of http.publicUrl, %s.".formatted(HEADER, url.getHost()));
        }
    }

    private static void checkOrigin(HttpServerRequest request, URI url) {
        if (!origin(url).equalsIgnoreCase(request.getHeader(HttpHeaders.ORIGIN))) {
            throw new HttpException(
                    403,
                    "A change with %s needs the origin of http.publicUrl: \"Origin: %s\"."
                            .formatted(HEADER, origin(url)));
        }
    }

    private static String name(List<String> values) {
        // The server decodes headers as ISO 8859-1, but browsers send logins in UTF-8.
        String name = new String(values.get(0).getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).strip();
        if (values.size() > 1 || name.isEmpty()) {
            throw new HttpException(400, HEADER + " must be one name. The proxy must overwrite the client's header.");
        }
        return PrintableText.excerpt(name);
    }
}
