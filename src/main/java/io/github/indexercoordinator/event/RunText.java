package io.github.indexercoordinator.event;

import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import java.util.Optional;

/** The words for a run's start and end that depend on its kind. The log and the commands share them. */
public final class RunText {
    private RunText() {}

    /** Describes a lock that was not taken for a run of the job itself; empty for such a run. */
    public static Optional<String> lockedFor(LockWon won) {
        if (won.kind() == RunKind.HOLD) {
            return Optional.of("locked through the local socket");
        }
        return won.kind().countsAsResult()
                ? Optional.empty()
                : Optional.of("locked by " + won.kind().description());
    }

    /** A socket lock has no result, and that of an exec of several jobs is not this job's. */
    public static String outcome(Released end) {
        RunKind kind = end.run().kind();
        if (kind == RunKind.HOLD) {
            return end.succeeded() ? "unlocked" : end.outcome().label();
        }
        return kind.countsAsResult() ? end.outcome().label() : kind.description() + " " + end.outcome();
    }
}
