package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.host.ServiceAdvice;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reports that fewer than {@code minNodes} nodes have been live for two minutes, whether or not the others stopped
 * cleanly.
 */
final class TooFewNodesRule extends NodeRule {
    private static final Duration TOLERATED = Duration.ofMinutes(2);

    @Override
    public ProblemKind kind() {
        return ProblemKind.TOO_FEW_NODES;
    }

    @Override
    void check(Membership nodes, FleetSnapshot fleet, Findings findings) {
        int wanted = fleet.configuration().minNodes();
        int missing = wanted - nodes.live().size();
        if (missing <= 0) {
            return;
        }
        List<Map.Entry<String, Instant>> departed = lastDepartures(nodes, missing);
        Optional<Instant> since = departed.size() == missing
                ? Optional.of(departed.get(missing - 1).getValue())
                : nodes.firstStart(); // A fleet that is starting gets the same two minutes.
        boolean brief =
                since.filter(start -> start.plus(TOLERATED).isAfter(fleet.at())).isPresent();
        // A fleet without any node is reported as no-nodes.
        if (brief || nodes.live().isEmpty() || nodes.uncertain().size() >= missing) {
            findings.unknown(Subjects.FLEET);
            return;
        }
        String names = departed.stream().map(Map.Entry::getKey).sorted().collect(Collectors.joining(", "));
        String check = areEmbedded(nodes)
                ? "Check the Java application on the missing servers"
                : "On the missing servers: " + ServiceAdvice.of("status");
        Problem problem = Problem.critical(
                        ProblemKind.TOO_FEW_NODES,
                        Subjects.FLEET,
                        "Only " + nodes.live().size() + " of " + wanted + " nodes (minNodes) "
                                + (nodes.live().size() == 1 ? "is" : "are") + " running"
                                + (names.isEmpty() ? "" : "; last to leave: " + names),
                        check + ". If the fleet is smaller now, lower minNodes")
                .withMinNodes(wanted);
        findings.report(since.map(problem::withSince).orElse(problem));
    }

    /** Whether {@code minNodes} still has the value that it had when the problem was found. */
    static boolean hasSameMinimum(Problem problem, FleetSnapshot fleet) {
        int current = fleet.configuration().minNodes();
        if (problem.notes().minNodes() == 0) { // A node of 1.2 has recorded the problem.
            return problem.summary().contains(" of " + current + " nodes (minNodes) ");
        }
        return problem.notes().minNodes() == current;
    }

    /** The most recent departures, newest first. The shortage started with the last one in the list. */
    private static List<Map.Entry<String, Instant>> lastDepartures(Membership nodes, int count) {
        Map<String, Instant> departures = new HashMap<>(nodes.stopped());
        nodes.gone().forEach(node -> departures.put(node.name(), node.seenAt()));
        return departures.entrySet().stream()
                .sorted(Map.Entry.<String, Instant>comparingByValue().reversed())
                .limit(count)
                .toList();
    }
}
