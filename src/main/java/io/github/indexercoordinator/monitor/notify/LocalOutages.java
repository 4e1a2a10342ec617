package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.monitor.fleet.AlertDelays;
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
 * The store outages that one node keeps in memory, for one notification target, until the fleet's stored incidents
 * include them.
 *
 * <p>Normally one elected node, the <em>sender</em>, notifies a target. Without a quorum of stores no sender can be
 * elected, so the last sender reports the outage. The other nodes (<em>followers</em>) cannot tell whether that sender
 * is alive. Each keeps its own incident, sends it if the outage continues, and checks afterwards that the stored
 * incidents include it. Not thread-safe.
 */
final class LocalOutages {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(4);

    private final Incidents incidents = new Incidents();
    private final IncidentStore fleet;
    private final OutageDelay delay;
    private final Problem.Key ownAbsence;

    /**
     * When this node began to wait for the sender to report the outage. A brief return of the quorum does not reset it.
     */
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
            // The stored incidents show what the target already knows, and whether the store has been failing
            // repeatedly.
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
                // The wait counts from the first store's failure, which may be a little earlier, because the sender may
                // have died with that store.
                waitingSince = Optional.of(delay.firstStartAfter(now.minus(AlertDelays.JOINT_OUTAGE))
                        .orElse(now));
            }
        }
        incidents.observe(report, wanted.and(problem -> isKept(problem, report)), now);
    }

    /**
     * Whether a problem belongs to a store outage. This includes {@code restart-required}: after Magento's database has
     * moved, the old store may never return, and only a restart ends the outage.
     */
    private static boolean concernsOutage(Problem problem) {
        return problem.is(ProblemKind.STORE_DOWN) || problem.is(ProblemKind.RESTART_REQUIRED);
    }

    private static boolean isKept(Problem problem, HealthReport report) {
        if (problem.is(ProblemKind.STORE_DOWN)) {
            return true;
        }
        return concernsOutage(problem) && report.quorumLost() && listsOutage(report);
    }

    /** Whether the report has a store outage that should be notified, and not only displayed. */
    static boolean listsOutage(HealthReport report) {
        return report.problems().stream().anyMatch(problem -> problem.is(ProblemKind.STORE_DOWN) && !problem.quiet());
    }

    /**
     * Whether a follower without a quorum has waited long enough to report the outage itself. A node that has never had
     * a quorum does not wait, because it may be the restarted sender, and may soon be restarted again.
     */
    boolean hasWaitedForSender(Instant now) {
        if (!delay.hadQuorum()) {
            return true;
        }
        return waitingSince
                .filter(since -> !now.isBefore(since.plus(AlertDelays.FOLLOWER_WAIT)))
                .isPresent();
    }

    /**
     * Moves the local incidents into the fleet's incidents. Only the sender may call this, after it has loaded them.
     */
    void moveToFleet() {
        for (Incident own : incidents.all()) {
            if (own.isPending()) {
                fleet.incidents().adopt(own);
            } else if (own.isClosed()) {
                // The closed incident shows the followers that its "resolved" was sent.
                fleet.incidents().restore(List.of(own));
            }
        }
        incidents.clear();
        waitingSince = Optional.empty();
    }

    /**
     * Forgets the outages that the stored incidents account for. Only a follower with a quorum may call this.
     *
     * @return whether an outage remains that no sender will report to the target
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
            // If only this node was disconnected, the sender has reported the node as gone, which makes a message about
            // the outage unnecessary.
            return fleet.read(ownAbsence)
                    .map(absence ->
                            absence.filter(gone -> gone.hasChangedDuring(own)).isPresent());
        });
    }

    private boolean isAbandoned(Incident own, Instant now) {
        Instant limit = now.minus(AlertDelays.TAKEOVER_WAIT);
        if (quorumLostAt.isAfter(limit)) {
            return false;
        }
        // An unsent outage that is still in progress needs no action here, because the sender detects it too.
        return own.wasSent()
                || own.ending().filter(end -> end.at().isBefore(limit)).isPresent();
    }
}
