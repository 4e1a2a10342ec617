package io.github.indexercoordinator.store.migration;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.Ledger.Request;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.TriggerRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * A job's state in one store in format 1. Absent texts are empty and absent numbers are 0.
 *
 * @param counter the highest fencing token issued, which may not have led to a run
 * @param pendingFence the lowest fencing token of a run that satisfies the pending trigger
 */
public record Format1Job(long counter, Run run, long pendingFence, Request pending, Pause pause) {
    private static final Set<String> UNFINISHED_OUTCOMES = Set.of("", "interrupted", "lock-lost");

    /**
     * The last run.
     *
     * @param trigger the trigger's id and source, with the run's start time
     * @param abandoned how many earlier attempts died with their node
     * @param endedAt milliseconds since 1970
     */
    record Run(
            long fence,
            String owner,
            Request trigger,
            int attempt,
            int abandoned,
            String outcome,
            String detail,
            long endedAt) {
        boolean needsRepeat() {
            return fence > 0 && UNFINISHED_OUTCOMES.contains(outcome);
        }

        LastRun toLastRun(long highestFence) {
            RunInfo info = new RunInfo(
                    OwnerToken.node(owner).orElse(""),
                    trigger.triggerId(),
                    RunKind.jobSource(trigger.source()),
                    "",
                    RunInfo.Reason.TRIGGER,
                    attempt,
                    "",
                    "",
                    trigger.atMillis(),
                    RunOutcome.NONE,
                    "",
                    0,
                    RunInfo.Failures.NONE);
            LastRun started = new LastRun(highestFence, owner, needsRepeat() ? abandoned + 1 : 0, info);
            return outcome.isEmpty() ? started : started.ended(RunOutcome.decode(outcome, detail), detail, endedAt);
        }
    }

    /**
     * Converts this state to a ledger.
     *
     * @param clock the store's time, in microseconds since 1970
     * @param usedIds when the run for each trigger id completed, in microseconds, by {@link TriggerRequest#key}
     */
    Ledger toLedger(long clock, Map<String, Long> usedIds) {
        // New fencing tokens are derived from the clock, so the counter matters only if it is ahead of the clock.
        long fence = counter > clock ? Math.max(counter, run.fence()) : run.fence();
        long settled = run.needsRepeat() ? run.fence() - 1 : run.fence();
        long wanted = run.needsRepeat() ? fence : settled;
        Map<String, Long> ids = new HashMap<>();
        usedIds.forEach((key, completedAt) -> ids.put(key, Math.min(completedAt, settled)));
        remember(ids, run.trigger(), wanted);

        Request next = Ledger.NONE.nextTrigger();
        if (pendingFence > run.fence()) {
            wanted = Math.max(fence + 1, Math.min(pending.atMillis() * 1000, clock));
            next = pending;
            remember(ids, pending, wanted);
        }
        Pause current = pause.untilMicros() > clock ? pause : Pause.NONE;
        return new Ledger(run.toLastRun(fence), wanted, settled, next, current, ids, Map.of());
    }

    private static void remember(Map<String, Long> ids, Request request, long fence) {
        if (!request.triggerId().isEmpty()) {
            ids.put(TriggerRequest.key(request.triggerId()), fence);
        }
    }
}
