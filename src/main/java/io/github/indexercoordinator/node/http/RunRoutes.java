package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.ErrorLine;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.github.indexercoordinator.monitor.history.RunReference;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The routes under {@code /api/runs/{runId}}: one run's events, the last lines of its output, and its full output. */
public final class RunRoutes implements HttpRoutes {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private final FleetHistory history;
    private final HistoryReadLimiter limiter = new HistoryReadLimiter();

    public RunRoutes(FleetHistory history) {
        this.history = history;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/runs/:runId").handler(this::events);
        router.get("/api/runs/:runId/output").handler(this::tail);
        router.get("/api/runs/:runId/full-output").handler(this::chunk);
    }

    private void events(RoutingContext request) {
        RunReference run = RunReference.of(requiredJob(request), request.pathParam("runId"));
        limiter.submit(() -> history.run(run.job(), run.id()))
                .onSuccess(page -> {
                    if (page.events().isEmpty()) {
                        request.fail(unknown(run, page));
                    } else {
                        Stream<JsonObject> events = page.events().stream().map(EventEntry::json);
                        request.json(JsonObject.of("events", TokenRule.visible(request, events)));
                    }
                })
                .onFailure(request::fail);
    }

    private static HttpException unknown(RunReference run, History.Page page) {
        return new HttpException(
                404,
                "No run \"%s\" of job \"%s\" was found. %s."
                        .formatted(
                                PrintableText.excerpt(run.id()),
                                PrintableText.excerpt(run.job()),
                                page.outage()
                                        .map(History.Outage::warning)
                                        .orElse("It may have expired, or its node may be down")));
    }

    /**
     * Returns the last lines of output as text. With {@code after=N}, returns the lines after the first N as JSON, or
     * an empty object if there is no output.
     */
    private void tail(RoutingContext request) {
        String runId = request.pathParam("runId");
        Optional<Long> after = Parameters.text(request, "after")
                .filter(NUMBER.asMatchPredicate())
                .map(Long::valueOf);
        Optional<String> job = Parameters.text(request, "indexer");
        RunReference run = RunReference.of(job.orElse(""), runId);
        // A client that follows a run polls often and needs no explanation for missing output, so the history is not
        // searched.
        Future<RunReference> located = job.isEmpty() || after.orElse(0L) > 0
                ? Future.succeededFuture(run)
                : limiter.submit(() -> history.locate(run.job(), runId)).otherwise(run);
        located.compose(found -> history.tail(found, after.orElse(0L))).onComplete(tail -> {
            if (after.isPresent()) {
                request.json(tail.succeeded() ? withErrorLine(tail.result().json(), after.get()) : new JsonObject());
            } else if (tail.succeeded()) {
                request.response().putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8");
                request.end(tail.result().text() + tail.result().unfinished());
            } else {
                request.fail(explain(runId, tail.cause()));
            }
        });
    }

    /** Adds the line that explains a failure. That line can be chosen only if all lines were requested. */
    private static JsonObject withErrorLine(JsonObject tail, long after) {
        return after > 0
                ? tail
                : tail.put("errorLine", ErrorLine.of(tail.getString("text", "") + tail.getString("unfinished", "")));
    }

    private void chunk(RoutingContext request) {
        RunReference run = RunReference.of(requiredJob(request), request.pathParam("runId"));
        String text = Parameters.text(request, "offset").orElse("0");
        if (!NUMBER.matcher(text).matches()) {
            throw new HttpException(
                    400,
                    "offset must be 0 or the previous chunk's next, not \"%s\"."
                            .formatted(PrintableText.excerpt(text)));
        }
        long offset = Long.parseLong(text);
        limiter.submit(() -> (offset == 0 ? history.locate(run.job(), run.id()) : Future.succeededFuture(run))
                        .compose(found -> history.chunk(found, offset)))
                .onSuccess(chunk -> request.json(chunk.json()))
                .onFailure(cause -> request.fail(explain(run.id(), cause)));
    }

    private static String requiredJob(RoutingContext request) {
        return Parameters.text(request, "indexer")
                .orElseThrow(() -> new HttpException(400, "indexer is required: add ?indexer=JOB."));
    }

    private static Throwable explain(String runId, Throwable cause) {
        return cause instanceof MissingOutput missing
                ? new HttpException(404, missing.sentence(runId), missing)
                : cause;
    }
}
