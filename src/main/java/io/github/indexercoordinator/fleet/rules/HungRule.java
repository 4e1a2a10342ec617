package io.github.indexercoordinator.fleet.rules;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunLengths;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.fleet.snapshot.SignOfLife;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.RunInfo;
import java.time.Instant;

/** A run takes much longer than the job's recent successful runs. */
final class HungRule extends JobRule {
    @Override
    public String kind() {
        return "hung";
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        RunInfo run = job.lastRun();
        if (job.lock().holder().flatMap(Holder::run).isEmpty() || run.kind() != RunKind.JOB) {
            return;
        }
        if (job.signOfLife().filter(SignOfLife::alive).isEmpty()) {
            // The holder is probably dead. That is reported as node-gone, and a takeover follows.
            findings.unknown(job.name());
            return;
        }
        Instant started = Instant.ofEpochMilli(run.startedAt());
        RunLengths lengths = job.lengths();
        lengths.tooLong()
                .filter(limit -> job.readAt().isAfter(started.plus(limit)))
                .ifPresent(limit -> {
                    String summary =
                            job.name() + " has been running on " + run.node() + " for more than " + TimeText.of(limit)
                                    + lengths.usual()
                                            .map(usual -> "; it usually takes " + TimeText.fine(usual))
                                            .orElse(", half of its timeout");
                    String remedy = "Check its output"
                            + fleet.outputOnlyOn(run.node())
                                    .map(node -> " on " + node)
                                    .orElse("")
                            + ": indexer-coordinator logs " + job.name()
                            + ". To stop this run without a retry: indexer-coordinator release " + job.name()
                            + " --force";
                    findings.report(
                            Problem.warning(kind(), job.name(), summary, remedy).withSince(started));
                });
    }
}
