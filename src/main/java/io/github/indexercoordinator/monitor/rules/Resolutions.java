package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.ApplicationLock;
import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.ReservedSubjects;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.indexer.UnexpectedOutput;
import io.github.indexercoordinator.lock.Cancellation;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.KilledChildren;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.RunStats;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Decides why a problem has ended. A problem counts as recovered only if the snapshot has evidence of recovery.
 *
 * @param current the problems found in the snapshot
 */
record Resolutions(FleetSnapshot fleet, List<Problem> current) {
    /** The kinds that say how a job's run has ended. */
    private static final Set<ProblemKind> OF_A_RESULT = Set.of(ProblemKind.FAILING, ProblemKind.INTERRUPTED);

    /** The kinds that say why a job does not start. */
    private static final Set<ProblemKind> OF_A_WAIT =
            Set.of(ProblemKind.OVERDUE, ProblemKind.BLOCKED, ProblemKind.MISSED_RUN);

    static boolean isSuccessor(Problem problem) {
        return OF_A_RESULT.stream().anyMatch(problem::is)
                || OF_A_WAIT.stream().anyMatch(problem::is)
                || problem.is(ProblemKind.EXEC_FAILED)
                || problem.is(ProblemKind.RELOAD_FAILED);
    }

    Resolution of(Problem ended) {
        if (ended.notes()
                .expiresAt()
                .filter(expiry -> !fleet.at().isBefore(expiry))
                .isPresent()) {
            return Resolution.EXPIRED;
        }
        // For a kind that only a newer version knows, this version cannot check whether it has recovered.
        return ProblemKind.ofLabel(ended.kind()).map(kind -> of(kind, ended)).orElse(Resolution.EXPIRED);
    }

    /** The switch has no default, so that the evidence of recovery must be specified for each new kind. */
    private Resolution of(ProblemKind kind, Problem ended) {
        String subject = ended.subject();
        return switch (kind) {
            case FAILING, INTERRUPTED -> ofJob(ended, job -> unlessStoreIsMissing(job.lock(), ofResult(ended, job)));
            case HUNG -> ofJob(ended, job -> ofResult(ended, job));
            case MISSED_RUN -> ofJob(ended, job -> unlessStoreIsMissing(job.lock(), ofWait(ended, job)));
            case OVERDUE, BLOCKED -> ofJob(ended, job -> ofWait(ended, job));
            case KILLED_CHILDREN ->
                ofJob(
                        ended,
                        job -> unlessStoreIsMissing(
                                job.lock(),
                                recoveredOrExpired(KilledChildren.in(job.lock().ledger())
                                        .filter(KilledChildren::cleared)
                                        .isPresent())));
            case UNEXPECTED_OUTPUT -> ofJob(ended, Resolutions::ofUnexpectedOutput);
            case PING_FAILED ->
                ofJob(
                        ended,
                        job -> recoveredOrRemoved(job.settings().policy().ping().present()));
            // These kinds are checked again in each round, but only while their subject exists.
            case MAGENTO_SETUP -> recoveredOrRemoved(isConfigured(subject) || hasApplicationLock(subject));
            case LONG_PAUSE, RESTORED_RUN, INDEX_INVALID, VIEW_STUCK, SEARCH_REJECTED ->
                recoveredOrRemoved(isConfigured(subject));
            case CONFIG_MISMATCH -> ofMismatch(subject);
            case NODE_GONE, DUPLICATE_NODE, RELOAD_FAILED, RESTART_REQUIRED -> recoveredOrRemoved(isLive(subject));
            case DATABASE_MISMATCH -> recoveredOrRemoved(isLive(subject));
            case UNREADABLE_STATE ->
                recoveredOrRemoved(subject.startsWith(Subjects.RECORDS_PREFIX) || isConfigured(subject));
            case STORE_DOWN -> recoveredOrRemoved(isUp(subject));
            case NO_NODES -> recoveredOrRemoved(subject.equals(Subjects.FLEET) ? hasRunningNode() : isEnabled(subject));
            case TOO_FEW_NODES -> recoveredOrRemoved(TooFewNodesRule.hasSameMinimum(ended, fleet));
            case EXEC_FAILED ->
                fleet.sharedLocks()
                        .deployment()
                        .map(deployment -> unlessStoreIsMissing(
                                deployment.lock(), recoveredOrExpired(hasSucceededSince(ended, deployment))))
                        .orElse(Resolution.EXPIRED);
            // Nodes keep a delivery fault in memory until a delivery succeeds, so a restart of all of them loses it.
            case NOTIFY_FAILED -> recoveredOrExpired(hasNodeOlderThan(ended));
            case MAGENTO_CRON -> ofMagentoCron(ended);
            // Only the node remembers its crash, so the problem also ends when it restarts.
            case NODE_CRASHED -> Resolution.EXPIRED;
            // A past event cannot recover, so it ends early only if its subject or its record is gone.
            case OVERLAP, TEST -> Resolution.REMOVED;
        };
    }

    /** Who cancelled the run that an ended problem was about. The name is known only for a run that was stopped. */
    Optional<String> cancelledBy(Problem ended) {
        List<Ledger> ledgers = fleet.locks()
                .filter(lock -> Subjects.ofLock(lock.name()).equals(ended.subject()))
                .map(LockStatus::ledger)
                .toList();
        if (ended.is(ProblemKind.HUNG)) {
            return ledgers.stream()
                    .map(ledger -> ledger.last().info())
                    .filter(run ->
                            run.outcome().equals(RunOutcome.REVOKED) && run.startedAtMillis() == sinceMillis(ended))
                    .map(RunInfo::detail)
                    .findFirst();
        }
        boolean wasPending =
                ended.is(ProblemKind.INTERRUPTED) || OF_A_WAIT.stream().anyMatch(ended::is);
        return ledgers.stream()
                .map(Cancellation::lastTime)
                .filter(at -> wasPending && ended.since().filter(at::isAfter).isPresent())
                .filter(at -> of(ended) == Resolution.REMOVED)
                .map(at -> "an operator")
                .findFirst();
    }

    /** A node stops reporting its edited files when a reload fails, which is no recovery. */
    private Resolution ofMismatch(String node) {
        Problem.Key failed = new Problem.Key(ProblemKind.RELOAD_FAILED, node);
        if (current.stream().anyMatch(problem -> problem.key().equals(failed) && !problem.quiet())) {
            return Resolution.REPLACED;
        }
        return recoveredOrRemoved(isLive(node));
    }

    private static Resolution ofUnexpectedOutput(JobStatus job) {
        boolean wasSilent = UnexpectedOutput.in(job.lock().ledger())
                .filter(UnexpectedOutput::cleared)
                .isPresent();
        return job.settings().policy().warnOnOutput()
                ? unlessStoreIsMissing(job.lock(), recoveredOrExpired(wasSilent))
                : Resolution.REMOVED;
    }

    /**
     * Returns {@code UNKNOWN} instead of {@code REMOVED} or {@code EXPIRED} while a store cannot be read, because its
     * copy of the ledger may still have the problem.
     */
    private static Resolution unlessStoreIsMissing(LockStatus lock, Resolution resolution) {
        boolean merelyAbsent = resolution == Resolution.REMOVED || resolution == Resolution.EXPIRED;
        return merelyAbsent && !lock.storeErrors().isEmpty() ? Resolution.UNKNOWN : resolution;
    }

    private static Resolution recoveredOrRemoved(boolean evidence) {
        return evidence ? Resolution.RECOVERED : Resolution.REMOVED;
    }

    private static Resolution recoveredOrExpired(boolean evidence) {
        return evidence ? Resolution.RECOVERED : Resolution.EXPIRED;
    }

    /**
     * Resolves a {@code magento-cron} problem. It has recovered, unless its monitoring was turned off, or it has moved
     * into or out of the summary problem for the cron jobs that are not listed individually.
     */
    private Resolution ofMagentoCron(Problem ended) {
        Optional<MagentoSettings> settings = fleet.configuration().magento().filter(MagentoSettings::monitorCron);
        if (settings.isEmpty()) {
            return Resolution.REMOVED;
        }
        if (!isOfCronJob(ended)) {
            return Resolution.RECOVERED;
        }
        if (ended.subject().equals(Subjects.MORE_CRON_JOBS)) {
            if (current.stream().anyMatch(Resolutions::isOfCronJob)) {
                return Resolution.REPLACED;
            }
            // The summary problem does not name all of its cron jobs, so it may have ended because ignoreCronJobs now
            // lists them.
            return recoveredOrRemoved(settings.get().ignoreCronJobs().isEmpty());
        }
        if (settings.get().ignoresCronJob(ended.subject())) {
            return Resolution.REMOVED;
        }
        return has(Subjects.MORE_CRON_JOBS, Set.of(ProblemKind.MAGENTO_CRON))
                ? Resolution.REPLACED
                : Resolution.RECOVERED;
    }

    /**
     * Whether the problem concerns individual Magento cron jobs, and not cron as a whole. Only the former have an
     * expiry.
     */
    private static boolean isOfCronJob(Problem problem) {
        return problem.is(ProblemKind.MAGENTO_CRON)
                && problem.notes().expiresAt().isPresent();
    }

    private Resolution ofJob(Problem ended, Function<JobStatus, Resolution> ifConfigured) {
        return fleet.jobs().stream()
                .filter(job -> job.name().equals(ended.subject()))
                .findFirst()
                .map(ifConfigured)
                .orElseGet(() -> ofOtherLock(ended));
    }

    private Resolution ofResult(Problem ended, JobStatus job) {
        if (has(job.name(), OF_A_RESULT) || job.lastRun().failures().times() > 0) {
            return Resolution.REPLACED;
        }
        Optional<RunStats.NodeFailure> onOneNode = job.runs().failures().stream()
                .filter(failure -> ended.severity() == Problem.Severity.WARNING
                        && failure.runId().equals(ended.notes().runId()))
                .findFirst();
        if (onOneNode.isPresent()) { // The job has not succeeded on that node since.
            return ofFailureOn(onOneNode.get().node(), job);
        }
        // A failure disappears either through a later success, or because the stores have lost it.
        if (ended.is(ProblemKind.FAILING)) {
            RunStats runs = job.runs();
            boolean hasCompleted = runs.endedAtMillis() == runs.completedAtMillis();
            return recoveredOrExpired(
                    hasCompleted ? runs.endedAtMillis() > sinceMillis(ended) : hasSucceededSince(ended, job));
        }
        return recoveredOrRemoved(hasSucceededSince(ended, job));
    }

    private Resolution ofFailureOn(String node, JobStatus job) {
        boolean canStartAgain = fleet.liveNodes().stream()
                .filter(member -> member.name().equals(node))
                .flatMap(member -> member.report().stream())
                .anyMatch(report -> "".equals(report.startFaults().get(job.name())));
        if (canStartAgain) {
            return Resolution.RECOVERED;
        }
        return isLive(node) ? Resolution.EXPIRED : Resolution.REMOVED;
    }

    private Resolution ofWait(Problem ended, JobStatus job) {
        boolean hasStarted = job.lock().currentRun().isPresent() || job.runs().startedAtMillis() >= sinceMillis(ended);
        if (has(job.name(), OF_A_RESULT) || (!hasStarted && has(job.name(), OF_A_WAIT))) {
            return Resolution.REPLACED;
        }
        return recoveredOrRemoved(hasStarted);
    }

    /**
     * Resolves a problem whose subject is not a configured job: a removed job, or a hung {@code exec} of a group or of
     * all jobs.
     */
    private Resolution ofOtherLock(Problem ended) {
        if (has(ended.subject(), Set.of(ProblemKind.EXEC_FAILED))) {
            return Resolution.REPLACED;
        }
        boolean succeeded = fleet.sharedLocks().byName().values().stream()
                .map(lock -> lock.ledger().last().info())
                .anyMatch(run -> run.startedAtMillis() == sinceMillis(ended) && succeeded(run));
        return recoveredOrRemoved(succeeded);
    }

    private static boolean hasSucceededSince(Problem ended, JobStatus job) {
        RunInfo last = job.lastRun();
        boolean wasHung = ended.is(ProblemKind.HUNG);
        return job.runs().succeededAtMillis() >= sinceMillis(ended)
                || (succeeded(last)
                        && (wasHung ? last.startedAtMillis() == sinceMillis(ended) : last.countsAsResult()));
    }

    private static boolean hasSucceededSince(Problem ended, Deployment deployment) {
        RunInfo last = deployment.lock().ledger().last().info();
        Optional<Deployment.Failure> superseded = deployment.newestFailure().filter(Deployment.Failure::superseded);
        return (succeeded(last) && last.endedAtMillis() >= sinceMillis(ended))
                || superseded
                        .filter(failure -> failure.at().toEpochMilli() >= sinceMillis(ended))
                        .isPresent();
    }

    private boolean hasNodeOlderThan(Problem ended) {
        return fleet.nodes()
                .flatMap(Membership::firstStart)
                .filter(start -> start.toEpochMilli() <= sinceMillis(ended))
                .isPresent();
    }

    private static boolean succeeded(RunInfo run) {
        return run.outcome().succeeded();
    }

    private static long sinceMillis(Problem problem) {
        return problem.since().orElse(Instant.EPOCH).toEpochMilli();
    }

    private boolean has(String subject, Set<ProblemKind> kinds) {
        return current.stream()
                .anyMatch(problem ->
                        problem.subject().equals(subject) && kinds.stream().anyMatch(problem::is));
    }

    private boolean hasApplicationLock(String subject) {
        return subject.equals(ReservedSubjects.APPLICATION_LOCK)
                && fleet.configuration()
                        .magento()
                        .filter(shop -> shop.applicationLock() == ApplicationLock.ON)
                        .isPresent();
    }

    private boolean isConfigured(String job) {
        return fleet.configuration().indexers().containsKey(job);
    }

    private boolean isEnabled(String job) {
        IndexerSettings settings = fleet.configuration().indexers().get(job);
        return settings != null && settings.policy().enabled();
    }

    private boolean isUp(String store) {
        return fleet.stores().stream().anyMatch(status -> status.name().equals(store) && status.isUp());
    }

    private boolean hasRunningNode() {
        return fleet.observer().isPresent() || !fleet.liveNodes().isEmpty();
    }

    private boolean isLive(String node) {
        return fleet.nodes().filter(nodes -> nodes.isLive(node)).isPresent();
    }
}
