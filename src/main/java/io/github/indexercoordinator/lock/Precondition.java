package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.TimeText;
import java.time.Instant;
import java.util.Optional;

/** The run or pause that an operator saw when deciding on an action. The action is refused if it has changed since. */
@FunctionalInterface
public interface Precondition {
    /** Always holds. */
    Precondition NONE = (read, newest) -> Optional.empty();

    /**
     * Describes what has changed, for the operator; empty if the action may proceed.
     *
     * @param newest the ledger of {@code read}, including any write that has happened since that read
     */
    Optional<String> violation(LockStatus read, Ledger newest);

    /** Throws a {@link FailedException} unless this status is what the operator saw. */
    default void check(LockStatus status) {
        check(status, status.ledger());
    }

    /** Throws a {@link FailedException} if there is a {@link #violation}. */
    default void check(LockStatus read, Ledger newest) {
        violation(read, newest).ifPresent(change -> {
            throw new FailedException(change);
        });
    }

    /**
     * Requires that this run holds the job's lock.
     *
     * @param run a run id or an owner token; empty requires a free lock
     */
    static Precondition ofRun(String run) {
        return (read, newest) -> {
            if (newest.fence() != read.ledger().fence()) {
                return Optional.of("the run has changed: a new run has just started");
            }
            String holder = read.holder().map(Holder::ownerToken).orElse("");
            if (OwnerToken.runId(holder).equals(OwnerToken.runId(run))) {
                return Optional.empty();
            }
            return Optional.of(read.holder()
                    .map(other -> "the run has changed: the lock now has a new holder, " + other.displayName())
                    .orElse("the run has already ended"));
        };
    }

    /**
     * Requires that the job has the pause that started at this time.
     *
     * @param since {@link Instant#EPOCH} requires that the job is not paused
     */
    static Precondition ofPause(Instant since) {
        return (read, newest) -> {
            Pause pause = newest.pause();
            Optional<String> current = read.withLedger(newest)
                    .remainingPause()
                    .map(left -> "paused by " + pause.by() + " for " + TimeText.atMost(left)
                            + (pause.reason().isEmpty() ? "" : ": " + pause.reason()));
            long start = current.isPresent() ? pause.sinceMillis() : 0;
            if (Instant.ofEpochMilli(start).equals(since)
                    && pause.equals(read.ledger().pause())) {
                return Optional.empty();
            }
            return Optional.of("the pause has changed, and the job is now " + current.orElse("not paused"));
        };
    }

    /** An action was refused, because the run or pause is no longer the one that the operator saw. */
    final class FailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        FailedException(String change) {
            super(change);
        }
    }
}
