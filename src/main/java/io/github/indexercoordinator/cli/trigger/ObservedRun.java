package io.github.indexercoordinator.cli.trigger;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.TriggerOrigin;
import java.util.Optional;

/**
 * One observation of a run, from an event or from the ledger.
 *
 * @param triggerId empty if the run has no trigger id
 * @param outcome {@link RunOutcome#NONE} while the run is in progress
 * @param error why the run failed, if the ledger has recorded that
 */
record ObservedRun(long fence, String triggerId, Origin origin, Stage stage, RunOutcome outcome, String error) {
    /** Why the lock was taken. */
    enum Origin {
        TRIGGER,
        /** A takeover or handoff. */
        REPEAT,
        RETRY,
        /** An exec or a named socket lock, which never answers a trigger. */
        OTHER_COMMAND;

        static Origin of(RunKind kind, String source, boolean repeat) {
            if (kind != RunKind.JOB) {
                return OTHER_COMMAND;
            }
            if (TriggerOrigin.of(source) == TriggerOrigin.RETRY) {
                return RETRY;
            }
            return repeat ? REPEAT : TRIGGER;
        }
    }

    /** The stages of a run, in order. A run never returns to an earlier stage. */
    enum Stage {
        RUNNING,
        AWAITS_REPEAT,
        AWAITS_RETRY,
        FINAL
    }

    /** The observation in an event; empty if the event neither starts nor ends a run. */
    static Optional<ObservedRun> of(CoordinatorEvent event) {
        if (event instanceof LockWon won) {
            Origin origin =
                    Origin.of(won.kind(), won.run().source(), won.previous().isPresent());
            return Optional.of(new ObservedRun(
                    won.run().fencingToken(),
                    won.run().triggerId().orElse(""),
                    origin,
                    Stage.RUNNING,
                    RunOutcome.NONE,
                    ""));
        }
        if (event instanceof Released end) {
            Stage completed = end.retryIn().isPresent() ? Stage.AWAITS_RETRY : Stage.FINAL;
            return Optional.of(ended(end.run(), end.awaitsRepeat() ? Stage.AWAITS_REPEAT : completed, end.outcome()));
        }
        if (event instanceof LockLost lost && lost.cause().equals(RunOutcome.REVOKED.label())) {
            return Optional.of(ended(lost.run(), Stage.FINAL, RunOutcome.REVOKED));
        }
        return Optional.empty();
    }

    private static ObservedRun ended(CoordinatorEvent.Run run, Stage stage, RunOutcome outcome) {
        Origin origin = Origin.of(run.kind(), run.source(), /* repeat= */ false);
        return new ObservedRun(run.fencingToken(), run.triggerId().orElse(""), origin, stage, outcome, "");
    }

    /** The result for a caller, if this is the last attempt. */
    Verdict verdict() {
        if (outcome.succeeded()) {
            return Verdict.result(ExitCode.DONE, outcome.label());
        }
        if (outcome.deferred()) {
            return Verdict.DEFERRED;
        }
        if (outcome.equals(RunOutcome.LOCK_LOST) || outcome.equals(RunOutcome.REVOKED)) {
            return Verdict.result(ExitCode.LOCK_LOST, outcome.text());
        }
        return Verdict.result(ExitCode.RUN_FAILED, error.isEmpty() ? outcome.label() : outcome + ": " + error);
    }
}
