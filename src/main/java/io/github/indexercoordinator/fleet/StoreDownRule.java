package io.github.indexercoordinator.fleet;

/** A lock store is unreachable or refuses writes. Critical if that keeps jobs from starting. */
final class StoreDownRule implements HealthRule {
    static final String KIND = "store-down";

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public void check(FleetSnapshot fleet, Findings findings) {
        for (StoreStatus store : fleet.stores()) {
            if (!store.isUp()) {
                findings.report(
                        fleet.canLock()
                                ? problem(store, Problem.Severity.WARNING, " is down, and jobs run without it")
                                : problem(store, Problem.Severity.CRITICAL, " is down, so no job can start"));
            }
        }
    }

    /** The problem as a node publishes it through the remaining stores, for readers that can reach this one. */
    static Problem seenFrom(String node, StoreStatus store) {
        return problem(store, Problem.Severity.WARNING, " is unreachable from " + node);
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
