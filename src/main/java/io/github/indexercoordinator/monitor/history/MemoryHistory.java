package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.indexer.RunOutputs;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/**
 * The recent events and the last output lines in a node's memory. Its pages are never marked as complete, because a
 * restart empties the memory.
 */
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
     * Returns the whole output as one chunk, and fails if its first line is no longer in memory. The reasons for
     * partial output are read first, so that output whose run ends in between is not reported as complete.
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
