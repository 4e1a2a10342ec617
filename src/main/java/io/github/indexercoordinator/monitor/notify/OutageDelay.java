package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides which lock store outages are notified: those that persist or recur. Every node tracks the
 * outages, because it can be elected to send notifications at any time. Not thread-safe.
 */
final class OutageDelay {

    /** The current and the recent outages, the newest first. */
    private final List<Outage> outages = new ArrayList<>();

    private boolean hadQuorum;

    /** Returns the report, with outages marked as quiet (only displayed) if they should not be notified yet. */
    HealthReport apply(HealthReport report, Instant now) {
        hadQuorum |= !report.quorumLost();
        outages.removeIf(outage -> outage.ended && now.isAfter(outage.seenAt.plus(AlertDelays.SERIES_WINDOW)));
        List<Problem> problems = new ArrayList<>();
        List<Outage> listed = new ArrayList<>();
        for (Problem problem : report.problems()) {
            if (problem.is(ProblemKind.STORE_DOWN)) {
                listed.add(track(problem, report, now));
            } else {
                problems.add(problem);
            }
        }
        for (Outage outage : outages) {
            outage.ended = !listed.contains(outage);
            if (outage.ended && outage.deservesMessage() && !outage.released) {
                // The outage ended while its message was waiting for a different store.
                problems.add(outage.release().withQuiet(false));
            }
        }
        listed.forEach(outage -> problems.add(present(outage)));
        return report.withProblems(problems);
    }

    /** Whether this node has ever reached enough stores to learn of a sender. */
    boolean hadQuorum() {
        return hadQuorum;
    }

    /** The start of the oldest current outage that began after this time. */
    Optional<Instant> firstStartAfter(Instant time) {
        return outages.stream()
                .filter(outage -> !outage.ended)
                .map(outage -> outage.start)
                .filter(time::isBefore)
                .min(Comparator.naturalOrder());
    }

    private Outage track(Problem problem, HealthReport report, Instant now) {
        // Convert to this node's clock, because the report's times come from a store's clock.
        Instant start = now.minus(Duration.between(problem.since().orElse(report.at()), report.at()));
        List<Outage> earlier = outages.stream()
                .filter(known -> known.problem.key().equals(problem.key()))
                .toList();
        // An outage that has ended can be listed again by another node's outdated heartbeat. That does not count as a
        // new outage.
        Outage outage = earlier.stream()
                .findFirst()
                .filter(last -> !last.ended || start.isBefore(last.seenAt))
                .orElseGet(() -> add(new Outage(
                        problem, start, hadQuorum ? AlertDelays.LASTING_OUTAGE : AlertDelays.OUTAGE_AT_START)));
        if (!outage.confirmed && !problem.quiet()) {
            outage.repeated = completesSeries(earlier, now);
            outage.confirmed = true;
        }
        outage.update(problem, now);
        return outage;
    }

    private Outage add(Outage outage) {
        outages.add(0, outage);
        return outage;
    }

    private static boolean completesSeries(List<Outage> earlier, Instant now) {
        if (earlier.stream().anyMatch(outage -> outage.repeated)) {
            return false;
        }
        long unsent = earlier.stream()
                .filter(outage -> outage.confirmed && !outage.released)
                .filter(outage -> outage.start.isAfter(now.minus(AlertDelays.SERIES_WINDOW)))
                .count();
        return unsent + 1 >= AlertDelays.SERIES_COUNT;
    }

    private Problem present(Outage outage) {
        if (!outage.deservesMessage() || waitsForOtherStore(outage)) {
            return outage.problem.withQuiet(true);
        }
        return outage.release();
    }

    /**
     * Whether to hold an outage's message because another store's outage is still too short to notify. An outage that
     * was already cleared for sending waits too, because the other outage temporarily raises its severity.
     */
    private boolean waitsForOtherStore(Outage outage) {
        if (!outage.released && outage.hasLasted(AlertDelays.JOINT_OUTAGE)) {
            return false;
        }
        return outages.stream().anyMatch(other -> !other.ended && !other.deservesMessage());
    }

    /** One uninterrupted outage of one store. Its times come from this node's clock. */
    private static final class Outage {
        final Instant start;
        final Duration notifiedAfter;
        Problem problem;
        Instant seenAt;
        boolean confirmed;
        boolean repeated;
        boolean released;
        boolean ended;

        Outage(Problem problem, Instant start, Duration notifiedAfter) {
            this.notifiedAfter = notifiedAfter;
            this.problem = problem;
            this.start = start;
            this.seenAt = start;
        }

        void update(Problem current, Instant now) {
            problem = current;
            seenAt = now;
        }

        boolean hasLasted(Duration length) {
            return !seenAt.isBefore(start.plus(length));
        }

        boolean deservesMessage() {
            if (released || repeated) {
                return true;
            }
            return confirmed && hasLasted(notifiedAfter);
        }

        Problem release() {
            released = true;
            if (!repeated) {
                return problem;
            }
            return problem.withSummary("%s (at least %d outages within %d min)"
                    .formatted(problem.summary(), AlertDelays.SERIES_COUNT, AlertDelays.SERIES_WINDOW.toMinutes()));
        }
    }
}
