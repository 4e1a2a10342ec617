package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.indexer.RunOutputs;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** The recent events and output tails in a node's memory. It is never complete, because a restart empties it. */
public record MemoryHistory(String node, RecentEvents events, RunOutputs outputs) implements History {
    @Override
    public Future<Page> read(Query query) {
        List<EventEntry> matching = events.oldestFirst().stream()
                .filter(event -> query.fits(event) && query.includes(event.id()))
                .toList();
        return Future.succeededFuture(Page.of(query, matching, Optional.empty()));
    }

    @Override
    public Future<OutputPart> tail(RunReference run, long afterLine) {
        return outputs.after(run.id(), afterLine)
                .map(Future::succeededFuture)
                .orElseGet(() -> Future.failedFuture(MissingOutput.notHere()));
    }

    /**
     * Succeeds only if the tail still contains the first line of the output. The reasons for partial output are read
     * before the tail, because lines may still arrive.
     */
    @Override
    public Future<OutputChunk> chunk(RunReference run, long offset) {
        List<String> reasons = outputs.whyPartial(run.id());
        return tail(run, 0)
                .compose(tail -> offset == 0 && tail.from() == 0
                        ? Future.succeededFuture(OutputChunk.of(node, tail.text(), Optional.empty(), reasons))
                        : Future.failedFuture(MissingOutput.notHere()));
    }
}
