package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.indexer.OutputTail;
import io.github.indexercoordinator.store.records.SharedRecord;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The last output lines of {@code exec --capture}. No node has them, so they are kept in shared records. Each job has
 * up to three records: for its last success, for its last failure, and for the last multi-job {@code exec} that listed
 * it first.
 */
public record CapturedOutputs(SharedRecords records) implements History {
    static final String ONLY_LAST_LINES = "exec --capture keeps only the last lines";

    private static final String KIND = "exec-output";
    private static final String SUCCEEDED = "/succeeded";
    private static final String FAILED = "/failed";
    private static final String SEVERAL = "/several";
    private static final Duration KEPT = Duration.ofDays(7);

    /** Leaves room for the other fields of the record. */
    private static final int MAX_BYTES = 12_000;

    /**
     * Registers the record kind, so that a node copies these records to a store that missed them, even if it never
     * reads one.
     */
    public CapturedOutputs {
        records.validate(KIND, output -> output.getValue("runId") instanceof String);
    }

    /** Stores the output of a run that has ended. The caller must already have masked its secrets. */
    public Future<Void> put(Released end, OutputPart output) {
        String text = output.text();
        for (int limit = MAX_BYTES; Json.encodeToBuffer(text).length() > MAX_BYTES; limit = limit * 3 / 4) {
            OutputTail tail = new OutputTail(limit);
            ShortOutput.overwritten(output.text()).lines().forEach(tail::add);
            text = tail.text();
        }
        boolean whole = output.from() == 0 && text.equals(output.text());
        String result = end.succeeded() ? SUCCEEDED : FAILED;
        return records.put(
                KIND,
                end.indexerId() + (end.run().kind().countsAsResult() ? result : SEVERAL),
                JsonObject.of(
                        "runId",
                        end.run().runId(),
                        "text",
                        whole ? text : "[earlier output omitted]\n" + text,
                        "whole",
                        whole),
                KEPT);
    }

    /** This source has no events. */
    @Override
    public Future<Page> read(Query query) {
        return Future.succeededFuture(Page.of(query, List.of(), Optional.empty()));
    }

    @Override
    public Future<OutputPart> tail(RunReference run, long afterLine) {
        return find(run)
                .map(stored -> OutputPart.whole(stored.getString("text", "")))
                .map(all ->
                        afterLine < all.next() ? all : new OutputPart(all.next(), all.next(), "", Optional.empty()));
    }

    @Override
    public Future<OutputChunk> chunk(RunReference run, long offset) {
        return find(run)
                .map(stored -> OutputChunk.of(
                        run.node().orElse(""),
                        stored.getString("text", ""),
                        Optional.empty(),
                        stored.getBoolean("whole", false) ? List.of() : List.of(ONLY_LAST_LINES)));
    }

    private Future<JsonObject> find(RunReference run) {
        List<Future<JsonObject>> reads = Stream.of(FAILED, SUCCEEDED, SEVERAL)
                .map(suffix -> find(run, suffix))
                .toList();
        return Future.any(reads)
                .map(found -> reads.stream()
                        .filter(Future::succeeded)
                        .findFirst()
                        .orElseThrow()
                        .result());
    }

    private Future<JsonObject> find(RunReference run, String suffix) {
        return records.read(KIND, run.job() + suffix)
                .compose(found -> found.map(SharedRecord::value)
                        .filter(stored -> stored.getString("runId", "").equals(run.id()))
                        .map(Future::succeededFuture)
                        .orElseGet(() -> Future.failedFuture(MissingOutput.notHere())));
    }
}
