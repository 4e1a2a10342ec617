package io.github.indexercoordinator.fleet.rules;

import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.lock.LedgerFault;

/** A store holds job state that this version cannot read in full. */
final class LedgerFaultRule extends JobRule {
    @Override
    public String kind() {
        return "unreadable-state";
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        job.lock()
                .faults()
                .forEach((store, fault) -> findings.report(new Problem(
                        kind(),
                        fault.kind() == LedgerFault.Kind.CORRUPT ? Problem.Severity.WARNING : Problem.Severity.CRITICAL,
                        job.name(),
                        job.name() + " in " + store + ": " + fault.summary(),
                        fault.remedy())));
    }
}
