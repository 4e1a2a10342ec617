package io.github.indexercoordinator.fleet;

/** No node is running. */
final class NoNodesRule extends NodeRule {
    @Override
    public String kind() {
        return "no-nodes";
    }

    @Override
    void check(Membership nodes, FleetSnapshot fleet, Findings findings) {
        if (nodes.live().isEmpty()
                && nodes.uncertain().isEmpty()
                && fleet.observer().isEmpty()) {
            findings.report(Problem.critical(
                    kind(),
                    "fleet",
                    "No node is running, so triggers and schedules start no jobs",
                    "Start a node: systemctl start indexer-coordinator"));
        }
    }
}
