package io.github.indexercoordinator.indexer.followup;

import io.github.indexercoordinator.indexer.HeadStart;
import io.github.indexercoordinator.lock.FollowUp;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.trigger.Trigger;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Decides when this node sends the trigger for a retry that is stored in the job's ledger. The node on which the job
 * failed waits longer, so that another node gets the retry first.
 */
final class RetryRule {
    private RetryRule() {}

    /** A retry's trigger and the time until this node should send it. The time is zero if it should be sent now. */
    record Planned(Trigger trigger, Duration dueIn) {}

    static Optional<Planned> next(LockStatus job, String node) {
        return Retry.outstanding(job.ledger()).flatMap(retry -> plan(retry, job, node));
    }

    private static Optional<Planned> plan(Retry retry, LockStatus job, String node) {
        FollowUp followUp = FollowUp.retryOf(retry.fence());
        if (!followUp.neededIn(job.ledger())) {
            return Optional.empty();
        }
        Duration dueIn = Duration.of(retry.dueAtMicros() - job.clockMicros(), ChronoUnit.MICROS);
        if (retry.node().equals(node)) {
            dueIn = dueIn.plus(HeadStart.AFTER_FAILURE);
        }
        Trigger trigger = Trigger.ofFollowUp(job.name(), retry.triggerId(), followUp);
        return Optional.of(new Planned(trigger, dueIn.isNegative() ? Duration.ZERO : dueIn));
    }
}
