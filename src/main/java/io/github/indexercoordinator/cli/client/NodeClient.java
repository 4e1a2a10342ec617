package io.github.indexercoordinator.cli.client;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.github.indexercoordinator.node.http.FleetHeaderCheck;
import io.github.indexercoordinator.node.http.TokenProof;
import io.github.indexercoordinator.store.link.TrustedCertificates;
import io.github.indexercoordinator.trigger.UndecidedTriggerException;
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

/** The HTTP client with which CLI commands call a node. */
public final class NodeClient {
    /** How long {@code exec} and {@code trigger} wait for the reply of a node that has accepted their connection. */
    public static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    private final NodeTarget node;
    private final String fleet;

    private final HttpClient client;

    /**
     * Creates a client for one node.
     *
     * @param fleet the {@link Configuration#fleet()} that the node must belong to
     */
    public NodeClient(Vertx vertx, NodeTarget node, String fleet) {
        this.node = node;
        this.fleet = fleet;

        this.client = vertx.createHttpClient(
                new HttpClientOptions().setConnectTimeout(3000).setTrustOptions(TrustedCertificates.standard()));
    }

    /**
     * Triggers one job. Completes with the node's decision, if it made one in time. Fails with a {@link TriggerRefusal}
     * or a {@link CommandFailure}.
     */
    public Future<Optional<JsonObject>> trigger(String job, JsonObject body) {
        String path = "/api/triggers/" + job + "?decision=true";
        return ask(HttpMethod.POST, path, body.toBuffer(), STALL_TIMEOUT, this::checkTrigger)
                .map(answer -> Optional.ofNullable(answer.getJsonObject("decision")));
    }

    private Future<Buffer> checkTrigger(Answer answer) {
        return checkStatus(answer).recover(failure -> {
            JsonObject error = problemDetails(answer.content());
            if (UndecidedTriggerException.HTTP_REASON.equals(error.getValue("reason"))) {
                return Future.succeededFuture(answer.content()); // The caller waits for the decision.
            }
            if (error.containsKey("reason")) {
                return Future.failedFuture(new TriggerRefusal(String.valueOf(failure.getMessage()), error));
            }
            return Future.failedFuture(failure);
        });
    }

    /** Like {@link #get}, but fails with {@link MissingOutput} and the node's explanation if the status is 404. */
    public Future<JsonObject> find(String path) {
        return ask(
                HttpMethod.GET,
                path,
                Buffer.buffer(),
                REQUEST_TIMEOUT,
                answer -> answer.status() == 404 ? Future.failedFuture(missingOutput(answer)) : checkStatus(answer));
    }

    private static MissingOutput missingOutput(Answer answer) {
        return MissingOutput.inError(problemDetails(answer.content()))
                .orElseGet(() -> MissingOutput.gone(problem(answer.status(), answer.content())));
    }

    public static String encode(String parameter) {
        return URLEncoder.encode(parameter, StandardCharsets.UTF_8);
    }

    /** Returns the JSON response, or fails with a {@link CommandFailure}. */
    public Future<JsonObject> get(String path) {
        return ask(HttpMethod.GET, path, Buffer.buffer());
    }

    /** Like {@link #get}, for any method. */
    public Future<JsonObject> ask(HttpMethod method, String path, Buffer body) {
        return ask(method, path, body, REQUEST_TIMEOUT, this::checkStatus);
    }

    private Future<JsonObject> ask(
            HttpMethod method,
            String path,
            Buffer body,
            Duration timeout,
            Function<Answer, Future<Buffer>> checkStatus) {
        return send(options(method, path, timeout), body)
                .compose(answer -> node.token().present()
                                && (answer.status() == 401 || hasRestrictedContent(method, answer))
                        ? send(
                                withAuthorization(
                                        method + " " + path, options(method, path, timeout), answer.challenge()),
                                body)
                        : Future.succeededFuture(answer))
                .compose(checkStatus)
                .map(JsonObject::new)
                .recover(cause -> Future.failedFuture(failure(cause)));
    }

    /** Whether the node may have omitted content. It includes job output only for authenticated clients. */
    private static boolean hasRestrictedContent(HttpMethod method, Answer answer) {
        return method.equals(HttpMethod.GET) && answer.challenge().isPresent();
    }

    /**
     * A node's HTTP response.
     *
     * @param challenge the node's authentication challenge, if it sent one
     */
    private record Answer(int status, Optional<String> challenge, Buffer content) {
        static Future<Answer> of(HttpClientResponse response) {
            Optional<String> challenge = response.headers().getAll("WWW-Authenticate").stream()
                    .filter(header -> header.startsWith(TokenProof.SCHEME))
                    .findFirst();
            return response.body().map(content -> new Answer(response.statusCode(), challenge, content));
        }
    }

    private RequestOptions options(HttpMethod method, String path, Duration timeout) {
        return new RequestOptions()
                .setMethod(method)
                .setAbsoluteURI(node.url() + path)
                .setTimeout(timeout.toMillis())
                .putHeader(FleetHeaderCheck.HEADER, fleet);
    }

    private RequestOptions withAuthorization(String request, RequestOptions options, Optional<String> challenge) {
        challenge.ifPresent(challengeHeader ->
                options.putHeader("Authorization", TokenProof.answer(node.token(), challengeHeader, request)));
        return options;
    }

    private Future<Answer> send(RequestOptions options, Buffer body) {
        // Read the body on the HTTP client's thread. The caller's thread could miss a short response, and then wait
        // forever.
        return client.request(options).compose(request -> request.send(body).compose(Answer::of));
    }

    private Future<Buffer> checkStatus(Answer answer) {
        int status = answer.status();
        if (status < 300) {
            return Future.succeededFuture(answer.content());
        }
        ExitCode code = status >= 500 ? ExitCode.UNAVAILABLE : ExitCode.USAGE;
        return Future.failedFuture(new CommandFailure(
                code, "the node at " + node.url() + " refused the request: " + problem(status, answer.content())));
    }

    private static String problem(int status, Buffer content) {
        return problemDetails(content).getString("detail", "HTTP " + status);
    }

    private static JsonObject problemDetails(Buffer content) {
        try {
            return new JsonObject(content);
        } catch (RuntimeException notAnObject) {
            return JsonObject.of();
        }
    }

    private Throwable failure(Throwable cause) {
        if (cause instanceof CommandFailure || cause instanceof MissingOutput || cause instanceof TriggerRefusal) {
            return cause;
        }
        if (cause instanceof DecodeException) {
            return new CommandFailure(ExitCode.UNAVAILABLE, "no node at " + node.url() + ": the response is not JSON");
        }
        String why = cause instanceof ConnectException ? "cannot connect" : String.valueOf(cause.getMessage());
        return new CommandFailure(ExitCode.UNAVAILABLE, "no node at " + node.url() + ": " + why);
    }
}
