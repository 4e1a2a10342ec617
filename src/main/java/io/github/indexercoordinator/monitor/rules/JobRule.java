package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;

/** A rule that evaluates each job separately. The result is unknown for a job whose lock could not be read. */
abstract class JobRule implements HealthRule {
    @Override
    public final void check(FleetSnapshot fleet, Findings findings) {
        for (JobStatus job : fleet.jobs()) {
            if (job.isCurrent()) {
                check(job, fleet, findings);
            } else {
                findings.unknown(job.name());
            }
        }
    }

    abstract void check(JobStatus job, FleetSnapshot fleet, Findings findings);
}
