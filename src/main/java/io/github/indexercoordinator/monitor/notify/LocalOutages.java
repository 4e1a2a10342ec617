package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The store outages that one node keeps in memory until the fleet's stored incidents account for them.
 *
 * <p>Without a quorum of stores no sender can be elected, so the last sender reports the outage. A follower cannot tell
 * whether that sender is alive. It keeps its own incident, sends it if the outage goes on, and checks afterwards that
 * the fleet has it. Not thread-safe.
 */
final class LocalOutages {
    /** An outage of 90 s has one sender. The rest of two minutes is for detecting a longer one and delivering it. */
    private static final Duration FOLLOWER_WAIT = Duration.ofSeconds(100);

    /** The time that the last sender gets to reconnect and to claim its role, which has expired in the outage. */
    static final Duration SENDER_RETURN_TIME = Duration.ofSeconds(15);

    /** Leaves time for an election too, in case that the last sender does not return. */
    private static final Duration TAKEOVER_WAIT = SENDER_RETURN_TIME.plusSeconds(10);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(4);

    private final Incidents incidents = new Incidents();
    private final IncidentStore fleet;
    private final OutageDelay delay;
    private final Problem.Key ownAbsence;

    /** When the outage began that this node leaves to the sender. A brief return of the quorum does not reset it. */
    private Optional<Instant> waitingSince = Optional.empty();

    private Instant quorumLostAt = Instant.EPOCH;
    private Instant checkedAt = Instant.EPOCH;

    LocalOutages(IncidentStore fleet, OutageDelay delay, String node) {
        this.fleet = fleet;
        this.delay = delay;
        this.ownAbsence = new Problem.Key(ProblemKind.NODE_GONE, node);
    }

    Incidents incidents() {
        return incidents;
    }

    void observeAsSender(HealthReport report, Predicate<Problem> wanted, Instant now) {
        if (report.quorumLost()) {
            // These say what the target already knows, and whether the store flaps.
            incidents.restore(fleet.incidents().all().stream()
                    .filter(incident -> concernsOutage(incident.problem()))
                    .toList());
        }
        observe(report, wanted.and(problem -> report.quorumLost()), now);
    }

    void observe(HealthReport report, Predicate<Problem> wanted, Instant now) {
        if (report.quorumLost()) {
            quorumLostAt = now;
            if (waitingSince.isEmpty()) {
                // One store may have failed a little earlier, and the sender may have died with it.
                waitingSince = Optional.of(delay.firstStartAfter(now.minus(OutageDelay.LONGEST_DELAY))
                        .orElse(now));
            }
        }
        incidents.observe(report, wanted.and(problem -> isKept(problem, report)), now);
    }

    /** After Magento's database has moved, the old store may never return, and only a restart ends the outage. */
    private static boolean concernsOutage(Problem problem) {
        return problem.is(ProblemKind.STORE_DOWN) || problem.is(ProblemKind.RESTART_REQUIRED);
    }

    private static boolean isKept(Problem problem, HealthReport report) {
        if (problem.is(ProblemKind.STORE_DOWN)) {
            return true;
        }
        return concernsOutage(problem) && report.quorumLost() && listsOutage(report);
    }

    /** Whether the report has an outage that is not quiet. */
    static boolean listsOutage(HealthReport report) {
        return report.problems().stream().anyMatch(problem -> problem.is(ProblemKind.STORE_DOWN) && !problem.quiet());
    }

    /** Whether a follower without a quorum has left the outage to the sender for long enough. */
    boolean hasWaitedForSender(Instant now) {
        return waitingSince
                .filter(since -> !now.isBefore(since.plus(FOLLOWER_WAIT)))
                .isPresent();
    }

    /** Adds to the fleet's incidents what they lack. Only for the sender, after it has loaded them. */
    void moveToFleet() {
        for (Incident own : incidents.all()) {
            if (own.isPending()) {
                fleet.incidents().adopt(own);
            } else if (own.isClosed()) {
                // It shows the followers that its "resolved" was sent.
                fleet.incidents().restore(List.of(own));
            }
        }
        incidents.clear();
        waitingSince = Optional.empty();
    }

    /**
     * Forgets the outages that the stored incidents account for. Only for a follower with a quorum.
     *
     * @return whether one remains about which no sender will inform the target
     */
    Future<Boolean> checkAgainstFleet(Instant now) {
        if (Duration.between(checkedAt, now).abs().compareTo(CHECK_INTERVAL) < 0) {
            return Future.succeededFuture(false);
        }
        List<Future<Void>> checks =
                incidents.all().stream().map(this::forgetIfCovered).toList();
        return Future.all(checks).map(checked -> {
            if (!checks.isEmpty()) {
                checkedAt = now;
            }
            if (incidents.all().isEmpty()) {
                waitingSince = Optional.empty();
            }
            return incidents.all().stream().anyMatch(incident -> isAbandoned(incident, now));
        });
    }

    private Future<Void> forgetIfCovered(Incident own) {
        return isCovered(own).compose(covered -> {
            if (covered) {
                incidents.remove(own);
            }
            return Future.succeededFuture();
        });
    }

    private Future<Boolean> isCovered(Incident own) {
        if (!own.isPending()) {
            return Future.succeededFuture(true);
        }
        return fleet.read(own.problem().key()).compose(stored -> {
            if (stored.filter(incident -> incident.covers(own)).isPresent()) {
                return Future.succeededFuture(true);
            }
            if (own.wasSent()) {
                return Future.succeededFuture(false);
            }
            // The sender has reported a node that was cut off alone as gone.
            return fleet.read(ownAbsence)
                    .map(absence ->
                            absence.filter(gone -> gone.hasChangedDuring(own)).isPresent());
        });
    }

    private boolean isAbandoned(Incident own, Instant now) {
        Instant limit = now.minus(TAKEOVER_WAIT);
        if (quorumLostAt.isAfter(limit)) {
            return false;
        }
        // The sender sees an outage that still lasts for itself.
        return own.wasSent()
                || own.ending().filter(end -> end.at().isBefore(limit)).isPresent();
    }
}
