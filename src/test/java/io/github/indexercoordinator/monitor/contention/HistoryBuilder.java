package io.github.indexercoordinator.monitor.contention;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.monitor.history.SkipCounts;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Builds a history of the job {@code price} from the events that nodes would have published. The parameters {@code at}
 * and {@code hour} are offsets from {@link #START}.
 */
final class HistoryBuilder {
    static final Instant START = Instant.parse("2026-11-30T00:00:00Z");
    private static final Instant END = START.plus(Duration.ofHours(24));

    private final TimelineCollector timelines = new TimelineCollector(List.of("price"), START);
    private int runs;

    /** Adds a run that a trigger started, and returns the run's id. */
    @CanIgnoreReturnValue
    String won(Duration at, String node) {
        return started(at, node, event().put("reason", "trigger"));
    }

    /** Adds an hourly counter of the triggers that one node skipped because the lock was held. */
    void countedHeld(Duration hour, String node, Optional<String> holder, long count) {
        SkipCounts.Cause held = new SkipCounts.Cause("price", "held");
        SkipCounts.Detail detail = new SkipCounts.Detail(held, node, holder);
        timelines.count(new SkipCounts(START.plus(hour), Map.of(held, count), Map.of(detail, count), 0));
    }

    /** Adds the hourly counters of triggers that both web1 and web2 skipped. */
    void countedOnBothNodes(Duration hour, String reason, long triggers) {
        SkipCounts.Cause cause = new SkipCounts.Cause("price", reason);
        Map<SkipCounts.Detail, Long> details = Map.of(
                new SkipCounts.Detail(cause, "web1", Optional.empty()), triggers,
                new SkipCounts.Detail(cause, "web2", Optional.empty()), triggers);
        timelines.count(new SkipCounts(START.plus(hour), Map.of(cause, 2 * triggers), details, 0));
    }

    /** Adds a trigger that is queued because the lock is held. */
    void waited(Duration at, String node) {
        addEvent("queued", at, node, event().put("reason", "held"));
    }

    /** Adds the run that starts for the queued triggers. */
    void queuedRunStarted(Duration at, String node) {
        started(at, node, event().put("reason", "queued"));
    }

    void slotQueued(Duration at, String node, String slot) {
        addEvent(
                "queued",
                at,
                node,
                event().put("reason", "group").put("source", "schedule").put("triggerId", slot));
    }

    /** Adds the run of a schedule slot that was stored before it started. */
    void storedSlotStarted(Duration at, String node, String slot) {
        started(
                at,
                node,
                event().put("reason", "queued").put("source", "schedule").put("triggerId", slot));
    }

    /** Adds a takeover of a run whose node died. */
    void takenOver(Duration at, String node, String from) {
        started(at, node, event().put("reason", "takeover").put("previousNode", from));
    }

    /** Adds a handoff of a run that a stopping node interrupted. */
    void handedOff(Duration at, String node, String from) {
        started(at, node, event().put("reason", "handoff").put("previousNode", from));
    }

    /**
     * Adds a trigger with an id that two nodes receive. The winner starts a run, and the loser skips the trigger {@code
     * delay} later.
     */
    void receivedByTwoNodes(Duration at, String winner, String loser, Duration delay, String id) {
        String run = started(at, winner, event().put("reason", "trigger").put("triggerId", id));
        held(
                at.plus(delay),
                loser,
                event().put("holder", winner)
                        .put("holderOwner", winner + ":7:" + run)
                        .put("intoRunMs", delay.toMillis())
                        .put("triggerId", id));
    }

    @CanIgnoreReturnValue
    private String started(Duration at, String node, JsonObject fields) {
        String run = "run%013d".formatted(runs++);
        addEvent("lock-won", at, node, fields.put("runId", run));
        return run;
    }

    void takenOver(Duration at, String node, String from, String run) {
        started(
                at,
                node,
                event().put("reason", "takeover").put("previousNode", from).put("previousRunId", run));
    }

    void ended(Duration at, String run, Duration worked) {
        ended(at, run, worked, "succeeded");
    }

    void ended(Duration at, String run, Duration worked, String outcome) {
        addEvent(
                "released",
                at,
                "",
                event().put("runId", run).put("outcome", outcome).put("durationMs", worked.toMillis()));
    }

    /** Adds a trigger that is skipped because {@code holder} has been running the job for the duration {@code into}. */
    void held(Duration at, String node, String holder, Duration into) {
        held(at, node, event().put("holder", holder).put("intoRunMs", into.toMillis()));
    }

    void held(Duration at, String node, JsonObject fields) {
        addEvent("skipped", at, node, fields.put("reason", "held"));
    }

    void skipped(Duration at, String node, String reason) {
        addEvent("skipped", at, node, event().put("reason", reason));
    }

    static JsonObject event() {
        return new JsonObject();
    }

    void addEvent(String name, Duration at, String node, JsonObject fields) {
        JsonObject event = fields.put("event", name)
                .put("indexer", "price")
                .put("node", node)
                .put("at", START.plus(at).toString());
        timelines.accept(event);
    }

    JobTimeline timeline() {
        return timeline(Optional.of(START));
    }

    JobTimeline timeline(Optional<Instant> runsSince) {
        return Objects.requireNonNull(timelines.build(END, runsSince).get("price"));
    }

    List<Verdict> verdicts() {
        return Verdicts.on(timeline());
    }
}
