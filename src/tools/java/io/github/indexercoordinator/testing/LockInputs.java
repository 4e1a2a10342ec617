package io.github.indexercoordinator.testing;

import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.lock.LockObservation;
import io.github.indexercoordinator.lock.LockTerms;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Creates inputs for the lock rules with defaults for the safety-related values, which production code must always
 * supply explicitly.
 */
public final class LockInputs {
    private LockInputs() {}

    /** An observation in which all stores responded and reported the same clock. */
    public static LockObservation observation(boolean jobTaken, boolean groupTaken, long clockMicros, Duration readAt) {
        return new LockObservation(
                jobTaken,
                /* unrecordedHolder= */ false,
                groupTaken,
                clockMicros,
                clockMicros,
                /* missingClockMicros= */ 0,
                /* undatedFence= */ 0,
                readAt,
                List.of(),
                LockObservation.Doubt.NONE);
    }

    /** The terms of a job whose interrupted runs are repeated. */
    public static Decision.Terms repeatableTerms(String node, boolean queuesWhenBusy, Duration duplicateWindow) {
        return new Decision.Terms(node, queuesWhenBusy, duplicateWindow, /* atMostOnce= */ false);
    }

    /** Terms for one lock that waits for external locks, yields to no other lock, and requires no store. */
    public static LockTerms singleLock(String name, Duration ttl, LockTerms.EventFactory events) {
        return new LockTerms(
                List.of(name),
                List.of(),
                ttl,
                ttl.dividedBy(3),
                Duration.ofSeconds(1),
                /* waitsForExternalLocks= */ true,
                Optional.empty(),
                events);
    }
}
