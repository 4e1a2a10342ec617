package io.github.indexercoordinator.fleet.rules;

import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.members.Member;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.lock.Holder;
import java.time.Duration;
import java.time.Instant;

/** A trigger was dropped during a store outage, and the job has not run since. Quiet: the outage was notified. */
public final class MissedRunRule extends JobRule {
    public static final Duration SHOWN_FOR = Duration.ofHours(24);

    @Override
    public String kind() {
        return "missed-run";
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        Instant missed = job.missedAt().orElse(Instant.EPOCH);
        for (Member node : fleet.liveNodes()) {
            Instant reported =
                    node.report().map(own -> own.missed().get(job.name())).orElse(Instant.EPOCH);
            missed = reported.isAfter(missed) ? reported : missed;
        }
        if (!isOutstanding(job, missed, fleet.at()) || !fleet.canLock() || OverdueRule.applies(job, fleet)) {
            return;
        }
        boolean canStart =
                job.lock().pausedFor().isEmpty() && job.lock().holder().isEmpty();
        findings.report(Problem.warning(
                        kind(),
                        job.name(),
                        job.name() + " missed a run while the lock stores were down, and has not run since",
                        canStart
                                ? "indexer-coordinator trigger " + job.name()
                                : "Run it again when it is no longer paused or locked")
                .withSince(missed)
                .withQuiet(true));
    }

    /** Whether no run has made up for the trigger. A run that was in progress on another node does. */
    public static boolean isOutstanding(JobStatus job, Instant missed, Instant now) {
        return missed.plus(SHOWN_FOR).isAfter(now)
                && missed.toEpochMilli()
                        > Math.max(job.runs().startedAt(), job.runs().endedAt())
                && job.lock().holder().flatMap(Holder::run).isEmpty();
    }
}
