package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.plan.HeldLocks.Lock;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Distinguishes the application locks of other processes from those of the fleet's own runs, whose sessions an operator
 * must never be advised to kill. If a session held a lock before a run started, that run cannot be the holder.
 * Thread-safe.
 */
final class LockSightings {
    /** For each lock, the start times of the runs that were in progress when the lock was first seen. */
    private final Map<Lock, List<Long>> possibleHolders = new ConcurrentHashMap<>();

    void forgetAllBut(Collection<Lock> held) {
        possibleHolders.keySet().retainAll(held);
    }

    /**
     * Records the possible holders of a lock, unless the lock has been seen before.
     *
     * @param current the runs in progress in the lock's group, read after the lock
     */
    void note(Lock lock, List<RunInfo> current) {
        possibleHolders.putIfAbsent(lock, starts(current));
    }

    boolean isForeign(Lock lock, List<RunInfo> current) {
        if (lock.session().isEmpty()) {
            return current.isEmpty();
        }
        return Collections.disjoint(possibleHolders.getOrDefault(lock, starts(current)), starts(current));
    }

    private static List<Long> starts(List<RunInfo> runs) {
        return runs.stream().map(RunInfo::startedAtMillis).toList();
    }
}
