package io.github.indexercoordinator.indexer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;

/**
 * Enforces {@code maxRuns} for the jobs of one node. A job needs a permit to run, and a released permit goes to the job
 * that has waited longest. Thread-safe.
 */
public final class RunPermits {
    private final IntSupplier limit;
    private final Set<String> holders = new HashSet<>();
    private final Map<String, Runnable> waiters = new LinkedHashMap<>();

    /**
     * Creates the permits for a node.
     *
     * @param limit supplies the current number of permits; 0 means no limit
     */
    public RunPermits(IntSupplier limit) {
        this.limit = limit;
    }

    /**
     * Acquires a permit for the job, or else adds the job to the queue. Returns whether the job now has a permit.
     *
     * @param onAssigned runs on any thread when the queued job is given a permit, which the job must release
     */
    synchronized boolean acquire(String job, Runnable onAssigned) {
        if (holders.contains(job) || (waiters.isEmpty() && hasRoom())) {
            holders.add(job);
            return true;
        }
        waiters.put(job, onAssigned);
        return false;
    }

    /**
     * Returns how long the job should wait before it starts a run. If the wait is zero, the job atomically acquires a
     * permit if one is free, so that the next job that is due at the same time sees the higher count.
     *
     * @param delay computes the wait from the number of other jobs that have a permit
     */
    synchronized Duration acquireUnlessDelayed(String job, IntFunction<Duration> delay) {
        Duration wait = delay.apply(holders.size() - (holders.contains(job) ? 1 : 0));
        if (wait.isZero() && waiters.isEmpty() && hasRoom()) {
            holders.add(job);
        }
        return wait;
    }

    /** Releases the job's permit if it has one. A waiting job keeps its place in the queue. */
    void release(String job) {
        synchronized (this) {
            holders.remove(job);
        }
        assignFreePermits();
    }

    /** Releases the job's permit, and removes the job from the queue. */
    void leave(String job) {
        synchronized (this) {
            waiters.remove(job);
        }
        release(job);
    }

    /** Gives the free permits to the jobs that have waited longest. Must also be called after the limit has changed. */
    public void assignFreePermits() {
        List<Runnable> assigned = new ArrayList<>();
        synchronized (this) {
            while (!waiters.isEmpty() && hasRoom()) {
                String job = waiters.keySet().iterator().next();
                holders.add(job);
                assigned.add(waiters.remove(job));
            }
        }
        assigned.forEach(Runnable::run);
    }

    /** Whether a permit is free, so that another job could start now. */
    public synchronized boolean hasRoom() {
        int max = limit.getAsInt();
        return max == 0 || holders.size() < max;
    }
}
