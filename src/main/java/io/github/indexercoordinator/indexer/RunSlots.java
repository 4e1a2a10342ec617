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

/** Enforces {@code maxRuns} for the jobs of one node. A freed slot goes to the job that has waited longest. Thread-safe. */
public final class RunSlots {
    private final IntSupplier limit;
    private final Set<String> holders = new HashSet<>();
    private final Map<String, Runnable> waiters = new LinkedHashMap<>();

    /** @param limit the current limit; 0 for none */
    public RunSlots(IntSupplier limit) {
        this.limit = limit;
    }

    /**
     * Takes a slot for the job unless it has one already.
     *
     * @param onAssigned if none is free, runs on any thread once the job has been given one, which it must release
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
     * Returns how long the job should wait, given the number of other jobs that have a slot. If that is zero, it takes a
     * free slot in the same step, so that jobs which are due together count each other.
     */
    synchronized Duration acquireUnlessDelayed(String job, IntFunction<Duration> delay) {
        Duration wait = delay.apply(holders.size() - (holders.contains(job) ? 1 : 0));
        if (wait.isZero() && waiters.isEmpty() && hasRoom()) {
            holders.add(job);
        }
        return wait;
    }

    /** Frees the job's slot if it has one. A waiting job keeps its place. */
    void release(String job) {
        synchronized (this) {
            holders.remove(job);
        }
        assignFreeSlots();
    }

    /** Frees the job's slot and its place in the queue. */
    void leave(String job) {
        synchronized (this) {
            waiters.remove(job);
        }
        release(job);
    }

    /** Must also be called after the limit has changed. */
    public void assignFreeSlots() {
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

    /** Whether a further job could start now. */
    public synchronized boolean hasRoom() {
        int max = limit.getAsInt();
        return max == 0 || holders.size() < max;
    }
}
