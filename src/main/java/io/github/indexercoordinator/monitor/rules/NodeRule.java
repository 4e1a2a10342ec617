package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import java.util.List;
import java.util.stream.Stream;

/**
 * A rule about the fleet's nodes. Its result is unknown for a node whose heartbeat is unreadable, or late after a store
 * outage. If nodes may be missing from the snapshot, it is also unknown for every subject without a reported problem.
 */
abstract class NodeRule implements HealthRule {
    @Override
    public final void check(FleetSnapshot fleet, Findings findings) {
        if (!fleet.knowsAllNodes()) {
            findings.unknownForAll();
        }
        fleet.nodes().ifPresent(nodes -> {
            nodes.uncertain().forEach(node -> findings.unknown(node.name()));
            check(nodes, fleet, findings);
        });
    }

    /** Whether all known nodes are embedded. False if none is known, as after a clean stop of all nodes. */
    static boolean areEmbedded(Membership nodes) {
        List<Member> known = Stream.of(nodes.live(), nodes.uncertain(), nodes.gone())
                .flatMap(List::stream)
                .toList();
        return !known.isEmpty() && known.stream().allMatch(Member::isEmbedded);
    }

    abstract void check(Membership nodes, FleetSnapshot fleet, Findings findings);
}
