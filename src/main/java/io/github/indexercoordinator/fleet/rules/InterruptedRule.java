package io.github.indexercoordinator.fleet.rules;

import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.lock.AtMostOnce;
import io.github.indexercoordinator.lock.RunInfo;
import java.time.Instant;

/** A run with {@code onInterrupt: fail} was abandoned, so its work may be half done. */
final class InterruptedRule extends JobRule {
    @Override
    public String kind() {
        return "interrupted";
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        if (AtMostOnce.lastFailureWasAbandoned(job.lock().ledger())) {
            RunInfo.Failures failure = job.lastRun().failures();
            findings.report(Problem.critical(
                            kind(),
                            job.name(),
                            job.name() + " was interrupted on " + failure.node()
                                    + " and is not repeated (onInterrupt: fail)",
                            "Check what run " + failure.runId()
                                    + " completed. To run the job again: indexer-coordinator trigger " + job.name())
                    .withSince(Instant.ofEpochMilli(failure.since())));
        }
    }
}
