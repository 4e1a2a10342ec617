package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import java.util.stream.Collectors;

/** Reports a running version 0.1 node that would ignore a job's {@code onInterrupt: fail} or {@code nodes}. */
final class OldNodeRule extends NodeRule {
    @Override
    public ProblemKind kind() {
        return ProblemKind.OLD_NODE;
    }

    @Override
    void check(Membership nodes, FleetSnapshot fleet, Findings findings) {
        String jobs = fleet.configuration().indexers().values().stream()
                .filter(job -> job.policy().onInterrupt() == OnInterrupt.FAIL
                        || job.policy().nodes().isRestricted())
                .map(IndexerSettings::id)
                .collect(Collectors.joining(", "));
        for (Member node : nodes.live()) {
            if (node.legacy() && !jobs.isEmpty()) {
                findings.report(Problem.critical(
                        kind(),
                        node.name(),
                        node.name()
                                + " runs version 0.1, which ignores onInterrupt and nodes, so it may repeat or run: "
                                + jobs,
                        "Upgrade or stop " + node.name()));
            }
        }
    }
}
