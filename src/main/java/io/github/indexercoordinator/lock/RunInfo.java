package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.TriggerOrigin;

/**
 * Describes a run for events, health checks and {@code status}. An absent text is empty, and an absent time is 0.
 * Immutable.
 *
 * @param triggerId the id of the newest trigger that the run serves
 * @param source that trigger's sender
 * @param by the user who sent that trigger
 * @param attempt starts at 1, and counts retries and repeats after an interruption
 * @param previousRun the id of the interrupted run that this one repeats
 * @param previousNode that run's node
 * @param startedAtMillis since 1970, by a store's clock
 * @param outcome {@link RunOutcome#NONE} while the run is in progress, or if its node died
 * @param detail explains the outcome, for example with an exit code
 * @param endedAtMillis since 1970, by the clock of the run's node
 * @param failures the job's consecutive failures, including this run once it has failed
 */
public record RunInfo(
        String node,
        String triggerId,
        String source,
        String by,
        Reason reason,
        int attempt,
        String previousRun,
        String previousNode,
        long startedAtMillis,
        RunOutcome outcome,
        String detail,
        long endedAtMillis,
        Failures failures) {

    public static final RunInfo NONE =
            new RunInfo("", "", "", "", Reason.TRIGGER, 0, "", "", 0, RunOutcome.NONE, "", 0, Failures.NONE);

    /**
     * A series of consecutive failures.
     *
     * @param times 0 if no run has failed since the last success
     * @param sinceMillis when the first failed run ended, since 1970
     * @param error why the last run of the series failed
     * @param node where that run ran
     * @param runId that run's id; empty if an older version has recorded it
     */
    public record Failures(int times, long sinceMillis, RunError error, String node, String runId) {
        /** No run has failed since the last success. */
        public static final Failures NONE = new Failures(0, 0, RunError.NONE, "", "");

        /** Whether {@code other} has failures, and is either a later series or a continuation of this one. */
        boolean precede(Failures other) {
            boolean earlier = times == 0
                    || sinceMillis < other.sinceMillis
                    || (sinceMillis == other.sinceMillis && times < other.times);
            return other.times > 0 && earlier;
        }

        /** The series after one more run. A run that was cut short does not change it. */
        private Failures after(RunOutcome outcome, long atMillis, String where, String run) {
            if (outcome.failedOrTimedOut() || outcome.equals(RunOutcome.GIVEN_UP)) {
                return new Failures(times + 1, times == 0 ? atMillis : sinceMillis, RunError.NONE, where, run);
            }
            return outcome.succeeded() ? NONE : this;
        }
    }

    /** Why a run was started. */
    public enum Reason {
        /** A trigger found the locks free. */
        TRIGGER,
        /** The previous run's node died. */
        TAKEOVER,
        /** The previous run was interrupted by its own node, for example to shut down. */
        HANDOFF,
        /** A trigger had to wait. */
        QUEUED
    }

    static RunInfo started(String node, Ledger.Request trigger, Reason reason, long clockMicros) {
        return new RunInfo(
                node,
                trigger.triggerId(),
                RunKind.jobSource(trigger.source()),
                trigger.by(),
                reason,
                1,
                "",
                "",
                clockMicros / 1000,
                RunOutcome.NONE,
                "",
                0,
                Failures.NONE);
    }

    /** The run that repeats this one after a takeover or handoff. */
    RunInfo repeatedBy(String other, Ledger.Request trigger, LastRun run, long clockMicros) {
        return new RunInfo(
                other,
                trigger.triggerId(),
                RunKind.jobSource(trigger.source()),
                trigger.by(),
                run.tries() > 0 ? Reason.TAKEOVER : Reason.HANDOFF,
                attempt + 1,
                run.id(),
                node,
                clockMicros / 1000,
                RunOutcome.NONE,
                "",
                0,
                failures);
    }

    /** An {@code exec} that has not started yet. */
    public static RunInfo exec(String node) {
        return exec(node, "");
    }

    /** An {@code exec} of one job, of several, or of all. */
    public static RunInfo exec(String node, RunKind kind) {
        return new RunInfo(
                node, "", kind.source(), "", Reason.TRIGGER, 1, "", "", 0, RunOutcome.NONE, "", 0, Failures.NONE);
    }

    /** A lock that a program takes through the local socket. */
    public static RunInfo exec(String node, String program) {
        return new RunInfo(
                node,
                "",
                RunKind.execSource(program),
                "",
                Reason.TRIGGER,
                1,
                "",
                "",
                0,
                RunOutcome.NONE,
                "",
                0,
                Failures.NONE);
    }

    /** What the lock was taken for. Older nodes may record a job run with the source of an exec. */
    public RunKind kind() {
        return triggerId.isEmpty() && reason == Reason.TRIGGER ? RunKind.of(source) : RunKind.JOB;
    }

    /** Whether the run acquired its locks, but was withdrawn before its command started. */
    public boolean neverStarted() {
        return outcome.neverStarted();
    }

    /**
     * Whether this run has started the job's own work, so that its outcome counts toward the job's health. That is true
     * for a job run and for an {@code exec} of this job alone.
     */
    public boolean countsAsResult() {
        return startedAtMillis > 0 && kind().countsAsResult() && !neverStarted();
    }

    /** The origin of the trigger whose id and source the run carries. */
    public TriggerOrigin origin() {
        return TriggerOrigin.of(source);
    }

    /** The program that holds the lock through the local socket; empty for any other run. */
    public String program() {
        return RunKind.program(source);
    }

    public RunInfo withStart(long atMillis) {
        return with(atMillis, outcome, detail, endedAtMillis, failures);
    }

    /** The trigger that this run serves. */
    Ledger.Request request() {
        return new Ledger.Request(triggerId, source, startedAtMillis, by);
    }

    RunInfo ended(RunOutcome how, String why, long atMillis, String runId) {
        // Giving up counts as a failure of the job's pending run, even if the ledger's last run is by now a socket
        // lock.
        boolean counts = kind().countsAsResult() || how.equals(RunOutcome.GIVEN_UP);
        return with(
                startedAtMillis, how, why, atMillis, counts ? failures.after(how, atMillis, node, runId) : failures);
    }

    /** Counts this interrupted run as a failure, because it is not repeated. */
    RunInfo abandoned(RunError error, long atMillis, String runId) {
        Failures counted = failures.after(RunOutcome.FAILED, atMillis, node, runId);
        return with(
                startedAtMillis,
                outcome,
                detail,
                endedAtMillis,
                new Failures(counted.times, counted.sinceMillis, error, node, runId));
    }

    /** Undoes {@link #abandoned}. An earlier failure stays counted, but its details are lost. */
    RunInfo withoutFailureOf(String runId) {
        if (failures.times == 0 || !failures.runId.equals(runId)) {
            return this;
        }
        Failures earlier = failures.times == 1
                ? Failures.NONE
                : new Failures(failures.times - 1, failures.sinceMillis, RunError.NONE, failures.node, "");
        return with(startedAtMillis, outcome, detail, endedAtMillis, earlier);
    }

    RunInfo withAttempt(int number) {
        return new RunInfo(
                node,
                triggerId,
                source,
                by,
                reason,
                number,
                previousRun,
                previousNode,
                startedAtMillis,
                outcome,
                detail,
                endedAtMillis,
                failures);
    }

    /** A copy of this run that carries over the failures of the previous run. */
    RunInfo after(RunInfo last) {
        return with(startedAtMillis, outcome, detail, endedAtMillis, last.failures);
    }

    RunInfo withError(String error) {
        return with(
                startedAtMillis,
                outcome,
                detail,
                endedAtMillis,
                new Failures(failures.times, failures.sinceMillis, RunError.of(error), failures.node, failures.runId));
    }

    private RunInfo with(long start, RunOutcome how, String why, long end, Failures failed) {
        return new RunInfo(
                node, triggerId, source, by, reason, attempt, previousRun, previousNode, start, how, why, end, failed);
    }
}
