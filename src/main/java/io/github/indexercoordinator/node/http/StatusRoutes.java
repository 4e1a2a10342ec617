package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.status.NodeStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** {@code GET /api/status}: the node's {@link StatusReport}. Output and commands require the token. */
public final class StatusRoutes implements HttpRoutes {
    private final NodeStatus status;
    private final Redactor redactor;
    /** The encoded forms of the newest report, by whether they include job output. */
    private final Map<Boolean, Future<Buffer>> bodies = new HashMap<>();

    private Instant encodedFor = Instant.EPOCH;

    public StatusRoutes(NodeStatus status, Redactor redactor) {
        this.status = status;
        this.redactor = redactor;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/status").handler(this::status);
    }

    private void status(RoutingContext request) {
        status.current(request.vertx().getOrCreateContext())
                .compose(answer -> body(request, answer))
                .onSuccess(body -> {
                    request.response().putHeader(HttpHeaders.CONTENT_TYPE, "application/json");
                    request.end(body);
                })
                .onFailure(request::fail);
    }

    private Future<Buffer> body(RoutingContext request, NodeStatus.Answer answer) {
        if (!encodedFor.equals(answer.report().at())) {
            encodedFor = answer.report().at();
            bodies.clear();
        }
        return bodies.computeIfAbsent(
                TokenRule.known(request),
                trusted -> request.vertx()
                        .executeBlocking(() -> (trusted
                                        ? withCommands(answer)
                                        : answer.report().mapOutput(line -> "").toJson())
                                .toBuffer()));
    }

    private JsonObject withCommands(NodeStatus.Answer answer) {
        JsonObject json = answer.report().toJson();
        for (JsonFields job : new JsonFields(json).objects("indexers")) {
            Optional.ofNullable(answer.configuration().indexers().get(job.text("indexer")))
                    .map(settings -> redactor.command(settings.command()))
                    .ifPresent(words ->
                            job.json().put("command", String.join(" ", words)).put("commandLine", shellLine(words)));
        }
        return json;
    }

    /** Quotes the arguments that a shell would split or interpret. A secret's mask needs no quotes. */
    private static String shellLine(List<String> arguments) {
        return arguments.stream()
                .map(word -> word.replace("***", "_").matches("[\\w./:=,@%+-]+")
                        ? word
                        : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }
}
