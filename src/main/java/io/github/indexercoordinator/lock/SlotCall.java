package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.Decision.Kind;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * One call of {@code exec --slot}, and the rule that decides whether it starts its command. The rule is pure, so a
 * waiting caller can repeat its request through any process.
 *
 * <p>As with a trigger, the ledger maps the slot's id to the time of its first call. Any run that starts at or after
 * that time <em>covers</em> the slot, which then needs no run of its own. Unlike a trigger, a call never raises
 * {@link Ledger#wantedFence}. Nodes therefore see no pending run, and do not start the job's configured command in
 * place of the caller's.
 *
 * @param slotId the id that {@code trigger --slot} would have
 * @param calledAt by the boot clock, rounded up
 * @param user the socket client's user, who may resume the run after a node restart; empty without the socket
 * @param canStart false if the caller's server cannot run the command. The call is then never granted and does not take
 *     the slot. It is recorded as waiting, so it is reported as missed unless a different server runs the job.
 * @param storesUpFor how long the lock stores have been responding since the caller last found them down; present if
 *     the call is decided as a {@link LateSlot}
 * @param currentTry lets the call recognize a grant that it has not received or used
 */
public record SlotCall(
        String slotId,
        Duration calledAt,
        String user,
        boolean canStart,
        Optional<Duration> storesUpFor,
        SlotTry currentTry) {
    private static final LedgerField<JsonObject> WRITE_TEST =
            new LedgerField<>("writeTest", Function.identity(), Function.identity());

    public SlotCall(String slotId, Duration calledAt, String user, boolean canStart) {
        this(slotId, calledAt, user, canStart, Optional.empty(), SlotTry.UNKNOWN);
    }

    public SlotCall(String slotId, Duration calledAt, String user) {
        this(slotId, calledAt, user, /* canStart= */ true);
    }

    /** A call whose command is already running, so that only its user matters. */
    public static SlotCall resumedBy(String user) {
        return new SlotCall("", Duration.ZERO, user);
    }

    /** A retry of this call, which is decided as a late slot. */
    public SlotCall late(Duration upFor) {
        return new SlotCall(slotId, calledAt, user, canStart, Optional.of(upFor), currentTry);
    }

    public SlotCall withTry(SlotTry next) {
        return new SlotCall(slotId, calledAt, user, canStart, storesUpFor, next);
    }

    /**
     * Whether it is too early to {@link #decide}. After an outage, other servers first get time to restore their locks,
     * to store their results, and to write back a run that the stores have lost.
     */
    public boolean awaitsOtherServers(Duration recoveryTime) {
        return storesUpFor
                .filter(upFor -> upFor.compareTo(recoveryTime.plus(Reconnects.WRITE_BACK_TIME)) < 0)
                .isPresent();
    }

    /**
     * The answer while a call {@link #awaitsOtherServers}. It changes the ledger only to test that the stores accept
     * writes. Other servers can restore nothing while a store is read-only, so such a period must not count toward the
     * wait.
     */
    public static Answer testWrite(Ledger ledger, LockObservation locks) {
        return refusal(Kind.WAITS, ledger, ledger.withNewest(WRITE_TEST, locks.clockMicros(), JsonObject.of()));
    }

    /**
     * Whether a call of {@code exec --slot} has claimed this slot. The call may have run, may still be waiting, or may
     * have been covered by another run.
     */
    public static boolean hasTaken(Ledger ledger, String slotId) {
        return ledger.triggerIds().containsKey(key(slotId));
    }

    /**
     * The slot's key in the ledger. It cannot collide with a trigger's key, because no trigger id contains a line
     * break.
     */
    private static String key(String slotId) {
        return TriggerRequest.key("exec\n" + slotId);
    }

    /**
     * Decides the call. The answer is {@code GRANTED}, {@code WAITS}, {@code COVERED} by another run, {@code PAUSED} if
     * the call is dropped, {@code SETTLED} if an operator has cancelled it, or {@code GIVEN_UP} if it has found a grant
     * of its own that it cannot replace.
     */
    public Answer decide(Ledger ledger, LockObservation locks, RunInfo info, String token) {
        if (Decision.isRunning(ledger, token)) {
            return Decision.exec(ledger, locks, info, token);
        }
        Optional<Long> unstarted = currentTry.unstartedGrant(ledger);
        if (unstarted.isEmpty()) {
            return decideSlot(ledger, locks, info, token);
        }
        if (unstarted.get() != ledger.fence()) {
            return refusal(Kind.GIVEN_UP, ledger, ledger); // The grant is archived, and would cover the call.
        }
        long end = Math.max(locks.clockMicros() / 1000, ledger.last().info().endedAtMillis() + 1);
        Ledger withdrawn = SlotRun.withdraw(ledger, ledger.last().neverStarted(end));
        if (!currentTry.mayReplaceGrant()) {
            return refusal(Kind.GIVEN_UP, ledger, withdrawn);
        }
        Answer answer = decideSlot(withdrawn, locks, info, token);
        return new Answer(answer.kind(), answer.ledger(), /* mustBeStored= */ true, List.of());
    }

    private Answer decideSlot(Ledger ledger, LockObservation locks, RunInfo info, String token) {
        if (ledger.wantOf(slotId).isPresent()) {
            return refusal(Kind.COVERED, ledger, ledger); // A node has accepted a trigger for this slot.
        }
        Optional<LateSlot> late = storesUpFor.map(waited -> LateSlot.at(calledAt, locks));
        long want = want(ledger, locks, late);
        // The store that grants the lock may already have this slot's id, with the earlier time that its run covers.
        Ledger withSlotId = canStart && !locks.lacksGrantor() ? remember(ledger, want, locks.clockMicros()) : ledger;
        if (want / 1000 <= RunStats.of(ledger).startedAtMillis() || isOwnRunActive(ledger, locks)) {
            Instant called = LateSlot.at(calledAt, locks).at();
            return refusal(Kind.COVERED, ledger, WaitingCalls.withdraw(withSlotId, called, locks.clockMicros()));
        }
        if (SlotRun.lostRunFence(ledger) >= want) {
            return refusal(Kind.COVERED, ledger, ledger);
        }
        if (want / 1000 <= Cancellation.lastTime(ledger).toEpochMilli()
                || late.filter(slot -> slot.isCancelledIn(ledger)).isPresent()) {
            return refusal(Kind.SETTLED, ledger, ledger);
        }
        if (!hasTaken(ledger, slotId)
                && late.filter(slot -> slot.fellIntoPause(ledger)).isPresent()) {
            return refusal(Kind.PAUSED, ledger, DroppedTrigger.record(ledger, want));
        }
        boolean paused = ledger.pause().untilMicros() > locks.clockMicros();
        if (paused && !wasWaitingBeforePause(ledger, want)) {
            return refusal(Kind.PAUSED, ledger, DroppedTrigger.record(ledger, locks.clockMicros()));
        }
        // Record the waiting call even if it is granted, because the grant may be undone after the other callers have
        // exited. The run must then be reported as missed.
        Ledger waiting = WaitingCalls.record(
                withSlotId,
                Instant.EPOCH.plus(want, ChronoUnit.MICROS),
                Instant.EPOCH.plus(locks.clockMicros(), ChronoUnit.MICROS));
        if (!canStart || paused || locks.jobTaken() || locks.groupTaken()) {
            return refusal(Kind.WAITS, ledger, waiting);
        }
        // Even if the store's clock was set back, the run must cover every call that has waited for it.
        Instant newestCall =
                WaitingCalls.outstanding(waiting).map(WaitingCalls::newest).orElse(Instant.EPOCH);
        long start = Math.max(Math.max(locks.clockMicros(), want) / 1000, newestCall.toEpochMilli());
        Answer granted = Decision.exec(waiting, locks, info.withStart(start), token);
        Ledger marked = currentTry.record(SlotRun.mark(granted.ledger(), user));
        return new Answer(Kind.GRANTED, marked, /* mustBeStored= */ true, List.of());
    }

    /** The earliest start of a run that covers this call, in µs since 1970. */
    private long want(Ledger ledger, LockObservation locks, Optional<LateSlot> late) {
        Long known = ledger.triggerIds().get(key(slotId));
        if (known != null) {
            return known;
        }
        long lastStart = RunStats.of(ledger).startedAtMillis() * 1000;
        if (isOwnRunActive(ledger, locks)
                || late.filter(slot -> slot.fellIntoCompletedWork(ledger)).isPresent()) {
            return lastStart;
        }
        long age = Math.max(0, locks.readAt().minus(calledAt).toNanos() / 1000);
        long received = locks.clockMicros() - age;
        long lastEnding = Math.max(lastStart, Cancellation.lastTime(ledger).toEpochMilli() * 1000);
        // If the store's clock was set back, the last start or cancellation is in the future. It must not cover new
        // calls.
        return lastEnding > locks.clockMicros() || age == 0 ? Math.max(received, lastEnding + 1000) : received;
    }

    /**
     * Stores the slot's id. A ledger keeps only its newest ids, so a call whose id has been dropped relies on
     * {@link #calledAt} alone.
     */
    private Ledger remember(Ledger ledger, long want, long clock) {
        Ledger added = TriggerIds.add(ledger, Map.of(key(slotId), want), clock);
        return added.triggerIds().equals(ledger.triggerIds()) ? ledger : added;
    }

    private static boolean isOwnRunActive(Ledger ledger, LockObservation locks) {
        RunInfo last = ledger.last().info();
        return locks.heldByLastRun() && last.countsAsResult() && last.endedAtMillis() == 0;
    }

    /**
     * Whether the call was already waiting when the pause began. Like a queued trigger, such a call survives the pause.
     */
    private boolean wasWaitingBeforePause(Ledger ledger, long want) {
        return hasTaken(ledger, slotId)
                || (WaitingCalls.outstanding(ledger).isPresent()
                        && want / 1000 < ledger.pause().sinceMillis());
    }

    private static Answer refusal(Kind kind, Ledger before, Ledger after) {
        return new Answer(kind, after, /* mustBeStored= */ !after.equals(before), List.of());
    }

    /** Continues a run after a node restart, provided that this call's user has started it. */
    public Answer resume(Ledger ledger, LockObservation locks, String token) {
        return SlotRun.user(ledger).equals(Optional.of(user))
                ? Decision.resume(ledger, locks, token)
                : refusal(Kind.WAITS, ledger, ledger);
    }
}
