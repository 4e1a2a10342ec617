package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.indexer.Exec.Result;
import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Grant;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockObservation;
import io.github.indexercoordinator.lock.LockTerms;
import io.github.indexercoordinator.lock.LockWaiter;
import io.github.indexercoordinator.lock.Race;
import io.github.indexercoordinator.lock.RaceOutcome;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.SlotCall;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The first half of an {@link Exec}: tries to take the locks until they are granted, the wait times out, or it is
 * cancelled. Each try is a {@link Race}. Between tries, the request reserves the next turn through a
 * {@link LockWaiter}, so that newer requests do not overtake it.
 */
final class ExecAcquisition {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    // A released lock stays unused until the request that is next in line notices, so that request polls at these
    // shorter intervals.
    private static final Duration MIN_FAST_POLL = Duration.ofMillis(2);
    private static final Duration MAX_FAST_POLL = Duration.ofMillis(200);

    private final Exec.Order order;
    private final WorkHost host;
    private final Duration ttl;
    private final Exec.Workload workload;
    private final LockWaiter waiter;
    private final Race race;
    private final Optional<DeploymentReservation> reservation;
    private final Promise<Optional<Grant>> grant = Promise.promise();

    private Result refusal = new Result.GivenUp();
    private boolean cancelled;
    private boolean racing;
    private boolean lacksGrantor;
    private Duration deadline = Duration.ZERO;
    private Duration lastResponse = Duration.ZERO;
    private Duration refreshReservationAt = Duration.ZERO;
    private Duration fastPoll = MIN_FAST_POLL;

    ExecAcquisition(
            Exec.Order order,
            LockTerms terms,
            WorkHost host,
            LedgerMemory memory,
            Supplier<String> tokens,
            Exec.Workload workload) {
        this.order = order;
        this.host = host;
        this.workload = workload;
        ttl = terms.ttl();
        waiter = new LockWaiter(host.stores(), terms.ttl());
        Race.Rule rule = (ledger, triggers, observed, token) -> decide(ledger, observed, token);
        race = new Race(terms, host.stores(), memory, rule, tokens, host.timers(), host.clock(), host.random());
        reservation = order.info().kind() == RunKind.DEPLOYMENT
                ? Optional.of(new DeploymentReservation(host, tokens.get(), terms.ttl()))
                : Optional.empty();
    }

    private Decision.Answer decide(Ledger ledger, LockObservation locks, String token) {
        lacksGrantor = locks.lacksGrantor();
        RunInfo info = order.info().withStart(locks.clockMicros() / 1000);
        if (awaitsOtherServers()) {
            return SlotCall.testWrite(ledger, locks);
        }
        if (order.slot().isPresent()) {
            SlotCall call = order.slot().get().call();
            return order.resumes() ? call.resume(ledger, locks, token) : call.decide(ledger, locks, info, token);
        }
        return order.resumes() ? Decision.resume(ledger, locks, token) : waiter.decide(ledger, locks, info, token);
    }

    private boolean awaitsOtherServers() {
        return order.slot()
                .filter(slot -> slot.call().awaitsOtherServers(race.recoveryTime()))
                .isPresent();
    }

    /** Starts the wait. Completes with the grant, or with an empty result whose reason {@link #refusal} returns. */
    Future<Optional<Grant>> start() {
        lastResponse = host.clock().now();
        deadline = lastResponse.plus(order.waitTimeout());
        race();
        return grant.future();
    }

    Result refusal() {
        return refusal;
    }

    /** Ends the wait. A race that is in progress may still be granted. */
    void cancel() {
        if (!cancelled && !grant.future().isComplete()) {
            cancelled = true;
            if (!racing) {
                giveUp(new Result.GivenUp()).onFailure(grant::tryFail);
            }
        }
    }

    boolean isCancelled() {
        return cancelled;
    }

    /** Frees the locks that a race may have left in some stores if it ended without a decision. */
    Future<Void> freePartialLocks() {
        // If a run could not be resumed, its work may continue until the lease ends, so its locks must stay. Only a
        // cancellation proves that the work has ended.
        return order.resumes() && !cancelled ? Future.succeededFuture() : race.close();
    }

    /** Unblocks the jobs that a waiting deployment has held back. */
    Future<Void> endReservation() {
        return reservation.map(DeploymentReservation::stop).orElseGet(Future::succeededFuture);
    }

    private void race() {
        if (!cancelled) {
            racing = true;
            Future.succeededFuture()
                    .compose(now -> order.resumes() ? race.resume() : race.run(List::of, () -> false))
                    .compose(this::onRaceEnded)
                    .onFailure(grant::tryFail);
        }
    }

    private Future<Void> onRaceEnded(RaceOutcome outcome) {
        racing = false;
        if (outcome instanceof RaceOutcome.Granted granted) {
            grant.complete(Optional.of(granted.grant()));
            return Future.succeededFuture();
        }
        if (cancelled) {
            return giveUp(new Result.GivenUp());
        }
        if (outcome instanceof RaceOutcome.Unavailable) {
            return onUnanswered(Optional.empty());
        }
        lastResponse = host.clock().now();
        if (outcome instanceof RaceOutcome.Refused refused) {
            return onRefused(refused);
        }
        if (waitsOutRestart()) {
            workload.delayed(race.recoveryReason());
            return retryIn(slowPoll());
        }
        return onUnanswered(Optional.of(race.recoveryReason()));
    }

    /**
     * Whether to ignore the deadline, because a restarted Redis will grant locks within one TTL. A socket lock keeps
     * its timeout, and the caller of a slot waits between its attempts. The extra poll interval covers a wait that has
     * ended since the race was decided.
     */
    private boolean waitsOutRestart() {
        return order.info().kind() != RunKind.HOLD
                && order.slot().isEmpty()
                && !order.resumes()
                && host.stores().restartWaitLeft(ttl.plus(POLL_INTERVAL)).isPresent();
    }

    private Future<Void> onUnanswered(Optional<String> reason) {
        Duration outageEnd = lastResponse.plus(order.outageTimeout());
        // A node reconnects after a stall. An exec that does not wait for locks must still wait for that.
        boolean awaitsReconnect =
                order.waitTimeout().isZero() && reason.isEmpty() && order.info().kind() != RunKind.HOLD;
        Duration left = timeUntil(awaitsReconnect ? outageEnd : shorter(deadline, outageEnd));
        return left.isZero() ? giveUp(new Result.Unanswered(reason)) : retryIn(shorter(slowPoll(), left));
    }

    private Future<Void> onRefused(RaceOutcome.Refused outcome) {
        Duration left = timeUntil(deadline);
        if (awaitsOtherServers()) {
            return refuse(new Result.AwaitsOtherServers());
        }
        if (lacksGrantor
                && outcome.answer().kind() == Decision.Kind.WAITS
                && outcome.holder().isEmpty()) {
            boolean callerRepeats = order.slot().isPresent() && !order.resumes();
            return callerRepeats || left.isZero()
                    ? giveUp(new Result.Unanswered(Optional.of(ExecMessages.NO_GRANTOR)))
                    : retryIn(shorter(slowPoll(), left));
        }
        if (order.slot().isPresent() && !order.resumes()) {
            return refuse(new Result.SlotRefused(outcome.answer().kind(), blocker(outcome)));
        }
        if (waiter.yielding()) {
            // The lock is free but reserved for an older request. Retry even past the deadline, because a free lock
            // must not be reported as held.
            return retryIn(nextFastPoll());
        }
        if (left.isZero()) {
            return giveUp(outcome.holder()
                    .<Result>map(Result.Held::new)
                    .orElseGet(() -> new Result.Unanswered(Optional.empty())));
        }
        if (order.resumes() || outcome.holder().isEmpty()) {
            return retryIn(shorter(slowPoll(), left));
        }
        Duration retryBy =
                shorter(deadline, lastResponse.plus(outcome.blockedFor()).plusMillis(1));
        return reservation
                .map(DeploymentReservation::start)
                .orElseGet(Future::succeededFuture)
                .andThen(reserved -> workload.waiting(outcome.holders()))
                .compose(reserved -> isNextInLine(outcome.holder().get(), left))
                .compose(next -> retryIn(shorter(next ? nextFastPoll() : slowPoll(), timeUntil(retryBy))));
    }

    /**
     * Returns the holder to report. The holder of the deployment lock is preferred, because the job's own lock, which a
     * deployment also holds, does not show that its holder is a deployment.
     */
    private static Optional<Holder> blocker(RaceOutcome.Refused outcome) {
        return outcome.holders().stream()
                .filter(holder -> holder.name().equals(Deployment.LOCK))
                .findFirst()
                .or(outcome::holder);
    }

    private Future<Boolean> isNextInLine(Holder holder, Duration remainingWait) {
        Duration now = host.clock().now();
        if (now.compareTo(refreshReservationAt) < 0) {
            return Future.succeededFuture(true);
        }
        return waiter.reserve(order.target().ledgersOf(holder.name()), remainingWait)
                .map(reserved -> {
                    if (reserved) {
                        refreshReservationAt = now.plus(LockWaiter.RESERVATION_TTL.dividedBy(2));
                    } else {
                        fastPoll = MIN_FAST_POLL;
                    }
                    return reserved;
                });
    }

    private Duration nextFastPoll() {
        fastPoll = shorter(fastPoll.multipliedBy(2), MAX_FAST_POLL);
        return fastPoll;
    }

    /** Returns the poll interval with jitter, so that waiting requests do not all poll at the same time. */
    private Duration slowPoll() {
        return Duration.ofMillis(
                (long) (POLL_INTERVAL.toMillis() * (0.75 + host.random().nextDouble() / 2)));
    }

    private Future<Void> retryIn(Duration delay) {
        host.timers().after(delay, this::race);
        return Future.succeededFuture();
    }

    private Future<Void> giveUp(Result why) {
        return freePartialLocks().compose(freed -> refuse(why));
    }

    private Future<Void> refuse(Result why) {
        refusal = why;
        grant.tryComplete(Optional.empty());
        return Future.succeededFuture();
    }

    private Duration timeUntil(Duration moment) {
        Duration left = moment.minus(host.clock().now());
        return left.isNegative() ? Duration.ZERO : left;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
