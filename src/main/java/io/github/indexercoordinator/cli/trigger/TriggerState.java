package io.github.indexercoordinator.cli.trigger;

import io.github.indexercoordinator.cli.text.EventText;
import io.github.indexercoordinator.cli.trigger.ObservedRun.Origin;
import io.github.indexercoordinator.cli.trigger.ObservedRun.Stage;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.RunStats;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Optional;

/**
 * The state of one trigger according to its job's ledger.
 *
 * @param last the job's newest run; empty if there is none
 * @param previous the last completed job run, if a newer run or lock has replaced it and its outcome is still known
 * @param locked whether the job's lock is held
 * @param wanted the smallest fencing token of a run that answers the trigger; empty if the trigger is not in the
 *     ledger, or if the state was read through a node
 * @param done whether such a run has completed
 * @param skipped whether the trigger was skipped during another trigger's run
 * @param waitedForLastRun whether the trigger was waiting when the newest run started, whichever id that run carries
 * @param cancelledBy the operator who cancelled the trigger, which also makes it done
 * @param retryPending whether the job's last failure is not final yet
 * @param lost whether the ledger has neither the trigger nor a pending run that would answer it
 */
record TriggerState(
        Optional<ObservedRun> last,
        Optional<ObservedRun> previous,
        boolean locked,
        Optional<Long> wanted,
        boolean done,
        boolean skipped,
        boolean waitedForLastRun,
        Optional<String> cancelledBy,
        boolean retryPending,
        boolean lost) {
    /**
     * Derives the state from the job's ledger.
     *
     * @param remember how long the nodes treat a trigger id as used
     */
    static TriggerState of(LockStatus status, String triggerId, Duration remember) {
        Ledger ledger = status.ledger();
        RunInfo info = ledger.last().info();
        long oldest = status.clockMicros() - remember.toMillis() * 1000;
        Optional<Long> wanted = ledger.wantOf(triggerId).filter(fence -> fence > oldest);
        boolean retryPending = Retry.outstanding(ledger).isPresent();
        ObservedRun last = new ObservedRun(
                ledger.fence(),
                info.triggerId(),
                Origin.of(info.kind(), info.source(), !info.previousRun().isEmpty()),
                stage(info.outcome(), ledger.fence() <= ledger.settledFence(), retryPending),
                info.outcome(),
                info.failures().error().text());
        return new TriggerState(
                Optional.of(last).filter(run -> run.fence() > 0),
                ledger.fence() > ledger.settledFence()
                        ? awaitingRetry(ledger).or(() -> archived(ledger))
                        : Optional.empty(),
                status.holder().isPresent(),
                wanted,
                wanted.isPresent() && status.isSettled(triggerId),
                wanted.isPresent() && status.wasSkipped(triggerId),
                wanted.isPresent() && status.waitedForLastRun(triggerId),
                wanted.flatMap(known -> status.cancelledBy(triggerId)),
                retryPending,
                wanted.isEmpty() && !ledger.hasPendingRun());
    }

    private static Optional<ObservedRun> awaitingRetry(Ledger ledger) {
        return Retry.outstanding(ledger)
                .map(retry -> new ObservedRun(
                        retry.fence(),
                        retry.triggerId(),
                        retry.number() > 1 ? Origin.RETRY : Origin.TRIGGER,
                        Stage.AWAITS_RETRY,
                        RunOutcome.FAILED,
                        ""));
    }

    private static Optional<ObservedRun> archived(Ledger ledger) {
        return RunStats.endingWith(ledger, ledger.settledFence()).map(stats -> {
            // The ledger keeps the trigger id of a completed run until the next trigger arrives.
            boolean named = !ledger.hasPendingRun() && ledger.nextTrigger().atMillis() == stats.startedAtMillis();
            RunOutcome outcome =
                    stats.succeededAtMillis() == stats.endedAtMillis() ? RunOutcome.SUCCEEDED : RunOutcome.FAILED;
            return new ObservedRun(
                    ledger.settledFence(),
                    named ? ledger.nextTrigger().triggerId() : "",
                    Origin.TRIGGER,
                    Stage.FINAL,
                    outcome,
                    "");
        });
    }

    /** Reads the response to {@code GET /api/indexers/JOB?triggerId=ID}. */
    static TriggerState of(JsonObject status) {
        boolean done = Boolean.TRUE.equals(status.getValue("done"));
        boolean retryPending = Boolean.TRUE.equals(status.getValue("retryPending"));
        Optional<ObservedRun> last = Optional.ofNullable(status.getJsonObject("lastRun"))
                .map(run -> {
                    String source = RunKind.sourceIn(run);
                    RunOutcome outcome = RunOutcome.of(EventText.of(run, "outcome"));
                    return new ObservedRun(
                            run.getLong("fence", 0L),
                            EventText.of(run, "triggerId"),
                            Origin.of(RunKind.of(source), source, run.getInteger("attempt", 1) > 1),
                            stage(outcome, done, retryPending),
                            outcome,
                            EventText.of(run, "error"));
                });
        boolean lost = last.isEmpty() && status.getValue("waiting") == null;
        return new TriggerState(
                last,
                Optional.empty(),
                status.getBoolean("held"),
                Optional.empty(),
                done,
                Boolean.TRUE.equals(status.getValue("skipped")),
                Boolean.TRUE.equals(status.getValue("waitedForLastRun")),
                Optional.ofNullable(status.getString("cancelledBy")),
                retryPending,
                lost);
    }

    private static Stage stage(RunOutcome outcome, boolean settled, boolean retryPending) {
        if (!outcome.isRecorded()) {
            return Stage.RUNNING;
        }
        if (!settled) {
            return Stage.AWAITS_REPEAT;
        }
        return retryPending ? Stage.AWAITS_RETRY : Stage.FINAL;
    }

    /** Whether a node has stored the trigger, which confirms it even if the node's event was lost. */
    boolean accepted() {
        return wanted.isPresent() || done;
    }
}
