package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A job's newest run, which is the one with the largest fencing token. Immutable.
 *
 * @param fence its fencing token: larger than that of every earlier run, and at least the store's clock, in µs since
 *     1970, when the run started
 * @param ownerToken the value of its locks; empty if it was revoked
 * @param tries the number of consecutive job runs, up to this one, that have not recorded their end; 0 once this job
 *     run has ended. An {@code exec} keeps the count of the run before it.
 */
public record LastRun(long fence, String ownerToken, int tries, RunInfo info) {
    public static final LastRun NONE = new LastRun(0, "", 0, RunInfo.NONE);

    /** The id that names this run in events and in the history. */
    public String id() {
        return OwnerToken.runId(ownerToken);
    }

    /** Returns the newer run. Of two copies of the same run, returns the one that has ended. */
    LastRun merge(LastRun other) {
        if (fence != other.fence) {
            return fence > other.fence ? this : other;
        }
        if (tries != other.tries) {
            return tries < other.tries ? this : other;
        }
        if (!ownerToken.equals(other.ownerToken)) {
            return ownerToken.compareTo(other.ownerToken) > 0 ? this : other;
        }
        return info.endedAtMillis() >= other.info.endedAtMillis() ? this : other;
    }

    /**
     * The {@code lock-won} event of this run.
     *
     * @param locks the locks that the run holds, the job's own first
     */
    public CoordinatorEvent.LockWon startEvent(
            Instant atMillis, Duration ttl, List<String> locks, List<String> stores) {
        Optional<CoordinatorEvent.PreviousRun> previous = present(info.previousRun())
                .map(id -> new CoordinatorEvent.PreviousRun(id, present(info.previousNode()), info.attempt()));
        String reason = info.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return new CoordinatorEvent.LockWon(locks.get(0), atMillis, identity(locks, stores), reason, ttl, previous);
    }

    /** The fields that every event of this run has. */
    public CoordinatorEvent.Run identity(List<String> locks, List<String> stores) {
        return new CoordinatorEvent.Run(
                id(),
                ownerToken,
                fence,
                present(info.triggerId()),
                info.source(),
                locks,
                stores,
                present(info.by()),
                Optional.empty());
    }

    private static Optional<String> present(String text) {
        return Optional.of(text).filter(some -> !some.isEmpty());
    }

    /** A copy of this job run, marked as ended. */
    public LastRun ended(RunOutcome outcome, String detail, long atMillis) {
        return new LastRun(fence, ownerToken, 0, info.ended(outcome, detail, atMillis, id()));
    }

    /**
     * A copy of this failed run with the cause of its failure, such as a line of its output, a signal or an exit code.
     */
    public LastRun withError(String error) {
        return new LastRun(fence, ownerToken, tries, info.withError(error));
    }

    /**
     * A copy of this run, marked as ended but with {@code tries} unchanged. Used for an {@code exec}, which does not
     * complete an interrupted job run, and for a job run whose end counts as a crash.
     */
    public LastRun execEnded(RunOutcome outcome, long atMillis) {
        return new LastRun(fence, ownerToken, tries, info.ended(outcome, "", atMillis, id()));
    }

    /** A copy of this {@code exec}, marked as failed for a reason such as {@code exit code 3}. */
    public LastRun execFailed(String reason, long atMillis) {
        if (info.kind() == RunKind.DEPLOYMENT) {
            return new LastRun(fence, ownerToken, tries, info.ended(RunOutcome.FAILED, reason, atMillis, id()));
        }
        LastRun ended = execEnded(RunOutcome.FAILED, atMillis);
        return info.kind().countsAsResult() ? ended.withError(reason) : ended;
    }

    /** A copy of this {@code exec}, marked as cancelled between its grant and the start of its command. */
    public LastRun neverStarted(long atMillis) {
        return new LastRun(
                fence,
                ownerToken,
                tries,
                info.withoutFailureOf(id())
                        .ended(RunOutcome.NEVER_STARTED, RunOutcome.NEVER_STARTED_DETAIL, atMillis, id()));
    }

    /**
     * Undoes a grant whose run never started. The result keeps this fencing token, but has the details of the previous
     * run if that run has ended.
     */
    LastRun retracted(LastRun before, long atMillis) {
        return before.info.endedAtMillis() > 0
                ? new LastRun(fence, ownerToken, 0, before.info)
                : new LastRun(fence, ownerToken, 0, info.withAttempt(info.attempt() - 1))
                        .ended(RunOutcome.NEVER_STARTED, RunOutcome.NEVER_STARTED_DETAIL, atMillis);
    }

    LastRun givenUp(long atMillis) {
        return ended(RunOutcome.GIVEN_UP, info.detail(), atMillis);
    }

    /** If this entry records the revocation of the given run, returns the operator's name. */
    public Optional<String> revokerOf(LastRun run) {
        boolean revoked = fence == run.fence + 1 && info.outcome().equals(RunOutcome.REVOKED);
        return revoked ? present(info.detail()) : Optional.empty();
    }

    LastRun revoked(String by, long atMillis) {
        return new LastRun(fence + 1, "", 0, info.ended(RunOutcome.REVOKED, by, atMillis, id()));
    }
}
