package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.ErrorLine;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.github.indexercoordinator.monitor.history.RunList;
import io.github.indexercoordinator.monitor.history.RunReference;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * {@code /api/runs} lists a job's runs. The routes below it return one run's events, the last lines of its output, and
 * its full output.
 */
public final class RunRoutes implements HttpRoutes {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private final FleetHistory history;
    private final InstantSource clock;
    private final HistoryReadLimiter limiter = new HistoryReadLimiter();

    /** @param clock supplies the current time, from which a relative {@code since} is calculated */
    public RunRoutes(FleetHistory history, InstantSource clock) {
        this.history = history;
        this.clock = clock;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/runs").handler(this::list);
        router.get("/api/runs/:runId").handler(this::events);
        router.get("/api/runs/:runId/output").handler(this::tail);
        router.get("/api/runs/:runId/full-output").handler(this::chunk);
    }

    private void list(RoutingContext request) {
        History.Query query = new History.Query(
                Optional.of(requiredJob(request)),
                Parameters.since(request, clock.instant()).orElse(Instant.EPOCH),
                Limits.HISTORY_EVENTS,
                /* skips= */ false);
        limiter.submit(() -> history.list(query))
                .map(list -> json(request, list))
                .onSuccess(request::json)
                .onFailure(request::fail);
    }

    private static JsonObject json(RoutingContext request, RunList list) {
        JsonObject json = new JsonObject()
                .put("complete", list.complete())
                .put("runs", TokenRule.visible(request, list.runs().stream().map(RunList.Entry::json)))
                .put("dropped", list.dropped().stream().map(RunList::json).toList());
        list.warning(EventJson::timestamp).ifPresent(warning -> {
            json.put("partial", warning);
            list.completeSince().ifPresent(start -> json.put("completeSince", EventJson.timestamp(start)));
        });
        return json;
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
