package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.host.ServiceAdvice;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;

/**
 * Reports a node whose heartbeats stopped without a clean shutdown. If {@code minNodes} is set, this rule reports
 * nothing, because only the number of nodes matters.
 */
final class NodeGoneRule extends NodeRule {
    @Override
    public ProblemKind kind() {
        return ProblemKind.NODE_GONE;
    }

    @Override
    void check(Membership nodes, FleetSnapshot fleet, Findings findings) {
        if (fleet.configuration().minNodes() > 0) {
            return;
        }
        for (Member node : nodes.gone()) {
            String check = node.isEmbedded()
                    ? "Check the Java application on " + node.name()
                    : "On " + node.name() + ": " + ServiceAdvice.of("status");
            findings.report(Problem.critical(
                            kind(),
                            node.name(),
                            node.name() + " is gone: it stopped sending heartbeats",
                            check + ". If it was retired: indexer-coordinator forget " + node.name())
                    .withSince(node.seenAt())
                    .withExpiry(node.seenAt().plus(Membership.REMEMBERED)));
        }
    }
}
