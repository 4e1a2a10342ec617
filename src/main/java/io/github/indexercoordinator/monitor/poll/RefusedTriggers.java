package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The triggers that were refused because the lock stores were unavailable. Not every one is a missed run, because a
 * node that reached the stores may have accepted the same trigger. Not thread-safe.
 */
final class RefusedTriggers {
    /** Larger than the number of trigger ids that a ledger remembers. */
    private static final int MAX_PER_JOB = 100;

    private final Map<String, List<Refusal>> byJob = new HashMap<>();

    /** @param remember how long the nodes treat a trigger id as used */
    private record Refusal(Optional<String> id, Instant arrivedAt, Duration remember) {
        boolean isAcceptedIn(Ledger ledger) {
            long oldest = arrivedAt.minus(remember).toEpochMilli() * 1000;
            return id.filter(known -> SlotCall.hasTaken(ledger, known)
                            || ledger.wantOf(known).orElse(Long.MIN_VALUE) > oldest)
                    .isPresent();
        }
    }

    /**
     * Records a refused trigger under the time of its arrival, not of its refusal. Another node may have run the job
     * while the trigger waited for the stores.
     */
    void add(Skipped skip, Instant refusedAt, Duration remember) {
        List<Refusal> refusals = byJob.computeIfAbsent(skip.indexerId(), job -> new ArrayList<>());
        refusals.removeIf(earlier -> earlier.id().equals(skip.triggerId()));
        refusals.add(new Refusal(skip.triggerId(), refusedAt.minus(skip.waited().orElse(Duration.ZERO)), remember));
        if (refusals.size() > MAX_PER_JOB) {
            refusals.remove(0);
        }
    }

    /** Whether the job was read after all of its refused triggers had arrived. */
    boolean areOlderThan(JobStatus job) {
        return byJob.getOrDefault(job.name(), List.of()).stream()
                .allMatch(refusal -> job.isCurrent() && job.readAt().isAfter(refusal.arrivedAt()));
    }

    void forget(String job) {
        byJob.remove(job);
    }

    /** The arrival time of the job's newest refused trigger that no other node has accepted. */
    Optional<Instant> missedAt(String job, Ledger ledger) {
        return byJob.getOrDefault(job, List.of()).stream()
                .filter(refusal -> !refusal.isAcceptedIn(ledger))
                .map(Refusal::arrivedAt)
                .max(Comparator.naturalOrder());
    }
}
