package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.PausedBy;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.monitor.history.RunHistory.RecordedRun;
import io.github.indexercoordinator.monitor.history.RunRecords.State;
import io.github.indexercoordinator.store.redis.JobRecordEntry;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The runs of a period from all sources, as {@code runs}, the HTTP API and the dashboard list them.
 *
 * @param runs newest first
 * @param dropped the triggers that a pause has dropped, newest first
 * @param completeSince the time from which no run is missing; empty if there is no such time
 * @param page the events that were read
 */
public record RunList(List<Entry> runs, List<Skipped> dropped, Optional<Instant> completeSince, History.Page page) {
    /** A run and whether it is over. */
    public record Entry(RecordedRun run, State state, boolean unsuccessful) {
        /** The run as a line of {@code runs --json}. */
        public JsonObject json() {
            JsonObject json = JsonObject.of("runId", run.id(), "indexer", run.job(), "node", run.node())
                    .put("startedAt", EventJson.timestamp(run.startedAt()));
            run.end()
                    .ifPresent(end -> json.put("endedAt", EventJson.timestamp(end.at()))
                            .put("outcome", end.outcome().label())
                            .put("detail", run.lossCause().or(end::detail).orElse(null))
                            .put("exitCode", end.exitCode().orElse(null))
                            .put("durationMs", end.duration().toMillis())
                            .put("outputTail", end.outputTail().orElse(null)));
            CoordinatorEvent.Run identity = run.identity();
            JsonObject origin = RunKind.toJson(identity.source());
            return json.put("repeatedBy", run.repeatedBy().orElse(null))
                    .put("state", state.label())
                    .put("kind", run.kind().label())
                    .put("scope", origin.getValue("scope"))
                    .put("source", origin.getValue("source"))
                    .put("triggerId", identity.triggerId().orElse(null))
                    .put("slot", identity.slot().or(this::slotOfEnd).orElse(null))
                    .put("by", identity.by().orElse(null))
                    .put("cancelled", run.cancellation().isPresent())
                    .put("cancelledBy", run.cancelledBy().orElse(null));
        }

        /** A start that comes from the ledger lacks the slot. */
        private Optional<String> slotOfEnd() {
            return run.end().map(Released::run).flatMap(CoordinatorEvent.Run::slot);
        }
    }

    static RunList of(RunRecords records, JobRecord record) {
        History.Page page = records.page();
        // The first event of a run counts, so the sources are ordered by their level of detail.
        List<PublishedEvent> events = new ArrayList<>(page.published());
        boolean recordApplies = events.stream().noneMatch(RunList::isFromWatch);
        events.addAll(record.results());
        LedgerHistory.events(records.locks().values()).stream()
                .filter(event -> !isAbandonment(event))
                .forEach(events::add);
        List<Entry> runs = RunHistory.of(events).stream()
                .map(run -> new Entry(run, records.state(run), records.unsuccessful(run)))
                .filter(entry -> entry.state == State.RUNNING
                        || !entry.run.latest().event().at().isBefore(page.since()))
                .toList();
        List<Skipped> dropped = record.dropped().stream()
                .filter(skip -> !skip.at().isBefore(page.since()))
                .sorted(Comparator.comparing(Skipped::at).reversed())
                .toList();
        Optional<Instant> completeSince = Stream.of(
                        pageCompleteSince(page), record.completeSince().filter(start -> recordApplies))
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder())
                .or(() -> newestStartInLedgers(records));
        return new RunList(runs, dropped, completeSince, page);
    }

    /**
     * A ledger ends a dead node's run at its start, because nobody knows the real end. Such a run is listed as lost.
     */
    private static boolean isAbandonment(PublishedEvent event) {
        return event.as(Released.class)
                .filter(end -> end.outcome().equals(RunOutcome.INTERRUPTED)
                        && end.held().isZero())
                .isPresent();
    }

    /** The record omits such runs, so it cannot vouch for the older runs of their job. */
    private static boolean isFromWatch(PublishedEvent event) {
        return event.as(LockWon.class)
                .filter(start -> JobRecordEntry.isFromWatch(start.run()))
                .isPresent();
    }

    private static Optional<Instant> pageCompleteSince(History.Page page) {
        Instant lastRead = page.next()
                .map(oldest -> Instant.ofEpochMilli(oldest.epochMillis() + 1))
                .orElse(Instant.EPOCH);
        return page.completeSince().map(start -> start.isAfter(lastRead) ? start : lastRead);
    }

    /** No run can be missing after this time, because a ledger has its job's last run on any node. */
    private static Optional<Instant> newestStartInLedgers(RunRecords records) {
        return records.locks().values().stream()
                .map(lock -> lock.ledger().last().info().startedAtMillis())
                .filter(millis -> millis > 0)
                .max(Comparator.naturalOrder())
                .map(Instant::ofEpochMilli);
    }

    RunList failures() {
        return new RunList(runs.stream().filter(Entry::unsuccessful).toList(), List.of(), completeSince, page);
    }

    /** Whether no run of the requested period is missing. */
    public boolean complete() {
        return page.outage().isEmpty()
                && completeSince.filter(start -> !start.isAfter(page.since())).isPresent();
    }

    /** Says which runs may be missing, and why. Empty if the list is complete. */
    public Optional<String> warning(Function<Instant, String> timeText) {
        if (complete()) {
            return Optional.empty();
        }
        if (page.completeSince().isEmpty()) {
            Optional<String> start = completeSince
                    .filter(page.since()::isBefore)
                    .map(time -> " Runs before " + timeText.apply(time) + " may be missing.");
            return page.warning(timeText).map(cause -> cause + start.orElse(""));
        }
        String start = timeText.apply(completeSince.orElseThrow());
        if (page.next().isPresent()) {
            return Optional.of("The list is incomplete: older runs are omitted before " + start + ".");
        }
        return Optional.of("Runs before " + start + " may be missing; other nodes' disks may have them.");
    }

    /** A dropped run in the HTTP API. */
    public static JsonObject json(Skipped dropped) {
        return JsonObject.of("at", EventJson.timestamp(dropped.at()), "source", dropped.source())
                .put("triggerId", dropped.triggerId().orElse(null))
                .put("pausedBy", dropped.pause().map(PausedBy::operator).orElse(null))
                .put("pauseReason", dropped.pause().map(PausedBy::reason).orElse(null));
    }
}
