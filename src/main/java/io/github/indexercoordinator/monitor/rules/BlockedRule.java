package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.DisabledMark;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.Suspensions;
import io.github.indexercoordinator.lock.WaitingCalls;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.Blockers;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Reports a job that is blocked by an external lock without an expiry, or whose pending run has waited for an hour. */
final class BlockedRule extends JobRule {
    private static final Duration LONGEST_WAIT = Duration.ofHours(1);

    @Override
    public ProblemKind kind() {
        return ProblemKind.BLOCKED;
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        if (!job.settings().policy().enabled()) {
            return;
        }
        Optional<Instant> waiting = longWait(job, fleet);
        Optional<Holder> endless = endlessExternalLock(job);
        if (endless.isPresent()) {
            Problem problem = problem(job, endless.get(), fleet.at());
            findings.report(problem.withQuiet(problem.quiet() && waiting.isEmpty()));
        } else if (waiting.isPresent() && (fleet.waitsForMysql(job.settings()) || OverdueRule.applies(job, fleet))) {
            findings.unknown(job.name());
        } else {
            waiting.ifPresent(since -> findings.report(waitsTooLong(job, since, fleet)));
        }
    }

    static Optional<Holder> endlessExternalLock(JobStatus job) {
        return job.lock()
                .holder()
                .filter(holder -> holder.external() && holder.remainingTtl().isEmpty());
    }

    /**
     * When the job began to wait, if it has waited too long. Paused time does not count, and enabling the job restarts
     * the wait.
     */
    private static Optional<Instant> longWait(JobStatus job, FleetSnapshot fleet) {
        Ledger ledger = job.lock().ledger();
        return pendingSince(job, fleet)
                .or(() -> WaitingCalls.outstanding(ledger)
                        .filter(calls -> !job.readAt().isAfter(calls.expiresAt()))
                        .map(WaitingCalls::since))
                .flatMap(since -> DisabledMark.enabledSince(job.settings(), ledger)
                        .map(enabled -> enabled.isAfter(since) ? enabled : since))
                .filter(since ->
                        job.readAt().isAfter(Suspensions.pausesIn(ledger).deadline(since, LONGEST_WAIT)));
    }

    private static Optional<Instant> pendingSince(JobStatus job, FleetSnapshot fleet) {
        Ledger ledger = job.lock().ledger();
        // The wait for a takeover is counted from the start of the dead run, so it is reported only if a blocker is
        // known.
        boolean awaitsTakeover =
                ledger.last().tries() > 0 && ledger.last().info().endedAtMillis() == 0;
        if (!ledger.hasPendingRun()
                || job.lock().currentRun().isPresent()
                || (awaitsTakeover && new Blockers(fleet).of(job).isEmpty())) {
            return Optional.empty();
        }
        return ledger.waitingSince();
    }

    private Problem waitsTooLong(JobStatus job, Instant since, FleetSnapshot fleet) {
        Optional<String> blocker = new Blockers(fleet).of(job);
        return Problem.warning(
                        kind(),
                        job.name(),
                        job.name() + " has been waiting to start for more than " + TimeText.of(LONGEST_WAIT)
                                + blocker.map(text -> ", behind " + text).orElse(""),
                        (blocker.isPresent()
                                        ? "Let that finish or stop it"
                                        : "Check that a node which may run the job is up and not stopping")
                                + ". To drop the pending run: indexer-coordinator cancel " + job.name())
                .withSince(since);
    }

    private Problem problem(JobStatus job, Holder holder, Instant now) {
        // A MySQL GET_LOCK never has an expiry, but ends with its session. It is notified only once it delays a run.
        boolean sessionLock = holder.store().equals(MysqlLockStore.NAME);
        boolean delaysRun =
                job.due().filter(due -> now.isAfter(due.overdueAt())).isPresent();
        return Problem.warning(
                        kind(),
                        job.name(),
                        job.name() + " is blocked by an external lock with no expiry, held by '" + holder.ownerToken()
                                + "'",
                        sessionLock
                                ? "The lock is released when that program closes its MySQL connection"
                                : "If that program has exited: indexer-coordinator release " + job.name() + " --force")
                .withQuiet(sessionLock && !delaysRun);
    }
}
