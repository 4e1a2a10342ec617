package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.indexer.KilledWork;
import io.github.indexercoordinator.lock.AtMostOnce;
import io.github.indexercoordinator.lock.CapturedFailure;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.MeasuredDuration;
import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.RunStats;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.monitor.fleet.members.Succession;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.store.StoreConnections;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reports a job whose last run failed and will not be retried, or that keeps failing on one node while it succeeds on
 * others.
 */
final class FailingRule implements HealthRule {
    private static final Duration NODE_FAILURE_SHOWN = Duration.ofHours(24);

    /**
     * The consecutive failures on one node that count as a node-specific problem. A job that fails occasionally on
     * every node rarely reaches this number.
     */
    private static final int MIN_FAILURES_ON_NODE = 5;

    @Override
    public ProblemKind kind() {
        return ProblemKind.FAILING;
    }

    @Override
    public void check(FleetSnapshot fleet, Findings findings) {
        Succession succession = fleet.succession();
        for (JobStatus job : fleet.jobs()) {
            boolean hasFailed = job.lastRun().failures().times() > 0;
            boolean getsNoRetry = isRetryLost(job, fleet.at()) || (hasFailed && isLastAttempt(job, succession));
            int failures = Math.max(Retry.finalFailures(job.lock().ledger()), getsNoRetry ? 1 : 0);
            if (failures > 0 && !AtMostOnce.lastFailureWasAbandoned(job.lock().ledger())) {
                findings.report(lastRunFailed(job, failures, fleet));
                continue;
            }
            if (!job.isCurrent() || hasFailed || dependsOnUnknownNode(job, fleet)) {
                findings.unknown(job.name());
                continue;
            }
            if (job.runs().failures().stream().anyMatch(failure -> awaitsStartCheck(failure, fleet.at()))) {
                findings.unknown(job.name());
            }
            List<RunStats.NodeFailure> persistent = job.runs().failures().stream()
                    .filter(failure -> persists(failure, job, fleet))
                    .toList();
            if (!persistent.isEmpty()) {
                findings.report(failsOnSomeNodes(job, persistent, fleet));
            }
        }
    }

    /**
     * Whether the job's last run gets no retry during a rollout: this draining node starts none, and the newer nodes
     * lack the job.
     */
    private static boolean isLastAttempt(JobStatus job, Succession succession) {
        return succession.isLastRunOfRemoved(job.name())
                && job.lock().currentRun().isEmpty();
    }

    /**
     * Whether the stores have lost a pending retry that this node still remembers, and no node has written it back in
     * time.
     */
    private static boolean isRetryLost(JobStatus job, Instant now) {
        LockStatus lock = job.lock();
        Duration restoreTime = job.settings().ttl().multipliedBy(3);
        return job.isCurrent()
                && job.settings().policy().enabled()
                && job.lastRun().failures().times() > 0
                && Retry.outstanding(lock.ledger())
                        .filter(retry -> Instant.ofEpochMilli(retry.dueAtMicros() / 1000)
                                .plus(restoreTime)
                                .isBefore(now))
                        .isPresent()
                && lock.isMissingInStores(stored -> Retry.outstanding(stored).isPresent());
    }

    /**
     * Whether the failure is too recent for the failed node's heartbeat to say if that node can start the command at
     * all.
     */
    private static boolean awaitsStartCheck(RunStats.NodeFailure failure, Instant now) {
        return !failure.detail().isEmpty()
                && failure.at().plus(Membership.HEARTBEAT.multipliedBy(2)).isAfter(now);
    }

    private static boolean dependsOnUnknownNode(JobStatus job, FleetSnapshot fleet) {
        return !job.runs().failures().isEmpty()
                && fleet.nodes().filter(nodes -> nodes.uncertain().isEmpty()).isEmpty();
    }

    private Problem lastRunFailed(JobStatus job, int count, FleetSnapshot fleet) {
        RunInfo last = job.lastRun();
        RunInfo.Failures failures = last.failures();
        boolean oneNode = job.runs()
                        .failureOn(failures.node())
                        .filter(own -> own.times() >= failures.times())
                        .isPresent()
                && job.runs().failures().size() == 1;
        String times = count == 1 ? "" : " " + count + " times in a row, " + (oneNode ? "all" : "last");
        String execResult = execResult(job, failures.node());
        String error = failures.error().text().equals(last.detail()) || !execResult.isEmpty()
                ? ""
                : failures.error().text();
        String summary = job.name() + " failed" + times + " on " + failures.node() + execResult + cause(last);
        return Problem.critical(
                        kind(),
                        job.name(),
                        summary,
                        adviceOnKilledWork(failures.error().text())
                                + remedy(
                                        job,
                                        failures.node(),
                                        failures.runId(),
                                        fleet,
                                        OutputAdvice.whyMissing(job, fleet)))
                .withSince(Instant.ofEpochMilli(failures.sinceMillis()))
                .withOutput(capturedError(job, failures.runId()).orElse(error))
                .withRun(failures.runId())
                .withFailures(count);
    }

    /** A sentence to put before a remedy. Empty unless the error names killed child processes. */
    static String adviceOnKilledWork(String error) {
        return KilledWork.isMentionedIn(error)
                ? "Make the command wait for its background work, or raise waitForChildren. "
                : "";
    }

    /** The exit code and duration of the job's last run, if that was a failed {@code exec} on the given node. */
    private static String execResult(JobStatus job, String node) {
        RunStats runs = job.runs();
        Duration duration = MeasuredDuration.ofLastRun(job.lock().ledger())
                .orElse(Duration.ofMillis(Math.max(0, runs.endedAtMillis() - runs.startedAtMillis())));
        return runs.failureOn(node)
                .filter(failure -> failure.byExec() && failure.at().toEpochMilli() == runs.endedAtMillis())
                .map(failure -> execResult(failure.error(), duration))
                .orElse("");
    }

    /**
     * The end of a summary, with the reason and the duration. Empty without a reason, which older versions do not
     * record.
     */
    static String execResult(String reason, Duration duration) {
        return reason.isEmpty() ? "" : " with " + reason + " after " + TimeText.fine(duration);
    }

    private static String cause(RunInfo last) {
        if (last.outcome().equals(RunOutcome.GIVEN_UP)) {
            return ": every node that ran it died";
        }
        if (!last.countsAsResult()) {
            return ""; // The ledger's last entry is not the run that failed.
        }
        if (last.outcome().equals(RunOutcome.TIMED_OUT)) {
            return ": it exceeded its timeout";
        }
        return last.outcome().equals(RunOutcome.FAILED) && !last.detail().isEmpty() ? ": " + last.detail() : "";
    }

    /**
     * Whether a failure on one node should still be reported. A node that rarely wins the lock may not run the job
     * again for a long time, so evidence other than a success also ends the problem.
     */
    private static boolean persists(RunStats.NodeFailure failure, JobStatus job, FleetSnapshot fleet) {
        Optional<Member> node = fleet.liveNodes().stream()
                .filter(member -> member.name().equals(failure.node()))
                .findFirst();
        boolean removed = node.isEmpty() && !fleet.liveNodes().isEmpty();
        // An exec supplies its own command, so its node needs no Java handler for the job.
        NodeProfile profile = failure.byExec() ? NodeProfile.unknown(failure.node()) : fleet.profileOf(failure.node());
        if (removed || !profile.mayRun(job.settings())) {
            return false;
        }
        Optional<NodeReport> report = node.flatMap(Member::report);
        Optional<String> startFault = report.map(own -> own.startFaults().get(job.name()));
        if (startFault.isPresent()) {
            return !startFault.get().isEmpty();
        }
        boolean restarted =
                report.filter(own -> own.startedAt().isAfter(failure.at())).isPresent();
        return failure.isolated()
                && (failure.times() >= MIN_FAILURES_ON_NODE || !failure.detail().isEmpty())
                && !restarted
                && failure.at().plus(NODE_FAILURE_SHOWN).isAfter(fleet.at());
    }

    private Problem failsOnSomeNodes(JobStatus job, List<RunStats.NodeFailure> failures, FleetSnapshot fleet) {
        RunStats.NodeFailure failure = failures.get(0);
        String nodes =
                failures.stream().map(RunStats.NodeFailure::node).sorted().collect(Collectors.joining(" and "));
        String summary =
                job.name() + " fails on " + nodes + (failure.detail().isEmpty() ? "" : ": " + failure.detail());
        return Problem.warning(kind(), job.name(), summary, remedy(job, failure.node(), failure.runId(), fleet, ""))
                .withSince(failure.since())
                .withOutput(capturedError(job, failure.runId()).orElse(failure.error()))
                .withRun(failure.runId())
                .withFailures(failure.times());
    }

    private static Optional<String> capturedError(JobStatus job, String runId) {
        return CapturedFailure.of(job.lock().ledger(), runId).map(CapturedFailure::errorLine);
    }

    /** @param hint text to put before the advice, unless the run was an {@code exec} */
    private static String remedy(JobStatus job, String node, String runId, FleetSnapshot fleet, String hint) {
        if (capturedError(job, runId).isPresent()) {
            return OutputAdvice.logs(job, runId);
        }
        if (job.runs().failureOn(node).filter(RunStats.NodeFailure::byExec).isPresent()) {
            return "It ran under exec, so " + ExecMessages.whereOutputWent(node)
                    + (fleet.configuration().events().outputTail() > 0
                                    && StoreConnections.hasSharedStore(fleet.configuration())
                            ? ". With exec --capture, this message includes its last lines"
                            : "");
        }
        return hint
                + OutputAdvice.locate(job, node, runId, fleet, hint.isEmpty() ? "" : "For the stored output, run: ");
    }
}
