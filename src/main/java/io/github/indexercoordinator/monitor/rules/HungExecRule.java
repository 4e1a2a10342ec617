package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.fleet.snapshot.SharedLocks;
import java.time.Duration;
import java.time.Instant;

/** Reports an {@code exec} of several jobs, of a group or of all jobs that has held its locks for an hour. */
final class HungExecRule implements HealthRule {
    private static final Duration LIMIT = Duration.ofHours(1);

    @Override
    public ProblemKind kind() {
        return ProblemKind.HUNG;
    }

    @Override
    public void check(FleetSnapshot fleet, Findings findings) {
        SharedLocks.namesFor(fleet.configuration().indexers().values()).stream()
                .filter(name -> fleet.sharedLocks().get(name).isEmpty())
                .forEach(name -> findings.unknown(Subjects.ofLock(name)));
        fleet.locks()
                .forEach(lock -> lock.holder()
                        .flatMap(Holder::run)
                        .filter(run -> run.kind() == RunKind.MULTI_EXEC || run.kind() == RunKind.DEPLOYMENT)
                        .filter(run -> Instant.ofEpochMilli(run.startedAtMillis())
                                .plus(LIMIT)
                                .isBefore(fleet.at()))
                        .ifPresent(run -> findings.report(problem(lock.name(), run, fleet))));
    }

    private Problem problem(String lock, RunInfo run, FleetSnapshot fleet) {
        String held = lock.equals(Deployment.LOCK) ? "Every job" : lock;
        return Problem.warning(
                        kind(),
                        Subjects.ofLock(lock),
                        held + " has been locked by " + run.kind().description() + " on " + run.node()
                                + " for more than " + TimeText.of(LIMIT),
                        "Check the caller's log on " + run.node()
                                + ". To stop its command: indexer-coordinator release " + releaseArgument(lock, fleet)
                                + " --force")
                .withSince(Instant.ofEpochMilli(run.startedAtMillis()));
    }

    /** The argument for the {@code release} command. Revoking one lock of an exec revokes all of them. */
    static String releaseArgument(String lock, FleetSnapshot fleet) {
        if (lock.equals(Deployment.LOCK)) {
            return fleet.jobs().stream()
                    .filter(job -> job.lock().holder().isPresent())
                    .map(JobStatus::name)
                    .findFirst()
                    .orElse("JOB");
        }
        String groupPrefix = IndexerSettings.lockName("");
        return lock.startsWith(groupPrefix) ? "--group=" + lock.substring(groupPrefix.length()) : lock;
    }
}
