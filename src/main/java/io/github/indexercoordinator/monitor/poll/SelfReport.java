package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.RestartAdvice;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.rules.StoreDownRule;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the status that this node publishes in its heartbeat. Confined to the monitor's context. */
final class SelfReport {
    private static final Logger LOG = LoggerFactory.getLogger(SelfReport.class);

    private final String name;
    private final LocalNode node;
    private final StoreProbe stores;
    private final RemovedJobReader removed;
    private final String instance = UUID.randomUUID().toString();
    private final Map<String, String> startFaults = new TreeMap<>();
    private Future<?> startChecks = Future.succeededFuture();
    private Optional<Member> published = Optional.empty();
    private Optional<Member> namesake = Optional.empty();
    private Optional<Instant> recoveredAt = Optional.empty();
    private List<String> nodesWithAllStores = List.of();
    private Reach reach = Reach.RUNS;

    /** For each reach above the current one, when the node lost it. */
    private final Map<Reach, Instant> lostAt = new EnumMap<>(Reach.class);

    private Instant longOutageEnd = Instant.MIN;

    /** The start of the last outage, until it has been checked for missed {@code expectSchedule} times. */
    private Optional<Instant> uncheckedOutage = Optional.empty();

    SelfReport(String name, LocalNode node, StoreProbe stores, RemovedJobReader removed) {
        this.name = name;
        this.node = node;
        this.stores = stores;
        this.removed = removed;
    }

    record Outage(Instant start, Instant end) {}

    /** What a node can do with the stores that it reaches, in ascending order. */
    enum Reach {
        NOTHING,
        /** It accepts triggers and publishes heartbeats, but some or all runs wait for MySQL. */
        TRIGGERS,
        RUNS
    }

    /** Notes what this node can do. Each improvement counts as a recovery. */
    void setReach(Reach next) {
        Instant now = stores.now();
        for (Reach level : Reach.values()) {
            if (level.compareTo(next) > 0) {
                lostAt.putIfAbsent(level, now);
            } else {
                Optional.ofNullable(lostAt.remove(level)).ifPresent(start -> recovered(start, now));
            }
        }
        if (next != Reach.RUNS && reach == Reach.RUNS) {
            uncheckedOutage = Optional.of(now);
        }
        reach = next;
    }

    private void recovered(Instant outageStart, Instant now) {
        recoveredAt = Optional.of(now);
        if (!now.isBefore(outageStart.plus(AlertDelays.NOTIFIED_OUTAGE))) {
            longOutageEnd = now;
        }
    }

    /** Whether an outage that was long enough to be notified has ended after this time. */
    boolean hadLongOutageAfter(Instant time) {
        return longOutageEnd.isAfter(time);
    }

    /** Returns the last outage once, as soon as runs can start again. */
    Optional<Outage> takeEndedOutage() {
        if (reach != Reach.RUNS) {
            return Optional.empty();
        }
        Optional<Outage> ended = uncheckedOutage.map(start -> new Outage(start, recoveredAt.orElseThrow()));
        uncheckedOutage = Optional.empty();
        return ended;
    }

    /**
     * Sets the nodes that reach every store. While this node cannot reach one, it lets those nodes start runs first.
     */
    void setNodesWithAllStores(List<String> names) {
        nodesWithAllStores = names;
    }

    /**
     * Checks the heartbeat stored under this node's name. If a different process has overwritten this node's heartbeat,
     * that process uses the same name.
     */
    void found(Member stored) {
        if (published.isPresent() && !stored.report().orElseThrow().instance().equals(instance)) {
            namesake = Optional.of(stored);
        }
    }

    void published(Member heartbeat) {
        published = Optional.of(heartbeat);
    }

    boolean hasPublished() {
        return published.isPresent();
    }

    /** Whether the last published heartbeat is out of date. */
    boolean hasNews(Configuration configuration, String database) {
        return !published
                .flatMap(Member::report)
                .equals(heartbeat(configuration, database).report());
    }

    /** Checks the commands of jobs that failed on this node. */
    void update(List<JobStatus> jobs) {
        List<IndexerSettings> failedHere = new ArrayList<>();
        for (JobStatus job : jobs) {
            if (job.runs()
                    .failureOn(name)
                    .filter(failure -> !failure.byExec() && !failure.detail().isEmpty())
                    .isPresent()) {
                failedHere.add(job.settings());
            } else {
                startFaults.remove(job.name());
            }
        }
        // Not awaited, because a file system can hang.
        if (startChecks.isComplete()) {
            for (IndexerSettings job : failedHere) {
                startChecks = startChecks
                        .transform(previous -> checkStart(job))
                        .onFailure(cause -> LOG.debug("could not check the command of {}", job.id(), cause));
            }
        }
    }

    private Future<?> checkStart(IndexerSettings job) {
        return node.startFault().apply(job).onSuccess(fault -> {
            if (!fault.isEmpty() || startFaults.containsKey(job.id())) {
                startFaults.put(job.id(), fault);
            }
        });
    }

    /** Nodes that share a name overwrite each other's heartbeat, so only they can detect it. */
    private List<Problem> duplicateName(Instant now) {
        return namesake
                .filter(other -> other.seenAt().plus(Membership.GONE_AFTER).isAfter(now))
                .stream()
                .map(other -> Problem.critical(
                        ProblemKind.DUPLICATE_NODE,
                        name,
                        "2 nodes are called " + name + ": "
                                + Stream.of(node.host(), other.host()).sorted().collect(Collectors.joining(", ")),
                        "Give each node its own name with the key node or COORDINATOR_NODE, then restart it. "
                                + RestartAdvice.DRAIN))
                .toList();
    }

    /** The heartbeat to publish now. */
    Member heartbeat(Configuration configuration, String database) {
        Instant now = stores.now();
        List<Problem> problems =
                new ArrayList<>(StoreDownRule.seenFrom(name, stores.stores(), nodesWithAllStores, now));
        Map<String, Optional<List<Problem>>> local =
                new LinkedHashMap<>(node.problems().poll());
        local.put(ProblemKind.DUPLICATE_NODE.label(), Optional.of(duplicateName(now)));
        Set<String> unknown = new TreeSet<>();
        local.forEach((kind, found) -> found.ifPresentOrElse(problems::addAll, () -> unknown.add(kind)));

        Instant configuredAt = published
                .filter(last -> last.configuration().equals(configuration.hash())
                        && last.database().equals(database))
                .flatMap(Member::report)
                .map(NodeReport::configuredAt)
                .orElse(now);
        NodeReport report = new NodeReport(
                instance,
                published.flatMap(Member::report).map(NodeReport::startedAt).orElse(now),
                configuredAt,
                recoveredAt,
                problems,
                local.keySet(),
                unknown,
                /* missed= */ Map.of(),
                new TreeMap<>(startFaults),
                removed.watched(),
                node.handlers().get(),
                node.state().get());
        return new Member(name, node.version(), node.host(), configuration.hash(), database, now, Optional.of(report));
    }
}
