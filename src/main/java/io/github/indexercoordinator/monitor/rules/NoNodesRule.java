package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.host.ServiceAdvice;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;

/**
 * Reports that no node is running. An unreadable heartbeat does not count as a running node, because a running node
 * would overwrite it within seconds.
 */
final class NoNodesRule extends NodeRule {
    @Override
    public ProblemKind kind() {
        return ProblemKind.NO_NODES;
    }

    @Override
    void check(Membership nodes, FleetSnapshot fleet, Findings findings) {
        if (nodes.live().isEmpty() && fleet.observer().isEmpty()) {
            findings.report(Problem.critical(
                    kind(),
                    Subjects.FLEET,
                    nodes.uncertain().isEmpty()
                            ? "No node is running, so triggers and schedules start no jobs"
                            : "No node has a recent, readable heartbeat, so triggers and schedules may start no jobs",
                    remedy(nodes, fleet)));
        }
    }

    private static String remedy(Membership nodes, FleetSnapshot fleet) {
        if (areEmbedded(nodes)) {
            return "Start the Java application that runs the jobs";
        }
        boolean hasCommands = fleet.configuration().indexers().values().stream().anyMatch(IndexerSettings::hasCommand);
        return (hasCommands ? "Start" : "If a Java application runs the jobs, start it. Otherwise, start")
                + " a node (with the plain jar, use run): " + ServiceAdvice.of("start");
    }
}
