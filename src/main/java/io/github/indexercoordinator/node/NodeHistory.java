package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.contention.Contention;
import io.github.indexercoordinator.contention.ContentionReading;
import io.github.indexercoordinator.event.EventJournal;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.History;
import io.github.indexercoordinator.event.OutputPart;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.run.RunOutputs;
import io.vertx.core.Future;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;

/**
 * Answers a node's queries about past events and job output. It reads events from Redis, and falls back to the node's
 * memory. It reads output from memory first. Thread-safe.
 */
final class NodeHistory {
    private final LiveConfiguration live;
    private final StoredHistory stored;
    private final InstantSource wallClock;
    private final RecentEvents recent;
    private final RunOutputs outputs;

    NodeHistory(LiveConfiguration live, StoredHistory stored, EventJson json, HostResources host) {
        this.live = live;
        this.stored = stored;
        wallClock = host.wallClock();
        recent = new RecentEvents(json, host.wallClock());
        outputs = new RunOutputs(host.clock());
    }

    /** The events that this node has published or received. */
    RecentEvents recent() {
        return recent;
    }

    /** The output of this node's runs. */
    RunOutputs outputs() {
        return outputs;
    }

    History events() {
        History inMemory = History.of(recent);
        return stored.events().<History>map(redis -> redis.orElse(inMemory)).orElse(inMemory);
    }

    /** Replays events to a subscriber that reconnects. Empty without Redis. */
    Optional<EventJournal> journal() {
        return stored.journal(() -> live.jobs().values().stream()
                .filter(IndexerSettings::updatesViews)
                .map(IndexerSettings::id)
                .findFirst());
    }

    /** A run's output after this line. Other nodes are asked only if the job is known. */
    Future<Optional<OutputPart>> output(Optional<String> job, String runId, long afterLine) {
        Optional<OutputPart> local = outputs.after(runId, afterLine);
        return local.isPresent() || job.isEmpty()
                ? Future.succeededFuture(local)
                : stored.output(job.get(), runId, afterLine);
    }

    /** Analyzes which jobs have waited for each other. */
    Future<Contention> contention(Set<String> jobs, Instant since) {
        return stored.contention(jobs)
                .map(reading -> reading.read(since)
                        .recover(cause ->
                                contentionInMemory(jobs, since, "Redis is unreachable: " + cause.getMessage())))
                .orElseGet(() -> contentionInMemory(jobs, since, "this node has no Redis"));
    }

    private Future<Contention> contentionInMemory(Set<String> jobs, Instant since, String reason) {
        return ContentionReading.remembered(jobs, recent, since, wallClock.instant(), reason);
    }
}
