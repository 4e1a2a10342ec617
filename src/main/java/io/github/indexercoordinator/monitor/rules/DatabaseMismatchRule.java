package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.monitor.fleet.EnvPhpProblem;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.RestartAdvice;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import java.util.List;

/**
 * Reports nodes that share a Redis namespace but use different MySQL or Redis databases, which usually means two shops.
 */
public final class DatabaseMismatchRule extends NodeRule {

    @Override
    public ProblemKind kind() {
        return ProblemKind.DATABASE_MISMATCH;
    }

    /** The problem of a node that has received a message from a different Redis database. */
    public static Problem ofRedis(int own, int foreign) {
        return Problem.critical(
                ProblemKind.DATABASE_MISMATCH,
                "redis:namespace",
                "A node or command in Redis database " + foreign + " uses the same channels as this fleet in database "
                        + own
                        + ". Its messages are ignored, but a plain PUBLISH can start jobs in both",
                "For separate installations, give each a namespace of its own. For one installation, use the same"
                        + " database number in redis.uris on every server. " + RestartAdvice.STOP_ALL);
    }

    @Override
    void check(Membership nodes, FleetSnapshot fleet, Findings findings) {
        if (!fleet.stores().stream().allMatch(StoreStatus::isUp)) {
            findings.unknownForAll();
        }
        // After a MySQL failover, the nodes report the new server one after the other, so a recent difference is
        // displayed but not notified.
        boolean changing = nodes.reports().stream()
                .anyMatch(report ->
                        report.configuredAt().plus(Membership.GONE_AFTER).isAfter(fleet.at()));
        List<Problem> moves = nodes.reports().stream()
                .flatMap(report -> report.problems().stream())
                .filter(EnvPhpProblem::isMove)
                .toList();
        String remedy = moves.stream()
                .map(Problem::remedy)
                .findFirst()
                .orElse("For separate shops, give each shop a namespace of its own. For one shop, point mysql.uri at"
                        + " the same server on every node. " + RestartAdvice.STOP_ALL);
        for (Member node : nodes.live()) {
            boolean reportsMove = moves.stream().map(Problem::subject).anyMatch(node.name()::equals);
            if (node.usesOtherDatabase(fleet.database()) && !reportsMove) {
                findings.report(Problem.critical(
                                ProblemKind.DATABASE_MISMATCH,
                                node.name(),
                                node.name() + " (" + node.host()
                                        + ") uses the same namespace but a different MySQL database,"
                                        + " so two shops may take each other's runs",
                                remedy)
                        .withQuiet(changing));
            }
        }
    }
}
