package io.github.indexercoordinator.fleet.rules;

import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.mysql.MysqlLockStore;
import java.time.Instant;

/** An external lock without an expiry keeps a job from starting. */
final class BlockedRule extends JobRule {
    @Override
    public String kind() {
        return "blocked";
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        job.lock()
                .holder()
                .filter(holder -> holder.foreign() && holder.left().isEmpty())
                .ifPresent(holder -> findings.report(problem(job, holder, fleet.at())));
    }

    private Problem problem(JobStatus job, Holder holder, Instant now) {
        // GET_LOCK never has an expiry and cannot outlive its session, so it is normal until it delays a run.
        boolean sessionLock = holder.store().equals(MysqlLockStore.NAME);
        boolean delaysRun =
                job.due().filter(due -> now.isAfter(due.overdueAt())).isPresent();
        return Problem.warning(
                        kind(),
                        job.name(),
                        job.name() + " is blocked by an external lock with no expiry, held by '" + holder.owner() + "'",
                        sessionLock
                                ? "The lock is released when that program closes its MySQL connection"
                                : "If that program has exited: indexer-coordinator release " + job.name() + " --force")
                .withQuiet(sessionLock && !delaysRun);
    }
}
