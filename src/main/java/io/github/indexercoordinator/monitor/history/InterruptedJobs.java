package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.AbandonedRun;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the jobs whose runs a node's previous process started and never finished. The result may be incomplete, because
 * failed reads are ignored. Call it from a Vert.x context.
 *
 * @param restartedAt when the node's current process started
 */
public record InterruptedJobs(
        String node, Instant restartedAt, Supplier<Collection<String>> jobs, FleetHistory fleet, History disk) {
    private record Suspect(String job, String runId) {}

    /**
     * The jobs with a run that the stores show as unfinished, abandoned or taken over, sorted by name.
     *
     * @param since when the previous process started
     */
    public Future<List<String>> inStores(Instant since, Instant lastHeartbeat) {
        Set<Suspect> suspects = ConcurrentHashMap.newKeySet();
        Future<?> ledgers = fleet.runs(new History.Query(Optional.empty(), lastHeartbeat, 1, /* skips= */ false))
                .map(records -> suspects.addAll(records.locks().values().stream()
                        .flatMap(lock -> inLedger(lock, lastHeartbeat))
                        .toList()));
        // The next run overwrites a takeover in the ledger, so the events are searched too.
        return ledgers.transform(read -> fleet.replay(
                        lastHeartbeat,
                        entry -> EventReader.read(entry.json())
                                .flatMap(this::takenOver)
                                .ifPresent(suspects::add)))
                .transform(read -> confirm(suspects, since));
    }

    private Stream<Suspect> inLedger(LockStatus lock, Instant lastHeartbeat) {
        LastRun last = lock.ledger().last();
        RunInfo info = last.info();
        List<String> runIds = new ArrayList<>();
        if (info.node().equals(node)
                && (!info.outcome().isRecorded() || info.outcome().equals(RunOutcome.GIVEN_UP))) {
            runIds.add(last.id());
        }
        if (info.reason() == RunInfo.Reason.TAKEOVER
                && info.previousNode().equals(node)
                && info.startedAtMillis() > lastHeartbeat.toEpochMilli()) {
            runIds.add(info.previousRun());
        }
        AbandonedRun.newest(lock.ledger())
                .filter(run ->
                        run.node().equals(node) && !run.byExec() && run.at().isAfter(lastHeartbeat))
                .ifPresent(run -> runIds.add(run.runId()));
        return runIds.stream().map(id -> new Suspect(lock.name(), id));
    }

    private Optional<Suspect> takenOver(PublishedEvent published) {
        return published.event() instanceof CoordinatorEvent.LockWon start
                        && start.reason().equals("takeover")
                ? start.previous()
                        .filter(run -> run.node().equals(Optional.of(node)))
                        .map(run -> new Suspect(start.indexerId(), run.runId()))
                : Optional.empty();
    }

    /**
     * The jobs whose last run has no end event on the node's disk. End events are also missing if the disk was not
     * writable.
     */
    public Future<List<String>> onDisk(Instant since) {
        Set<Suspect> suspects = ConcurrentHashMap.newKeySet();
        EventId restart = new EventId(restartedAt.toEpochMilli(), 0);
        return inTurn(
                        jobs.get(),
                        job -> disk.read(new History.Query(Optional.of(job), since, 1, /* skips= */ false)
                                        .olderThan(restart))
                                .map(page -> suspects.addAll(starts(page.published())
                                        .map(start ->
                                                new Suspect(job, start.run().runId()))
                                        .toList())))
                .compose(read -> confirm(suspects, since));
    }

    private Future<List<String>> confirm(Set<Suspect> suspects, Instant since) {
        Set<String> confirmed = new ConcurrentSkipListSet<>();
        return inTurn(
                        suspects,
                        run -> fleet.runs(History.Query.ofRun(run.job(), run.runId()))
                                .map(records -> diedWithProcess(run, records, since) && confirmed.add(run.job())))
                .map(read -> List.copyOf(confirmed));
    }

    /**
     * Whether a run died with the previous process. Only the node's own {@code released} event counts as an end,
     * because other nodes also mark a dead run as ended in the ledger.
     */
    private boolean diedWithProcess(Suspect run, RunRecords records, Instant since) {
        boolean ended = records.page().published().stream()
                .anyMatch(published -> published.event() instanceof CoordinatorEvent.Released end
                        && published.node().equals(node)
                        && end.at().isBefore(restartedAt));
        return !ended
                && starts(records.events())
                        .filter(start -> start.run().runId().equals(run.runId()))
                        .allMatch(start -> start.kind() == RunKind.JOB
                                && start.at().isAfter(since)
                                && start.at().isBefore(restartedAt));
    }

    private static Stream<CoordinatorEvent.LockWon> starts(List<PublishedEvent> events) {
        return events.stream().flatMap(event -> event.as(CoordinatorEvent.LockWon.class).stream());
    }

    /** Reads the items one at a time, because the disk reader queues only a few requests. Never fails. */
    private static <T> Future<?> inTurn(Collection<T> items, Function<T, Future<?>> read) {
        Future<?> all = Future.succeededFuture();
        for (T item : items) {
            all = all.transform(previous -> read.apply(item));
        }
        return all.otherwiseEmpty();
    }
}
