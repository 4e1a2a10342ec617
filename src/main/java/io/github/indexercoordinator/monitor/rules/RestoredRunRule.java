package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.lock.RestoredLedger;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;

/** Reports a pending run in MySQL that was copied from a different database, and that no node will start. */
final class RestoredRunRule extends JobRule {
    @Override
    public ProblemKind kind() {
        return ProblemKind.RESTORED_RUN;
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        if (!job.lock().storeErrors().isEmpty()) {
            // Only MySQL records that a run was copied, and it may be the store that did not respond.
            findings.unknown(job.name());
        }
        RestoredLedger.pendingIn(job.lock().ledger())
                .ifPresent(
                        database -> findings.report(
                                Problem.warning(
                                        kind(),
                                        job.name(),
                                        "%s has a pending run that was copied from the database \"%s\"; it is not started here"
                                                .formatted(job.name(), database),
                                        "trigger the job if it should run here, or delete its row from the lock table (see docs/reference/mysql.md)")));
    }
}
