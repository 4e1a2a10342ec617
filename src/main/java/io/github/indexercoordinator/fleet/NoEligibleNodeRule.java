package io.github.indexercoordinator.fleet;

import io.github.indexercoordinator.config.NodeSelector;
import java.util.List;

/** Nodes are running, but none that a job's {@code nodes} setting allows. */
final class NoEligibleNodeRule extends NodeRule {
    @Override
    public String kind() {
        return "no-nodes";
    }

    @Override
    void check(Membership nodes, FleetSnapshot fleet, Findings findings) {
        for (JobStatus job : fleet.jobs()) {
            NodeSelector allowed = job.settings().policy().nodes();
            if (!allowed.isRestricted() || includes(nodes.live(), allowed)) {
                continue;
            }
            if (nodes.live().isEmpty() || includes(nodes.uncertain(), allowed)) {
                findings.unknown(job.name());
            } else {
                findings.report(Problem.critical(
                                kind(),
                                job.name(),
                                "No node that may run " + job.name() + " is up (nodes: " + allowed + ")",
                                "Start one of these nodes, or change the job's nodes setting and reload")
                        // A crashed node is already reported as node-gone.
                        .withQuiet(includes(nodes.gone(), allowed)));
            }
        }
    }

    private static boolean includes(List<Member> members, NodeSelector allowed) {
        return members.stream().map(Member::name).anyMatch(allowed::matches);
    }
}
