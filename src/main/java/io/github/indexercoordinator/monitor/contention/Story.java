package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.monitor.history.SkipCount;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What has happened to one indexer, each list the oldest first. Immutable.
 *
 * @param since the beginning of the time looked at
 * @param until its end
 * @param counted the hourly counters of its skips, which reach further back than the skips themselves
 * @param newestRuns the last events of its runs as they were told, the newest first
 * @param newestSkips the last skips, likewise
 */
public record Story(
        String indexer,
        Instant since,
        Instant until,
        List<Begin> begins,
        List<End> ends,
        List<Loss> losses,
        List<Wait> waits,
        List<Skip> skips,
        List<SkipCount> counted,
        List<JsonObject> newestRuns,
        List<JsonObject> newestSkips) {
    public Story {
        begins = List.copyOf(begins);
        ends = List.copyOf(ends);
        losses = List.copyOf(losses);
        waits = List.copyOf(waits);
        skips = List.copyOf(skips);
        counted = List.copyOf(counted);
        newestRuns = List.copyOf(newestRuns);
        newestSkips = List.copyOf(newestSkips);
    }

    /**
     * A run began.
     *
     * @param previousNode whose unfinished run it repeats
     * @param previousRun that run
     */
    public record Begin(
            Instant at,
            String node,
            String reason,
            String runId,
            Optional<String> triggerId,
            Optional<String> previousNode,
            Optional<String> previousRun) {
        /** Whether a trigger that came at that moment led to it. */
        boolean triggered() {
            return reason.equals("trigger");
        }

        /** Whether the triggers that led to it had waited for their turn. */
        boolean waited() {
            return reason.equals("queued");
        }

        /** Whether the node that ran it before was gone. */
        boolean takeover() {
            return reason.equals("takeover");
        }
    }

    /** A run ended, and its lock was released. */
    public record End(Instant at, String runId, RunOutcome outcome, Duration duration) {

        /** Whether it worked for as long as its work took, or as it was allowed to. */
        boolean completed() {
            return outcome.completed();
        }
    }

    /** A run lost its lock. */
    public record Loss(Instant at, String node) {}

    /** A trigger waits for its turn. */
    public record Wait(Instant at, String node) {}

    /**
     * A trigger led to no run on a node.
     *
     * @param holder the node that was in the way
     * @param holdersRun the run that was in the way; of another program's lock the whole token
     * @param intoRun how far that run was
     */
    public record Skip(
            Instant at,
            String node,
            SkipReason reason,
            Optional<String> holder,
            Optional<String> holdersRun,
            Optional<String> triggerId,
            Optional<Duration> intoRun) {
        /** Whether the lock was somebody's. */
        boolean held() {
            return reason == SkipReason.HELD;
        }

        /** Whether that somebody was another program. */
        boolean byForeigner() {
            return held() && holder.isEmpty() && holdersRun.isPresent() && !revoked();
        }

        /** Whether somebody had taken the lock away. */
        boolean revoked() {
            return holdersRun.filter(OwnerToken.REVOKED::equals).isPresent();
        }

        /** Whether the trigger came for a run that another had begun, or that had just been. */
        boolean covered() {
            return switch (reason) {
                case HELD, DUPLICATE -> true;
                case PAUSED, DRAINING, UNAVAILABLE, GIVEN_UP, NOT_ELIGIBLE -> false;
            };
        }

        /** Whether a trigger led to it: what is given up is told without one. */
        boolean triggered() {
            return reason != SkipReason.GIVEN_UP;
        }
    }
}
