package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.monitor.history.RunHistory.RecordedRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Runs from the history and the ledgers. A ledger has its job's last run on any node, even if the history lacks it.
 *
 * @param locks by job, read before the history; a job is missing if no lock store responded
 */
public record RunRecords(History.Page page, Map<String, LockStatus> locks) {
    /** Whether a run is over. */
    public enum State {
        ENDED,
        RUNNING,
        /** The run no longer holds its lock, but no end was recorded. */
        LOST,
        /** The run no longer holds its lock, and its result cannot be read until Redis is back. */
        UNREPORTED,
        /** No end was recorded, and the lock cannot be read. */
        UNKNOWN;

        public String label() {
            return (this == UNREPORTED ? UNKNOWN : this).name().toLowerCase(Locale.ROOT);
        }
    }

    /** The history's events, followed by the start and end of each ledger's last run. */
    public List<PublishedEvent> events() {
        List<PublishedEvent> events = new ArrayList<>(page.published());
        events.addAll(LedgerHistory.events(locks.values()));
        return events;
    }

    /** The runs, newest first. */
    public List<RecordedRun> runs() {
        return RunHistory.of(events());
    }

    /** The run with this id. */
    public Optional<RecordedRun> run(String id) {
        return runs().stream().filter(run -> run.id().equals(id)).findFirst();
    }

    /**
     * The reference with which to request a run's output. If the run is not listed but is the job's last failure, the
     * ledger supplies its node.
     */
    public RunReference reference(String job, String id) {
        RunReference unlisted = RunReference.of(job, id);
        return run(id).map(RecordedRun::reference)
                .or(() -> Optional.ofNullable(locks.get(job))
                        .map(status -> status.ledger().last().info().failures())
                        .filter(failures -> failures.runId().equals(id))
                        .map(failures -> unlisted.on(failures.node())))
                .orElse(unlisted);
    }

    /** Whether the run ended without success, or was lost. A deferred run does not count. */
    public boolean unsuccessful(RecordedRun run) {
        return run.end()
                .map(end -> !end.succeeded() && !end.outcome().deferred())
                .orElseGet(() -> state(run) == State.LOST);
    }

    /** Whether the job's ledger shows that nothing has started after this run. */
    public boolean isLastInLedger(RecordedRun run) {
        return Optional.ofNullable(locks.get(run.job()))
                .filter(status -> status.ledger().last().id().equals(run.id()))
                .isPresent();
    }

    public State state(RecordedRun run) {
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
                .anyMatch(holder -> OwnerToken.runId(holder.ownerToken()).equals(run.id()));
        // Whether the run started after its lock was read. A fencing token is the store's time in microseconds, taken
        // shortly before the lock is written, hence the margin of 5 s.
        boolean startedSince =
                run.identity().fencingToken() > Math.max(status.ledger().fence(), status.clockMicros() - 5_000_000);
        if (holds || startedSince) {
            return State.RUNNING;
        }
        // A ledger records the end of only its job's last run. The end of an earlier run may be unreadable while Redis
        // is down.
        return isRedisDown() && !isLastInLedger(run) ? State.UNREPORTED : State.LOST;
    }

    /**
     * Whether Redis is configured but down. This is false if Redis is not configured: the events then come from the
     * run's own node, so a missing end means that the run was lost.
     */
    private boolean isRedisDown() {
        return page.outage()
                .filter(outage -> outage.reason().startsWith(FleetHistory.REDIS_UNAVAILABLE))
                .isPresent();
    }
}
