package io.github.indexercoordinator.monitor.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.store.link.ResolvedHost;
import io.github.indexercoordinator.store.link.TrustedCertificates;
import io.netty.handler.codec.DateFormatter;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.SocketAddress;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Posts JSON to a URL whose path, query and user information are secrets. Errors contain neither these nor header
 * values.
 *
 * @param mask hides the other known secrets in a reply
 */
record HttpPost(Vertx vertx, Proxies proxies, UnaryOperator<String> mask) {
    private static final Set<Integer> TEMPORARY_CLIENT_ERRORS = Set.of(408, 429);

    private static final Pattern URL =
            Pattern.compile("(?<scheme>[^:]+://)(?:(?<user>[^/?#]*)@)?(?<host>[^/?#]*)(?<rest>[^#]*).*");
    private static final int MAX_REPLY_BYTES = 4_096;
    private static final int MAX_EXCERPT_LENGTH = 160;
    private static final int SHORTEST_SECRET = 4;
    private static final long BODY_TIMEOUT_MS = 1_000;
    private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);

    /**
     * Succeeds only for a 2xx status, with a masked excerpt of the reply. A redirect fails, because following it would
     * drop or disclose the body.
     */
    Future<String> send(String url, Map<String, Secret> headers, JsonObject body) {
        RequestOptions options;
        try {
            options = options(url);
            headers.forEach((name, value) -> options.putHeader(name, value.value()));
        } catch (RuntimeException quotesTheUrl) {
            return Future.failedFuture("the URL is invalid");
        }
        // Each request has its own client, because closing it aborts a timed-out request in any state.
        HttpClient client =
                vertx.createHttpClient(new HttpClientOptions().setTrustOptions(TrustedCertificates.standard()));
        return Future.succeededFuture(options)
                .compose(this::route)
                // The whole exchange is chained on the client's own future, because only that future calls back on the
                // client's thread. On another thread, a short reply could end before it is read.
                .compose(routed -> client.request(routed)
                        .compose(request -> request.send(body.toBuffer())
                                .compose(response -> startOfBody(response)
                                        .compose(reply -> judge(response, excerpt(reply, url, options, headers))))))
                .timeout(Channel.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .recover(cause -> Future.failedFuture(nameProxy(cause, options)))
                .eventually(client::close);
    }

    private Future<RequestOptions> route(RequestOptions request) {
        Optional<ProxyOptions> proxy = proxies.select(request.isSsl(), request.getHost(), request.getPort());
        if (proxy.isPresent()) {
            return Future.succeededFuture(request.setProxyOptions(proxy.get()));
        }
        return ResolvedHost.lookUp(vertx, request.getHost(), Channel.LOOKUP_TIMEOUT)
                .map(host -> host.at(request.getPort())
                        .map(HttpPost::withoutName)
                        .map(request::setServer)
                        .orElse(request));
    }

    /**
     * Replaces the host name with its IP address, or the client would resolve it again. TLS still uses the URL's host.
     */
    private static SocketAddress withoutName(SocketAddress server) {
        String ip = server.hostAddress();
        return SocketAddress.inetSocketAddress(server.port(), ip.contains(":") ? "[" + ip + "]" : ip);
    }

    private static Throwable nameProxy(Throwable cause, RequestOptions options) {
        return Optional.ofNullable(options.getProxyOptions())
                .<Throwable>map(proxy -> DeliveryException.reworded(
                        cause,
                        Channel.explain(cause) + " (through the proxy " + proxy.getHost() + ":" + proxy.getPort()
                                + ")"))
                .orElse(cause);
    }

    /**
     * Reads the start of the body. The status has already decided the result, so a slow, broken or endless body is
     * truncated.
     */
    private static Future<Buffer> startOfBody(HttpClientResponse response) {
        Buffer start = Buffer.buffer();
        Promise<Void> read = Promise.promise();
        response.handler(chunk -> {
            if (!read.future().isComplete() && start.appendBuffer(chunk).length() >= MAX_REPLY_BYTES) {
                read.complete();
            }
        });
        response.end().onComplete(ended -> read.tryComplete());
        return read.future()
                .timeout(BODY_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .otherwiseEmpty()
                .map(start);
    }

    private static Future<String> judge(HttpClientResponse response, String excerpt) {
        int status = response.statusCode();
        if (status / 100 == 2) {
            return Future.succeededFuture(excerpt);
        }
        String error = "HTTP status " + status + (excerpt.isEmpty() ? "" : ": " + excerpt);
        Duration wait = Optional.ofNullable(response.getHeader("Retry-After"))
                .map(HttpPost::retryAfter)
                .orElse(Duration.ZERO);
        if (status / 100 == 4 && !TEMPORARY_CLIENT_ERRORS.contains(status) && wait.isZero()) {
            return Future.failedFuture(DeliveryException.refusal(error));
        }
        return Future.failedFuture(new DeliveryException(error, wait));
    }

    /** Parses a {@code Retry-After} header, which holds a number of seconds or a date. */
    private static Duration retryAfter(String header) {
        Duration wait = header.strip().matches("[0-9]{1,9}")
                ? Duration.ofSeconds(Long.parseLong(header.strip()))
                : Optional.ofNullable(DateFormatter.parseHttpDate(header))
                        .map(date -> Duration.between(Instant.now(), date.toInstant()))
                        .orElse(Duration.ZERO);
        return wait.isNegative() ? Duration.ZERO : Collections.min(List.of(wait, MAX_RETRY_AFTER));
    }

    /** Servers often quote the request in an error, so each part of the URL and of the credentials is masked. */
    private String excerpt(Buffer reply, String url, RequestOptions request, Map<String, Secret> headers) {
        String text = mask.apply(reply.toString(UTF_8));
        List<String> secrets = Stream.concat(
                        Stream.of(
                                url.replace(request.getHost(), "/"),
                                request.getHeaders().contains("Authorization")
                                        ? request.getHeaders().get("Authorization")
                                        : ""),
                        headers.values().stream().map(Secret::value))
                .flatMap(value ->
                        Stream.of(value.replaceFirst("(?i)^https?:", "").split("%\\p{XDigit}{2}|[^\\p{L}\\w-]", -1)))
                .filter(word -> word.length() >= SHORTEST_SECRET)
                .sorted(Comparator.comparing(String::length).reversed())
                .toList();
        for (String secret : secrets) {
            text = text.replace(secret, "***");
        }
        String line = text.replaceAll("<[^<>]*>", " ").replaceAll("\\s+", " ").strip();
        return line.length() > MAX_EXCERPT_LENGTH ? line.substring(0, MAX_EXCERPT_LENGTH) + "…" : line;
    }

    private static RequestOptions options(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a URL");
        }
        String rest = parts.group("rest");
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setAbsoluteURI(parts.group("scheme") + parts.group("host"))
                .setURI(rest.startsWith("/") ? rest : "/" + rest)
                .putHeader("Content-Type", "application/json")
                .putHeader("User-Agent", "indexer-coordinator");
        String user = parts.group("user");
        if (user == null) {
            return options;
        }
        String credentials = URLDecoder.decode(user.replace("+", "%2B"), UTF_8) + (user.contains(":") ? "" : ":");
        return options.putHeader(
                "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
    }
}
