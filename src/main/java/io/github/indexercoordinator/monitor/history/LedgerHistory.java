package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.MeasuredDuration;
import io.github.indexercoordinator.lock.RunInfo;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The start and end of each job's last run on any node, reconstructed from its ledger. These events have the field
 * {@code fromLedger}, and fewer details than the originals.
 *
 * @param reader reads the locks of these jobs, and leaves out those for which no store responds
 * @param jobs the jobs that a query without a job refers to
 */
public record LedgerHistory(
        Function<Collection<String>, Future<Map<String, LockStatus>>> reader, Supplier<Collection<String>> jobs)
        implements History {
    /** For a process that shares no lock store with the nodes. */
    public static final LedgerHistory NONE = new LedgerHistory(jobs -> Future.succeededFuture(Map.of()), List::of);

    @Override
    public Future<Page> read(Query query) {
        return reader.apply(query.indexer().<Collection<String>>map(List::of).orElseGet(jobs))
                .map(locks -> Page.ofMatching(query, events(locks.values())));
    }

    static List<PublishedEvent> events(Collection<LockStatus> locks) {
        return locks.stream()
                .filter(status -> describesARun(status.ledger()))
                .flatMap(status -> lastRun(status).stream())
                .toList();
    }

    /**
     * Whether the ledger's last entry is a real run. Two cases are not. A revocation erases the run's id. An
     * acquisition that was undone leaves the previous run's result under a new fencing token, which is above
     * {@code settledFence}.
     */
    private static boolean describesARun(Ledger ledger) {
        RunInfo info = ledger.last().info();
        boolean completed = info.outcome().isRecorded() && !info.outcome().isCutShort();
        boolean retracted = info.kind() == RunKind.JOB && completed && ledger.fence() > ledger.settledFence();
        return !ledger.last().ownerToken().isEmpty() && !retracted && !info.neverStarted();
    }

    private static List<PublishedEvent> lastRun(LockStatus status) {
        LastRun last = status.ledger().last();
        RunInfo info = last.info();
        Instant start = Instant.ofEpochMilli(info.startedAtMillis());
        LockWon won = last.startEvent(start, Duration.ZERO, List.of(status.name()), List.of());
        if (!info.outcome().isRecorded()) {
            return List.of(reconstructed(info.node(), won));
        }
        Duration took = Duration.ofMillis(Math.max(0, info.endedAtMillis() - info.startedAtMillis()));
        RunInfo.Failures failures = info.failures();
        Optional<String> error = Optional.of(failures.error().text())
                .filter(line ->
                        !line.isEmpty() && failures.runId().equals(won.run().runId()));
        Released end = new Released(
                status.name(),
                start.plus(took),
                won.run(),
                info.outcome(),
                Optional.of(info.detail()).filter(detail -> !detail.isEmpty()),
                List.of(),
                Optional.empty(),
                MeasuredDuration.ofLastRun(status.ledger()).orElse(took),
                took,
                error);
        return List.of(reconstructed(info.node(), won), reconstructed(info.node(), end));
    }

    private static PublishedEvent reconstructed(String node, CoordinatorEvent event) {
        return new PublishedEvent(node, event, new EventJson(node).write(event).put("fromLedger", true));
    }
}
