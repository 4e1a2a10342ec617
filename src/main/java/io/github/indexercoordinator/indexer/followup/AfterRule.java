package io.github.indexercoordinator.indexer.followup;

import io.github.indexercoordinator.lock.Dependents;
import io.github.indexercoordinator.lock.FollowUp;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.TriggerRequest;
import io.github.indexercoordinator.trigger.Trigger;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Triggers a job after the latest success of a job, or change of a Magento index, in its {@code after} list. The job
 * that succeeded or changed the index is the <em>upstream</em> job, and the triggered one is its <em>dependent</em>.
 */
final class AfterRule {
    /**
     * An older success triggers nothing. The limit exceeds the longest time for which a job can be paused. It must be
     * shorter than the time for which Redis keeps the dependent's ledger, because only that ledger records that the
     * success has already caused a run.
     */
    private static final Duration MAX_AGE = Duration.ofDays(14);

    private AfterRule() {}

    static Optional<Trigger> due(LockStatus dependent, LockStatus upstream) {
        return Dependents.lastSuccessFence(upstream.ledger(), dependent.name())
                .map(fence -> FollowUp.after(upstream.name(), fence))
                .flatMap(followUp -> trigger(dependent, upstream, followUp));
    }

    /**
     * Returns the trigger that is due for changes of these indexes, if any. One trigger covers all of the indexes that
     * the upstream job has changed.
     */
    static Optional<Trigger> dueForIndexes(LockStatus dependent, LockStatus upstream, List<String> indexes) {
        return indexes.stream()
                .flatMap(index -> Dependents.lastIndexedFence(upstream.ledger(), index, dependent.name())
                        .map(fence -> FollowUp.afterIndex(index, upstream.name(), fence))
                        .stream())
                .max(Comparator.comparingLong(FollowUp::position))
                .flatMap(followUp -> trigger(dependent, upstream, followUp));
    }

    private static Optional<Trigger> trigger(LockStatus dependent, LockStatus upstream, FollowUp candidate) {
        return Optional.of(candidate)
                .filter(followUp -> upstream.clockMicros() - followUp.position() < MAX_AGE.toMillis() * 1000)
                .filter(followUp -> followUp.neededIn(dependent.ledger()))
                .map(followUp -> Trigger.ofFollowUp(dependent.name(), id(followUp), followUp));
    }

    /** Returns the trigger id. It is a hash, because the upstream job's name may be too long for an id. */
    private static String id(FollowUp followUp) {
        return "after-" + TriggerRequest.key(followUp.sequence() + "@" + followUp.position());
    }
}
