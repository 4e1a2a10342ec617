package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.lock.RaceOutcome;
import java.time.Duration;

/**
 * Decides when a node next polls the lock stores for a pending run of one job. Polls are what starts queued runs and
 * takeovers. Events only move them, so an event that is lost, late or forged cannot cause or prevent a run. Pure.
 *
 * @param recoveryTime how long a live holder may need to restore a lock that a store has lost
 * @param receivesEvents whether other nodes' events arrive, which needs Redis
 */
record PollPolicy(Duration ttl, Duration recoveryTime, boolean receivesEvents) {
    private static final Duration INTERVAL_WITHOUT_EVENTS = Duration.ofSeconds(3);
    private static final Duration INTERVAL_WHILE_STORE_IS_MISSING = Duration.ofSeconds(1);
    private static final Duration INTERVAL_WHILE_AWAITING_HANDOFF = Duration.ofSeconds(1);

    /** The longest that a job waits after a release, so that other jobs of its group can start first. */
    private static final Duration MAX_TURN = Duration.ofMillis(500);
    /** Events can postpone a poll by this many TTLs at most. */
    private static final int MAX_POSTPONED_TTLS = 3;

    static final int TURN_JITTER_MS = 10;
    private static final int LOCK_JITTER_MS = 200;
    private static final int ROUTINE_JITTER_MS = 300;

    /**
     * A request for a poll.
     *
     * @param jitterMs the limit of a random further delay, which keeps nodes from polling in step
     * @param mayPostpone whether it also replaces a poll that is due earlier
     */
    record Poll(Duration delay, int jitterMs, boolean mayPostpone) {
        static Poll in(Duration delay, int jitterMs) {
            return new Poll(delay, jitterMs, /* mayPostpone= */ true);
        }

        static Poll within(Duration delay, int jitterMs) {
            return new Poll(delay, jitterMs, /* mayPostpone= */ false);
        }
    }

    /** The race decides whether holders must first get their recovery time. */
    Poll afterConnecting() {
        return Poll.within(Duration.ZERO, ROUTINE_JITTER_MS);
    }

    /** By then, holders have restored their locks and recorded the runs that ended during an outage. */
    Poll afterRecovery(Duration left) {
        return Poll.within(left, ROUTINE_JITTER_MS);
    }

    /** The interrupted run goes before the jobs that have waited for its groups. */
    Poll afterOwnLockExpired() {
        return Poll.in(Duration.ZERO, 0);
    }

    Poll afterReload() {
        return Poll.within(recoveryTime, ROUTINE_JITTER_MS);
    }

    Poll afterReconnectWithTriggers() {
        return Poll.in(MAX_TURN, ROUTINE_JITTER_MS);
    }

    /** If the new holder dies, its lock expires after one TTL. */
    Poll afterLockWon() {
        return Poll.in(ttl, ROUTINE_JITTER_MS);
    }

    /** A node that may not start the run itself has stored a trigger. */
    Poll afterTriggerForOthers() {
        return Poll.within(Duration.ZERO, LOCK_JITTER_MS);
    }

    /**
     * How long this job waits after a run of its group has ended. The job whose last completed run is oldest waits
     * least, so that none starves.
     *
     * @param settled the fencing token of this job's last completed run. Tokens are times, in µs.
     */
    static Duration turnAfter(Released released, long settled) {
        double theirRun = Math.max(1, released.held().toMillis() * 1000.0);
        double sinceOurRun = Math.max(1, released.run().fencingToken() + theirRun - settled);
        return Duration.ofMillis((long) (MAX_TURN.toMillis() * Math.min(1, theirRun / sinceOurRun)));
    }

    /** The job has just run here and is pending again, so the rest of its group goes first. */
    Poll afterOwnTurn() {
        return Poll.in(MAX_TURN, TURN_JITTER_MS);
    }

    Poll afterRefusal(RaceOutcome.Refused refusal) {
        Duration left = refusal.blockedFor();
        return switch (refusal.answer().kind()) {
            case COVERED -> Poll.within(left, LOCK_JITTER_MS);
            case WAITS -> Poll.within(receivesEvents ? left : shorter(left, INTERVAL_WITHOUT_EVENTS), LOCK_JITTER_MS);
            case PAUSED -> Poll.within(shorter(left, ttl.dividedBy(2)), LOCK_JITTER_MS);
            case SETTLED, GIVEN_UP, GRANTED -> routine();
        };
    }

    /** This node has left a run to the others for this long. */
    Poll afterHeadStart(Duration left) {
        return Poll.within(left, TURN_JITTER_MS);
    }

    /** No event reports that the store is back, that the other nodes have lost it too, or that their time is up. */
    Poll whileStoreIsMissing() {
        return Poll.within(INTERVAL_WHILE_STORE_IS_MISSING, LOCK_JITTER_MS);
    }

    /** Without events, a new node must find an interrupted run within the {@link HandoffWait} of the older nodes. */
    Poll whileAwaitingHandoff() {
        return Poll.within(INTERVAL_WHILE_AWAITING_HANDOFF, TURN_JITTER_MS);
    }

    Poll afterOperatorsChange() {
        return Poll.within(Duration.ZERO, LOCK_JITTER_MS);
    }

    /** A starving job reserves its groups only when it polls. */
    Poll atNextReservation(Duration startsIn) {
        return Poll.within(startsIn, LOCK_JITTER_MS);
    }

    Poll afterUndecidedRace(Duration retryIn) {
        return Poll.within(retryIn, ROUTINE_JITTER_MS);
    }

    /** Finds the runs that became pending without an event. */
    Poll routine() {
        return Poll.within(ttl, ROUTINE_JITTER_MS);
    }

    /** When a poll is due. All times are by the boot clock. */
    Duration dueAt(Poll poll, Duration jitter, Duration now, Duration lastPoll) {
        return shorter(now.plus(poll.delay()).plus(jitter), lastPoll.plus(ttl.multipliedBy(MAX_POSTPONED_TTLS)));
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
