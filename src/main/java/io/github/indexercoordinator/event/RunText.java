package io.github.indexercoordinator.event;

import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import java.util.Optional;

/** Describes the start and end of a run according to its {@link RunKind}. The log and the CLI share these texts. */
public final class RunText {
    private RunText() {}

    /**
     * Describes who has taken the lock, such as "locked by exec --all". Empty for a job run or an {@code exec} of that
     * job alone.
     */
    public static Optional<String> lockedFor(LockWon won) {
        if (won.kind() == RunKind.HOLD) {
            return Optional.of("locked through the local socket");
        }
        return won.kind().countsAsResult()
                ? Optional.empty()
                : Optional.of("locked by " + won.kind().description());
    }

    /**
     * Describes how a run ended. Work under a lock of the local socket has no known result, so its success is shown as
     * "unlocked". The outcome of a deployment or an {@code exec} of several jobs is prefixed with its kind, because it
     * is not this job's result.
     */
    public static String outcome(Released end) {
        RunKind kind = end.run().kind();
        String outcome = end.cancelledBy()
                .map(operator -> RunOutcome.REVOKED.text() + " by " + operator)
                .orElse(end.outcome().label());
        if (kind == RunKind.HOLD) {
            return end.succeeded() ? "unlocked" : outcome;
        }
        return kind.countsAsResult() ? outcome : kind.description() + " " + outcome;
    }

    /** The run's detail, unless {@link #outcome} already includes it. */
    public static Optional<String> detail(Released end) {
        return end.detail().filter(detail -> end.cancelledBy().isEmpty());
    }
}
