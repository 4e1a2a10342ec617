package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.History;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.RunHistory;
import io.github.indexercoordinator.event.RunHistory.RecordedRun;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.run.RunEvents;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The history together with the ledgers. A ledger knows its job's last run on any node, even if the history does not.
 *
 * @param locks by job, read before the history; a job is missing if no lock store answered
 */
record RunRecords(History.Page page, Map<String, LockStatus> locks) {
    enum State {
        ENDED,
        RUNNING,
        /** It holds no lock any more, but no end was recorded. */
        LOST,
        /** No end was recorded, and the lock cannot be read. */
        UNKNOWN;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The history's events, followed by the start and end of each ledger's last run. */
    List<PublishedEvent> events() {
        List<PublishedEvent> events = new ArrayList<>();
        page.events().forEach(json -> EventReader.read(json).ifPresent(events::add));
        locks.values().stream()
                .filter(status -> describesARun(status.ledger()))
                .forEach(status -> events.addAll(lastRun(status)));
        return events;
    }

    /** Newest first. */
    List<RecordedRun> runs() {
        return RunHistory.of(events());
    }

    State state(RecordedRun run) {
        if (run.end().isPresent()) {
            return State.ENDED;
        }
        if (run.repeatedBy().isPresent()) {
            return State.LOST;
        }
        LockStatus status = locks.get(run.job());
        if (status == null) {
            return State.UNKNOWN;
        }
        boolean holds = status.holders().values().stream()
                .flatMap(Optional::stream)
                .anyMatch(holder -> OwnerToken.runId(holder.owner()).equals(run.id()));
        // The fence is the time of the decision, which is stored a moment later.
        boolean startedSince = run.identity().fence() > Math.max(status.ledger().fence(), status.clock() - 5_000_000);
        return holds || startedSince ? State.RUNNING : State.LOST;
    }

    /** A revocation erases the run's id, and a retracted grant carries the unsettled result of the run before it. */
    private static boolean describesARun(Ledger ledger) {
        RunInfo info = ledger.last().info();
        boolean completed = !info.outcome().isEmpty() && !RunOutcome.isCutShort(info.outcome());
        boolean retracted = info.kind() == RunKind.JOB && completed && ledger.fence() > ledger.settled();
        return !ledger.last().token().isEmpty() && !retracted && !info.neverStarted();
    }

    private static List<PublishedEvent> lastRun(LockStatus status) {
        LastRun last = status.ledger().last();
        RunInfo info = last.info();
        Instant start = Instant.ofEpochMilli(info.startedAt());
        RunEvents events =
                new RunEvents(List.of(status.name()), Duration.ZERO, new EventJson(info.node()), () -> start);
        LockWon won = (LockWon) events.begun(last, List.of());
        if (info.outcome().isEmpty()) {
            return List.of(reconstructed(info.node(), won));
        }
        Duration took = Duration.ofMillis(Math.max(0, info.endedAt() - info.startedAt()));
        RunInfo.Failures failures = info.failures();
        Optional<String> error = Optional.of(failures.error())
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
                took,
                took,
                error);
        return List.of(reconstructed(info.node(), won), reconstructed(info.node(), end));
    }

    private static PublishedEvent reconstructed(String node, CoordinatorEvent event) {
        return new PublishedEvent(node, event, new EventJson(node).write(event).put("fromLedger", true));
    }
}
