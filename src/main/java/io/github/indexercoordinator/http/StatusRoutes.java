package io.github.indexercoordinator.http;

import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.monitor.FleetMonitor;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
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
import java.util.function.Function;

/** {@code GET /api/status}: the fleet's problems, jobs, nodes and stores. Output and commands require the token. */
public final class StatusRoutes implements HttpRoutes {
    private final FleetMonitor monitor;
    private final Function<String, JsonObject> extras;
    private final Redactor redactor;

    /** The encoded answers to the newest evaluation, by whether they include job output. */
    private final Map<Boolean, Future<Buffer>> answers = new HashMap<>();

    private Instant answeredFor = Instant.EPOCH;

    /** @param extras further fields for a job; called on a worker thread */
    public StatusRoutes(FleetMonitor monitor, Function<String, JsonObject> extras, Redactor redactor) {
        this.redactor = redactor;
        this.monitor = monitor;
        this.extras = extras;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/status").handler(this::status);
    }

    private void status(RoutingContext request) {
        monitor.refresh(request.vertx().getOrCreateContext())
                .compose(evaluation -> answer(request, evaluation))
                .onSuccess(body -> {
                    request.response().putHeader(HttpHeaders.CONTENT_TYPE, "application/json");
                    request.end(body);
                })
                .onFailure(request::fail);
    }

    private Future<Buffer> answer(RoutingContext request, FleetMonitor.Evaluation evaluation) {
        if (!answeredFor.equals(evaluation.report().at())) {
            answeredFor = evaluation.report().at();
            answers.clear();
        }
        return answers.computeIfAbsent(
                TokenRule.known(request),
                withOutput -> request.vertx().executeBlocking(() -> encode(evaluation, withOutput)));
    }

    private Buffer encode(FleetMonitor.Evaluation evaluation, boolean withOutput) {
        FleetSnapshot fleet = evaluation.snapshot();
        List<Problem> problems = evaluation.report().problems().stream()
                .map(problem -> withOutput ? problem : problem.withOutput(""))
                .toList();
        JsonObject json = new StatusJson(fleet).write(fleet.jobs(), problems, extras);
        for (int i = 0; i < fleet.jobs().size(); i++) {
            JsonObject job = json.getJsonArray("indexers").getJsonObject(i);
            if (withOutput) {
                job.put(
                        "command",
                        String.join(
                                " ",
                                redactor.command(fleet.jobs().get(i).settings().command())));
            } else if (job.getValue("lastRun") instanceof JsonObject run) {
                run.putNull("error");
            }
        }
        return json.put("node", fleet.configuration().node()).toBuffer();
    }
}
