package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.lock.RaceOutcome;
import java.time.Duration;

/**
 * Decides when a node next polls the lock stores for a pending run of one job. Queued runs and takeovers are started by
 * polls. Events only change the time of the next poll, so an event that is lost, late or forged can delay a run, but
 * cannot cause or prevent one. Has no side effects.
 *
 * <p>Jobs that share a group take <em>turns</em>: after a release, each waits briefly before it polls, and the job that
 * has not run for longest waits least.
 *
 * @param recoveryTime how long a live holder may need to restore a lock that a store has lost
 * @param receivesEvents whether this node receives the events of other nodes, which requires Redis
 */
record PollPolicy(Duration ttl, Duration recoveryTime, boolean receivesEvents) {
    private static final Duration INTERVAL_WITHOUT_EVENTS = Duration.ofSeconds(3);
    private static final Duration INTERVAL_WHILE_STORE_IS_MISSING = Duration.ofSeconds(1);
    private static final Duration INTERVAL_WHILE_AWAITING_HANDOFF = Duration.ofSeconds(1);

    /** The longest that a job waits after a release, so that other jobs of its group can start first. */
    private static final Duration MAX_TURN = Duration.ofMillis(500);
    /** The longest time between two polls, in TTLs, however often events postpone the next poll. */
    private static final int MAX_POSTPONED_TTLS = 3;

    static final int TURN_JITTER_MS = 10;
    private static final int LOCK_JITTER_MS = 200;
    private static final int ROUTINE_JITTER_MS = 300;

    /**
     * A request for a poll.
     *
     * @param jitterMs the limit of an additional random delay, which keeps nodes from polling at the same time
     * @param mayPostpone whether the request also replaces a poll that is due earlier
     */
    record Poll(Duration delay, int jitterMs, boolean mayPostpone) {
        static Poll in(Duration delay, int jitterMs) {
            return new Poll(delay, jitterMs, /* mayPostpone= */ true);
        }

        static Poll within(Duration delay, int jitterMs) {
            return new Poll(delay, jitterMs, /* mayPostpone= */ false);
        }
    }

    /**
     * Polls at once after the node has connected to a store. The poll itself decides whether earlier holders must first
     * get time to restore their locks.
     */
    Poll afterConnecting() {
        return Poll.within(Duration.ZERO, ROUTINE_JITTER_MS);
    }

    /**
     * Polls when the recovery time ends. By then, holders have restored their locks and recorded the runs that ended
     * during the outage.
     */
    Poll afterRecovery(Duration left) {
        return Poll.within(left, ROUTINE_JITTER_MS);
    }

    /**
     * Polls at once after this node has freed the lock of a dead run of the job. There is no jitter, so that the run
     * restarts before other jobs can take its groups.
     */
    Poll afterOwnLockExpired() {
        return Poll.in(Duration.ZERO, 0);
    }

    Poll afterReload() {
        return Poll.within(recoveryTime, ROUTINE_JITTER_MS);
    }

    Poll afterReconnectWithTriggers() {
        return Poll.in(MAX_TURN, ROUTINE_JITTER_MS);
    }

    /** Polls after one TTL, which is when the lock expires if its new holder dies. */
    Poll afterLockWon() {
        return Poll.in(ttl, ROUTINE_JITTER_MS);
    }

    /** Polls at once, because a node that may not start the run itself has stored a trigger. */
    Poll afterTriggerForOthers() {
        return Poll.within(Duration.ZERO, LOCK_JITTER_MS);
    }

    /**
     * Returns how long this job waits after a run of its group has ended. The job whose last completed run is oldest
     * waits least, so that no job starves.
     *
     * @param settled the fencing token of this job's last completed run, which approximates that run's start time in µs
     */
    static Duration turnAfter(Released released, long settled) {
        double theirRun = Math.max(1, released.held().toMillis() * 1000.0);
        double sinceOurRun = Math.max(1, released.run().fencingToken() + theirRun - settled);
        return Duration.ofMillis((long) (MAX_TURN.toMillis() * Math.min(1, theirRun / sinceOurRun)));
    }

    /**
     * Polls after the other jobs of the group have had their turn, because this job has just run on this node and is
     * pending again.
     */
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

    /** Polls when the head start that this node gives to the other nodes ends. */
    Poll afterHeadStart(Duration left) {
        return Poll.within(left, TURN_JITTER_MS);
    }

    /**
     * Polls frequently while this node holds back a run because it cannot use a lock store. No event reports that the
     * store is back, that the other nodes have lost it too, or that the time for which the run is left to them has
     * ended.
     *
     * @param waitedForMysql a long outage is polled less often, because it ends with a reconnect, which causes a poll
     */
    Poll whileStoreIsMissing(Duration waitedForMysql) {
        Duration interval = INTERVAL_WHILE_STORE_IS_MISSING.plus(
                shorter(waitedForMysql.abs().dividedBy(10), recoveryTime));
        return Poll.within(interval, LOCK_JITTER_MS);
    }

    /**
     * Polls frequently, because a new node that receives no events must find an interrupted run before the
     * {@link HandoffWait} of the older nodes ends.
     */
    Poll whileAwaitingHandoff() {
        return Poll.within(INTERVAL_WHILE_AWAITING_HANDOFF, TURN_JITTER_MS);
    }

    Poll afterOperatorsChange() {
        return Poll.within(Duration.ZERO, LOCK_JITTER_MS);
    }

    /**
     * Polls when the job's next reservation of its groups is due, because the {@link StarvationGuard} reserves them
     * only during a poll.
     */
    Poll atNextReservation(Duration startsIn) {
        return Poll.within(startsIn, LOCK_JITTER_MS);
    }

    Poll afterUndecidedRace(Duration retryIn) {
        return Poll.within(retryIn, ROUTINE_JITTER_MS);
    }

    /** Polls within one TTL, to find runs that became pending without an event. */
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
