package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.monitor.fleet.PingFailure;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;

/** Reports a job whose {@code ping} URL keeps failing, so that its external monitor would not notice a dead fleet. */
final class PingFailedRule extends JobRule {

    @Override
    public ProblemKind kind() {
        return ProblemKind.PING_FAILED;
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        PingFailure failure = PingFailure.in(job.lock().ledger());
        if (failure.times() >= PingFailure.REPORTED_FROM
                && job.settings().policy().ping().present()) {
            findings.report(Problem.warning(
                            ProblemKind.PING_FAILED,
                            job.name(),
                            "The ping of " + job.name() + " keeps failing, last from " + failure.node() + ": "
                                    + failure.error(),
                            "Check the job's ping URL, and that " + failure.node()
                                    + " can reach it. The job's next run pings again")
                    .withSince(failure.since()));
        }
    }
}
