package io.github.indexercoordinator.fleet.rules;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.members.Member;
import io.github.indexercoordinator.fleet.members.Membership;
import io.github.indexercoordinator.fleet.snapshot.DueTime;
import io.github.indexercoordinator.fleet.snapshot.Expectations;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.Ledger;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/** No run started when {@code schedule} or {@code expectEvery} called for one. */
final class OverdueRule extends JobRule {
    /** After an outage a job may wait for its next regular trigger, but no longer than this. */
    private static final Duration MAX_RECOVERY = Duration.ofMinutes(15);

    @Override
    public String kind() {
        return "overdue";
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        if (job.due().isEmpty() && fleet.skippedNames(Expectations.KIND).contains(job.name())) {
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
                .orElse("its scheduled run did not start");
        String check = settings.schedule().isPresent()
                ? "Check that a node was running at that time"
                : "Check the crontab line or program that triggers it";
        findings.report(Problem.critical(
                        kind(),
                        job.name(),
                        job.name() + " is overdue: " + expectation,
                        check + ". To run it now: indexer-coordinator trigger " + job.name())
                .withSince(job.due().orElseThrow().at()));
    }

    /** Whether this rule reports the job. */
    static boolean applies(JobStatus job, FleetSnapshot fleet) {
        return isLate(job) && !hasOtherCause(job, fleet);
    }

    private static boolean isLate(JobStatus job) {
        return job.due().filter(due -> job.readAt().isAfter(due.overdueAt())).isPresent()
                && job.lock().pausedFor().isEmpty()
                && job.lock().holder().filter(holder -> !isProgram(holder)).isEmpty();
    }

    /** A program that merely holds the lock does not do the job's work. */
    private static boolean isProgram(Holder holder) {
        return holder.run().filter(run -> run.kind() == RunKind.HOLD).isPresent();
    }

    /** One incident yields one problem: an outage, a dead node or a long run in the group is reported as such. */
    private static boolean hasOtherCause(JobStatus job, FleetSnapshot fleet) {
        if (!fleet.canLock()
                || fleet.nodes().isEmpty()
                || isRecovering(job.due().orElseThrow(), fleet)) {
            return true;
        }
        Predicate<Member> eligible = node -> job.settings().policy().nodes().matches(node.name());
        if (fleet.liveNodes().stream().noneMatch(eligible)) {
            return !fleet.liveNodes().isEmpty();
        }
        Ledger ledger = job.lock().ledger();
        boolean awaitsTakeover = ledger.last().tries() > 0;
        return ledger.owed() && (awaitsTakeover || fleet.blockerOf(job).isPresent());
    }

    private static boolean isRecovering(DueTime due, FleetSnapshot fleet) {
        Duration allowed = Collections.min(List.of(due.interval().plus(due.grace()), MAX_RECOVERY));
        return fleet.nodes()
                .flatMap(Membership::recoveredAt)
                .filter(at -> fleet.at().isBefore(at.plus(allowed)))
                .isPresent();
    }
}
