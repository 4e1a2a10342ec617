package io.github.indexercoordinator.run;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.event.QueueReason;
import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockObservation;
import io.github.indexercoordinator.lock.Race;
import io.github.indexercoordinator.lock.TriggerRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Applies {@code nodes}, {@code maxRuns} and draining to {@link Decision}. A node that may not start a run decides as
 * if a group's lock were taken, which stores the trigger for any node that may. Used from the job's context.
 */
final class PlacementRule implements Race.Rule {
    private final Decision.Terms terms;
    private final boolean eligible;
    private final BooleanSupplier draining;
    private final BooleanSupplier acquireSlot;
    private Optional<QueueReason> obstacle = Optional.empty();

    PlacementRule(IndexerSettings job, RunResources resources, BooleanSupplier draining, BooleanSupplier acquireSlot) {
        this.terms = new Decision.Terms(
                resources.node(),
                job.whenBusy() == WhenBusy.QUEUE,
                resources.remember(),
                job.policy().onInterrupt() == OnInterrupt.FAIL);
        this.eligible = job.policy().nodes().matches(resources.node());
        this.draining = draining;
        this.acquireSlot = acquireSlot;
    }

    @Override
    public Answer decide(Ledger ledger, List<TriggerRequest> asks, LockObservation locks, String token) {
        Answer answer = Decision.decide(ledger, asks, locks, terms, token);
        obstacle = answer.kind() == Decision.Kind.GRANTED ? admit() : Optional.empty();
        if (obstacle.isEmpty()) {
            return answer;
        }
        LockObservation blocked =
                new LockObservation(locks.jobTaken(), /* groupTaken= */ true, locks.clock(), locks.readAt());
        return Decision.decide(ledger, asks, blocked, terms, token);
    }

    /** Takes a slot for the run, or returns why this node may not start it. */
    private Optional<QueueReason> admit() {
        if (!eligible) {
            return Optional.of(QueueReason.NODES);
        }
        if (draining.getAsBoolean()) {
            return Optional.of(QueueReason.DRAINING);
        }
        return acquireSlot.getAsBoolean() ? Optional.empty() : Optional.of(QueueReason.MAX_RUNS);
    }

    /** Why the last decision queued a run whose locks were free; empty if it did not. */
    Optional<QueueReason> obstacle() {
        return obstacle;
    }
}
