package io.github.indexercoordinator.cli.exec;

import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.indexer.ExecOutput;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.history.CapturedOutputs;
import io.github.indexercoordinator.monitor.history.redis.RedisOutputs;
import io.github.indexercoordinator.monitor.notify.FailedRuns;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.link.RedisLink;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Stores the output of an {@code exec --capture} for {@code logs} and for the failure message. */
record OutputUpload(ExecOutput output, StoreConnections stores, EventJson json) {
    /** How long a store that does not respond may delay the release of the locks. */
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);

    /** Returns whether the output was stored. Never fails. */
    Future<Boolean> store(Released end) {
        OutputPart lines = output.lastLines();
        Future<Void> stored = new CapturedOutputs(stores.records()).put(end, lines);
        List<Future<?>> writes = new ArrayList<>(List.of(stored));
        if (end.failed() && end.run().kind().countsAsResult()) {
            writes.add(FailedRuns.store(stores.records(), end, lines.text()));
        }
        if (!end.succeeded()) {
            for (RedisLink link : stores.redis().all()) {
                writes.add(new RedisOutputs(link::send, stores.redis().eventNames()).write(end, lines.text(), json));
            }
        }
        return Future.join(writes)
                .timeout(STORE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .transform(done -> Future.succeededFuture(stored.succeeded()));
    }
}
