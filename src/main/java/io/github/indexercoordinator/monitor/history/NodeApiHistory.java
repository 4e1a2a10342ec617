package io.github.indexercoordinator.monitor.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.OutputPart;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A node's view of the history, read through its HTTP API.
 *
 * @param get requests a path with its query string. It fails with {@link MissingOutput} and the node's explanation if
 *     the status is 404.
 */
public record NodeApiHistory(Function<String, Future<JsonObject>> get) implements History {
    @Override
    public Future<Page> read(Query query) {
        if (query.runId().isEmpty()) {
            return list(query);
        }
        return get.apply(runPath(query.runId().get(), "", query.indexer().orElse("")))
                .map(answer -> page(query, answer))
                .recover(cause -> cause instanceof MissingOutput
                        ? Future.succeededFuture(Page.of(query, List.of(), Optional.empty()))
                        : Future.failedFuture(cause));
    }

    private Future<Page> list(Query query) {
        String path = "/api/history?limit=" + query.limit() + "&since=" + query.since() + "&skips=" + query.skips()
                + query.before().map(end -> "&until=" + end).orElse("")
                + query.indexer().map(name -> "&indexer=" + encode(name)).orElse("");
        return get.apply(path).map(answer -> page(query, answer));
    }

    /** Parses a response. The API does not return the position of each event, so its timestamp is used instead. */
    private static Page page(Query query, JsonObject answer) {
        List<EventEntry> events = answer.getJsonArray("events").stream()
                .map(JsonObject.class::cast)
                .map(EventEntry::atItsOwnTime)
                .filter(query::fits)
                .toList();
        Optional<Instant> completeSince =
                answer.getBoolean("complete", false) ? Optional.of(query.since()) : Optional.empty();
        return new Page(
                events, EventId.parse(answer.getString("next", "")), query.since(), completeSince, Optional.empty());
    }

    @Override
    public Future<OutputPart> tail(RunReference run, long afterLine) {
        String path = runPath(run.id(), "/output", run.job());
        return get.apply(path + "&after=" + afterLine)
                .compose(part -> part.isEmpty()
                        // The response is empty, so ask again without "after": only that request explains why the
                        // output is missing.
                        ? get.apply(path).<OutputPart>compose(late -> Future.failedFuture(MissingOutput.notHere()))
                        : Future.succeededFuture(OutputPart.read(part)))
                .recover(cause -> Future.failedFuture(explain(run, cause)));
    }

    @Override
    public Future<OutputChunk> chunk(RunReference run, long offset) {
        return get.apply(runPath(run.id(), "/full-output", run.job()) + "&offset=" + offset)
                .map(OutputChunk::read)
                .recover(cause -> Future.failedFuture(explain(run, cause)));
    }

    private static Throwable explain(RunReference run, Throwable cause) {
        if (cause instanceof MissingOutput notFound) {
            String reason = MissingOutput.reasonIn(notFound.reason(), run.id()).orElse(notFound.reason());
            return reason.equals(MissingOutput.notHere().reason())
                    ? MissingOutput.notHere()
                    : MissingOutput.gone(reason);
        }
        return cause;
    }

    private static String runPath(String runId, String resource, String job) {
        return "/api/runs/" + encode(runId) + resource + "?indexer=" + encode(job);
    }

    private static String encode(String parameter) {
        return URLEncoder.encode(parameter, UTF_8);
    }
}
