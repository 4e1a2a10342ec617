package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.Decision.Kind;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers the waiting triggers that an {@link Attempt} has found {@linkplain Kind#COVERED covered} by the run in
 * progress, and that run's holder. After a conflict or a lost reply, a later attempt may find that the run has ended.
 * Without this record, the trigger id that the first attempt stored would make the trigger look like a duplicate of
 * itself. Not thread-safe.
 */
final class CoveredTriggers {
    /** Keyed by identity, because two triggers that arrive within one tick of the boot clock can be equal. */
    private final IdentityHashMap<TriggerRequest, Holder> holders = new IdentityHashMap<>();

    /** Records the triggers that an attempt has found covered, and forgets those that are no longer waiting. */
    void record(List<TriggerRequest> triggers, Answer answer, Obstacles obstacles) {
        if (!holders.isEmpty()) {
            Set<TriggerRequest> waiting = Collections.newSetFromMap(new IdentityHashMap<>());
            waiting.addAll(triggers);
            holders.keySet().retainAll(waiting);
        }
        for (int i = 0; i < answer.perTrigger().size(); i++) {
            if (answer.perTrigger().get(i) == Kind.COVERED && obstacles.jobTaken()) {
                holders.putIfAbsent(triggers.get(i), obstacles.holders().get(0));
            }
        }
    }

    Optional<Holder> holderFor(TriggerRequest trigger) {
        return Optional.ofNullable(holders.get(trigger));
    }
}
