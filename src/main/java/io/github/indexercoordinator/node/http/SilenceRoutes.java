package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Durations;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.github.indexercoordinator.monitor.fleet.Silences;
import io.github.indexercoordinator.monitor.poll.FleetMonitor;
import io.github.indexercoordinator.monitor.rules.Subjects;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.handler.HttpException;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * {@code PUT /api/silences/{subject}} suppresses notifications about a job, node or store for a limited time, and
 * {@code DELETE} ends the silence.
 */
public record SilenceRoutes(Silences silences, FleetMonitor monitor) implements HttpRoutes {
    private static final String PATH = "/api/silences/:subject";
    private static final String EXPECTED_BODY =
            "The body must be a JSON object such as {\"for\": \"2h\", \"reason\": \"ERP is down\"}.";

    @Override
    public void mount(Router router) {
        router.put(PATH)
                .handler(BodyHandler.create(false).setBodyLimit(Limits.BODY_BYTES))
                .handler(this::put);
        router.delete(PATH).handler(this::delete);
    }

    private void put(RoutingContext request) {
        String by = ProxyLogin.operator(request, "http:");
        Silences.Order order = JsonBody.read(request, EXPECTED_BODY, body -> order(body, by));
        change(
                request,
                (subject, fleet) ->
                        silences.set(subject, order, fleet.snapshot().at()).map(Optional::of));
    }

    private void delete(RoutingContext request) {
        change(request, (subject, fleet) -> silences.clear(subject).map(Optional.empty()));
    }

    private void change(
            RoutingContext request, BiFunction<String, FleetMonitor.Evaluation, Future<Optional<Silence>>> change) {
        String subject = request.pathParam("subject");
        monitor.refresh(request.vertx().getOrCreateContext())
                .compose(fleet -> Subjects.whyUnknown(
                                subject, fleet.snapshot(), fleet.report().problems())
                        .filter(why -> !fleet.snapshot().silences().containsKey(subject))
                        .map(why -> Future.<Optional<Silence>>failedFuture(new HttpException(404, why)))
                        .orElseGet(() -> change.apply(subject, fleet)
                                .recover(cause -> Future.failedFuture(ErrorResponses.ofOperation(cause)))))
                .onSuccess(silence ->
                        request.json(JsonObject.of("subject", subject).mergeIn(Silence.toJson(silence))))
                .onFailure(request::fail);
    }

    private static Silences.Order order(JsonObject body, String by) throws InvalidValueException {
        if (body.getValue("for") == null) {
            throw new HttpException(400, EXPECTED_BODY);
        }
        return new Silences.Order(
                Durations.read(body.getString("for")),
                by,
                Optional.ofNullable(body.getString("reason")).orElse(""));
    }
}
