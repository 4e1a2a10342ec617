package io.github.indexercoordinator.monitor.fleet.snapshot;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.RedisSettings;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.MemberRegistry;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.monitor.fleet.members.NodeState;
import io.github.indexercoordinator.monitor.fleet.members.Succession;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.github.indexercoordinator.store.records.SkippedRecord;
import io.github.indexercoordinator.store.redis.RedisLockStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of the fleet at one moment. The <em>reader</em> is the node or CLI command that read it.
 *
 * @param at by a lock store's clock
 * @param configuration the reader's configuration
 * @param database identifies the reader's MySQL database; empty if there is none or it is unknown
 * @param sharedLocks the locks that belong to no single job
 * @param nodes empty if the heartbeats could not be read
 * @param observer the reading node's own report, which is available without a store; empty for a command
 * @param skipped the shared records that the reader could not read
 * @param silences by subject; some may have ended since they were read
 * @param removed jobs that are running but no longer configured; they are displayed, but not checked for problems
 */
public record FleetSnapshot(
        Instant at,
        Configuration configuration,
        String database,
        List<StoreStatus> stores,
        List<JobStatus> jobs,
        SharedLocks sharedLocks,
        Optional<Membership> nodes,
        Optional<NodeReport> observer,
        List<SkippedRecord> skipped,
        Map<String, Silence> silences,
        List<JobStatus> removed) {

    public FleetSnapshot withJobs(List<JobStatus> changed) {
        return new FleetSnapshot(
                at, configuration, database, stores, changed, sharedLocks, nodes, observer, skipped, silences, removed);
    }

    public FleetSnapshot withRemoved(List<JobStatus> running) {
        // A reload during the read may have removed a job that this snapshot still has.
        List<JobStatus> unconfigured = running.stream()
                .filter(job -> !configuration.indexers().containsKey(job.name()))
                .toList();
        return new FleetSnapshot(
                at,
                configuration,
                database,
                stores,
                jobs,
                sharedLocks,
                nodes,
                observer,
                skipped,
                silences,
                unconfigured);
    }

    /** The configured jobs, followed by the removed ones. */
    public Stream<JobStatus> allJobs() {
        return Stream.concat(jobs.stream(), removed.stream());
    }

    /** Whether a store's copy of the named node's heartbeat was unreadable. */
    public boolean hasSkippedHeartbeat(String node) {
        return skippedNames(MemberRegistry.KIND).contains(node);
    }

    public List<String> skippedNames(String kind) {
        return skipped.stream()
                .filter(record -> record.kind().equals(kind))
                .map(SkippedRecord::name)
                .toList();
    }

    /** Whether enough stores are up to accept a trigger. */
    public boolean canLock() {
        return hasQuorum() && stores.stream().filter(StoreStatus::required).allMatch(StoreStatus::isUp);
    }

    /** Whether the stores that this job needs are up. */
    public boolean canStart(IndexerSettings job) {
        return canLock() && !waitsForMysql(job);
    }

    /**
     * Whether no run of the job starts without MySQL, and MySQL is down for every node that may run the job.
     */
    public boolean waitsForMysql(IndexerSettings job) {
        if (!mysqlGrants() && !configuration.requiresMysqlLease(job.id())) {
            return false;
        }
        List<Member> eligible =
                liveNodes().stream().filter(node -> node.profile().mayRun(job)).toList();
        List<Member> candidates = eligible.isEmpty() ? liveNodes() : eligible;
        return candidates.isEmpty() ? lacksMysql() : candidates.stream().allMatch(this::lacksMysql);
    }

    /** Whether no run starts without MySQL, although Redis alone accepts triggers and keeps runs alive. */
    public boolean mysqlGrants() {
        return stores.size() == 2
                && stores.stream().anyMatch(StoreStatus::isMysql)
                && stores.stream().noneMatch(StoreStatus::required);
    }

    /** Whether MySQL is a lock store that the reader cannot use. */
    public boolean lacksMysql() {
        return stores.stream().anyMatch(store -> store.isMysql() && !store.isUp());
    }

    private boolean lacksMysql(Member node) {
        // For the reading node, the current store status is more recent than its last heartbeat.
        boolean isReader = observer.isPresent() && node.name().equals(configuration.node());
        return node.report()
                .filter(report -> !isReader)
                .map(report -> report.outageOf(MysqlLockStore.NAME).isPresent())
                .orElseGet(this::lacksMysql);
    }

    /**
     * The jobs with a queued run that the other nodes may not know about, because the node that queued it cannot
     * publish events to Redis. Includes only jobs that the reading node could start now, and is empty unless that node
     * reaches every store.
     */
    public List<String> queuedWithoutEvent() {
        if (!stores.stream().allMatch(StoreStatus::isUp)
                || nodes.filter(all -> all.anyLacks(RedisLockStore.NAME)).isEmpty()) {
            return List.of();
        }
        return jobs.stream()
                .filter(job -> job.settings().policy().enabled())
                .filter(job -> job.isCurrent() && job.lock().ledger().hasQueuedTrigger())
                .filter(job -> job.lock().holder().isEmpty()
                        && job.lock().remainingPause().isEmpty())
                .filter(job -> profileOf(configuration.node()).mayRun(job.settings()))
                .map(JobStatus::name)
                .toList();
    }

    /** Whether enough stores are up for nodes to share records. */
    public boolean hasQuorum() {
        int quorum = configuration.redis().topology() == RedisSettings.Topology.REDLOCK ? stores.size() / 2 + 1 : 1;
        return stores.stream().filter(StoreStatus::isUp).count() >= quorum;
    }

    /** Whether no store responded at all. */
    public boolean isUnreadable() {
        return stores.stream().noneMatch(StoreStatus::isUp) && jobs.stream().noneMatch(JobStatus::isCurrent);
    }

    /** Which of {@code "jobs"} and {@code "nodes"} could not be read completely. */
    public List<String> missing() {
        List<String> missing = new ArrayList<>();
        if (!jobs.stream().allMatch(JobStatus::isCurrent)) {
            missing.add("jobs");
        }
        if (!knowsAllNodes()) {
            missing.add("nodes");
        }
        return missing;
    }

    public boolean knowsAllNodes() {
        return nodes.isPresent() && skippedNames(MemberRegistry.KIND).isEmpty();
    }

    /** The responsibilities that the reading node hands over to newer nodes. */
    public Succession succession() {
        if (nodes.isEmpty() || observer.isEmpty()) {
            return Succession.NONE;
        }
        Instant configuredAt = observer.get().configuredAt();
        if (observer.get().state() != NodeState.DRAINING) {
            return Succession.beforeDrain(nodes.get(), configuration.hash(), configuredAt);
        }
        Set<String> ranHere = jobs.stream()
                .filter(job -> job.lastRun().node().equals(configuration.node()))
                .map(JobStatus::name)
                .collect(Collectors.toSet());
        return Succession.of(nodes.get(), configuration.hash(), configuredAt, ranHere);
    }

    /** The live nodes; none if the membership is unknown. */
    public List<Member> liveNodes() {
        return nodes.map(Membership::live).orElse(List.of());
    }

    /** False only if it is certain that no live node may run the job. */
    public boolean mayHaveNodeFor(IndexerSettings job) {
        return !knowsAllNodes()
                || (observer.isPresent() && NodeProfile.mayAllRun(job))
                || liveNodes().stream().anyMatch(node -> node.profile().mayRun(job));
    }

    /** Which jobs a node may run. Its handlers are known only while it is live. */
    public NodeProfile profileOf(String node) {
        return liveNodes().stream()
                .filter(member -> member.name().equals(node))
                .map(Member::profile)
                .findFirst()
                .orElseGet(() -> NodeProfile.unknown(node));
    }

    /** The names of the live nodes whose heartbeat reports no lock store as down. */
    public List<String> nodesWithAllStores() {
        return nodes.map(Membership::withAllStores).orElse(List.of());
    }

    /** The status of every job, group and deployment lock that was read. */
    public Stream<LockStatus> locks() {
        return Stream.concat(jobs.stream().map(JobStatus::lock), sharedLocks.byName().values().stream());
    }

    /**
     * Returns {@code node} if a run's output is available only there; empty if Redis makes it available on every
     * server.
     */
    public Optional<String> outputOnlyOn(String node) {
        boolean shared = stores.stream().anyMatch(store -> store.isRedis() && store.isUp());
        return shared ? Optional.empty() : Optional.of(node);
    }
}
