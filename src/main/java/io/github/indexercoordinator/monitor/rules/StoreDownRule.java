package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports a lock store that is unreachable or refuses writes. The problem is critical if that keeps jobs from starting,
 * or lets them run twice. The <em>reader</em> is the node or CLI command that evaluates the rule.
 */
public final class StoreDownRule implements HealthRule {

    /**
     * How long an outage must last to be confirmed. One slow reply or a reconnect is not an outage, so a second probe
     * must fail too.
     */
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);

    /** A node that reaches any store sends its heartbeat within this time, even if a request has to time out first. */
    private static final Duration LATE_HEARTBEAT = Membership.HEARTBEAT.plusSeconds(6);

    private static final String DETAILS = ". For details: indexer-coordinator doctor";
    private static final String AVOID_RESTART = ". Restarting a node loses its waiting slots";
    private static final String MAGENTO_WAITS = ", so Magento's jobs wait while other jobs run without it";

    @Override
    public ProblemKind kind() {
        return ProblemKind.STORE_DOWN;
    }

    @Override
    public void check(FleetSnapshot fleet, Findings findings) {
        for (StoreStatus store : fleet.stores()) {
            if (store.isUp()) {
                splitSeenFromOutside(store, fleet)
                        .or(() -> waitSeenFromOutside(store, fleet))
                        .ifPresent(findings::report);
            } else {
                boolean quiet = fleet.observer().isPresent() && isUnconfirmed(store, fleet.at());
                findings.report(outage(store, fleet).withQuiet(quiet));
            }
        }
    }

    private static Problem outage(StoreStatus store, FleetSnapshot fleet) {
        if (!fleet.canLock()) {
            return problem(store, Problem.Severity.CRITICAL, unavailable(fleet) + ", which starts no job");
        }
        List<Member> cutOff = new ArrayList<>();
        if (canSplit(fleet)) {
            cutOff.addAll(goneSinceOutage(store, fleet));
            cutOff.addAll(withOnly(store, fleet));
        }
        boolean magentoWaits = stopsMagentoJobs(store, fleet);
        if (!cutOff.isEmpty()) {
            return split(store, unavailable(fleet) + (magentoWaits ? ", so Magento's jobs wait" : ""), cutOff);
        }
        if (magentoWaits) {
            return problem(store, Problem.Severity.CRITICAL, unavailable(fleet) + MAGENTO_WAITS);
        }
        return ofSomeNodes(store, fleet)
                .orElseGet(() -> problem(store, Problem.Severity.WARNING, harmlessEffect(store, fleet)));
    }

    /** Names the reader, because it cannot distinguish an outage of the store from a fault in its own network. */
    private static String unavailable(FleetSnapshot fleet) {
        return " is unavailable to " + reader(fleet);
    }

    private static String reader(FleetSnapshot fleet) {
        return fleet.observer().isPresent() ? fleet.configuration().node() : "this host";
    }

    /**
     * If other nodes still reach every store, returns the affected node's own report, which describes the effect on its
     * runs.
     */
    private static Optional<Problem> ofSomeNodes(StoreStatus store, FleetSnapshot fleet) {
        String reader = fleet.observer().isPresent() ? fleet.configuration().node() : "";
        if (fleet.nodesWithAllStores().stream().allMatch(reader::equals) || !allowsHeadStart(store, fleet.stores())) {
            return Optional.empty();
        }
        return fleet.observer()
                .flatMap(own -> own.outageOf(store.name()))
                .or(() -> fleet.liveNodes().stream()
                        .flatMap(node -> reported(node, store).stream())
                        .findFirst());
    }

    private static String harmlessEffect(StoreStatus store, FleetSnapshot fleet) {
        // Magento's jobs never run without MySQL. They are not waiting, so some node must still reach it.
        return store.isMysql() && fleet.configuration().hasJobsThatRequireMysql()
                ? " is unreachable from " + reader(fleet)
                : unavailable(fleet) + ", and jobs run without it";
    }

    private static boolean stopsMagentoJobs(StoreStatus store, FleetSnapshot fleet) {
        return store.isMysql()
                && fleet.configuration().indexers().values().stream().anyMatch(fleet::waitsForMysql);
    }

    /** The problem if the reader reaches MySQL, but the nodes that may run Magento's jobs do not. */
    private static Optional<Problem> waitSeenFromOutside(StoreStatus store, FleetSnapshot fleet) {
        return stopsMagentoJobs(store, fleet)
                ? fleet.liveNodes().stream()
                        .flatMap(node -> reported(node, store).stream()
                                .map(own -> problem(
                                        asReported(store, own),
                                        Problem.Severity.CRITICAL,
                                        " is unreachable from " + node.name() + MAGENTO_WAITS)))
                        .findFirst()
                : Optional.empty();
    }

    private static StoreStatus asReported(StoreStatus store, Problem reported) {
        return new StoreStatus(
                store.name(),
                store.required(),
                reported.since(),
                Optional.empty(),
                Optional.of(reported.remedy().replace(DETAILS, "")));
    }

    /** Detects a split when the reader reaches both stores, and so receives the heartbeats of both sides. */
    private static Optional<Problem> splitSeenFromOutside(StoreStatus store, FleetSnapshot fleet) {
        List<Member> cutOff = canSplit(fleet) ? withOnly(store, fleet) : List.of();
        return fleet.liveNodes().stream()
                .filter(node -> !cutOff.isEmpty())
                .flatMap(node -> reported(node, store).stream()
                        .map(own -> asReported(store, own))
                        .map(seen -> split(seen, " is unreachable from " + node.name(), cutOff)))
                .findFirst();
    }

    /**
     * Whether the fleet can split. This requires Redis and MySQL as its two stores, both optional, so that each
     * suffices for a lease. Redlock, which has at least three stores, does not qualify.
     */
    private static boolean canSplit(FleetSnapshot fleet) {
        return fleet.stores().size() == 2
                && fleet.stores().stream().noneMatch(StoreStatus::required)
                && !fleet.stores().stream().allMatch(StoreStatus::isRedis);
    }

    /**
     * The nodes that have been gone since the outage began. They may be alive and writing their heartbeats only to the
     * unreachable store.
     */
    private static List<Member> goneSinceOutage(StoreStatus store, FleetSnapshot fleet) {
        // A command, or a node that started during the outage, learns when the outage began from the other nodes.
        Stream<Instant> reportedStarts =
                fleet.liveNodes().stream().flatMap(node -> reported(node, store).flatMap(Problem::since).stream());
        Instant start = Stream.concat(store.since().stream(), reportedStarts)
                .min(Comparator.naturalOrder())
                .orElse(fleet.at());
        return fleet.nodes().stream()
                .flatMap(nodes -> nodes.gone().stream())
                .filter(node -> !node.seenAt().isBefore(start.minus(Membership.GONE_AFTER)))
                .toList();
    }

    /** The live nodes that may be using only this store, because they report the other one as down. */
    private static List<Member> withOnly(StoreStatus store, FleetSnapshot fleet) {
        return fleet.liveNodes().stream()
                .filter(node -> fleet.stores().stream()
                        .anyMatch(other ->
                                !other.equals(store) && reported(node, other).isPresent()))
                .toList();
    }

    /** The node's own confirmed problem with this store. */
    private static Optional<Problem> reported(Member node, StoreStatus store) {
        return node.report().flatMap(report -> report.outageOf(store.name())).filter(problem -> !problem.quiet());
    }

    private static Problem split(StoreStatus store, String state, List<Member> cutOff) {
        String others = cutOff.size() > 1 ? " and " + (cutOff.size() - 1) + " more" : "";
        String effect = "%s, and jobs can run twice because %s%s may be using only %s"
                .formatted(state, cutOff.get(0).name(), others, store.name());
        return problem(store, Problem.Severity.CRITICAL, effect);
    }

    /**
     * Whether some nodes may be using only one store, and some only the other. Unless a node reaches both, the first
     * sign is a late heartbeat, long before the problem becomes critical.
     */
    static boolean mayBeSplit(FleetSnapshot fleet) {
        return canSplit(fleet) && fleet.canLock() && fleet.stores().stream().anyMatch(store -> maySplit(store, fleet));
    }

    private static boolean maySplit(StoreStatus store, FleetSnapshot fleet) {
        if (store.isUp()) {
            return splitSeenFromOutside(store, fleet).isPresent();
        }
        return !withOnly(store, fleet).isEmpty()
                || !goneSinceOutage(store, fleet).isEmpty()
                || fleet.liveNodes().stream()
                        .anyMatch(node -> node.seenAt().plus(LATE_HEARTBEAT).isBefore(fleet.at()));
    }

    /**
     * The {@code store-down} problems that a node publishes in its heartbeat through the stores that it still reaches.
     * Other nodes and commands learn from them about outages that affect only this node.
     *
     * @param withAllStores the nodes whose last heartbeat reports every store as up
     */
    public static List<Problem> seenFrom(
            String node, List<StoreStatus> stores, List<String> withAllStores, Instant now) {
        boolean othersCanRun = !withAllStores.stream().allMatch(node::equals);
        List<Problem> problems = new ArrayList<>();
        for (StoreStatus store : stores) {
            if (!store.isUp()) {
                String effect = othersCanRun && allowsHeadStart(store, stores)
                        ? ", which leaves its runs to the nodes that reach both stores for up to 30 s"
                        : "";
                problems.add(problem(store, Problem.Severity.WARNING, " is unreachable from " + node + effect)
                        .withQuiet(isUnconfirmed(store, now)));
            }
        }
        return problems;
    }

    /**
     * Whether a node that cannot reach {@code missing} can queue its triggers in the other store, so that fully
     * connected nodes can run them. This requires that both MySQL and the missing store are optional.
     */
    private static boolean allowsHeadStart(StoreStatus missing, List<StoreStatus> stores) {
        return !missing.required()
                && stores.stream().anyMatch(store -> store.isMysql() && !store.required())
                && stores.stream().anyMatch(StoreStatus::isUp);
    }

    /**
     * Whether an outage is too recent to notify. An outage found by a node's first probe has no start time, and may
     * only mean that the node is still connecting.
     */
    private static boolean isUnconfirmed(StoreStatus store, Instant now) {
        return store.since()
                .map(since -> now.isBefore(since.plus(CONFIRMATION)))
                .orElse(true);
    }

    /**
     * The summary starts with the store's name, because scripts match {@code [store-down] STORE} in
     * {@code status --check}.
     */
    private static Problem problem(StoreStatus store, Problem.Severity severity, String effect) {
        String warning = severity == Problem.Severity.CRITICAL ? AVOID_RESTART : "";
        Problem problem = new Problem(
                ProblemKind.STORE_DOWN,
                severity,
                store.name(),
                store.name() + effect + store.error().map(error -> ": " + error).orElse(""),
                store.remedy()
                                .orElse("Check " + (store.isRedis() ? "Redis" : "MySQL")
                                        + " and the network; nodes reconnect automatically")
                        + warning
                        + DETAILS);
        return store.since().map(problem::withSince).orElse(problem);
    }
}
