package io.github.indexercoordinator.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.link.TrustedCertificates;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import java.net.URL;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Posts JSON to a URL whose path, query and user information are secrets. No error repeats them. */
final class HttpPost {
    private static final Pattern URL =
            Pattern.compile("(?<scheme>[^:]+://)(?:(?<user>[^/?#]*)@)?(?<host>[^/?#]*)(?<rest>[^#]*).*");

    private HttpPost() {}

    /** Succeeds only for a 2xx status. A redirect fails, because following it would drop or disclose the body. */
    static Future<Void> send(Vertx vertx, String url, JsonObject body) {
        // Closing a client of its own also aborts a request that timed out, in whatever state it is.
        HttpClient client =
                vertx.createHttpClient(new HttpClientOptions().setTrustOptions(TrustedCertificates.standard()));
        return Future.succeededFuture(url)
                .map(HttpPost::options)
                .recover(invalid -> Future.failedFuture("the URL is invalid"))
                .compose(client::request)
                .compose(request -> request.send(body.toBuffer()))
                .timeout(Channel.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .<Void>compose(response -> response.statusCode() / 100 == 2
                        ? Future.succeededFuture()
                        : Future.failedFuture("HTTP status " + response.statusCode()))
                .eventually(client::close);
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
