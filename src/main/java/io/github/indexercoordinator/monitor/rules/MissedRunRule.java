package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.lock.Cancellation;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.lock.OutageMarks;
import io.github.indexercoordinator.lock.OutageMarks.Miss;
import io.github.indexercoordinator.lock.Suspensions;
import io.github.indexercoordinator.lock.WaitingCalls;
import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.RunAdvice;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports a trigger that a pause or a store outage has dropped, or an {@code exec --slot} that never started, if no run
 * has followed.
 */
public final class MissedRunRule extends JobRule {
    @Override
    public ProblemKind kind() {
        return ProblemKind.MISSED_RUN;
    }

    @Override
    void check(JobStatus job, FleetSnapshot fleet, Findings findings) {
        if (!job.settings().policy().enabled()) {
            return;
        }
        Optional<WaitingCalls> calls = WaitingCalls.outstanding(job.lock().ledger());
        if (calls.isPresent() && areGone(calls.get(), job, fleet)) {
            findings.report(neverStarted(job, calls.get()));
            return;
        }
        if (calls.isPresent()) {
            // An exec --slot call that is still waiting does not make up for an earlier one that never started.
            findings.unknown(job.name());
        }
        DroppedTrigger.outstanding(job.lock().ledger())
                .ifPresentOrElse(
                        at -> findings.report(droppedByPause(job, at, fleet.at())),
                        () -> checkOutage(job, fleet, findings));
    }

    /**
     * Whether the {@code exec --slot} calls that were waiting to start have disappeared. They keep renewing a record in
     * the ledger, which is impossible during a store outage, so they get extra time after one.
     */
    private static boolean areGone(WaitingCalls calls, JobStatus job, FleetSnapshot fleet) {
        boolean justRecovered = fleet.nodes()
                .flatMap(Membership::recoveredAt)
                .filter(at -> fleet.at().isBefore(at.plus(WaitingCalls.LIFETIME)))
                .isPresent();
        return job.readAt().isAfter(calls.expiresAt()) && fleet.canLock() && !justRecovered;
    }

    private Problem neverStarted(JobStatus job, WaitingCalls calls) {
        return Problem.warning(
                        kind(),
                        job.name(),
                        job.name()
                                + " missed a run: exec --slot gave up or was killed while it waited, or could not start on its server",
                        "Run its crontab line. To dismiss this: indexer-coordinator cancel " + job.name())
                .withSince(calls.since());
    }

    private Problem droppedByPause(JobStatus job, Instant at, Instant fleetTime) {
        String remedy = job.lock().remainingPause().isEmpty()
                ? RunAdvice.of(job.settings())
                : "After the pause: " + RunAdvice.afterPause(job.settings());
        String cause = " (paused "
                + PrintableText.escaped(
                        DroppedTrigger.cause(job.lock().ledger()).text()) + ")";
        return Problem.warning(
                        kind(),
                        job.name(),
                        job.name() + " missed a run while it was paused, and has not run since" + cause,
                        unlessPending(job, remedy))
                .withSince(at)
                .withQuiet(fleetTime.isBefore(notifyAt(job, at)));
    }

    /** When to notify a missed run. Time during which the job is paused does not count. */
    private static Instant notifyAt(JobStatus job, Instant from) {
        return Suspensions.pausesIn(job.lock().ledger()).deadline(from, AlertDelays.MISSED_RUN);
    }

    private static String unlessPending(JobStatus job, String remedy) {
        return RunAdvice.startsUnaided(job.settings(), job.lock())
                ? "Wait for its pending run, which starts when the job is neither paused nor blocked"
                : remedy;
    }

    private void checkOutage(JobStatus job, FleetSnapshot fleet, Findings findings) {
        if (!fleet.canStart(job.settings())) {
            // The outage is reported instead.
            findings.unknown(job.name());
            return;
        }
        Optional<Miss> miss = missInOutage(job, fleet);
        if (miss.isEmpty()) {
            return;
        }
        Instant missed = miss.get().at();
        // An exec --slot call that was already waiting survives the outage, so its run is late but not missed.
        Instant endOfMinute = missed.plusSeconds(60);
        if ((job.lock().currentRun().isPresent() && !queues(job))
                || WaitingCalls.outstanding(job.lock().ledger())
                        .filter(calls -> !calls.since().isAfter(endOfMinute))
                        .isPresent()
                || OverdueRule.applies(job, fleet)) {
            return;
        }
        if (OverdueRule.isLate(job) && fleet.nodes().isEmpty()) {
            // Without the heartbeats, it is unknown whether the job is listed as overdue instead.
            findings.unknown(job.name());
            return;
        }

        boolean canStart =
                job.lock().remainingPause().isEmpty() && job.lock().holder().isEmpty();
        findings.report(Problem.warning(
                        kind(),
                        job.name(),
                        job.name() + " missed a run while the lock stores were down, and has not run since",
                        unlessPending(
                                job,
                                canStart
                                        ? RunAdvice.of(job.settings())
                                        : "Run it again when it is no longer paused or locked"))
                .withSince(missed)
                .withQuiet(
                        fleet.at().isBefore(notifyAt(job, miss.get().resumedAt().orElse(missed)))));
    }

    /**
     * Whether a store outage has dropped a trigger that no run has made up for, or may be delaying a schedule slot.
     * This also applies if the job is listed as overdue instead.
     */
    public static boolean hasMissedRunInOutage(String job, FleetSnapshot fleet) {
        return fleet.jobs().stream()
                .filter(status -> status.name().equals(job))
                .anyMatch(status -> mayHaveWaitingSlot(status)
                        || missInOutage(status, fleet).isPresent());
    }

    /**
     * Whether a slot is due but not yet overdue, and so may be waiting. No store shows such a slot, because it waits in
     * the memory of a node that is disconnected or has only just reconnected.
     */
    private static boolean mayHaveWaitingSlot(JobStatus job) {
        boolean isDueAtSlots = Timetable.slotsOf(job.settings()).isPresent()
                && job.settings().policy().expectEvery().isEmpty();
        return isDueAtSlots
                && job.due()
                        .filter(due ->
                                !job.readAt().isBefore(due.at()) && job.readAt().isBefore(due.overdueAt()))
                        .isPresent();
    }

    /**
     * The triggers that store outages have dropped, unless a run has made up for them. Those in the event history or in
     * the heartbeat of a 1.2 node count even before a node has copied them to the ledger.
     */
    public static Optional<Miss> missInOutage(JobStatus job, FleetSnapshot fleet) {
        Optional<Miss> recorded = OutageMarks.missIn(job.lock().ledger()).filter(miss -> isOutstanding(job, miss.at()));
        List<Instant> times = new ArrayList<>();
        recorded.map(Miss::at).ifPresent(times::add);
        job.missedAt().ifPresent(times::add);
        for (Member node : knownNodes(fleet)) {
            node.report().map(report -> report.missed().get(job.name())).ifPresent(times::add);
        }
        return times.stream()
                .max(Comparator.naturalOrder())
                .filter(newest -> isOutstanding(job, newest))
                .map(newest -> new Miss(newest, recorded.flatMap(Miss::resumedAt)));
    }

    /**
     * All nodes, including gone and uncertain ones. A late heartbeat is no evidence that the job has run, so these
     * nodes' reports still count.
     */
    private static List<Member> knownNodes(FleetSnapshot fleet) {
        return fleet.nodes().stream()
                .flatMap(nodes -> Stream.of(nodes.live(), nodes.uncertain(), nodes.gone()))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Whether a dropped trigger still counts as missed: no later start, end or cancellation has made
     * up for it. A run that was in progress during the outage makes up for it only once its end is recorded, because it
     * may in fact have ended before the trigger. With {@code whenBusy: queue}, only a later start or cancellation
     * counts.
     */
    public static boolean isOutstanding(JobStatus job, Instant missed) {
        long started = job.runs().startedAtMillis();
        long coveredUntil = queues(job) ? started : Math.max(started, job.runs().endedAtMillis());
        return missed.isAfter(Cancellation.lastRequest(job.lock().ledger())) && missed.toEpochMilli() > coveredUntil;
    }

    private static boolean queues(JobStatus job) {
        return job.settings().whenBusy() == WhenBusy.QUEUE;
    }
}
