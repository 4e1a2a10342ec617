package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import java.time.Duration;
import java.time.Instant;

/** Reports a job that has been paused for so long that the pause may have been forgotten. */
final class LongPauseRule extends JobRule {
    private static final Duration LONG = Duration.ofDays(1);

    @Override
    public ProblemKind kind() {
        return ProblemKind.LONG_PAUSE;
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        Pause pause = job.lock().ledger().pause();
        Instant since = Instant.ofEpochMilli(pause.sinceMillis());
        if (job.lock().remainingPause().isPresent()
                && pause.sinceMillis() > 0
                && fleet.at().isAfter(since.plus(LONG))) {
            String reason = pause.reason().isEmpty() ? "" : " (" + pause.reason() + ")";
            findings.report(Problem.warning(
                            kind(),
                            job.name(),
                            job.name() + " has been paused for more than a day by " + pause.by() + reason,
                            "indexer-coordinator resume " + job.name())
                    .withSince(since));
        }
    }
}
