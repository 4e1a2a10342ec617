package io.github.indexercoordinator.http;

import io.github.indexercoordinator.event.OutputPart;
import io.github.indexercoordinator.event.PrintableText;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.Optional;

/**
 * {@code GET /api/runs/{runId}/output?indexer=&after=}: the last output of a run, as the command wrote it but for secrets. With
 * {@code after} it is what came after so many lines, as JSON, which is empty when nothing is known.
 */
public record RunRoutes(Outputs outputs) implements HttpRoutes {
    /** Finds what a run of any node has printed. */
    @FunctionalInterface
    public interface Outputs {
        /**
         * What a run has printed after so many lines.
         *
         * @param indexer empty: only runs of this node are found
         */
        Future<Optional<OutputPart>> read(Optional<String> indexer, String runId, long after);
    }

    @Override
    public void mount(Router router) {
        router.get("/api/runs/:runId/output").handler(this::output);
    }

    private void output(RoutingContext request) {
        String runId = request.pathParam("runId");
        Optional<Long> after = Parameters.text(request, "after")
                .filter(text -> text.matches("[0-9]{1,18}"))
                .map(Long::valueOf);
        outputs.read(Parameters.text(request, "indexer"), runId, after.orElse(0L))
                .otherwise(Optional.empty())
                .onSuccess(found -> {
                    if (after.isPresent()) {
                        request.json(found.map(OutputPart::json).orElseGet(JsonObject::new));
                    } else {
                        found.ifPresentOrElse(part -> send(request, part.text()), () -> request.fail(unknown(runId)));
                    }
                });
    }

    private static void send(RoutingContext request, String text) {
        request.response().putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8");
        request.end(text);
    }

    private static HttpException unknown(String runId) {
        return new HttpException(
                404,
                "No output is stored for run \"" + PrintableText.excerpt(runId)
                        + "\". Output is kept for 7 days if the run failed, otherwise until its node restarts.");
    }
}
