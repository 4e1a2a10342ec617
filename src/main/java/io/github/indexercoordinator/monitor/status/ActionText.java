package io.github.indexercoordinator.monitor.status;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.indexer.Canceller;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.lock.LockOperations.Changed;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.monitor.fleet.RunAdvice;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes the result of {@code pause}, {@code resume} or {@code cancel}, for the command line and the HTTP API. */
public final class ActionText {
    private ActionText() {}

    public static String paused(Changed paused, Duration length) {
        String running = paused.before()
                .holder()
                .filter(held -> !held.revoked())
                .map(held -> paused.before().currentRun().isPresent()
                        ? "; the current run on " + held.displayName() + " continues"
                        : "; " + held.displayName() + " keeps the lock")
                .orElse("");
        Pause before = paused.before().ledger().pause();
        Optional<String> longer = paused.before()
                .remainingPause()
                .filter(left -> left.compareTo(length) > 0)
                .map(left -> before.by() + " for " + TimeText.atMost(left)
                        + (before.reason().isEmpty() ? "" : " (" + PrintableText.escaped(before.reason()) + ")"));
        String result = before.equals(paused.ledger().pause())
                ? "stays paused" + longer.map(pause -> " by " + pause).orElse("")
                : "paused for " + TimeText.of(length)
                        + longer.map(pause -> "; this replaces the pause by " + pause)
                                .orElse("");
        return paused.before().name() + ": " + result + running;
    }

    /** Describes a resume. Mentions a missed trigger, unless a reload has just removed the job from {@code jobs}. */
    public static String resumed(Changed change, Map<String, IndexerSettings> jobs) {
        String job = change.before().name();
        if (change.after().remainingPause().isPresent()) {
            return job + ": stays paused by " + change.ledger().pause().by() + " for a different reason";
        }
        Instant now = Instant.ofEpochMilli(change.before().clockMicros() / 1000);
        return job
                + (change.before().remainingPause().isPresent() ? ": resumed" : ": was not paused")
                + DroppedTrigger.outstanding(change.ledger())
                        .filter(at -> jobs.containsKey(job))
                        .map(at -> "; it missed a trigger at " + TimeText.clock(at, now) + ". "
                                + makeUp(requireNonNull(jobs.get(job)), change))
                        .orElse("");
    }

    private static String makeUp(IndexerSettings job, Changed change) {
        return RunAdvice.startsUnaided(job, change.after())
                ? "Its pending run makes up for that"
                : "To run it now: " + RunAdvice.afterPause(job);
    }

    public static String cancelled(String job, Canceller.Result result) {
        List<String> done = new ArrayList<>();
        result.stopped()
                .ifPresent(stopped -> done.add(
                        "stopping the run on " + stopped.event().holder().orElse("its node")));
        if (result.droppedTrigger()) {
            done.add("dropped the pending run");
        }
        if (result.droppedRetry()) {
            done.add("dropped the pending retry");
        }
        if (result.dismissedMissedRun()) {
            done.add("dismissed the missed run");
        }
        return job + ": " + (done.isEmpty() ? "nothing to cancel" : String.join(", and ", done))
                + result.otherHolder()
                        .map(holder -> "; " + holder.displayName()
                                + " holds the lock for something other than this job's run, such as a deployment."
                                + " To stop that too: indexer-coordinator release " + job + " --force")
                        .orElse("");
    }
}
