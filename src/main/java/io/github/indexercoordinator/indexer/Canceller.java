package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.Cancellation;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockOperations.Changed;
import io.github.indexercoordinator.lock.LockOperations.Revocation;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Precondition;
import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.lock.WaitingCalls;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Optional;

/**
 * Cancels a job's work: it stops the current run, drops the queued trigger and the planned retry, and dismisses a
 * missed run so that it is no longer expected. Thread-safe.
 */
public record Canceller(LockOperations locks, Revoker revoker, Outages outages) {
    /**
     * The limit on attempts to revoke the current run. An attempt fails if that run ends, and the next one starts,
     * between reading the lock and revoking it.
     */
    private static final int MAX_ATTEMPTS = 3;

    /** Reports the runs that a store outage has dropped. A ledger may not record these yet. */
    @FunctionalInterface
    public interface Outages {
        /** Whether the job has missed a run, and no later run has made up for it. */
        Future<Boolean> hasMissedRun(String job);
    }

    /**
     * What was cancelled.
     *
     * @param stopped the revocation of the current run, which its node now stops
     * @param otherHolder a holder that is not the job's own run, and keeps the lock
     * @param unavailable the error of each lock store that did not respond, by the store's name
     */
    public record Result(
            Optional<Revoker.Answer> stopped,
            boolean droppedTrigger,
            boolean droppedRetry,
            boolean dismissedMissedRun,
            Optional<Holder> otherHolder,
            Map<String, String> unavailable) {
        private Result withDismissedRun() {
            return new Result(
                    stopped, droppedTrigger, droppedRetry, /* dismissedMissedRun= */ true, otherHolder, unavailable);
        }
    }

    /**
     * Cancels the job's work. Fails if no store responds, if none confirms the revocation, or if the lock's holder keeps changing.
     *
     * @param by the operator, as shown in events and {@code status}
     */
    public Future<Result> cancel(String job, String by) {
        return cancel(job, by, Precondition.NONE);
    }

    /** Like {@link #cancel(String, String)}, but fails instead of stopping a run that the operator has not seen. */
    public Future<Result> cancel(String job, String by, Precondition seen) {
        // This is read first, because dropPending stores the cancel's time, which hides earlier missed runs. If the
        // read fails, the run is still stopped, but the cancel then fails unless it has dropped pending work.
        Future<Boolean> hasMissedRun = outages.hasMissedRun(job);
        // Pending work is dropped before the current run is stopped, so that it cannot start in that run's place.
        return hasMissedRun
                .transform(read -> locks.onlyIf(seen).dropPending(job, by))
                .compose(dropped -> stopRun(dropped, by, seen, MAX_ATTEMPTS)
                        .compose(result -> dismissOutage(dropped, result, hasMissedRun)));
    }

    /**
     * Dismisses a run that was missed during a store outage. Nothing is stored if no run was missed, because a
     * dismissal restarts the period after which the job is reported as {@code overdue}.
     */
    private Future<Result> dismissOutage(Changed dropped, Result result, Future<Boolean> hasMissedRun) {
        LockStatus before = dropped.before();
        if (!Cancellation.lastTime(dropped.ledger()).equals(Cancellation.lastTime(before.ledger()))) {
            return Future.succeededFuture(result); // dropPending has already dismissed any missed run.
        }
        return hasMissedRun.compose(missed -> missed
                ? locks.dismissMissedRuns(before.name()).map(result.withDismissedRun())
                : Future.succeededFuture(result));
    }

    private Future<Result> stopRun(Changed dropped, String by, Precondition seen, int attemptsLeft) {
        String job = dropped.before().name();
        if (attemptsLeft == 0) {
            return Future.failedFuture("the lock of " + job + " keeps changing hands; pause the job and try again");
        }
        return locks.status(job).compose(now -> {
            if (now.currentRun().isEmpty()) {
                return Future.succeededFuture(result(dropped, Optional.empty(), now.holder()));
            }
            seen.check(now);
            return revoker.revoke(now.holder().orElseThrow(), /* now= */ false, by)
                    .compose(answer -> {
                        if (answer.revocation() instanceof Revocation.Revoked) {
                            return Future.succeededFuture(result(dropped, Optional.of(answer), Optional.empty()));
                        }
                        if (!(answer.revocation() instanceof Revocation.Unconfirmed unconfirmed)) {
                            return locks.onlyIf(seen)
                                    .dropPending(job, by)
                                    .compose(again -> stopRun(dropped, by, seen, attemptsLeft - 1));
                        }
                        // A store that refuses writes still shows the lock of a run whose end it has missed.
                        if (now.ledger().last().info().endedAtMillis() > 0) {
                            return Future.succeededFuture(result(dropped, Optional.empty(), Optional.empty()));
                        }
                        return Future.failedFuture(new LockOperations.UnconfirmedException(unconfirmed.explanation()));
                    });
        });
    }

    private static Result result(Changed dropped, Optional<Revoker.Answer> stopped, Optional<Holder> holder) {
        LockStatus before = dropped.before();
        boolean running =
                before.currentRun().filter(run -> run.kind() == RunKind.JOB).isPresent();
        boolean trigger =
                running ? before.ledger().hasQueuedTrigger() : before.ledger().hasPendingRun();
        boolean retry =
                !running && !trigger && Retry.outstanding(before.ledger()).isPresent();
        return new Result(
                stopped,
                trigger || WaitingCalls.outstanding(before.ledger()).isPresent(),
                retry,
                DroppedTrigger.outstanding(before.ledger()).isPresent(),
                holder.filter(held -> !held.revoked()),
                dropped.storeErrors());
    }
}
