package io.github.indexercoordinator.node;

import io.github.indexercoordinator.contention.ContentionReading;
import io.github.indexercoordinator.event.EventJournal;
import io.github.indexercoordinator.event.OutputPart;
import io.github.indexercoordinator.event.redis.LiveOutputs;
import io.github.indexercoordinator.event.redis.RedisHistory;
import io.github.indexercoordinator.event.redis.RedisJournal;
import io.github.indexercoordinator.event.redis.RedisOutputs;
import io.github.indexercoordinator.store.RedisConnections;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads the fleet's events and job output from Redis. Each method chooses a server that is up at the time of the call,
 * and its result is empty without Redis. Thread-safe.
 */
final class StoredHistory {
    private final Vertx vertx;
    private final RedisConnections redis;
    private final int maxLength;

    /** @param maxLength the number of events to which the streams are trimmed */
    StoredHistory(Vertx vertx, RedisConnections redis, int maxLength) {
        this.vertx = vertx;
        this.redis = redis;
        this.maxLength = maxLength;
    }

    Optional<RedisHistory> events() {
        return redis.any().map(link -> new RedisHistory(link::send, redis.eventNames()));
    }

    /** Replays events to a subscriber, including the separate stream of the job that updates Magento's views. */
    Optional<EventJournal> journal(Supplier<Optional<String>> viewsJob) {
        return redis.any()
                .map(first ->
                        new RedisJournal(() -> redis.any().orElse(first), redis.eventNames(), viewsJob, maxLength));
    }

    /** Analyzes which of these jobs have waited for each other. */
    Optional<ContentionReading> contention(Collection<String> jobs) {
        return events().map(events -> new ContentionReading(jobs, events, maxLength, InstantSource.system()));
    }

    /** The last lines of failed runs. */
    Optional<RedisOutputs> failureOutputs() {
        return redis.any().map(link -> new RedisOutputs(link::send, redis.eventNames()));
    }

    /** Requests a run's output, from this line on, from the node that has it. Empty if no node does. */
    Future<Optional<OutputPart>> output(String job, String runId, long afterLine) {
        return redis.any()
                .map(link -> new LiveOutputs(link::send, redis.eventNames()).read(vertx, job, runId, afterLine))
                .orElseGet(() -> Future.succeededFuture(Optional.empty()));
    }
}
