package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.lock.AbandonedRun;
import io.github.indexercoordinator.lock.Interruptions;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.RunAdvice;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import java.time.Instant;

/**
 * Reports a run with {@code onInterrupt: fail} that was abandoned and may be half done, or a run that keeps being
 * interrupted.
 */
final class InterruptedRule extends JobRule {
    /**
     * The number of consecutive interruptions that is reported. A rolling restart can cause two, on successive nodes.
     */
    private static final int TOO_MANY = 3;

    @Override
    public ProblemKind kind() {
        return ProblemKind.INTERRUPTED;
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        Ledger ledger = job.lock().ledger();
        AbandonedRun.newest(ledger).ifPresent(run -> {
            if (run.isOpenIn(ledger)) {
                findings.report(abandoned(job, run));
            }
            if (run.at().plus(HealthReport.RECENT).isAfter(fleet.at())) {
                findings.occurred(abandoned(job, run));
            }
        });
        int times = Interruptions.of(ledger);
        if (times >= TOO_MANY) {
            findings.report(Problem.warning(
                            kind(),
                            job.name(),
                            job.name() + " was interrupted " + times + " times in a row, and has still not finished",
                            "Check why the nodes restart or lose their leases: indexer-coordinator runs " + job.name()
                                    + ". " + RunAdvice.toStop(job.lock()))
                    .withSince(Instant.ofEpochMilli(job.runs().startedAtMillis())));
        }
    }

    private static String rerun(JobStatus job, AbandonedRun run) {
        if (job.lock().currentRun().isPresent() || RunAdvice.startsUnaided(job.settings(), job.lock())) {
            return "A later run is pending or in progress, so wait for its result before you run the job again";
        }
        // The interrupted run has used its slot, so the unchanged crontab line would be skipped until the next slot.
        return "To run the job again: "
                + (run.byExec() ? "run its crontab line without --slot" : "indexer-coordinator trigger " + job.name());
    }

    private static String prevention(JobStatus job, AbandonedRun run) {
        boolean couldRepeat = !run.byExec() && job.settings().policy().onInterrupt() == OnInterrupt.FAIL;
        return couldRepeat ? "If the job is always safe to rerun, set onInterrupt: repeat. " : "";
    }

    private Problem abandoned(JobStatus job, AbandonedRun run) {
        String cause = run.byExec() ? "exec --slot" : "onInterrupt: fail";
        String what = run.unknown()
                ? " has an unknown result on " + run.node() + ", because a lock store was unreachable,"
                : " was interrupted on " + run.node();
        boolean alive = job.lock()
                .holder()
                .filter(holder -> OwnerToken.runId(holder.ownerToken()).equals(run.runId()))
                .isPresent();
        String remedy = run.unknown() && alive
                ? "Run " + run.runId() + " still holds its lock. Wait for its result before you run the job again"
                : "Check what run " + run.runId() + " completed. " + prevention(job, run) + rerun(job, run);
        return Problem.critical(kind(), job.name(), job.name() + what + " and is not repeated (" + cause + ")", remedy)
                .withSince(run.at())
                .withRun(run.runId());
    }
}
