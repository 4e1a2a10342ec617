package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.Decision.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The waiting triggers that an {@link Attempt} has found covered by a run in progress. After a conflict or a lost reply,
 * a later attempt may find that this run has ended, and the id that the first one stored makes a new trigger look like
 * a duplicate. Not thread-safe.
 */
final class CoveredTriggers {
    private final Map<TriggerRequest, Holder> holders = new HashMap<>();

    /** Takes an attempt's decision, and forgets the triggers that no longer wait. */
    void record(List<TriggerRequest> triggers, Answer answer, Obstacles obstacles) {
        holders.keySet().retainAll(Set.copyOf(triggers));
        for (int i = 0; i < answer.perTrigger().size(); i++) {
            if (answer.perTrigger().get(i) == Kind.COVERED && obstacles.indexerTaken()) {
                holders.putIfAbsent(triggers.get(i), obstacles.holders().get(0));
            }
        }
    }

    Optional<Holder> holderFor(TriggerRequest trigger) {
        return Optional.ofNullable(holders.get(trigger));
    }
}
