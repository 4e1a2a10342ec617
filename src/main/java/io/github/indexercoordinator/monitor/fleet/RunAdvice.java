package io.github.indexercoordinator.monitor.fleet;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.lock.WaitingCalls;
import java.util.List;

/** Builds the advice that tells an operator how to make up for a job's missed run, or to stop its current run. */
public final class RunAdvice {
    /**
     * The dummy command of a job that only a crontab line runs, through {@code exec --slot}. Triggering that job would
     * run this command and fail.
     */
    private static final List<String> PLACEHOLDER = List.of("false");

    private RunAdvice() {}

    public static String of(IndexerSettings job) {
        String trigger = "indexer-coordinator trigger " + job.id();
        if (!isCrontabLine(job)) {
            return trigger;
        }
        return job.hasCommand()
                ? "run its crontab line"
                : "run its crontab line, or if a Java application runs it: " + trigger;
    }

    /** The advice for making up a missed run of a job that is still paused. */
    public static String withResume(IndexerSettings job) {
        boolean isCommand = !isCrontabLine(job) && job.policy().after().isEmpty();
        return "indexer-coordinator resume " + job.id() + (isCommand ? " && " : ", then ") + afterPause(job);
    }

    /**
     * The advice for making up a missed run after a pause. If the job has an {@code after} setting, an upstream job may
     * have requested a run that the job's ledger does not show, so the advice is to wait for that run first.
     */
    public static String afterPause(IndexerSettings job) {
        return job.policy().after().isEmpty()
                ? of(job)
                : "wait a minute for a run from its after setting, and only if none starts: " + of(job);
    }

    /**
     * Whether a run will start by itself once the job is neither paused nor blocked, so that a trigger would cause a
     * second run.
     */
    public static boolean startsUnaided(IndexerSettings job, LockStatus lock) {
        Ledger ledger = lock.ledger();
        boolean callWaits = WaitingCalls.outstanding(ledger)
                .filter(calls -> calls.expiresAt().toEpochMilli() >= lock.clockMicros() / 1000)
                .isPresent();
        boolean awaitsTakeover = ledger.hasPendingRun() && job.policy().onInterrupt() != OnInterrupt.FAIL;
        // A retry that is not due yet does not count, because a trigger would replace it instead of adding a run.
        boolean retryIsDue = !job.policy().retries().isEmpty()
                && Retry.outstanding(ledger)
                        .filter(retry -> retry.dueAtMicros() <= lock.clockMicros())
                        .isPresent();
        return ledger.hasQueuedTrigger()
                || callWaits
                || (lock.currentRun().isEmpty() && (awaitsTakeover || retryIsDue));
    }

    /**
     * The advice for stopping the current run. It names {@code release} only if a queued run must be kept. Otherwise it
     * names {@code cancel}, which cannot accidentally stop a deployment that has taken the lock in the meantime.
     */
    public static String toStop(LockStatus lock) {
        return lock.currentRun().isPresent() && lock.ledger().hasQueuedTrigger()
                ? "To stop this run and start the queued one, check that status still shows it, then run: "
                        + "indexer-coordinator release " + lock.name() + " --force"
                : "To stop this run without a retry, and drop any queued run: indexer-coordinator cancel "
                        + lock.name();
    }

    private static boolean isCrontabLine(IndexerSettings job) {
        return job.command().equals(PLACEHOLDER) || (!job.hasCommand() && !NodeProfile.isStartedByNodes(job));
    }
}
