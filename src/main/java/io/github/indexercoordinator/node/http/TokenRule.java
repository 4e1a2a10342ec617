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
 * Asks for the token under {@code /api} when the node listens elsewhere than on loopback, and wherever it listens from who would
 * pause, revoke or read what commands have printed. Commands show by a {@link TokenProof} that they know it. Probes lie outside {@code /api}.
 */
final class TokenRule implements HttpRoutes {
    /** Replaces Authorization where a reverse proxy needs that header for its own login. */
    private static final String PROXY_SAFE_HEADER = "Coordinator-Authorization";

    private static final String SCHEME = "bearer ";

    /** What commands have printed may hold secrets that nobody has told us of. */
    private static final String OUTPUTS = "/api/runs/";

    private static final String OUTPUT = "outputTail";

    private static final String KNOWN = "token.known";

    private static final Set<HttpMethod> INTERVENING = Set.of(HttpMethod.PUT, HttpMethod.DELETE);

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
        router.route("/api/*").handler(loopback(listensOn) ? this::checkIntervention : this::check);
    }

    private void checkIntervention(RoutingContext request) {
        boolean known = knows(request.request());
        request.put(KNOWN, known);
        if (!known) {
            challenge(request); // whoever can show that he knows the token asks again, and sees more
        }
        if (INTERVENING.contains(request.request().method())
                || request.normalizedPath().startsWith(CancelRoutes.PATH)
                || isOutput(request.normalizedPath())) {
            check(request);
        } else {
            request.next();
        }
    }

    /** A run's own path has only its events, which are treated like the history. Everything below it is output. */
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

    /** Whether who asks knows the token; others may see events, but {@linkplain #withoutOutput not what commands have printed}. */
    static boolean known(RoutingContext request) {
        return Boolean.TRUE.equals(request.get(KNOWN));
    }

    /** Events as this client may see them. */
    static JsonArray visible(RoutingContext request, Stream<JsonObject> events) {
        return new JsonArray((known(request) ? events : events.map(TokenRule::withoutOutput)).toList());
    }

    /** Takes out of what is told of a lock what this client may not see. */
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

    /** Must complete before the request is checked. Probes and bearer tokens wait for no store. Never fails. */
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

    /** Whether an address is loopback for certain; a name that only DNS knows is not. */
    private static boolean loopback(String host) {
        if (host.equalsIgnoreCase("localhost")) {
            return true;
        }
        byte @Nullable [] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address != null && (address.length == 4 ? address[0] == 127 : host.equals("::1"));
    }
}
