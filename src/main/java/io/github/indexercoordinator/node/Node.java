package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.MaskFile;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreDown;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreUp;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.guard.HandlerHost;
import io.github.indexercoordinator.indexer.JobPeers;
import io.github.indexercoordinator.indexer.NodePhase;
import io.github.indexercoordinator.indexer.RunResources;
import io.github.indexercoordinator.indexer.RunTracker;
import io.github.indexercoordinator.indexer.followup.FollowUpVerticle;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.magento.MagentoModule;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.NodeState;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.history.redis.LossReporter;
import io.github.indexercoordinator.monitor.metrics.FleetMetrics;
import io.github.indexercoordinator.monitor.metrics.LastSuccesses;
import io.github.indexercoordinator.monitor.metrics.NodeMetrics;
import io.github.indexercoordinator.monitor.metrics.RunTraces;
import io.github.indexercoordinator.monitor.notify.FailedRuns;
import io.github.indexercoordinator.monitor.notify.NotifyVerticle;
import io.github.indexercoordinator.monitor.notify.PingVerticle;
import io.github.indexercoordinator.monitor.poll.LiveNodeReader;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.status.NodeStatus;
import io.github.indexercoordinator.node.takeover.EarlyTakeover;
import io.github.indexercoordinator.store.LedgerInvalidator;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.store.link.RedisSubscription;
import io.github.indexercoordinator.trigger.TriggerRouter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Constructs the parts of a node and connects them to each other. {@link NodeVerticle} starts and stops them. Only the
 * store connections are active before the node starts.
 */
final class Node implements StoreHealth.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    final EventJson json;
    final MeterRegistry meters;
    final Servers servers;
    final StoreConnections stores;
    final Optional<LocalSocket> socket;
    final NodeHistory history;
    final MagentoModule magento;
    final MovedStores movedStores;
    final NodeMonitoring fleet;
    final NodeStatus status;
    final FollowUpVerticle followUps;
    final EventRouter events;
    final TriggerSources triggers;
    final NodeLiveness liveness;
    final NodeReadiness readiness;
    final Optional<EarlyTakeover> takeover;

    private final LiveConfiguration live;
    private final HostResources host;
    private final HostShutdown hostShutdown;
    private final NodeMetrics metrics;
    final PingVerticle pings;
    private final FailedRuns failedRuns;
    private final JobPeers peers;
    /** The stores connect on their own threads, and may report a change before the constructor has finished. */
    private final Promise<Void> constructed = Promise.promise();

    /** @param jobs supplies the job registry, which exists only once the node starts */
    Node(
            Vertx vertx,
            LiveConfiguration live,
            HostResources host,
            MeterRegistry meters,
            Supplier<JobRegistry> jobs,
            Optional<Path> stateDirectory,
            Consumer<RecentEvents.EncodedEvent> listener,
            RunTraces traces) {
        this.live = live;
        this.host = host;
        this.meters = meters;
        hostShutdown = new HostShutdown(vertx);
        Configuration configuration = live.current();
        NodeProfile profile = HandlerHost.profile(configuration.node(), host.launcher());
        json = new EventJson(configuration.node());

        stores = StoreConnections.ofNode(vertx, configuration, host.clock(), new StoreHealth(host.wallClock(), this));
        magento = new MagentoModule(vertx, live::current, stores, host.wallClock());
        stateDirectory.ifPresent(magento::keepFileCacheIn);
        servers = new Servers(vertx, configuration, stores, magento);
        socket = configuration.door().map(settings -> new LocalSocket(live, settings, host, servers));
        history = new NodeHistory(vertx, live, stores, json, host, stateDirectory);
        var unusedSubscription = history.recent().subscribe(listener);

        takeover =
                stateDirectory.flatMap(state -> EarlyTakeover.of(state, vertx.eventBus(), live, stores, host.clock()));
        metrics = new NodeMetrics(meters, heartbeatIntervals(), host.wallClock(), System::nanoTime);
        movedStores = new MovedStores(
                stores.nameWatches(socket.map(LocalSocket::stores), this::subscription, host.clock()),
                magento::followDatabase);
        fleet = new NodeMonitoring(vertx, live, servers, host, () -> jobs.get().retiring(), this::state);
        LiveNodeReader liveNodes = new LiveNodeReader(configuration, FleetSources.of(servers.stores()));
        peers = JobPeers.of(
                live, liveNodes::read, liveNodes::youngerNodeMayRun, this::recentNodes, this::nodesWithAllStores);
        fleet.monitor().subscribe(new FleetMetrics(meters, fleet.monitor(), metrics.successes())::update);
        fleet.monitor()
                .subscribe(report -> fleet.monitor()
                        .snapshot()
                        .flatMap(FleetSnapshot::nodes)
                        .ifPresent(history.losses()::observeFleet));
        history.crashes().ifPresent(crash -> {
            var unused = fleet.monitor().predecessor().thenAccept(crash::observePredecessor);
            fleet.localProblems().register(ProblemKind.NODE_CRASHED, () -> Optional.of(crash.problems()));
        });
        status = new NodeStatus(
                fleet.monitor(),
                new StatusDetailsReader(configuration, servers),
                job -> jobs.get().lastKnownLock(job),
                magento::backlog,
                history.fleet(),
                live.redactor());
        for (LockStores.Member store : stores.locks().members()) {
            metrics.registerStore(store.name(), () -> !stores.health().isDown(store.name()));
        }
        magento.showBacklogs(metrics, live);
        metrics.setDisabled(live.jobs().values());

        Function<Duration, TriggerRouter> routers =
                timeout -> new TriggerRouter(vertx.eventBus(), timeout, metrics.and(traces));
        followUps = new FollowUpVerticle(
                profile,
                live,
                stores.ledgers(),
                stores.operations(),
                routers.apply(TriggerSources.DECISION_TIMEOUT),
                host.wallClock());
        pings = new PingVerticle(live, stores.operations());
        failedRuns = new FailedRuns(live, stores.records(), history.outputs()::of);
        events = new EventRouter(
                vertx,
                live,
                json,
                stores.redis(),
                history,
                new EventRouter.Subscribers(
                        new LedgerInvalidator(stores.ledgers(), live::jobs),
                        followUps,
                        metrics,
                        traces,
                        pings,
                        failedRuns,
                        fleet.monitor()));
        triggers = new TriggerSources(
                live,
                routers,
                events,
                fleet.foreignMessages(),
                json,
                host,
                fleet::isScheduleOutdated,
                () -> stores.health().isRefusedBy(stores.locks()));
        List<Vertx> instances = new ArrayList<>(List.of(vertx));
        socket.map(LocalSocket::vertx).ifPresent(instances::add);
        liveness = new NodeLiveness(instances, triggers.scheduler()::timeWithoutTick);
        readiness = new NodeReadiness(stores, triggers.subscriptions(), liveness, hostShutdown);

        live.onChange(next -> {
            stores.ledgers().invalidateAll(); // This also drops the entries of removed jobs.
            metrics.setJobs(heartbeatIntervals());
            metrics.setDisabled(live.jobs().values());
            profile.unusedHandlers(next).forEach(LOG::warn);
            readPastSuccesses();
        });
        constructed.complete();
    }

    private Map<String, Duration> heartbeatIntervals() {
        return live.jobs().values().stream().collect(Collectors.toMap(IndexerSettings::id, IndexerSettings::heartbeat));
    }

    /** What the jobs need in order to run. It depends only on settings that a reload does not change. */
    RunResources runResources() {
        Configuration configuration = live.current();
        SecureRandom random = new SecureRandom();
        long pid = ProcessHandle.current().pid();
        return new RunResources(
                configuration.node(),
                stores.locks(),
                host.launcher(),
                host.clock(),
                host.wallClock(),
                events,
                json,
                metrics::heartbeat,
                () -> OwnerToken.create(configuration.node(), pid, random),
                random,
                configuration::lockKey,
                configuration.triggers().remember(),
                stores.redis().any().isPresent(),
                configuration.events().outputTail(),
                history.outputs(),
                live.redactor(),
                MaskFile::readForRun,
                stores.sessions(),
                magento.plans(),
                takeover.map(EarlyTakeover::tracker).orElse(RunTracker.NONE),
                peers,
                hostShutdown::hasBegun);
    }

    private NodeState state() {
        if (readiness.phase() != NodePhase.RUNNING) {
            return NodeState.DRAINING;
        }
        if (!readiness.isReadyOrSubscribing()) {
            return NodeState.UNREADY;
        }
        return peers.permits().hasRoom() ? NodeState.READY : NodeState.FULL;
    }

    /**
     * Evaluates the fleet's health once more during a stop, so that notifications about the last runs are sent. Other
     * nodes may not have these jobs. Never fails.
     */
    Future<?> evaluateLastRuns(Context caller) {
        if (live.current().notifications().targets().isEmpty() || !readiness.canLock()) {
            return Future.succeededFuture();
        }
        return fleet.monitor().evaluateNow(caller);
    }

    private List<NodeProfile> nodesWithAllStores() {
        return fleet.monitor().snapshot().stream()
                .flatMap(snapshot -> snapshot.nodesWithAllStores().stream().map(snapshot::profileOf))
                .toList();
    }

    private List<NodeProfile> recentNodes() {
        return fleet.monitor().snapshot().stream()
                .flatMap(snapshot -> snapshot.liveNodes().stream())
                .map(Member::profile)
                .toList();
    }

    List<Deployable> notifiers() {
        return List.of(
                pings, new NotifyVerticle(live, fleet.monitor(), fleet.localProblems(), failedRuns, host.wallClock()));
    }

    List<Deployable> triggerSources() {
        List<Deployable> sources = new ArrayList<>(triggers.verticles());
        sources.addAll(magento.watches(
                triggers.newIntake(),
                fleet.localProblems(),
                () -> fleet.monitor().latest().map(HealthReport::problems).orElse(List.of()),
                live.redactor()));
        return sources;
    }

    /** Reads each job's last success into the metrics, in the background. */
    void readPastSuccesses() {
        LastSuccesses successes = metrics.successes();
        history.fleet()
                .findLastSuccesses(successes.unknown(), event -> successes.onEvent(event.json()))
                .onFailure(
                        cause -> LOG.debug("could not read the times of the last successes: {}", cause.getMessage()));
    }

    @Override
    public void up(String store) {
        constructed.future().onSuccess(ready -> {
            history.losses().ofStore(store).ifPresent(LossReporter::observeUp);
            events.publish(new StoreUp(host.wallClock().instant(), store), false);
            readPastSuccesses();
            events.reconnected(store);
        });
    }

    @Override
    public void loginRefusedDuringOutage(String error) {
        LOG.error("{}", error);
    }

    @Override
    public void down(String store, String error) {
        constructed.future().onSuccess(ready -> {
            history.losses().ofStore(store).ifPresent(LossReporter::observeDown);
            events.publish(new StoreDown(host.wallClock().instant(), store, error), false);
        });
    }

    /**
     * Receives the events of an {@code exec} on the local socket. Its start and its end are left to the lock stores, and
     * arrive a second time if Redis has missed them.
     */
    void publishExec(CoordinatorEvent event, boolean publishedByStore) {
        if (event instanceof CoordinatorEvent.Skipped) {
            events.publish(event, publishedByStore);
        } else if (publishedByStore) {
            history.recordExec(event);
        } else {
            history.losses().observeLoss();
            events.publishInRedis(event);
        }
    }

    private Optional<RedisSubscription> subscription(int server) {
        return triggers.subscriptions().get(server).subscription();
    }
}
