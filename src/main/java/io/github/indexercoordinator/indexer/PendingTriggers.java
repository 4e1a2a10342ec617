package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.event.QueueReason;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.TriggerRequest;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.trigger.ScheduledSlot;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerDecisions;
import io.github.indexercoordinator.trigger.TriggerRouter;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The triggers of one job that this node has received and not yet decided, oldest first. A {@code Race} for the job's
 * locks decides them, and its decisions are matched to the triggers by their position in this list.
 *
 * <p>Each trigger gets exactly one reply, normally the JSON of a {@code lock-won}, {@code queued} or {@code skipped}
 * event. A queued trigger leaves this list, because the job's ledger in the lock stores then holds it.
 *
 * <p>A slot of the job's schedule, or a call of {@code trigger --slot}, can wait through a store outage for its
 * <em>grace period</em>. This <em>waiting slot</em> gets the reply {@code waiting} instead. It stays in the list until
 * it is decided, a newer slot replaces it, or its grace period ends. Used from the job's context.
 */
final class PendingTriggers {
    /** The assumed maximum difference between the times at which two nodes receive the same pub/sub message. */
    private static final Duration BROADCAST_SPREAD = Duration.ofMillis(60);
    /**
     * How long a slot is kept after its grace period. That period often ends just when the next slot is due, and the
     * next slot needs time to arrive and replace the waiting one.
     */
    private static final Duration NEXT_SLOT_DELAY = Duration.ofSeconds(1);

    private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(500);

    private final RunResources resources;
    private final TriggerReplies replies;
    private final List<Pending> pending = new ArrayList<>();

    /**
     * No grace period of a {@code trigger --slot} call ends before this time of the boot clock; see
     * {@link #keepCallsFor}.
     */
    private Duration callsWaitUntil = Duration.ZERO;

    /**
     * A trigger that has not been decided.
     *
     * @param since when the trigger arrived, or when the call of {@code trigger --slot} was first made; by the boot
     *     clock
     * @param isWaitingSlot whether it is a slot that has been answered with {@code waiting}
     */
    private record Pending(
            Trigger trigger,
            TriggerRequest request,
            Duration since,
            Consumer<JsonObject> reply,
            boolean isWaitingSlot) {
        Pending asWaitingSlot() {
            return new Pending(trigger, request, since, decision -> {}, /* isWaitingSlot= */ true);
        }

        Duration slotAt() {
            return request.slotAt().orElseThrow();
        }
    }

    PendingTriggers(RunResources resources, TriggerReplies replies) {
        this.resources = resources;
        this.replies = replies;
    }

    void add(Trigger trigger, IndexerSettings job, Consumer<JsonObject> reply) {
        Duration now = resources.clock().now();
        Duration age = trigger.slot().map(this::age).orElse(Duration.ZERO);
        // The caller of trigger --slot repeats its request, so each copy is dated at the time of the original call.
        Duration since = trigger.isSlotCall() ? now.minus(age) : now;
        Duration receivedAt = since.plus(BootClock.STEP).minus(mergeWindow(trigger, job));
        Optional<Duration> slotAt =
                trigger.slot().map(slot -> now.plus(BootClock.STEP).minus(age));
        TriggerRequest request = new TriggerRequest(
                trigger.id(),
                trigger.source(),
                receivedAt,
                trigger.followUp(),
                slotAt,
                trigger.isSlotCall(),
                trigger.by());
        Consumer<JsonObject> safeReply = decision -> {
            try {
                reply.accept(decision);
            } catch (RuntimeException | Error e) { // The other triggers still get their replies.
                LogLine.at(LoggerFactory.getLogger(PendingTriggers.class), Level.ERROR)
                        .setCause(e)
                        .log("cannot reply to a trigger of {}", job.id());
            }
        };
        Pending added = new Pending(trigger, request, since, safeReply, /* isWaitingSlot= */ false);
        pending.add(added);
        // While a slot is waiting, the stores are probably still down, so a new slot gets "waiting" at once. A caller's
        // last attempt before its grace period ends joins a race instead, because the caller will not ask again.
        boolean isLastTry = trigger.isSlotCall() && graceLeft(added).compareTo(MIN_RETRY_DELAY) < 0;
        if (!isLastTry && pending.stream().anyMatch(Pending::isWaitingSlot)) {
            letSlotsWait();
        }
    }

    /** Returns the slot's age, or zero if the wall clock has been set back to before the slot's time. */
    private Duration age(ScheduledSlot slot) {
        return Collections.max(List.of(
                Duration.ZERO, Duration.between(slot.at(), resources.wallClock().instant())));
    }

    /**
     * Replies {@code waiting} to all slots that have no reply yet, so that they no longer count toward the
     * {@link TriggerRouter}'s limit of triggers in flight.
     */
    private void letSlotsWait() {
        letSlotsWait(any -> true);
    }

    /** Replies to this slot with {@code waiting}, unless it has already received a reply. */
    void letWait(Trigger slot) {
        letSlotsWait(slot::equals);
    }

    private void letSlotsWait(Predicate<Trigger> test) {
        for (int i = 0; i < pending.size(); i++) {
            Pending slot = pending.get(i);
            if (slot.trigger().slot().isPresent() && !slot.isWaitingSlot() && test.test(slot.trigger())) {
                pending.set(i, slot.asWaitingSlot());
                slot.reply().accept(TriggerDecisions.waiting(slot.trigger(), graceLeft(slot)));
            }
        }
    }

    /**
     * Removes all waiting slots except the newest, and skips the newest too if its grace period has ended. Call it only
     * between the attempts of a race, because it changes the positions in the list.
     */
    void dropOutdatedSlots() {
        // The callers for different slots each repeat their requests, so the last slot to arrive may not be the newest.
        List<Pending> oldestFirst = pending.stream()
                .filter(Pending::isWaitingSlot)
                .sorted(Comparator.comparing(Pending::slotAt))
                .toList();
        for (int i = 0; i < oldestFirst.size() - 1; i++) {
            pending.remove(oldestFirst.get(i));
        }
        skipAsUnavailable(next -> next.isWaitingSlot() && isOverdue(next));
    }

    /**
     * Keeps the calls of {@code trigger --slot} waiting through this delay, even if their grace period would end
     * earlier. Used when the lock stores respond, but earlier holders must first get time to restore their locks.
     */
    void keepCallsFor(Duration delay) {
        callsWaitUntil = resources.clock().now().plus(delay).plus(TriggerRequest.STORE_WAIT);
    }

    /** When a slot's grace period ends, by the boot clock. */
    private Duration graceEnd(Pending slot) {
        Duration end = slot.slotAt().plus(slot.trigger().slot().orElseThrow().grace());
        return slot.trigger().isSlotCall() ? Collections.max(List.of(end, callsWaitUntil)) : end;
    }

    private Duration graceLeft(Pending slot) {
        return Collections.max(
                List.of(Duration.ZERO, graceEnd(slot).minus(resources.clock().now())));
    }

    private boolean isOverdue(Pending next) {
        Duration deadline = next.trigger().slot().isPresent()
                ? graceEnd(next).plus(NEXT_SLOT_DELAY)
                : next.since().plus(TriggerRequest.STORE_WAIT);
        return resources.clock().now().compareTo(deadline) > 0;
    }

    /**
     * Returns by how much a trigger's arrival time is backdated. A trigger without an id is backdated so that a run
     * which one of its copies has just caused, from another node or crontab, also counts for this copy.
     */
    private static Duration mergeWindow(Trigger trigger, IndexerSettings job) {
        if (trigger.id().isPresent()) {
            return Duration.ZERO;
        }
        if (job.whenBusy() != WhenBusy.QUEUE) {
            return job.minInterval();
        }
        return trigger.broadcast() ? BROADCAST_SPREAD : Duration.ZERO;
    }

    /** Returns the pending triggers as the input of a race. The race decides only these, and none that arrive later. */
    List<TriggerRequest> requests() {
        return pending.stream().map(Pending::request).toList();
    }

    int size() {
        return pending.size();
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    /**
     * Replies to the triggers of a race that started a run. If several triggers asked for that run, the newest gives
     * the run its trigger id and receives {@code lock-won}. All other triggers are skipped.
     */
    void answerGranted(Answer answer, CoordinatorEvent lockWon, Holder run) {
        List<Kind> kinds = answer.perTrigger();
        int newest = kinds.lastIndexOf(Kind.GRANTED);
        List<Pending> answered = removeOldest(kinds.size());
        for (int i = 0; i < answered.size(); i++) {
            if (i == newest) {
                answered.get(i).reply().accept(replies.won(lockWon));
            } else if (kinds.get(i) == Kind.GRANTED) {
                skip(answered.get(i), Kind.COVERED, Optional.of(run), answer);
            } else {
                skip(answered.get(i), kinds.get(i), Optional.empty(), answer);
            }
        }
    }

    /**
     * Replies to the triggers of a race that started no run. Triggers that wait for a later run are reported as queued,
     * with the given reason, and the others as skipped.
     */
    void answerRefused(Answer answer, QueueReason reason, Optional<Holder> holder) {
        List<Kind> kinds = answer.perTrigger();
        List<Pending> answered = removeOldest(kinds.size());
        for (int i = 0; i < answered.size(); i++) {
            Pending next = answered.get(i);
            if (kinds.get(i) == Kind.WAITS) {
                next.reply()
                        .accept(replies.queued(
                                next.trigger(), reason, answer.ledger().fenceForAllTriggers(), holder));
            } else {
                skip(next, kinds.get(i), holder, answer);
            }
        }
    }

    private void skip(Pending next, Kind decision, Optional<Holder> holder, Answer answer) {
        next.reply().accept(replies.skipped(next.trigger(), next.request(), decision, holder, answer.ledger()));
    }

    /** Skips the triggers that have waited too long for the lock stores. The others take part in the next race. */
    void skipOverdue() {
        letSlotsWait();
        dropOutdatedSlots();
        skipAsUnavailable(this::isOverdue);
    }

    /**
     * Shortens the delay of the next race, so that a waiting slot gets a last attempt at the end of its grace period.
     */
    Duration withinGracePeriod(Duration delay) {
        return pending.stream()
                .filter(Pending::isWaitingSlot)
                .map(slot -> Collections.max(List.of(graceLeft(slot), MIN_RETRY_DELAY)))
                .filter(left -> left.compareTo(delay) < 0)
                .findFirst()
                .orElse(delay);
    }

    /** Skips the slot that waits for the lock stores, if it matches the test. Call it between races. */
    void skipWaitingSlot(Predicate<Trigger> test) {
        dropOutdatedSlots();
        skipAsUnavailable(next -> next.isWaitingSlot() && test.test(next.trigger()));
    }

    private void skipAsUnavailable(Predicate<Pending> test) {
        List<Pending> skipped = pending.stream().filter(test).toList();
        pending.removeIf(test);
        Duration now = resources.clock().now();
        skipped.forEach(next -> next.reply().accept(replies.unavailable(next.trigger(), now.minus(next.since()))));
    }

    void skipAll(SkipReason reason) {
        removeOldest(pending.size()).forEach(next -> replies.reject(next.trigger(), reason, next.reply()));
    }

    private List<Pending> removeOldest(int count) {
        List<Pending> oldest = pending.subList(0, count);
        List<Pending> removed = List.copyOf(oldest);
        oldest.clear();
        return removed;
    }
}
