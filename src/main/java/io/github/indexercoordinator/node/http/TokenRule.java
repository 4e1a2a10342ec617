package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Secret;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests need the token. If the node listens on a non-loopback address, every request under
 * {@code /api} needs it. On loopback, only PUT, DELETE, cancellations and requests for command output need it. Commands
 * send a {@link TokenProof} instead of the token. The health probes are outside {@code /api}.
 */
final class TokenRule implements HttpRoutes {
    /** Replaces Authorization where a reverse proxy needs that header for its own login. */
    private static final String PROXY_SAFE_HEADER = "Coordinator-Authorization";

    private static final String SCHEME = "bearer ";

    /** Command output needs the token, because it may contain secrets that the node does not know to mask. */
    private static final String OUTPUTS = "/api/runs/";

    private static final String OUTPUT = "outputTail";

    private static final String KNOWN = "token.known";

    private static final Set<HttpMethod> METHODS_NEEDING_TOKEN = Set.of(HttpMethod.PUT, HttpMethod.DELETE);

    private final String listensOn;
    private final boolean behindProxy;
    private final String token;
    private final TokenProof proof;

    TokenRule(Configuration.HttpSettings settings, Secret token, ChallengeKeys keys) {
        if (!token.present()) {
            throw new IllegalArgumentException("the HTTP token must not be empty");
        }
        this.listensOn = settings.host();
        this.behindProxy = !settings.publicUrl().isEmpty();
        this.token = token.value();
        this.proof = new TokenProof(token, keys);
    }

    @Override
    public void mount(Router router) {
        router.route("/api/*").handler(loopback(listensOn) ? this::checkOnLoopback : this::check);
    }

    private void checkOnLoopback(RoutingContext request) {
        boolean known = knows(request.request());
        request.put(KNOWN, known);
        if (!known) {
            challenge(request); // A client that has the token can retry with a proof, and then also receives output.
        }
        if (METHODS_NEEDING_TOKEN.contains(request.request().method())
                || request.normalizedPath().startsWith(CancelRoutes.PATH)
                || isOutput(request.normalizedPath())) {
            check(request);
        } else {
            request.next();
        }
    }

    /**
     * Whether a path returns command output. A run's own path returns only its events, like the history. All paths
     * below it return output.
     */
    private static boolean isOutput(String path) {
        return path.startsWith(OUTPUTS) && path.indexOf('/', OUTPUTS.length()) >= 0;
    }

    private void check(RoutingContext request) {
        boolean known = knows(request.request());
        request.put(KNOWN, known);
        if (!known) {
            challenge(request);
            // A browser discards the proxy's login when it receives a 401.
            boolean keepLogin = behindProxy && request.request().getHeader(PROXY_SAFE_HEADER) != null;
            throw new HttpException(
                    keepLogin ? 403 : 401,
                    "This request requires the header \"Authorization: Bearer …\" with the token set as http.token.");
        }
        request.next();
    }

    private void challenge(RoutingContext request) {
        request.response().putHeader("WWW-Authenticate", List.<String>of("Bearer", proof.challenge()));
    }

    /**
     * Whether the client has shown that it knows the token. Other clients see events
     * {@linkplain #withoutOutput without command output}.
     */
    static boolean known(RoutingContext request) {
        return Boolean.TRUE.equals(request.get(KNOWN));
    }

    /** Returns the events, without command output if the client has not shown the token. */
    static JsonArray visible(RoutingContext request, Stream<JsonObject> events) {
        return new JsonArray((known(request) ? events : events.map(TokenRule::withoutOutput)).toList());
    }

    /** Removes the last run's error text from a lock's JSON if the client has not shown the token. */
    static void hideOutput(RoutingContext request, JsonObject lock) {
        if (!known(request) && lock.getValue("lastRun") instanceof JsonObject run) {
            run.putNull("error");
        }
    }

    static JsonObject withoutOutput(JsonObject event) {
        return event.getValue(OUTPUT) == null ? event : event.copy().putNull(OUTPUT);
    }

    /** Whether the request carries the token or a valid proof of it. */
    boolean knows(HttpServerRequest request) {
        String given = authorization(request);
        return isBearer(given)
                ? TokenProof.equal(token, given.substring(SCHEME.length()).strip())
                : proof.accepts(given, requestLine(request));
    }

    /**
     * Loads the challenge keys that a request needs, and must complete before the request is checked. Health probes and
     * requests with a bearer token do not wait for a store. Never fails.
     */
    Future<Void> loadKeys(HttpServerRequest request) {
        String given = authorization(request);
        if (isBearer(given)) {
            return Future.succeededFuture();
        }
        if (given.startsWith(TokenProof.SCHEME) || request.uri().startsWith("/api/")) {
            return proof.loadKeys(given, requestLine(request));
        }
        return Future.succeededFuture();
    }

    private static boolean isBearer(String authorization) {
        return authorization.toLowerCase(Locale.ROOT).startsWith(SCHEME);
    }

    private static String authorization(HttpServerRequest request) {
        return Optional.ofNullable(request.getHeader(PROXY_SAFE_HEADER))
                .or(() -> Optional.ofNullable(request.getHeader(HttpHeaders.AUTHORIZATION)))
                .orElse("");
    }

    private static String requestLine(HttpServerRequest request) {
        return request.method() + " " + request.uri();
    }

    /** Whether a host is certainly a loopback address. A name that needs a DNS lookup does not count. */
    private static boolean loopback(String host) {
        if (host.equalsIgnoreCase("localhost")) {
            return true;
        }
        byte @Nullable [] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address != null && (address.length == 4 ? address[0] == 127 : host.equals("::1"));
    }
}
