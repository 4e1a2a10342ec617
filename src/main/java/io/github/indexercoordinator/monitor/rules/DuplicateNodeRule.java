package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.RestartAdvice;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reports nodes that share a name. This rule finds version 0.1 nodes, which are listed once per connection. Current
 * nodes overwrite each other's heartbeat, and report the problem themselves.
 */
public final class DuplicateNodeRule extends NodeRule {

    @Override
    public ProblemKind kind() {
        return ProblemKind.DUPLICATE_NODE;
    }

    @Override
    void check(Membership nodes, FleetSnapshot fleet, Findings findings) {
        nodes.live().stream()
                .collect(Collectors.groupingBy(
                        Member::name, TreeMap::new, Collectors.mapping(Member::host, Collectors.toList())))
                .forEach((name, hosts) -> {
                    if (hosts.size() > 1) {
                        findings.report(problem(name, hosts));
                    }
                });
    }

    public static Problem problem(String name, List<String> hosts) {
        return Problem.critical(
                ProblemKind.DUPLICATE_NODE,
                name,
                hosts.size() + " nodes are called " + name + ": "
                        + hosts.stream().sorted().collect(Collectors.joining(", ")),
                "Give each node its own name with the key node or COORDINATOR_NODE, then restart it. "
                        + RestartAdvice.DRAIN);
    }
}
