package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.github.indexercoordinator.monitor.fleet.Silences;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.MemberRegistry;
import io.github.indexercoordinator.monitor.fleet.members.MemberRegistry.LastRecord;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.monitor.fleet.members.NodeState;
import io.github.indexercoordinator.monitor.fleet.members.SettingsExchange;
import io.github.indexercoordinator.monitor.fleet.snapshot.Expectations;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.fleet.snapshot.SharedLocks;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus.Stoppage;
import io.github.indexercoordinator.monitor.poll.SelfReport.Reach;
import io.github.indexercoordinator.store.redis.RedisLockStore;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the rounds of a node's monitoring. A round publishes the node's heartbeat, and then reads the fleet state
 * that may have changed. Confined to the monitor's context, except where noted. Rounds must not overlap.
 */
final class FleetPoller {
    private static final Logger LOG = LoggerFactory.getLogger(FleetPoller.class);

    /**
     * How often the settings are republished, to restore records that a store has lost although it kept the heartbeats.
     */
    private static final Duration REPUBLISH_INTERVAL = Duration.ofMinutes(30);

    /**
     * The maximum age of cached job state while events from other nodes cannot arrive. It is shorter than the time
     * between rounds, so that each round sees their runs.
     */
    private static final Duration MAX_AGE_WITHOUT_EVENTS = Duration.ofSeconds(1);

    private final LiveConfiguration live;
    private final FleetSources sources;
    private final LocalNode node;
    private final BootClock clock;
    private final StoreProbe stores;
    private final MemberRegistry registry;
    private final SettingsExchange settings;
    private final Expectations expectations;
    private final JobReader jobs;
    private final SharedLockReader sharedLocks;
    private final RemovedJobReader removed;
    private final SelfReport self;
    private final OutageRecorder outages;
    private final RepairSchedule repairs;
    private final String initialHash;
    private final AtomicBoolean storesChanged = new AtomicBoolean(true);
    private final CompletableFuture<Optional<LastRecord>> predecessor = new CompletableFuture<>();

    private String database = "";
    private Optional<Membership> nodes = Optional.empty();
    private Map<String, Silence> silences = Map.of();
    private Duration heartbeatAt;
    private Duration republishAt = Duration.ZERO;
    private String publishedHash = "";
    private boolean expectationsDue;
    private boolean historyRead;
    private boolean hasLeft;

    FleetPoller(LiveConfiguration live, FleetSources sources, LocalNode node, BootClock clock) {
        this.live = live;
        this.sources = sources;
        this.node = node;
        this.clock = clock;
        stores = new StoreProbe(sources, clock, live::current);
        registry = new MemberRegistry(sources);
        settings = new SettingsExchange(sources.records());
        expectations = new Expectations(sources.records());
        jobs = new JobReader(sources.ledgers(), expectations, this::heartbeatIfDue);
        sharedLocks = new SharedLockReader(sources);
        removed = new RemovedJobReader(sources.ledgers(), live.current());
        self = new SelfReport(live.current().node(), node, stores, removed);
        outages = new OutageRecorder(sources, self);
        repairs = new RepairSchedule(sources.records(), clock);
        initialHash = live.current().hash();
        heartbeatAt = clock.now();
    }

    /** Notes that a store went down or came back. Thread-safe. */
    void storesChanged() {
        storesChanged.set(true);
    }

    void slotMissed(String job, Instant dueAt) {
        outages.runMissed(job, dueAt);
    }

    void triggerDropped(Skipped skip) {
        outages.triggerDropped(skip, stores.now(), live.current().triggers().remember());
    }

    /** Publishes the heartbeat and reads the membership, if either is due. Never fails. */
    Future<?> heartbeat(Duration maxAge) {
        Configuration configuration = live.current();
        removed.use(configuration);
        removed.watch(node.retiring().get());
        Duration age = clock.now().minus(heartbeatAt);
        if (storesChanged.getAndSet(false)) {
            // A restarted store may be empty, so the settings are published again.
            publishedHash = "";
            repairs.storesChanged();
        } else if (age.compareTo(Membership.HEARTBEAT) < 0 && isSettled() && !self.hasNews(configuration, database)) {
            return age.compareTo(maxAge) < 0 && !awaitsOtherNode()
                    ? Future.succeededFuture()
                    : readNodes(configuration).otherwiseEmpty();
        }
        if (age.compareTo(Membership.HEARTBEAT.multipliedBy(2)) > 0) {
            // This process was frozen, and the other nodes may have been too. Treating that as an outage gives them
            // time to send a heartbeat before they count as gone.
            self.setReach(Reach.NOTHING);
        }
        heartbeatAt = clock.now();
        return stores.probe()
                .compose(probed -> publish(configuration))
                .compose(published -> sources.records().recheckSkipped())
                .compose(checked -> readNodes(configuration))
                .onFailure(cause -> {
                    LOG.debug("could not exchange node heartbeats: {}", cause.getMessage());
                    setNodes(Optional.empty());
                    self.setReach(Reach.NOTHING);
                })
                .otherwiseEmpty();
    }

    /** Keeps this node from being reported as gone while it reads thousands of jobs from a slow store. */
    private Future<?> heartbeatIfDue() {
        boolean due = clock.now().minus(heartbeatAt).compareTo(Membership.HEARTBEAT) >= 0;
        return due ? heartbeat(Duration.ZERO) : Future.succeededFuture();
    }

    /**
     * Whether to reread the membership in every round. A draining node must notice its successor soon, and another
     * node's outdated heartbeat would make its short outage look long. If a store keeps restarting empty, only the
     * heartbeat of an older node may show for how long, and the next restart deletes it.
     */
    private boolean awaitsOtherNode() {
        return isDraining()
                || stores.stores().stream()
                        .anyMatch(store ->
                                store.stoppage().filter(Stoppage::repeated).isPresent())
                || nodes.stream().flatMap(all -> all.reports().stream()).anyMatch(report -> !report.reachesAllStores());
    }

    private boolean isDraining() {
        return node.state().get() == NodeState.DRAINING;
    }

    private boolean isSettled() {
        return nodes.isPresent() && stores.stores().stream().allMatch(StoreStatus::isUp);
    }

    private boolean allStoresDown() {
        return stores.stores().stream().noneMatch(StoreStatus::isUp);
    }

    private Future<?> publish(Configuration configuration) {
        if (allStoresDown()) {
            return Future.failedFuture("no lock store responds");
        }
        FleetSnapshot own = snapshot(configuration, List.of(), SharedLocks.UNKNOWN);
        boolean needsMysql = own.mysqlGrants() || configuration.hasJobsThatRequireMysql();
        Reach withStores = needsMysql && own.lacksMysql() ? Reach.TRIGGERS : Reach.RUNS;
        self.setReach(own.canLock() ? withStores : Reach.NOTHING);
        return Future.all(
                        sources.database().onSuccess(identity -> database = identity),
                        registry.find(configuration.node()).onSuccess(this::onOwnRecord),
                        publishSettings(configuration))
                .compose(ready -> {
                    if (hasLeft) {
                        return Future.succeededFuture(); // A slow round must not register a stopped node again.
                    }
                    Member heartbeat = self.heartbeat(configuration, database);
                    return registry.publish(heartbeat).onSuccess(written -> self.published(heartbeat));
                });
    }

    private void onOwnRecord(Optional<LastRecord> stored) {
        predecessor.complete(stored);
        stored.flatMap(LastRecord::heartbeat).ifPresentOrElse(self::found, this::onHeartbeatMissing);
    }

    /**
     * The record that an earlier process left under this node's name, and that this node's first heartbeat replaces.
     * Thread-safe.
     */
    CompletionStage<Optional<LastRecord>> predecessor() {
        return predecessor;
    }

    /**
     * Republishes the settings if this node's heartbeat has disappeared. The stores may have lost all records without
     * an outage, for example to FLUSHDB.
     */
    private void onHeartbeatMissing() {
        if (self.hasPublished()) {
            publishedHash = "";
        }
    }

    private Future<?> publishSettings(Configuration configuration) {
        if (publishedHash.equals(configuration.hash()) && clock.now().compareTo(republishAt) < 0) {
            return Future.succeededFuture();
        }
        expectationsDue = true;
        return settings.publish(configuration).onSuccess(written -> {
            publishedHash = configuration.hash();
            republishAt = clock.now().plus(REPUBLISH_INTERVAL);
        });
    }

    private Future<?> readNodes(Configuration configuration) {
        return registry.read(stores.now())
                .compose(found -> settings.addTo(found, configuration))
                .andThen(read -> setNodes(Optional.ofNullable(read.result())))
                .compose(read -> new Silences(sources.records()).read())
                .onSuccess(read -> silences = read);
    }

    private void setNodes(Optional<Membership> read) {
        nodes = read;
        self.setNodesWithAllStores(read.map(Membership::withAllStores).orElse(List.of()));
    }

    /**
     * Runs one round.
     *
     * @param maxAge the age at which data without a known change is read again
     */
    Future<FleetSnapshot> poll(Duration maxAge) {
        Configuration configuration = live.current();
        return heartbeat(maxAge)
                .compose(published -> {
                    repairs.startIfDue(configuration);
                    return readJobs(configuration, maxAge);
                })
                .compose(statuses -> {
                    self.update(statuses);
                    Future<SharedLocks> shared = allStoresDown()
                            ? Future.succeededFuture(SharedLocks.UNKNOWN)
                            : sharedLocks.read(statuses, maxAge);
                    return shared.map(locks -> outages.record(snapshot(configuration, statuses, locks)));
                })
                .compose(snapshot -> allStoresDown()
                        ? Future.succeededFuture(snapshot.withRemoved(removed.unread()))
                        : removed.read(nodes, maxAge).map(snapshot::withRemoved));
    }

    private Future<List<JobStatus>> readJobs(Configuration configuration, Duration maxAge) {
        Collection<IndexerSettings> all = configuration.indexers().values();
        if (allStoresDown()) {
            return Future.succeededFuture(jobs.markUnread(all));
        }
        Duration jobsMaxAge = receivesEvents() ? maxAge : Collections.min(List.of(maxAge, MAX_AGE_WITHOUT_EVENTS));
        // An expectation records since when a job has had its schedule. A draining node must not overwrite those that a
        // node with a newer configuration has stored.
        boolean update = expectationsDue && !isDraining();
        Future<?> loaded = update ? expectations.load() : Future.succeededFuture();
        return Future.join(loaded, readHistoryOnce())
                .transform(prepared -> jobs.read(all, stores.now(), jobsMaxAge))
                .compose(statuses -> {
                    if (!update || loaded.failed()) {
                        return Future.succeededFuture(statuses);
                    }
                    // A reload during the read needs another update.
                    expectationsDue =
                            !configuration.hash().equals(live.current().hash());
                    expectations.update(statuses, !initialHash.equals(configuration.hash()), stores.now());
                    return jobs.read(all, stores.now(), jobsMaxAge);
                });
    }

    private Future<?> readHistoryOnce() {
        if (historyRead) {
            return Future.succeededFuture();
        }
        historyRead = true;
        return HistoryDigest.read(
                        sources, stores.now(), live.current().triggers().remember())
                .onSuccess(jobs::use);
    }

    /**
     * Whether the events of all nodes reach this one. They travel through Redis, so this node and the others must be
     * able to reach it.
     */
    private boolean receivesEvents() {
        return stores.stores().stream().anyMatch(store -> store.isRedis() && store.isUp())
                && nodes.filter(all -> all.anyLacks(RedisLockStore.NAME)).isEmpty();
    }

    private FleetSnapshot snapshot(Configuration configuration, List<JobStatus> statuses, SharedLocks shared) {
        Optional<NodeReport> own = self.heartbeat(configuration, database).report();
        return new FleetSnapshot(
                stores.now(),
                configuration,
                database,
                stores.stores(),
                statuses,
                shared,
                nodes,
                own,
                sources.records().skipped(),
                silences,
                List.of());
    }

    /** Completes when the writes of missed runs that are in progress have ended. */
    Future<?> missedRunsStored() {
        return outages.writes();
    }

    /** Removes this node from the membership. */
    Future<?> leave() {
        hasLeft = true;
        return registry.remove(live.current().node(), stores.now());
    }
}
