package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.RunInfo.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a job's triggers start a run now. The decision is a pure function of the ledger and the locks. This
 * is the only implementation of the rule: nodes, commands and the simulation all call it.
 *
 * <p>Each trigger <em>wants</em> a minimum fencing token. A run with that token or a larger one <em>covers</em> the
 * trigger, and <em>settles</em> it by completing. A settled trigger needs no further run. A fencing token is at least
 * the store's clock in microseconds when its run starts, so it can be compared with the time at which a trigger
 * arrived.
 *
 * <p>A run that was interrupted is <em>repeated</em>: a new run starts for the same triggers.
 */
public final class Decision {
    /** A run is not repeated after this many consecutive attempts have died with their node. */
    static final int MAX_DEATHS = 3;

    private Decision() {}

    /** The decision for a trigger, or for a whole race. */
    public enum Kind {
        /** A run starts now. */
        GRANTED,
        /** The run in progress covers the trigger. */
        COVERED,
        /** No run can start now, because a lock is held or reserved. A job's triggers stay pending. */
        WAITS,
        /**
         * No run is needed, because a completed run or a cancellation has settled the trigger. For a whole race, no run
         * is pending.
         */
        SETTLED,
        /**
         * The job is paused. A run that is already pending stays pending, and a new trigger is a
         * {@link DroppedTrigger}.
         */
        PAUSED,
        /**
         * The interrupted run is not repeated, because too many attempts have died with their node, or because of
         * {@code onInterrupt: fail} or {@code exec --slot}.
         */
        GIVEN_UP
    }

    /**
     * The settings that affect a decision.
     *
     * @param node this node's name, which is recorded with a run
     * @param queuesWhenBusy whether a trigger needs a run that starts after it, instead of one that ends after it
     * @param duplicateWindow how long a trigger id counts as a duplicate
     * @param atMostOnce whether runs that this node starts are never repeated
     */
    public record Terms(String node, boolean queuesWhenBusy, Duration duplicateWindow, boolean atMostOnce) {}

    /**
     * A decision and its effect.
     *
     * @param ledger the job's ledger after the decision
     * @param mustBeStored whether the decision counts only once enough stores have that ledger
     * @param perTrigger the decision for each trigger, in order; empty if they must be decided again
     */
    public record Answer(Kind kind, Ledger ledger, boolean mustBeStored, List<Kind> perTrigger) {
        public Answer {
            perTrigger = List.copyOf(perTrigger);
        }

        boolean granted() {
            return kind == Kind.GRANTED;
        }

        /** Whether no run could start even if the locks were free. */
        boolean idle() {
            return kind == Kind.SETTLED || kind == Kind.PAUSED;
        }
    }

    /**
     * Decides a job's triggers and its pending run.
     *
     * @param ledger the merged ledgers of this node's memory and of all stores that responded
     * @param triggers the waiting triggers. With none, only a pending run can start.
     * @param token the caller's owner token. A stored run with this token is the caller's own unconfirmed grant.
     */
    public static Answer decide(
            Ledger ledger, List<TriggerRequest> triggers, LockObservation locks, Terms terms, String token) {
        Optional<Ledger> abandoned = AtMostOnce.abandonExpired(ledger, locks, token);
        if (abandoned.isPresent()) {
            return new Answer(Kind.GIVEN_UP, abandoned.get(), true, List.of());
        }
        Answer answer = decideTriggers(ledger, triggers, locks, terms, token);
        if (!terms.atMostOnce()) {
            return answer;
        }
        Ledger next = answer.granted() ? AtMostOnce.mark(answer.ledger()) : AtMostOnce.withdraw(answer.ledger(), token);
        return new Answer(answer.kind(), next, answer.mustBeStored(), answer.perTrigger());
    }

    private static Answer decideTriggers(
            Ledger stored, List<TriggerRequest> triggers, LockObservation locks, Terms terms, String token) {
        long clock = locks.clockMicros();
        Ledger known = locks.lacksGrantor() ? stored : DeferredTriggers.accept(stored, terms, locks);
        boolean running = locks.heldByLastRun() && unfinished(known);
        Demand demand = demand(known, triggers, running, locks, terms);
        Ledger ledger = demand.withDroppedSlots();
        long need = demand.neededFence();
        Ledger marked = running ? SkippedIds.mark(ledger, demand.ids(), clock) : ledger;
        Ledger withIds = TriggerIds.add(acceptFollowUps(marked, triggers), demand.ids(), clock);
        Kind kind = kind(withIds, need, running, locks, token);
        Ledger next =
                switch (kind) {
                    case SETTLED -> ledger;
                    case PAUSED -> demand.hasNewRequest() ? DroppedTrigger.record(ledger, clock) : ledger;
                    case COVERED, WAITS ->
                        locks.lacksGrantor()
                                ? deferring(acceptFollowUps(marked, triggers), demand, clock)
                                : withIds.requested(need, demand.requestToQueue());
                    case GIVEN_UP -> ledger.givenUp(clock / 1000);
                    case GRANTED ->
                        Interruptions.count(
                                ledger,
                                withIds.started(run(withIds, demand.requestToRun(), need, clock, terms, token)));
                };
        boolean idle = kind == Kind.SETTLED || kind == Kind.PAUSED;
        boolean mustBeStored = !idle || !next.equals(stored);
        List<Kind> perTrigger = demand.wants().stream()
                .map(want -> of(want, kind, ledger, running))
                .toList();
        return new Answer(kind, next, mustBeStored, perTrigger);
    }

    /** Queues triggers without the store that grants the lock. Those with a new id become {@link DeferredTriggers}. */
    private static Ledger deferring(Ledger ledger, Demand demand, long clock) {
        Map<Boolean, List<Want>> isDeferred = demand.wants().stream()
                .collect(Collectors.partitioningBy(want -> !want.isFollowUp()
                        && want.fence() > Math.max(ledger.fence(), ledger.settledFence())
                        && demand.ids().containsKey(want.key())
                        && (!ledger.triggerIds().containsKey(want.key())
                                || DeferredTriggers.isDeferred(ledger, want.key()))
                        && PartialRuns.isWhole(ledger, want.request())));
        List<Want> deferred = isDeferred.getOrDefault(true, List.of());
        Map<String, Long> ids = new LinkedHashMap<>(demand.ids());
        deferred.forEach(want -> ids.remove(want.key()));
        Demand others = new Demand(demand.ledger(), demand.running(), isDeferred.getOrDefault(false, List.of()), ids);
        Ledger next = TriggerIds.add(ledger, ids, clock).requested(others.neededFence(), others.requestToQueue());
        for (Want want : deferred) {
            next = DeferredTriggers.add(next, want.key(), want.fence(), want.request(), clock);
        }
        return next;
    }

    /**
     * Finds the fencing token that each trigger wants. A duplicate wants the same token as the first trigger with its
     * id.
     */
    private static Demand demand(
            Ledger ledger, List<TriggerRequest> triggers, boolean running, LockObservation locks, Terms terms) {
        List<Want> wants = new ArrayList<>();
        Map<String, Long> ids = new LinkedHashMap<>();
        for (TriggerRequest trigger : triggers) {
            Optional<LateSlot> late = LateSlot.of(trigger, locks);
            if (late.isPresent()) {
                Want want = lateWant(ledger, trigger, late.get(), running, locks, terms);
                if (want.fence() > 0) {
                    trigger.id().ifPresent(id -> ids.put(TriggerRequest.key(id), want.fence()));
                }
                wants.add(want);
                continue;
            }
            long want = isTakenByExec(ledger, trigger) ? 0 : want(ledger, trigger, running, locks, terms);
            // A retry keeps the id of the failed run's trigger, and is not a duplicate of it.
            if (trigger.id().isPresent()
                    && want > 0
                    && trigger.followUp().filter(FollowUp::isRetry).isEmpty()) {
                String key = TriggerRequest.key(trigger.id().get());
                want = earlierWant(ledger, ids, key, locks.clockMicros(), terms).orElse(want);
                ids.put(key, want);
            }
            wants.add(new Want(
                    want,
                    trigger.request(locks.clockMicros()),
                    trigger.followUp().isPresent(),
                    Optional.empty()));
        }
        return new Demand(ledger, running, wants, ids);
    }

    private static Want lateWant(
            Ledger ledger, TriggerRequest trigger, LateSlot slot, boolean running, LockObservation locks, Terms terms) {
        Ledger.Request request = trigger.request(locks.clockMicros());
        // The duplicate window does not apply to a late slot, because the slot may have waited longer than that window.
        Optional<Long> earlier = trigger.id().map(id -> ledger.triggerIds().get(TriggerRequest.key(id)));
        if (earlier.isPresent()) {
            return Want.ofSlot(earlier.get(), request);
        }
        if (isTakenByExec(ledger, trigger) || slot.isSupersededIn(ledger)) {
            return Want.ofSlot(0, request);
        }
        if (!terms.queuesWhenBusy()
                && slot.fellIntoLastRun(ledger, running)
                && PartialRuns.lastRunSuffices(ledger, request)) {
            return Want.ofSlot(ledger.fence(), request);
        }
        if (slot.fellIntoPause(ledger)) {
            return new Want(0, request, /* isFollowUp= */ false, Optional.of(slot.at()));
        }
        return Want.ofSlot(nextRunAfter(slot.earliestRunMicros(locks), ledger), request);
    }

    /**
     * A trigger, with the lowest fencing token that settles it.
     *
     * @param droppedAt the time of a late slot that fell into a pause
     */
    private record Want(long fence, Ledger.Request request, boolean isFollowUp, Optional<Instant> droppedAt) {
        static Want ofSlot(long fence, Ledger.Request request) {
            return new Want(fence, request, /* isFollowUp= */ false, Optional.empty());
        }

        String key() {
            return TriggerRequest.key(request.triggerId());
        }
    }

    /**
     * The combined demand of the new triggers and the ledger's pending run.
     *
     * @param wants one for each trigger, in order of arrival
     * @param ids the wanted fencing tokens by the keys of the trigger ids, in the same order
     */
    private record Demand(Ledger ledger, boolean running, List<Want> wants, Map<String, Long> ids) {
        /** The lowest fencing token that settles all triggers and the pending run. */
        long neededFence() {
            return wants.stream().mapToLong(Want::fence).reduce(ledger.wantedFence(), Math::max);
        }

        Ledger withDroppedSlots() {
            return wants.stream()
                    .flatMap(want -> want.droppedAt().stream())
                    .max(Comparator.naturalOrder())
                    .map(at -> DroppedTrigger.record(ledger, at.toEpochMilli() * 1000))
                    .orElse(ledger);
        }

        /**
         * Whether a trigger needs more than the pending run, so that a pause would drop it. A {@link FollowUp} does not
         * count, because nodes send it again.
         */
        boolean hasNewRequest() {
            return wantsAbove(ledger.wantedFence()).anyMatch(want -> !want.isFollowUp());
        }

        /**
         * The request to store as the queued trigger. One that is already queued keeps its place. Otherwise, this is
         * the first trigger that wants the needed fencing token.
         */
        Ledger.Request requestToQueue() {
            long need = neededFence();
            Ledger.Request first = wantsAbove(ledger.wantedFence())
                    .filter(want -> want.fence() == need)
                    .map(Want::request)
                    .findFirst()
                    .orElse(ledger.nextTrigger());
            return orWhole(ledger.hasQueuedTrigger() ? ledger.nextTrigger() : first);
        }

        /** The newest trigger that is not settled; empty if only a pending run starts. */
        Optional<Ledger.Request> requestToRun() {
            return wantsAbove(ledger.settledFence())
                    .map(Want::request)
                    .reduce((older, newer) -> newer)
                    .map(this::orWhole);
        }

        /**
         * Replaces a request for a {@linkplain PartialRuns partial run} with the newest unsettled request for a full
         * run, if there is one.
         */
        private Ledger.Request orWhole(Ledger.Request request) {
            // The trigger of a run in progress stays in nextTrigger, and counts only if that run must be repeated.
            boolean storedCounts = ledger.hasQueuedTrigger() || (unfinished(ledger) && !running);
            Stream<Ledger.Request> stored = storedCounts ? Stream.of(ledger.nextTrigger()) : Stream.empty();
            Stream<Ledger.Request> arrived =
                    wantsAbove(running ? ledger.fence() : ledger.settledFence()).map(Want::request);
            Optional<Ledger.Request> whole = Stream.concat(stored, arrived)
                    .filter(candidate -> PartialRuns.isWhole(ledger, candidate))
                    .reduce((older, newer) -> newer);
            return PartialRuns.orWhole(ledger, request, whole);
        }

        private Stream<Want> wantsAbove(long fence) {
            return wants.stream().filter(want -> want.fence() > fence);
        }
    }

    /**
     * Decides an {@code exec}, which settles no trigger. It starts as soon as the locks are free, even if the job is
     * paused. A run that is already recorded under this owner token continues: either the reply to its grant was lost,
     * or another process has started it.
     */
    public static Answer exec(Ledger ledger, LockObservation locks, RunInfo info, String token) {
        if (locks.jobTaken() || locks.groupTaken()) {
            return new Answer(Kind.WAITS, ledger, false, List.of());
        }
        if (isRunning(ledger, token)) {
            return new Answer(Kind.GRANTED, ledger, true, List.of());
        }
        // The exec replaces the last run in the ledger, so a failure of that run must be recorded first.
        Ledger before = AtMostOnce.abandonExpired(ledger, locks, token).orElse(ledger);
        long fence = Math.max(locks.clockMicros(), before.fence() + 1);
        LastRun run = new LastRun(
                fence, token, before.last().tries(), info.after(before.last().info()));
        Ledger archived = info.kind() == RunKind.DEPLOYMENT ? Deployment.archiveLast(before) : before;
        return new Answer(Kind.GRANTED, archived.execStarted(run), true, List.of());
    }

    /**
     * Decides whether a command continues after its node has restarted. The command keeps its locks if it is still the
     * ledger's last run, has not ended, and no other owner holds them.
     */
    public static Answer resume(Ledger ledger, LockObservation locks, String token) {
        return isRunning(ledger, token)
                ? exec(ledger, locks, ledger.last().info(), token)
                : new Answer(Kind.WAITS, ledger, false, List.of());
    }

    static boolean isRunning(Ledger ledger, String token) {
        return ledger.last().ownerToken().equals(token) && ledger.last().info().endedAtMillis() == 0;
    }

    /**
     * Whether an {@code exec --slot} has taken this trigger's slot. A slot has only one run, whichever of the two came
     * first.
     */
    private static boolean isTakenByExec(Ledger ledger, TriggerRequest trigger) {
        return trigger.followUp().isEmpty()
                && trigger.id().filter(id -> SlotCall.hasTaken(ledger, id)).isPresent();
    }

    private static Ledger acceptFollowUps(Ledger ledger, List<TriggerRequest> triggers) {
        Ledger accepted = ledger;
        for (TriggerRequest trigger : triggers) {
            if (trigger.followUp().isPresent() && trigger.followUp().get().neededIn(ledger)) {
                accepted = trigger.followUp().get().acceptIn(accepted);
            }
        }
        return accepted;
    }

    /** The lowest fencing token of a run that settles this trigger. */
    private static long want(
            Ledger ledger, TriggerRequest trigger, boolean running, LockObservation locks, Terms terms) {
        if (trigger.followUp().isPresent()) {
            return followUpWant(ledger, trigger.followUp().get(), locks);
        }
        // The last run's fencing token may come from the clock of a store that is missing now.
        long latest = Math.max(locks.clockMicros(), locks.missingClockMicros());
        long received = latest - micros(locks.readAt().minus(trigger.receivedAt()));
        long fence = ledger.fence();
        boolean meetsLastRun = hasJobRunSince(received, ledger, locks) || (running && !terms.queuesWhenBusy());
        if (meetsLastRun && PartialRuns.lastRunSuffices(ledger, trigger.request(locks.clockMicros()))) {
            return fence; // The last run started after the trigger, or covers it under whenBusy: skip.
        }
        if (trigger.id().isEmpty() && !locks.missingStores().isEmpty()) {
            // Such a trigger is backdated, possibly to before a cancel that only the missing store has.
            // A run that the missing store has just granted by its own clock must not settle it either.
            long inGrantor = locks.lacksGrantor() ? locks.missingClockMicros() : 0;
            return nextRunAfter(Math.max(locks.earliestClockMicros(), inGrantor), ledger);
        }
        // Limit the arrival time to the earliest store clock, for two reasons. First, the arrival time is rounded up,
        // and a run whose fencing token is in the future would cover triggers that arrive after its start. Second, a
        // node that is starting a run for the same trigger may reach only the store whose clock is behind.
        return nextRunAfter(Math.min(received, locks.earliestClockMicros()), ledger);
    }

    /** Whether the last run is a job run that started at or after this time. An {@code exec} serves no trigger. */
    private static boolean hasJobRunSince(long micros, Ledger ledger, LockObservation locks) {
        long fence = ledger.fence();
        boolean showsStartTime = locks.undatedFence() < fence && fence <= locks.clockMicros();
        return ledger.last().info().kind() == RunKind.JOB && showsStartTime && micros <= fence;
    }

    private static long followUpWant(Ledger ledger, FollowUp followUp, LockObservation locks) {
        if (!followUp.neededIn(ledger)) {
            return 0;
        }
        if (followUp.isCatchUp()) {
            // The stores may have lost the run of the missed slot. If its node restores that run, the run must settle
            // this catch-up.
            LateSlot slot = new LateSlot(Instant.ofEpochMilli(followUp.position() / 1000));
            return nextRunAfter(slot.earliestRunMicros(locks), ledger);
        }
        return nextRunAfter(locks.earliestClockMicros(), ledger);
    }

    /**
     * The lowest fencing token of a new run that starts after this time. Wanting only the pending run's token would not
     * be enough: if the ledger is outdated, that run may have completed already.
     */
    private static long nextRunAfter(long time, Ledger ledger) {
        return Math.max(time, Math.max(ledger.wantedFence(), firstUnusedFence(ledger)));
    }

    /** The lowest fencing token that only a new run can settle. Revoking an unfinished run settles the next one too. */
    static long firstUnusedFence(Ledger ledger) {
        return Math.max(ledger.fence() + (unfinished(ledger) ? 1 : 0), ledger.settledFence()) + 1;
    }

    /** The fencing token that an earlier trigger with the same id wanted; empty outside the duplicate window. */
    private static Optional<Long> earlierWant(
            Ledger ledger, Map<String, Long> ids, String key, long clockMicros, Terms terms) {
        return Optional.ofNullable(ids.getOrDefault(key, ledger.triggerIds().get(key)))
                .filter(want -> clockMicros - want < micros(terms.duplicateWindow()));
    }

    private static Kind kind(Ledger ledger, long need, boolean running, LockObservation locks, String token) {
        if (need <= ledger.settledFence()) {
            return Kind.SETTLED;
        }
        if (ledger.pause().untilMicros() > locks.clockMicros()) {
            return Kind.PAUSED;
        }
        if (locks.jobTaken() || locks.groupTaken()) {
            return running && need <= ledger.fence() ? Kind.COVERED : Kind.WAITS;
        }
        boolean died = ledger.last().tries() >= MAX_DEATHS && need <= ledger.fence();
        return died && !ledger.last().ownerToken().equals(token) ? Kind.GIVEN_UP : Kind.GRANTED;
    }

    /** The decision for one of several triggers, which may be settled or covered while the others are not. */
    private static Kind of(Want want, Kind all, Ledger ledger, boolean running) {
        if (want.droppedAt().isPresent()) {
            return Kind.PAUSED;
        }
        if (want.fence() <= ledger.settledFence()) {
            return Kind.SETTLED;
        }
        return all == Kind.WAITS && running && want.fence() <= ledger.fence() ? Kind.COVERED : all;
    }

    /** The run that starts now. It carries the id and source of the newest trigger that it serves. */
    private static LastRun run(
            Ledger ledger, Optional<Ledger.Request> unsettled, long need, long clockMicros, Terms terms, String token) {
        LastRun last = ledger.last();
        boolean ours = last.ownerToken().equals(token);
        if (ours && need <= last.fence()) {
            return last; // The caller's earlier grant was not confirmed, so the same run starts now.
        }
        boolean retracted = showsSettledRun(ledger);
        // An exec or socket lock that took the lock first has a larger fencing token, but did not serve the queued
        // trigger.
        boolean queued = ledger.wantedFence() > last.fence() || last.info().kind() != RunKind.JOB || retracted;
        Ledger.Request by = unsettled.orElseGet(
                () -> queued ? queuedRequest(ledger) : last.info().request());
        RunInfo info = (unfinished(ledger) || showsRetractedRepeat(ledger)) && !ours && !retracted
                ? last.info().repeatedBy(terms.node(), by, last, clockMicros)
                : RunInfo.started(
                        terms.node(), by, ledger.hasPendingRun() ? Reason.QUEUED : Reason.TRIGGER, clockMicros);
        int failedAttempts = Retry.accepted(ledger).map(Retry::attempt).orElse(0);
        info = info.withAttempt(Math.max(info.attempt(), failedAttempts + 1));
        long fence = Math.max(clockMicros, Math.max(last.fence() + 1, need));
        return new LastRun(fence, token, ours ? last.tries() : last.tries() + 1, info.after(last.info()));
    }

    /**
     * The queued trigger, without its id if that id has had its run. A node that could not see that run has then queued
     * another trigger behind it. A retry keeps its id.
     */
    private static Ledger.Request queuedRequest(Ledger ledger) {
        Ledger.Request queued = ledger.nextTrigger();
        long want = ledger.triggerIds().getOrDefault(TriggerRequest.key(queued.triggerId()), Long.MAX_VALUE);
        return want <= ledger.settledFence() && Retry.accepted(ledger).isEmpty() ? queued.withoutId() : queued;
    }

    /**
     * Whether the details in the ledger's last run describe a run that need not be repeated. After an
     * {@link UnconfirmedGrant} is retracted, the last run has that grant's fencing token but the details of the
     * previous run, and would look unfinished.
     */
    private static boolean showsSettledRun(Ledger ledger) {
        RunInfo last = ledger.last().info();
        boolean cancelled = Cancellation.lastTime(ledger).toEpochMilli() > last.startedAtMillis();
        return last.outcome().isRecorded()
                && (!last.outcome().isCutShort() || cancelled || AtMostOnce.lastFailureWasAbandoned(ledger));
    }

    /**
     * Whether the ledger's last run is a retracted {@link UnconfirmedGrant} that was to repeat an interrupted run. If
     * the store never applied that grant, the retraction has raised the last fencing token above the wanted one, so
     * {@link #unfinished} is false.
     */
    private static boolean showsRetractedRepeat(Ledger ledger) {
        RunInfo last = ledger.last().info();
        boolean wasRepeat = last.neverStarted()
                ? !last.previousRun().isEmpty()
                : last.outcome().isCutShort();
        return wasRepeat
                && last.kind() == RunKind.JOB
                && ledger.hasPendingRun()
                && ledger.wantedFence() < ledger.fence();
    }

    /** Whether the last run is a job run that has not completed. An {@code exec} is never repeated. */
    private static boolean unfinished(Ledger ledger) {
        return ledger.settledFence() < ledger.fence()
                && ledger.fence() <= ledger.wantedFence()
                && ledger.last().info().kind() == RunKind.JOB;
    }

    private static long micros(Duration time) {
        return time.toNanos() / 1000;
    }
}
