package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.indexer.UnexpectedOutput;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;

/** Reports a job with {@code warnOnOutput} that succeeded, but produced output. */
final class UnexpectedOutputRule extends JobRule {
    @Override
    public ProblemKind kind() {
        return ProblemKind.UNEXPECTED_OUTPUT;
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        if (!job.settings().policy().warnOnOutput()) {
            return;
        }
        UnexpectedOutput.in(job.lock().ledger()).ifPresent(run -> {
            Problem problem = Problem.warning(
                            kind(),
                            job.name(),
                            job.name() + " succeeded on " + run.node() + ", but printed output",
                            "If the output is routine, remove warnOnOutput, or write the command as a shell line"
                                    + " with >/dev/null (2>/dev/null for standard error). "
                                    + OutputAdvice.locate(job, run.node(), run.runId(), fleet, "To read it, run: "))
                    .withSince(run.since())
                    .withOutput(run.line())
                    .withRun(run.runId());
            if (!run.cleared()) {
                findings.report(problem);
            }
            // Also reported as a one-time event, because the next run of a frequent job may resolve the problem before
            // a message is due.
            if (run.since().plus(HealthReport.RECENT).isAfter(fleet.at())) {
                findings.occurred(problem);
            }
        });
    }
}
