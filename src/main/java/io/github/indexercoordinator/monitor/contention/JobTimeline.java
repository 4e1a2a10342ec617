package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.QueueReason;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.lock.OwnerToken;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One job's events between {@code since} and {@code until}, oldest first unless noted. Immutable.
 *
 * @param counted the sums of the hourly skip counters, for the hours that start within the period
 * @param newestRuns the latest run events as published, newest first
 * @param newestSkips the latest skip events as published, newest first
 * @param deployments the run ids of the fleet's deployments
 */
public record JobTimeline(
        String indexer,
        Instant since,
        Instant until,
        List<Begin> begins,
        List<End> ends,
        List<Loss> losses,
        List<Wait> waits,
        List<Skip> skips,
        CountedSkips counted,
        List<JsonObject> newestRuns,
        List<JsonObject> newestSkips,
        Set<String> deployments,
        Extent extent) {
    public JobTimeline {
        begins = List.copyOf(begins);
        ends = List.copyOf(ends);
        losses = List.copyOf(losses);
        waits = List.copyOf(waits);
        skips = List.copyOf(skips);
        newestRuns = List.copyOf(newestRuns);
        newestSkips = List.copyOf(newestSkips);
        deployments = Set.copyOf(deployments);
    }

    /**
     * How far back the history reaches. Run events and skip events are trimmed separately, so each has its own limit.
     *
     * @param runsSince the time from which no run is missing; empty if there is no such time
     * @param oldestSkip the time of the oldest skip event that was read, across all jobs; the timeline's {@code until}
     *     if there is none
     */
    public record Extent(Optional<Instant> runsSince, Instant oldestSkip) {
        boolean hasRunsAt(Instant time) {
            return runsSince.filter(start -> !start.isAfter(time)).isPresent();
        }
    }

    /**
     * The start of a run.
     *
     * @param previousNode the node of {@code previousRun}
     * @param previousRun the unfinished run that this one repeats
     */
    public record Begin(
            Instant at,
            String node,
            String reason,
            String runId,
            Optional<String> triggerId,
            Optional<String> previousNode,
            Optional<String> previousRun) {
        /** Whether a trigger started the run immediately. */
        boolean triggered() {
            return reason.equals("trigger");
        }

        Begin asTriggered() {
            return new Begin(at, node, "trigger", runId, triggerId, previousNode, previousRun);
        }

        /** Whether the run's triggers were queued before it started. */
        boolean waited() {
            return reason.equals("queued");
        }

        /** Whether the previous run's node had died. */
        boolean takeover() {
            return reason.equals("takeover");
        }
    }

    /** A run ended, and its lock was released. */
    public record End(Instant at, String runId, RunOutcome outcome, Duration duration) {

        /** Whether the run finished on its own or reached its timeout. */
        boolean completed() {
            return outcome.completed();
        }
    }

    /** A run lost its lock. */
    public record Loss(Instant at, String node) {}

    /** A trigger was queued. */
    public record Wait(
            Instant at, String node, QueueReason reason, Optional<String> holdersRun, Optional<String> triggerId) {}

    /**
     * A node skipped a trigger.
     *
     * @param holder the node that held the lock
     * @param holdersRun the holder's run id, or the whole owner token of an external lock
     * @param intoRun how long that run had been running
     * @param scheduled whether the trigger was a slot of the job's schedule
     */
    public record Skip(
            Instant at,
            String node,
            SkipReason reason,
            Optional<String> holder,
            Optional<String> holdersRun,
            Optional<String> triggerId,
            Optional<Duration> intoRun,
            boolean scheduled) {
        boolean held() {
            return reason == SkipReason.HELD;
        }

        boolean byExternalHolder() {
            return held() && holder.isEmpty() && holdersRun.isPresent() && !revoked();
        }

        boolean revoked() {
            return holdersRun.filter(OwnerToken.REVOKED::equals).isPresent();
        }

        /** Whether the trigger was skipped because the lock was held, or because it was a duplicate. */
        boolean covered() {
            return switch (reason) {
                case HELD, DUPLICATE -> true;
                case PAUSED, DISABLED, DRAINING, UNAVAILABLE, GIVEN_UP, NOT_ELIGIBLE -> false;
            };
        }

        /** Whether a trigger caused this skip. Giving up a run is also reported as a skip, but has no trigger. */
        boolean triggered() {
            return reason != SkipReason.GIVEN_UP;
        }
    }
}
