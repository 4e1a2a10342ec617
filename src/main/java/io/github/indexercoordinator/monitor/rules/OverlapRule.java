package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Overlap;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.fleet.snapshot.SharedLocks;
import java.time.Duration;
import java.time.Instant;

/**
 * Reports that a run or an {@code exec} held a lock at the same time as another holder. Both may record the overlap, at
 * different times. It is therefore not reported as an {@linkplain Findings#occurred occurrence}, which would be
 * notified once for each record.
 */
final class OverlapRule implements HealthRule {

    private static final Duration SHOWN_FOR = Duration.ofHours(1);

    @Override
    public ProblemKind kind() {
        return ProblemKind.OVERLAP;
    }

    @Override
    public void check(FleetSnapshot fleet, Findings findings) {
        for (JobStatus job : fleet.jobs()) {
            if (job.isCurrent()) {
                check(job.lock(), fleet.at(), findings);
            } else {
                findings.unknown(job.name());
            }
        }
        for (String name : SharedLocks.namesFor(fleet.configuration().indexers().values())) {
            fleet.sharedLocks()
                    .get(name)
                    .ifPresentOrElse(
                            lock -> check(lock, fleet.at(), findings), () -> findings.unknown(Subjects.ofLock(name)));
        }
    }

    private static void check(LockStatus lock, Instant now, Findings findings) {
        Overlap.newest(lock.ledger())
                .filter(overlap -> now.isBefore(overlap.at().plus(SHOWN_FOR)))
                .ifPresent(overlap -> findings.report(problem(Subjects.ofLock(lock.name()), overlap)));
    }

    private static Problem problem(String subject, Overlap overlap) {
        boolean external = overlap.otherNode().isEmpty();
        // The other run may belong to a different job of the same group.
        String other = external ? "an external program" : "a run on " + overlap.otherNode();
        String runs = external ? "run " + overlap.runId() : "runs " + overlap.runId() + " and " + overlap.otherRunId();
        return Problem.critical(
                        ProblemKind.OVERLAP,
                        subject,
                        subject + " ran on " + overlap.node() + " while " + other + " held the same lock",
                        "Check the results of " + runs
                                + ". For causes and prevention, see docs/reference/guarantees.md")
                .withSince(overlap.at())
                .withExpiry(overlap.at().plus(SHOWN_FOR));
    }
}
