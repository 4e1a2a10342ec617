package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.MaintenanceWait;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.SavedProgress;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.RunAdvice;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.fleet.snapshot.SignOfLife;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Reports a job's run, or an {@code exec} of that job alone, that has exceeded its {@code hungAfter} without saving
 * progress. Also reports table maintenance that keeps a run's lock held beyond its {@code timeout}.
 */
final class HungRule extends JobRule {

    @Override
    public ProblemKind kind() {
        return ProblemKind.HUNG;
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        Optional<MaintenanceWait> overdue = MaintenanceWait.of(job.lock()).filter(wait -> reportsTimeout(job));
        if (overdue.isEmpty()
                && (job.lock().currentRun().isEmpty()
                        || job.lock().holder().filter(Holder::hasEnded).isPresent())) {
            return;
        }
        // A cancelled run skips this check, because its heartbeats are not tracked.
        if (job.lock().revokedBy().isEmpty()
                && job.signOfLife().filter(SignOfLife::alive).isEmpty()) {
            // The holder is probably dead. That is reported as node-gone, and a takeover follows.
            findings.unknown(job.name());
            return;
        }
        RunInfo run = job.lock().currentRun().orElseGet(job::lastRun);
        Instant started = Instant.ofEpochMilli(run.startedAtMillis());
        Instant active = SavedProgress.of(job.lock().ledger()).orElse(started);
        overdue.map(wait -> job.name() + " has outlasted its timeout of "
                        + TimeText.of(job.settings().timeout()) + " on " + run.node()
                        + ", because of table maintenance in MySQL session " + wait.session())
                .or(() -> job.lengths()
                        .hungAfter()
                        .filter(limit -> job.readAt().isAfter(active.plus(limit)))
                        .map(limit -> summary(job, run, limit)))
                .ifPresent(
                        summary -> findings.report(Problem.warning(kind(), job.name(), summary, remedy(job, run, fleet))
                                .withSince(started)));
    }

    /** Whether the last run's timeout has passed, unless {@code hungAfter} turns this problem off. */
    private static boolean reportsTimeout(JobStatus job) {
        Duration timeout = job.settings().timeout();
        return job.lastRun().kind() == RunKind.JOB
                && !timeout.isZero()
                && job.settings().policy().hungAfter().filter(Duration::isZero).isEmpty()
                && job.readAt()
                        .isAfter(Instant.ofEpochMilli(job.lastRun().startedAtMillis())
                                .plus(timeout));
    }

    private static String summary(JobStatus job, RunInfo run, Duration limit) {
        String source = job.settings().policy().hungAfter().isPresent() ? " (hungAfter)" : ", half of its timeout";
        return job.name() + " has been running " + (run.kind() == RunKind.EXEC ? "under exec " : "") + "on "
                + run.node()
                + " for more than " + TimeText.of(limit)
                + job.lengths()
                        .median()
                        .map(usual -> "; it usually takes " + TimeText.fine(usual))
                        .orElse(source);
    }

    private static String remedy(JobStatus job, RunInfo run, FleetSnapshot fleet) {
        Optional<MaintenanceWait> wait = MaintenanceWait.of(job.lock());
        if (wait.isPresent()) {
            return "The run was stopped, and waits for table maintenance in MySQL session "
                    + wait.get().session()
                    + ". Check in SHOW PROCESSLIST whether another session blocks it. To free the lock while the"
                    + " statement continues: indexer-coordinator release " + job.name() + " --force --now";
        }
        String check = run.kind() == RunKind.EXEC
                ? "Check the caller's log on " + run.node()
                : "Check its output"
                        + fleet.outputOnlyOn(run.node())
                                .map(node -> " on " + node)
                                .orElse("") + ": indexer-coordinator logs " + job.name();
        return check + ". " + RunAdvice.toStop(job.lock()) + ". If such runs are normal, set hungAfter";
    }
}
