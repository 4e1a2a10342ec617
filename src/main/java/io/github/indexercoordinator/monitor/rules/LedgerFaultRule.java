package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.lock.LedgerFault;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;

/** Reports a store that holds job state that this version cannot read in full. */
final class LedgerFaultRule extends JobRule {
    @Override
    public ProblemKind kind() {
        return ProblemKind.UNREADABLE_STATE;
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        if (!job.lock().storeErrors().isEmpty()) {
            findings.unknown(job.name()); // The unreadable copy may be in the store that did not respond.
        }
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
