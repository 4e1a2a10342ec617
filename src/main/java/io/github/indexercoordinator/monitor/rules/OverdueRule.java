package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.OutageMarks;
import io.github.indexercoordinator.lock.OutageMarks.Excuse;
import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.RunAdvice;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.Blockers;
import io.github.indexercoordinator.monitor.fleet.snapshot.DueTime;
import io.github.indexercoordinator.monitor.fleet.snapshot.Expectations;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reports a job that did not start when {@code schedule}, {@code expectEvery} or {@code expectSchedule} called for a
 * run.
 */
final class OverdueRule extends JobRule {

    @Override
    public ProblemKind kind() {
        return ProblemKind.OVERDUE;
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        if (job.settings().policy().enabled()
                && job.due().isEmpty()
                && fleet.skippedNames(Expectations.KIND).contains(job.name())) {
            findings.unknown(job.name());
        }
        if (!isLate(job)) {
            return;
        }
        if (hasOtherCause(job, fleet)) {
            findings.unknown(job.name());
            return;
        }
        IndexerSettings settings = job.settings();
        String expectation = settings.policy()
                .expectEvery()
                .map(every -> "a run is expected every " + TimeText.of(every))
                .or(() -> Timetable.expectedOf(settings)
                        .map(slots -> "a run is expected at \"" + slots.expression() + "\" (" + slots.zone() + ")"))
                .orElse("its scheduled run did not start");
        Optional<String> blocker = new Blockers(fleet).of(job);
        findings.report(Problem.critical(
                        kind(),
                        job.name(),
                        job.name() + " is overdue: " + expectation
                                + blocker.map(text -> "; it is blocked by " + text)
                                        .orElse(""),
                        remedy(job, blocker.isPresent()))
                .withSince(job.due().orElseThrow().at()));
    }

    private static String remedy(JobStatus job, boolean blocked) {
        boolean pending = RunAdvice.startsUnaided(job.settings(), job.lock());
        if (job.lock().remainingPause().isPresent()) {
            return "It is also paused. To run it: "
                    + (pending ? "indexer-coordinator resume " + job.name() : RunAdvice.withResume(job.settings()));
        }
        if (blocked && pending) {
            String change = Timetable.expectedOf(job.settings()).isPresent()
                    ? "replace its expectSchedule with an expectEvery"
                    : "set its expectEvery";
            return "It starts when that has finished. If such waits are normal, " + change + " above the longest wait";
        }
        String check = job.settings().hasSchedule()
                ? "Check that a node was running at that time"
                : "Check the crontab line or program that triggers it";
        return check + ". To run it now: " + RunAdvice.of(job.settings());
    }

    /** Whether this rule reports the job. */
    static boolean applies(JobStatus job, FleetSnapshot fleet) {
        return isLate(job) && !hasOtherCause(job, fleet);
    }

    /**
     * Whether the job is past its deadline and not running. Only its own run counts, because no other holder of the
     * lock does the job's work.
     */
    static boolean isLate(JobStatus job) {
        return job.due().filter(due -> job.readAt().isAfter(due.overdueAt())).isPresent()
                && job.lock().currentRun().isEmpty();
    }

    /**
     * Whether a different cause, such as an outage, a dead node or a lock without an expiry, explains the delay. Only
     * that cause is reported, so that one incident yields one problem.
     */
    private static boolean hasOtherCause(JobStatus job, FleetSnapshot fleet) {
        DueTime due = job.due().orElseThrow();
        if (!fleet.canStart(job.settings())
                || fleet.nodes().isEmpty()
                || isRecovering(job, due, fleet)
                || isDelayedByDeployment(job, due, fleet)
                || BlockedRule.endlessExternalLock(job).isPresent()) {
            return true;
        }
        Predicate<Member> eligible = node -> node.profile().mayRun(job.settings());
        if (NoEligibleNodeRule.needsNode(job) && fleet.liveNodes().stream().noneMatch(eligible)) {
            return !fleet.liveNodes().isEmpty();
        }
        Ledger ledger = job.lock().ledger();
        boolean awaitsTakeover = ledger.hasPendingRun() && ledger.last().tries() > 0;
        return awaitsTakeover && new Blockers(fleet).of(job).isEmpty();
    }

    /**
     * Whether the job is within its deadline once the last deployment's time is excluded, as paused time is. If a
     * deployment delays a pending run for an hour, {@link BlockedRule} reports that instead.
     */
    private static boolean isDelayedByDeployment(JobStatus job, DueTime due, FleetSnapshot fleet) {
        return !job.readAt()
                .isAfter(due.excusing(fleet.sharedLocks().deploymentPeriods()).overdueAt());
    }

    private static boolean isRecovering(JobStatus job, DueTime due, FleetSnapshot fleet) {
        Duration allowed = Collections.min(List.of(due.interval().plus(due.grace()), AlertDelays.OVERDUE_AFTER_OUTAGE));
        return resumedAt(job, due, fleet)
                .map(at -> fleet.sharedLocks().deploymentPeriods().deadline(at, allowed))
                .filter(fleet.at()::isBefore)
                .isPresent();
    }

    /**
     * When runs could start again after the outage that excuses the job. The ledger names that outage, so that further
     * ones do not restart the time. Until a node has recorded it, the latest outage counts.
     */
    private static Optional<Instant> resumedAt(JobStatus job, DueTime due, FleetSnapshot fleet) {
        Membership nodes = fleet.nodes().orElseThrow();
        Optional<Excuse> recorded = OutageMarks.excuseIn(job.lock().ledger(), due.at());
        if (recorded.isEmpty()) {
            return nodes.recoveredAt().filter(due.at()::isBefore);
        }
        // A restart stops every node, even one that has not noticed it.
        return recorded.filter(
                        excuse -> !excuse.restartWait().isZero() || !nodes.anyWorkedThrough(excuse.recoveredAt()))
                .map(Excuse::resumedAt);
    }
}
