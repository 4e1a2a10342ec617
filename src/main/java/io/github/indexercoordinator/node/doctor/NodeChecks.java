package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.host.Platform;
import io.github.indexercoordinator.config.host.ServiceAdvice;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import io.github.indexercoordinator.monitor.rules.HealthRules;
import io.github.indexercoordinator.monitor.rules.OutputAdvice;
import io.github.indexercoordinator.store.link.RefusedLogin;
import java.util.ArrayList;
import java.util.List;

/** Presents the fleet's problems and nodes as findings. */
public final class NodeChecks {
    private static final String NODES = "nodes";

    private NodeChecks() {}

    /** Lists the live nodes, compared with the given version of this program, and then the problems. */
    public static List<Finding> of(FleetSnapshot fleet, String version) {
        List<Finding> findings = new ArrayList<>();
        fleet.liveNodes().forEach(node -> findings.add(version(node, version)));
        if (fleet.nodes().isEmpty() && !fleet.isUnreadable()) {
            String advice = fleet.stores().stream().allMatch(StoreStatus::isUp)
                    ? "check the store user's permissions"
                    : "restore this host's access to the lock stores first";
            findings.add(Finding.warning(NODES, "the list of nodes could not be read", advice));
        }
        if (!Platform.isWindows() && lacksLocalNode(fleet)) {
            findings.add(Finding.warning(
                    NODES,
                    "this server's node, " + fleet.configuration().node() + ", is not running",
                    ServiceAdvice.instruction("start") + ", unless this server needs no node" + fallbackAdvice(fleet)));
        }
        HealthRules.evaluate(fleet).problems().forEach(problem -> findings.add(finding(problem, fleet)));
        return findings;
    }

    /**
     * Whether other nodes are running, but this server's node is not. The health rules do not report a node that
     * stopped cleanly, but they do report a fleet without any node.
     */
    private static boolean lacksLocalNode(FleetSnapshot fleet) {
        List<String> running = fleet.liveNodes().stream().map(Member::name).toList();
        return !running.isEmpty()
                && !running.contains(fleet.configuration().node())
                && !fleet.hasSkippedHeartbeat(fleet.configuration().node());
    }

    /** Without Redis, {@code trigger} reaches MySQL only through a node's HTTP API. */
    private static String fallbackAdvice(FleetSnapshot fleet) {
        boolean hasBothStores = fleet.stores().stream().anyMatch(StoreStatus::isRedis)
                && fleet.stores().stream().anyMatch(StoreStatus::isMysql);
        if (!hasBothStores) {
            return "";
        }
        return ". Without one, trigger fails while Redis is down, unless COORDINATOR_NODE is the URL of a node"
                + " whose http.host is reachable from here, and this host has that node's http.token";
    }

    private static Finding version(Member node, String version) {
        String what = node.name() + " (" + node.host() + ", version " + node.version() + ")";
        return Versions.areAdjacent(node.version(), version)
                ? Finding.ok(NODES, what + " is running")
                : Finding.warning(
                        NODES,
                        what + " is more than one minor version away from " + version,
                        "upgrade the older one: only adjacent minor versions are tested together");
    }

    /** Removes a refused login's error from the text, because the store checks have already quoted it. */
    private static String withoutRefusedLogin(String text, FleetSnapshot fleet) {
        return fleet.stores().stream()
                .flatMap(store -> store.error().stream())
                .filter(RefusedLogin::isReportedIn)
                .findFirst()
                .map(error -> text.replace(": " + error, ""))
                .orElse(text);
    }

    /**
     * Converts a problem to a finding. The exit code of {@code doctor} describes the installation, so a failing job or
     * a node that has yet to start is only a warning.
     */
    private static Finding finding(Problem problem, FleetSnapshot fleet) {
        String what = problem.summary() + " [" + problem.kind() + (problem.isSilenced() ? ", silenced]" : "]");
        if (fleet.configuration().indexers().containsKey(problem.subject())) {
            return Finding.warning(
                    "jobs", what, OutputAdvice.forReaderOn(fleet.configuration().node(), problem.remedy()));
        }
        if (fleet.stores().stream().anyMatch(store -> store.name().equals(problem.subject()))) {
            // The store checks grade the cause and give the advice.
            return Finding.warning("stores", withoutRefusedLogin(what, fleet), "");
        }
        if (problem.is(ProblemKind.NODE_GONE) || problem.is(ProblemKind.TOO_FEW_NODES)) {
            return new Finding(Finding.Grade.NODE_DOWN, NODES, what, problem.remedy());
        }
        return problem.severity() == Problem.Severity.CRITICAL && !problem.is(ProblemKind.NO_NODES)
                ? Finding.problem(NODES, what, problem.remedy())
                : Finding.warning(NODES, what, problem.remedy());
    }
}
