package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;
import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.simulation.Exemption;
import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Checks that each due run is covered by a run of its job, cancelled by an operator, or reported by a problem that
 * names the job.
 */
final class DueRunCheck {
    /** How long a trigger may take from its sender to a node's decision. */
    private static final long DELIVERY = 50 * MS;
    /** How far the overdue rule lets a node's clock be ahead of the store's. */
    private static final long CLOCK_TOLERANCE = 30_000 * MS;

    private final World world;
    private final Facts facts;
    private final Function<String, IndexerSettings> jobs;
    private final List<Due> all = new ArrayList<>();
    private final List<Due> open = new ArrayList<>();
    private final Map<String, Long> firstCalls = new HashMap<>();
    private final Map<String, Long> lastCancel = new HashMap<>();
    /**
     * The jobs with a queued dependent run. That run takes place even if the job has started another run since the
     * upstream job succeeded.
     */
    private final Set<String> acceptedDependents = new HashSet<>();

    enum Cause {
        SLOT("slot"),
        TRIGGER("trigger"),
        CALL("call of exec --slot"),
        /** A crontab line that {@code expectEvery} describes did not fire. */
        EXPECTED("expected run"),
        /** A run failed, so the job must run again, by a retry or otherwise, or be reported. */
        FAILURE("failure or retry"),
        DEPENDENT("dependent run");

        private final String label;

        Cause(String label) {
            this.label = label;
        }
    }

    /** One reason for a job to run. */
    static final class Due {
        final String job;
        final Cause cause;
        final long at;
        final String id;
        /** Whether a node has accepted the trigger, and so must ensure that a run covers it. */
        boolean accepted;

        boolean droppedByPause;

        /** Whether a node has queued it, or started its run. */
        boolean isQueued;

        /** Present if a node has skipped it because of a run that had already ended. */
        Optional<String> skippedBecause = Optional.empty();

        /** When a node or a call last stored it. */
        long storedAt;

        Due(String job, Cause cause, long at, String id) {
            this.job = job;
            this.cause = cause;
            this.at = at;
            this.id = id;
        }

        @Override
        public String toString() {
            return "%s %s of %s at %.3f".formatted(cause.label, id, job, at / 1e6);
        }
    }

    DueRunCheck(World world, Facts facts, Function<String, IndexerSettings> jobs) {
        this.world = world;
        this.facts = facts;
        this.jobs = jobs;
    }

    @CanIgnoreReturnValue
    Due add(String job, Cause cause, long at, String id) {
        Due due = new Due(job, cause, at, id);
        world.trace("DUE %s", due);
        facts.count("due: " + cause.label);
        all.add(due);
        open.add(due);
        return due;
    }

    /** A trigger becomes due with the first reply that accepts it, or that drops it because of a pause. */
    void answered(Trigger trigger, long sentAt, JsonObject decision) {
        String reason = decision.getString("event").equals("skipped") ? decision.getString("reason") : "";
        boolean accepted = Set.of("", "held", "duplicate").contains(reason);
        if (trigger.slot().isPresent() && reason.equals("duplicate")) {
            // A late slot counts as served by an exec of its job, like a slot that was missed.
            accepted = !facts.any(
                    work -> work.kind != Work.Kind.RUN && work.countsFor(trigger.job()) && work.startedAt >= sentAt);
        }
        if (reason.equals("duplicate") && sentAt < lastCancel.getOrDefault(trigger.job(), Long.MIN_VALUE)) {
            accepted = false; // The trigger was stored in a minority, and cancelled there before this reply.
        }
        boolean paused = reason.equals("paused");
        if (trigger.followUp().isPresent() && reason.isEmpty()) {
            acceptedDependents.add(trigger.job());
        }
        if (trigger.followUp().isPresent() || !(accepted || paused)) {
            return;
        }
        String id = trigger.id().orElse("");
        Due due = all.stream()
                .filter(known -> known.job.equals(trigger.job()) && !id.isEmpty() && known.id.equals(id))
                .findFirst()
                .orElseGet(() -> add(trigger.job(), Cause.TRIGGER, sentAt, id));
        due.accepted |= accepted;
        due.droppedByPause |= paused;
        due.storedAt = world.now();
        if (reason.equals("held") && !due.isQueued) {
            due.skippedBecause = missedRelease(due.job);
        } else if (reason.isEmpty()) {
            due.isQueued = true;
            due.skippedBecause = Optional.empty();
        }
    }

    /** A store that still shows the lock of a run that has been released in the others. */
    private Optional<String> missedRelease(String job) {
        return facts.works.stream()
                .filter(work -> work.isRunOf(job) && work.releasedAt < world.now())
                .flatMap(work -> facts.stores.all.stream()
                        .filter(store -> store.timeLeft(job, work.token) > 0)
                        .filter(store -> store.wasUnusable(work.endedAt, work.releasedAt))
                        .map(store -> store + " had missed the release of " + work))
                .findFirst();
    }

    /**
     * Records the first call for a slot. Even a call that gets no response may have stored its time, and any run after
     * that time covers the slot.
     */
    void calling(String job, String slotId) {
        firstCalls.putIfAbsent(job + " " + slotId, world.now());
    }

    /** Records the response to a call. A slot becomes due with the first call that waits or is skipped silently. */
    void called(String job, String slotId, Decision.Kind answer) {
        boolean paused = answer == Decision.Kind.PAUSED;
        boolean known = all.stream().anyMatch(due -> due.job.equals(job) && due.id.equals(slotId));
        if (!known) {
            Due due = add(job, Cause.CALL, requireNonNull(firstCalls.get(job + " " + slotId)), slotId);
            due.accepted = !paused;
            due.droppedByPause = paused;
            due.isQueued = answer == Decision.Kind.WAITS;
            due.storedAt = world.now();
        }
    }

    /** Drops the job's due runs, because an operator has cancelled them. A failure must still be reported. */
    void cancelled(String job) {
        lastCancel.put(job, world.now());
        open.removeIf(due -> due.job.equals(job) && due.cause != Cause.FAILURE);
    }

    /** Records that an {@code exec} has warned its caller that no store has its result. */
    void reportedToCaller(Work exec) {
        Predicate<Due> failure = due -> due.cause == Cause.FAILURE && exec.countsFor(due.job) && due.at == exec.endedAt;
        Optional<String> outage =
                facts.stores.unusable(exec.endedAt, world.now()).map(store -> store + " was unusable");
        if (open.stream().anyMatch(failure) && facts.exempts(Exemption.EXEC_RESULT_ONLY_FOR_CALLER, exec, outage)) {
            open.removeIf(failure);
        }
    }

    /** Whether a run that starts now is justified by a due run that no earlier run has covered. */
    boolean needsRun(String job) {
        boolean followsUpstream = acceptedDependents.remove(job);
        return followsUpstream
                || open.stream()
                        .filter(due -> due.cause != Cause.CALL)
                        .anyMatch(due -> due.job.equals(job) && (!isCovered(due) || isQueuedBehindRun(due)));
    }

    /** A trigger that arrives just as a run ends, or with {@code whenBusy: queue} starts, may get its own run. */
    private boolean isQueuedBehindRun(Due due) {
        boolean metEnd = facts.any(work -> work.isRunOf(due.job) && Math.abs(work.endedAt - due.at) < DELIVERY);
        return (metEnd || jobs.apply(due.job).whenBusy() == WhenBusy.QUEUE)
                && !facts.any(work -> work.isRunOf(due.job)
                        && (work.startedAt >= due.at + DELIVERY
                                || (!due.id.isEmpty() && work.triggerId.equals(due.id))));
    }

    /** The runs that were due by this time and are neither covered nor cancelled. */
    List<Due> uncovered(long until) {
        open.removeIf(this::isCovered);
        open.removeIf(due -> facts.exempts(Exemption.TRIGGER_BEFORE_RELEASE, due, due.skippedBecause));
        return open.stream().filter(due -> due.at <= until).toList();
    }

    private boolean isCovered(Due due) {
        return facts.any(work -> work.countsFor(due.job) && covers(work, due));
    }

    private boolean covers(Work work, Due due) {
        if (due.cause == Cause.FAILURE) {
            return work.completed() && work.endedAt > due.at;
        }
        if (due.cause == Cause.CALL) {
            return coversCall(work, due);
        }
        if (work.kind != Work.Kind.RUN) {
            // An exec of one job covers a missed run, but not a run that a node has accepted.
            return !due.accepted && due.cause != Cause.DEPENDENT && !work.isRunning() && work.endedAt >= due.at;
        }
        // Revoking a run cancels the due runs that it would have covered. An abandoned run is notified separately.
        if (!work.completed() && !work.stoppedByOperator() && !work.abandoned) {
            return false;
        }
        if (work.startedAt >= due.at) {
            return true;
        }
        IndexerSettings job = jobs.apply(due.job);
        if (due.cause == Cause.DEPENDENT) {
            return false;
        }
        if (due.cause == Cause.EXPECTED) {
            return work.endedAt >= due.at;
        }
        if (job.whenBusy() == WhenBusy.QUEUE) {
            return work.startedAt >= due.at - 2 * DELIVERY;
        }
        boolean withinMinInterval =
                due.id.isEmpty() && work.startedAt >= due.at - job.minInterval().toMillis() * MS;
        return withinMinInterval || lockHeldUntil(work, job) >= due.at;
    }

    /** A call is skipped during any run of the job, and until the lock of a crashed run has expired. */
    private boolean coversCall(Work work, Due due) {
        boolean repeated =
                work.kind == Work.Kind.RUN && !work.completed() && !work.stoppedByOperator() && !work.abandoned;
        if (work.isRunning() || repeated) {
            return false;
        }
        return work.slotId.equals(due.id) || (work.releasedAt == Work.NEVER ? expiry(work) : work.releasedAt) >= due.at;
    }

    /** When an unreleased lock has expired in every store, and its command has ended. */
    private long expiry(Work work) {
        return facts.stores.all.stream()
                .mapToLong(store -> store.expiryOf(work.token))
                .reduce(work.endedAt, Math::max);
    }

    /** {@code whenBusy: skip} applies until the result is stored, which a store outage can delay. */
    private long lockHeldUntil(Work work, IndexerSettings job) {
        // The lock of a dead node, or in a store that missed the release, stays until it is revoked or expires.
        if (work.stoppedByOperator()) {
            return Math.max(work.releasedAt == Work.NEVER ? work.endedAt : work.releasedAt, work.stoppedByOperatorAt);
        }
        if (work.releasedAt != Work.NEVER) {
            return work.releasedAt;
        }
        return job.policy().onInterrupt() == OnInterrupt.FAIL ? expiry(work) : work.endedAt;
    }

    /** Classifies a due run that never happened and that no problem names. */
    void lost(Due due) {
        if (!facts.exempts(Exemption.STATE_FORGOTTEN_BY_ALL, due, lossOfRecord(due))
                && !facts.exempts(Exemption.MISSED_RUN_UNREPORTED_IN_OUTAGE, due, whyUnstored(due))
                && !facts.exempts(
                        Exemption.CALL_SKIPPED_AFTER_LOST_RELEASE,
                        due,
                        lossOfRelease(due).or(() -> revivedRun(due)))) {
            facts.fault(due.cause.label + " lost" + circumstance(due), due);
        }
    }

    private static boolean wasStored(Due due) {
        return due.accepted || due.droppedByPause || due.cause == Cause.FAILURE || due.cause == Cause.DEPENDENT;
    }

    /** A due run that no store recorded is still expected by every node that remembers the job's schedule. */
    private Optional<Store.DataLoss> lossOfRecord(Due due) {
        return wasStored(due)
                ? facts.forgottenByAll(due.job, due.at, Math.max(due.at, due.storedAt) + Facts.WRITE_TIME)
                : facts.withoutSurvivor(facts.lossOf(facts.stores.scheduleStoredAt(due.job)));
    }

    /** Why no node could store a slot that the overdue rule then treats as served. */
    private Optional<String> whyUnstored(Due due) {
        if (due.cause != Cause.SLOT || wasStored(due) || !isTreatedAsServed(due)) {
            return Optional.empty();
        }
        boolean hadNode = facts.nodeHosts.stream()
                .anyMatch(host -> host.startedAt < due.at && due.at + DELIVERY < host.stoppedServingAt());
        return hadNode
                ? facts.stores.unusable(due.at, due.at + DELIVERY).map(store -> store + " was unusable")
                : Optional.of("no node was running");
    }

    /** The loss of a release that another store may have missed, so that it still showed the lock to a call. */
    private Optional<Store.DataLoss> lossOfRelease(Due call) {
        long ttl = jobs.apply(call.job).ttl().toMillis() * MS;
        return facts.works.stream()
                .filter(work -> call.cause == Cause.CALL && work.countsFor(call.job))
                .filter(work -> work.releasedAt < call.at && call.at < work.releasedAt + ttl)
                .filter(work ->
                        facts.stores.unusable(work.endedAt, work.releasedAt).isPresent())
                .flatMap(work -> facts.lossOf(work.releasedAt).stream())
                .filter(loss -> loss.at() <= call.at)
                .findFirst();
    }

    /** A return to a snapshot that has a run's start but not its release. The run then counts as active for one TTL. */
    private Optional<Store.DataLoss> revivedRun(Due call) {
        long ttl = jobs.apply(call.job).ttl().toMillis() * MS;
        return facts.works.stream()
                .filter(work -> call.accepted && !call.isQueued)
                .filter(work -> call.cause == Cause.CALL && work.countsFor(call.job) && work.releasedAt < call.at)
                .flatMap(work ->
                        facts.lossOf(work.releasedAt).filter(loss -> loss.keptUntil() > work.startedAt).stream())
                .filter(loss -> loss.at() <= call.at && call.at < loss.at() + ttl)
                .findFirst();
    }

    /**
     * Whether the overdue rule treats the slot as served. The rule expects no slot until shortly after a run has
     * started or the schedule was first stored.
     */
    private boolean isTreatedAsServed(Due slot) {
        long recently = slot.at - CLOCK_TOLERANCE;
        return facts.stores.scheduleStoredAt(slot.job) >= recently
                || facts.any(work -> work.countsFor(slot.job) && work.startedAt >= recently);
    }

    private String circumstance(Due due) {
        Predicate<Work> blockingExec =
                work -> work.kind != Work.Kind.RUN && work.jobs.contains(due.job) && work.endedAt >= due.at;
        if (due.droppedByPause && !due.accepted) {
            return " in a pause";
        }
        if (facts.any(blockingExec.and(Work::stoppedByOperator))) {
            return " after an exec was revoked";
        }
        if (facts.any(blockingExec.and(work -> work.startedAt <= due.at))) {
            return " during an exec";
        }
        return facts.lossOf(due.at).isPresent() ? " after a data loss" : "";
    }
}
