package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports a lock store that is unreachable, refuses writes, or fails so often that jobs cannot start. The problem is
 * critical if triggers are refused, if Magento's jobs wait, or if other jobs have waited for an hour. The
 * <em>reader</em> is the node or CLI command that evaluates the rule.
 */
public final class StoreDownRule implements HealthRule {

    private static final String DETAILS = ". For details: indexer-coordinator doctor";
    private static final String AVOID_RESTART = ". Restarting a node loses its waiting slots";

    @Override
    public ProblemKind kind() {
        return ProblemKind.STORE_DOWN;
    }

    @Override
    public void check(FleetSnapshot fleet, Findings findings) {
        for (StoreStatus store : fleet.stores()) {
            if (store.isUp()) {
                waitSeenFromOutside(store, fleet).ifPresent(findings::report);
                // A store has not recovered while jobs cannot start. Whether to list that is decided in seenFrom.
                store.stoppage().ifPresent(stoppage -> findings.unknown(store.name()));
            } else {
                boolean quiet = fleet.observer().isPresent() && isUnconfirmed(store, fleet.at());
                findings.report(outage(store, fleet).withQuiet(quiet));
            }
        }
    }

    private static Problem outage(StoreStatus store, FleetSnapshot fleet) {
        if (!fleet.canLock()) {
            return problem(
                    store, Problem.Severity.CRITICAL, unavailable(fleet) + ", which starts no job", AVOID_RESTART);
        }
        if (stopsJobs(store, fleet)) {
            return jobsWait(store, unavailable(fleet), fleet);
        }
        return ofSomeNodes(store, fleet)
                .orElseGet(() -> problem(store, Problem.Severity.WARNING, harmlessEffect(store, fleet), ""));
    }

    /** Names the reader, because it cannot distinguish an outage of the store from a fault in its own network. */
    private static String unavailable(FleetSnapshot fleet) {
        return " is unavailable to " + reader(fleet);
    }

    static String reader(FleetSnapshot fleet) {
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
        // No job that needs MySQL is waiting, so some node must still reach it.
        return store.isMysql() && (fleet.mysqlGrants() || fleet.configuration().hasJobsThatRequireMysql())
                ? " is unreachable from " + reader(fleet)
                : unavailable(fleet) + ", and jobs run without it";
    }

    private static boolean stopsJobs(StoreStatus store, FleetSnapshot fleet) {
        return store.isMysql()
                && fleet.configuration().indexers().values().stream().anyMatch(fleet::waitsForMysql);
    }

    private static Problem jobsWait(StoreStatus mysql, String state, FleetSnapshot fleet) {
        Configuration configuration = fleet.configuration();
        boolean magentoWaits = configuration.indexers().values().stream()
                .anyMatch(job -> configuration.requiresMysqlLease(job.id()) && fleet.waitsForMysql(job));
        // A command, or a node that started during the outage, learns when the outage began from the other nodes.
        boolean isLong = Stream.concat(
                        mysql.since().stream(),
                        fleet.liveNodes().stream()
                                .flatMap(node -> reported(node, mysql).flatMap(Problem::since).stream()))
                .anyMatch(since -> fleet.at().isAfter(since.plus(AlertDelays.CRITICAL_MYSQL_WAIT)));
        String effect = fleet.mysqlGrants()
                ? ", so no run starts" + (magentoWaits ? " and Magento's jobs wait" : "") + " until it is back"
                : ", so Magento's jobs wait while other jobs run without it";
        return problem(
                mysql,
                magentoWaits || isLong ? Problem.Severity.CRITICAL : Problem.Severity.WARNING,
                state + effect,
                "");
    }

    /** The problem if the reader reaches MySQL, but the nodes that may run a job do not. */
    private static Optional<Problem> waitSeenFromOutside(StoreStatus store, FleetSnapshot fleet) {
        return stopsJobs(store, fleet)
                ? fleet.liveNodes().stream()
                        .flatMap(node -> reported(node, store).stream()
                                .map(own ->
                                        jobsWait(asReported(store, own), " is unreachable from " + node.name(), fleet)))
                        .findFirst()
                : Optional.empty();
    }

    private static StoreStatus asReported(StoreStatus store, Problem reported) {
        return new StoreStatus(
                store.name(),
                store.required(),
                reported.since(),
                Optional.of(reported.summary().split(": ", 2))
                        .filter(parts -> parts.length > 1)
                        .map(parts -> parts[1]),
                Optional.of(reported.remedy().replace(DETAILS, "")));
    }

    /** The node's own confirmed problem with this store. */
    private static Optional<Problem> reported(Member node, StoreStatus store) {
        return node.report().flatMap(report -> report.outageOf(store.name())).filter(problem -> !problem.quiet());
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
                        ? ", which leaves its runs to the nodes that reach both stores"
                                + (store.isMysql() ? "" : " for up to 30 s")
                        : "";
                problems.add(problem(store, Problem.Severity.WARNING, " is unreachable from " + node + effect, "")
                        .withQuiet(isUnconfirmed(store, now)));
            } else {
                store.stoppage()
                        .filter(stoppage -> stoppage.repeated()
                                && now.isAfter(stoppage.since().plus(AlertDelays.STOPPAGE)))
                        .ifPresent(stoppage -> problems.add(keepsFailing(store, stoppage.since(), node, stores, now)));
            }
        }
        return problems;
    }

    /** The problem of a store that is up at the moment, between the outages of a stoppage. */
    private static Problem keepsFailing(
            StoreStatus store, Instant since, String node, List<StoreStatus> stores, Instant now) {
        boolean queuesTriggers = store.isMysql() && !store.required() && stores.size() > 1;
        boolean isWarning = queuesTriggers && !now.isAfter(since.plus(AlertDelays.CRITICAL_MYSQL_WAIT));
        return problem(
                        store,
                        isWarning ? Problem.Severity.WARNING : Problem.Severity.CRITICAL,
                        " keeps restarting or disconnecting from " + node + ", so jobs cannot start",
                        AVOID_RESTART)
                .withSince(since);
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
        if (store.starting()) {
            return true;
        }
        return store.since()
                .map(since -> now.isBefore(since.plus(AlertDelays.OUTAGE_CONFIRMATION)))
                .orElse(true);
    }

    /**
     * The summary starts with the store's name, because scripts match {@code [store-down] STORE} in
     * {@code status --check}.
     */
    private static Problem problem(StoreStatus store, Problem.Severity severity, String effect, String warning) {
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
