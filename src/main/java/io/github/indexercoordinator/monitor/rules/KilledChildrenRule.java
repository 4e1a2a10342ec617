package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.KilledChildren;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;

/** Reports a run that did not fail although its child processes were killed, as with {@code waitForChildren: 0s}. */
final class KilledChildrenRule extends JobRule {
    @Override
    public ProblemKind kind() {
        return ProblemKind.KILLED_CHILDREN;
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        KilledChildren.in(job.lock().ledger()).ifPresent(run -> {
            String programs = run.programs().isEmpty() ? "" : " (" + String.join(", ", run.programs()) + ")";
            Problem problem = Problem.warning(
                            kind(),
                            job.name(),
                            job.name() + " left child processes" + programs + " running on " + run.node()
                                    + ", and they were killed after waitForChildren ("
                                    + TimeText.of(job.settings().policy().waitForChildren()) + ")",
                            "Check what run " + run.runId()
                                    + " completed. Raise waitForChildren, or make the command wait for its background work")
                    .withSince(run.since())
                    .withRun(run.runId());
            if (!run.cleared()) {
                findings.report(problem);
            }
            if (run.since().plus(HealthReport.RECENT).isAfter(fleet.at())) {
                findings.occurred(problem);
            }
        });
    }
}
