package io.github.indexercoordinator.fleet.rules;

import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.members.Member;
import io.github.indexercoordinator.fleet.members.Membership;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.StoreStatus;

/** Nodes share a Redis namespace but use different MySQL databases, which usually means two shops. */
public final class DatabaseMismatchRule extends NodeRule {
    public static final String KIND = "database-mismatch";

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    void check(Membership nodes, FleetSnapshot fleet, Findings findings) {
        if (!fleet.stores().stream().allMatch(StoreStatus::isUp)) {
            findings.unknownForAll();
        }
        // After a MySQL failover, nodes report the new server one after the other.
        boolean changing = nodes.reports().stream()
                .anyMatch(report ->
                        report.configuredAt().plus(Membership.GONE_AFTER).isAfter(fleet.at()));
        for (Member node : nodes.live()) {
            if (node.usesOtherDatabase(fleet.database())) {
                findings.report(Problem.critical(
                                KIND,
                                node.name(),
                                node.name() + " (" + node.host()
                                        + ") uses the same namespace but a different MySQL database,"
                                        + " so two shops may take each other's runs",
                                "For separate shops, give each shop a namespace of its own. For one shop, point mysql.uri at"
                                        + " the same server on every node")
                        .withQuiet(changing));
            }
        }
    }
}
