package io.github.indexercoordinator.fleet.rules;

import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.StoreStatus;
import java.time.Duration;
import java.time.Instant;

/** A lock store is unreachable or refuses writes. Critical if that keeps jobs from starting. */
public final class StoreDownRule implements HealthRule {
    static final String KIND = "store-down";

    /** One slow reply or a reconnect is not worth a notification, so a second probe must fail too. */
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public void check(FleetSnapshot fleet, Findings findings) {
        for (StoreStatus store : fleet.stores()) {
            if (!store.isUp()) {
                Problem problem = fleet.canLock()
                        ? problem(store, Problem.Severity.WARNING, " is down, and jobs run without it")
                        : problem(store, Problem.Severity.CRITICAL, " is down, so no job can start");
                findings.report(problem.withQuiet(fleet.observer().isPresent() && isUnconfirmed(store, fleet.at())));
            }
        }
    }

    /** The problem as a node publishes it through the remaining stores, for readers that can reach this one. */
    public static Problem seenFrom(String node, StoreStatus store, Instant now) {
        return problem(store, Problem.Severity.WARNING, " is unreachable from " + node)
                .withQuiet(isUnconfirmed(store, now));
    }

    /** A node's first probe has no start time, and may fail only because the node is still connecting. */
    private static boolean isUnconfirmed(StoreStatus store, Instant now) {
        return store.since()
                .map(since -> now.isBefore(since.plus(CONFIRMATION)))
                .orElse(true);
    }

    private static Problem problem(StoreStatus store, Problem.Severity severity, String effect) {
        Problem problem = new Problem(
                KIND,
                severity,
                store.name(),
                store.name() + effect + ": " + store.error().orElse(""),
                "Check " + (store.isRedis() ? "Redis" : "MySQL")
                        + " and the network; nodes reconnect automatically. For details: indexer-coordinator doctor");
        return store.since().map(problem::withSince).orElse(problem);
    }
}
