package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.host.ServiceAdvice;
import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.monitor.fleet.members.SettingDigests;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reports a node whose shared settings differ from those of most nodes. When a CLI command checks, it also reports a
 * local configuration file that no node has loaded yet. The problem is critical only if a setting that affects locking
 * differs. A draining node cannot reload, so it is not reported if its differences are known to be harmless.
 */
final class ConfigMismatchRule extends NodeRule {

    private static final int KEYS_NAMED = 5;

    @Override
    public ProblemKind kind() {
        return ProblemKind.CONFIG_MISMATCH;
    }

    @Override
    void check(Membership nodes, FleetSnapshot fleet, Findings findings) {
        List<Member> compared = nodes.live().stream()
                .filter(node -> !node.configuration().isEmpty() && !node.usesOtherDatabase(fleet.database()))
                .toList();
        List<Member> staying =
                compared.stream().filter(node -> !node.isDraining()).toList();
        Optional<Member> reference = majority(staying).or(() -> majority(compared));
        if (reference.isEmpty()) {
            return;
        }
        String file = fleet.configuration().hash();
        boolean fileIsNew = fleet.observer().isEmpty()
                && fleet.configuration().settings().isHashComparable()
                && count(compared, file) == 0;
        Optional<Instant> lastChange =
                nodes.reports().stream().map(NodeReport::configuredAt).max(Comparator.naturalOrder());
        for (Member node : compared) {
            if (!node.configuration().equals(reference.get().configuration())) {
                if (isHarmlessDrain(node, reference.get().configuration(), nodes)) {
                    continue;
                }
                Problem problem = differsFromNode(node, reference.get(), nodes);
                findings.report(lastChange
                        .map(at -> problem.withSince(at).withQuiet(fleet.at().isBefore(at.plus(AlertDelays.ROLLOUT))))
                        .orElse(problem));
            } else if (fileIsNew && !isHarmlessDrain(node, file, nodes)) {
                findings.report(differsFromFile(node, file, nodes));
            }
        }
    }

    private static boolean isHarmlessDrain(Member node, String otherHash, Membership nodes) {
        return node.isDraining()
                && difference(node, otherHash, nodes)
                        .filter(found -> !found.affectsLocking())
                        .isPresent();
    }

    /**
     * A node with the most common configuration. The choice does not depend on who evaluates the rule, so that every
     * node reports the same subjects. In a tie, the node that was configured first wins.
     */
    private static Optional<Member> majority(List<Member> nodes) {
        return nodes.stream()
                .min(Comparator.<Member>comparingLong(node -> -count(nodes, node.configuration()))
                        .thenComparing(Member::configuredAt)
                        .thenComparing(Member::name));
    }

    private static long count(List<Member> nodes, String hash) {
        return nodes.stream().filter(node -> node.configuration().equals(hash)).count();
    }

    private Problem differsFromNode(Member node, Member reference, Membership nodes) {
        String correction = node.isEmbedded() || reference.isEmbedded()
                ? "give both the same settings and jobs"
                : "compare the output of indexer-coordinator config show on both, correct the file";
        String otherCause;
        if (node.version().equals(reference.version())) {
            otherCause = "If they are different applications, give each its own namespace, and stop all of an"
                    + " application's nodes for that change. Otherwise, ";
        } else {
            otherCause =
                    "Their versions differ, and so can their defaults. Finish the upgrade. If the problem remains, ";
        }
        return problem(
                node,
                node.name() + " has a different configuration than " + reference.name(),
                difference(node, reference.configuration(), nodes),
                otherCause + correction + ", then " + applyOn(node));
    }

    private Problem differsFromFile(Member node, String file, Membership nodes) {
        return problem(
                node,
                "The configuration file here differs from the one that " + node.name() + " has loaded",
                difference(node, file, nodes),
                node.isEmbedded()
                        ? "This is expected if the application has jobs or settings in its code. If it reads this file,"
                                + " deploy the file, then " + applyOn(node)
                        : "Deploy the file, then " + applyOn(node));
    }

    private static String applyOn(Member node) {
        if (node.isEmbedded()) {
            return "restart the application on " + node.name();
        }
        return "on " + node.name() + ": " + ServiceAdvice.of("reload");
    }

    private static Optional<SettingDigests.Difference> difference(Member node, String hash, Membership nodes) {
        return Optional.ofNullable(nodes.settings().get(node.configuration()))
                .flatMap(own -> Optional.ofNullable(nodes.settings().get(hash)).map(own::compare))
                .filter(difference -> !difference.keys().isEmpty());
    }

    private Problem problem(
            Member node, String what, Optional<SettingDigests.Difference> difference, String correction) {
        String remedy = correction;
        if (node.isDraining()) {
            remedy = node.name()
                    + " is draining. Wait until it exits, or send it a second SIGTERM to interrupt its runs";
        }
        if (difference.isEmpty()) {
            return Problem.warning(kind(), node.name(), what + "; the differing settings are unknown", remedy);
        }
        List<String> keys = difference.get().keys();
        String summary = what + ": " + keys.stream().limit(KEYS_NAMED).collect(Collectors.joining(", "))
                + (keys.size() > KEYS_NAMED ? " and " + (keys.size() - KEYS_NAMED) + " more" : "")
                + (keys.stream().anyMatch(key -> key.matches("indexers\\..+\\.schedule(Zone)?"))
                        ? ". Each node follows its own schedule, so the job can run twice"
                        : "")
                + (difference.get().renamesJob()
                        ? ". If a job was renamed, it can run twice, once under each name"
                        : "");
        return difference.get().affectsLocking()
                ? Problem.critical(kind(), node.name(), summary + ". This affects locking", remedy)
                : Problem.warning(kind(), node.name(), summary, remedy);
    }
}
