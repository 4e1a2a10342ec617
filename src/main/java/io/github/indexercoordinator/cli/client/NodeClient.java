package io.github.indexercoordinator.cli.client;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.github.indexercoordinator.node.http.FleetHeaderCheck;
import io.github.indexercoordinator.node.http.TokenProof;
import io.github.indexercoordinator.store.link.TrustedCertificates;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** A node as a command asks it over HTTP. */
public final class NodeClient {
    // Longer than a node takes to decide, which is longer than it takes to answer.
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final NodeTarget node;
    private final String fleet;

    private final HttpClient client;

    /** @param fleet the node must belong to, {@link Configuration#fleet()} */
    public NodeClient(Vertx vertx, NodeTarget node, String fleet) {
        this.node = node;
        this.fleet = fleet;

        this.client = vertx.createHttpClient(
                new HttpClientOptions().setConnectTimeout(3000).setTrustOptions(TrustedCertificates.standard()));
    }

    /** Triggers one job. Completes with the node's decision, if it made one in time. */
    public Future<Optional<JsonObject>> trigger(String job, TriggerRequest request) {
        return ask(
                        HttpMethod.POST,
                        "/api/triggers/" + job + "?decision=true",
                        request.body().toBuffer())
                .map(answer -> Optional.ofNullable(answer.getJsonObject("decision")));
    }

    /** Like {@link #get}, but fails with {@link MissingOutput} and the node's explanation if the status is 404. */
    public Future<JsonObject> find(String path) {
        return ask(
                HttpMethod.GET,
                path,
                Buffer.buffer(),
                answer -> answer.status() == 404
                        ? Future.failedFuture(MissingOutput.gone(problem(answer.status(), answer.content())))
                        : judge(answer));
    }

    public static String encode(String parameter) {
        return URLEncoder.encode(parameter, StandardCharsets.UTF_8);
    }

    /** What the node answers to a question; fails with a {@link CommandFailure}. */
    public Future<JsonObject> get(String path) {
        return ask(HttpMethod.GET, path, Buffer.buffer());
    }

    /** Like {@link #get}, for any method. */
    public Future<JsonObject> ask(HttpMethod method, String path, Buffer body) {
        return ask(method, path, body, this::judge);
    }

    private Future<JsonObject> ask(
            HttpMethod method, String path, Buffer body, Function<Answer, Future<Buffer>> judge) {
        return send(options(method, path), body)
                .compose(answer -> node.token().present() && (answer.status() == 401 || seesMore(method, answer))
                        ? send(proven(method + " " + path, options(method, path), answer.challenge()), body)
                        : Future.succeededFuture(answer))
                .compose(judge)
                .map(JsonObject::new)
                .recover(cause -> Future.failedFuture(failure(cause)));
    }

    /** A node shows what commands have printed only to who knows the token. */
    private static boolean seesMore(HttpMethod method, Answer answer) {
        return method.equals(HttpMethod.GET) && answer.challenge().isPresent();
    }

    /**
     * An answer.
     *
     * @param challenge to show that we know the token; empty: none
     */
    private record Answer(int status, Optional<String> challenge, Buffer content) {
        static Future<Answer> of(HttpClientResponse response) {
            Optional<String> challenge = response.headers().getAll("WWW-Authenticate").stream()
                    .filter(header -> header.startsWith(TokenProof.SCHEME))
                    .findFirst();
            return response.body().map(content -> new Answer(response.statusCode(), challenge, content));
        }
    }

    private RequestOptions options(HttpMethod method, String path) {
        return new RequestOptions()
                .setMethod(method)
                .setAbsoluteURI(node.url() + path)
                .setTimeout(PATIENCE.toMillis())
                .putHeader(FleetHeaderCheck.HEADER, fleet);
    }

    private RequestOptions proven(String request, RequestOptions options, Optional<String> challenge) {
        challenge.ifPresent(
                asked -> options.putHeader("Authorization", TokenProof.answer(node.token(), asked, request)));
        return options;
    }

    private Future<Answer> send(RequestOptions options, Buffer body) {
        // Reads on the client's thread: ours could come too late for a short answer, and then wait for ever.
        return client.request(options).compose(request -> request.send(body).compose(Answer::of));
    }

    private Future<Buffer> judge(Answer answer) {
        int status = answer.status();
        if (status < 300) {
            return Future.succeededFuture(answer.content());
        }
        ExitCode code = status >= 500 ? ExitCode.UNAVAILABLE : ExitCode.USAGE;
        return Future.failedFuture(new CommandFailure(
                code, "the node at " + node.url() + " refused the request: " + problem(status, answer.content())));
    }

    private static String problem(int status, Buffer content) {
        try {
            return new JsonObject(content).getString("detail", "HTTP " + status);
        } catch (RuntimeException noProblemDetails) {
            return "HTTP " + status;
        }
    }

    private Throwable failure(Throwable cause) {
        if (cause instanceof CommandFailure || cause instanceof MissingOutput) {
            return cause;
        }
        if (cause instanceof DecodeException) {
            return new CommandFailure(ExitCode.UNAVAILABLE, "no node at " + node.url() + ": the response is not JSON");
        }
        String why = cause instanceof ConnectException ? "cannot connect" : String.valueOf(cause.getMessage());
        return new CommandFailure(ExitCode.UNAVAILABLE, "no node at " + node.url() + ": " + why);
    }
}
