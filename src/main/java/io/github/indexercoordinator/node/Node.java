package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.contention.Contention;
import io.github.indexercoordinator.contention.ContentionReading;
import io.github.indexercoordinator.doctor.ZoneChecks;
import io.github.indexercoordinator.door.DoorVerticle;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreDown;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreUp;
import io.github.indexercoordinator.event.EventJournal;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.FanOutPublisher;
import io.github.indexercoordinator.event.History;
import io.github.indexercoordinator.event.LogPublisher;
import io.github.indexercoordinator.event.OutputPart;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.event.redis.LiveOutputs;
import io.github.indexercoordinator.event.redis.RedisEvents;
import io.github.indexercoordinator.event.redis.RedisJournal;
import io.github.indexercoordinator.event.redis.RedisOutputs;
import io.github.indexercoordinator.event.redis.RedisPublisher;
import io.github.indexercoordinator.fleet.FleetMonitor;
import io.github.indexercoordinator.fleet.LiveNodeReader;
import io.github.indexercoordinator.followup.FollowUpVerticle;
import io.github.indexercoordinator.http.ContentionRoutes;
import io.github.indexercoordinator.http.DashboardRoutes;
import io.github.indexercoordinator.http.EventRoutes;
import io.github.indexercoordinator.http.FleetRule;
import io.github.indexercoordinator.http.HealthRoutes;
import io.github.indexercoordinator.http.HistoryRoutes;
import io.github.indexercoordinator.http.HttpVerticle;
import io.github.indexercoordinator.http.IndexerRoutes;
import io.github.indexercoordinator.http.LockRoutes;
import io.github.indexercoordinator.http.MetricsRoutes;
import io.github.indexercoordinator.http.OpenApiRoutes;
import io.github.indexercoordinator.http.OverviewRoutes;
import io.github.indexercoordinator.http.PauseRoutes;
import io.github.indexercoordinator.http.Readiness;
import io.github.indexercoordinator.http.RunRoutes;
import io.github.indexercoordinator.http.SettingsJson;
import io.github.indexercoordinator.http.StatusRoutes;
import io.github.indexercoordinator.http.TriggerRoutes;
import io.github.indexercoordinator.link.RedisLink;
import io.github.indexercoordinator.link.RedisServer;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.StoreHealth;
import io.github.indexercoordinator.metrics.NodeMetrics;
import io.github.indexercoordinator.metrics.NodeRegistry;
import io.github.indexercoordinator.metrics.RunTraces;
import io.github.indexercoordinator.notify.NotifyVerticle;
import io.github.indexercoordinator.notify.PingVerticle;
import io.github.indexercoordinator.run.IndexerVerticle;
import io.github.indexercoordinator.run.JobPeers;
import io.github.indexercoordinator.run.NodePhase;
import io.github.indexercoordinator.run.Revoker;
import io.github.indexercoordinator.run.RunOutputs;
import io.github.indexercoordinator.run.RunResources;
import io.github.indexercoordinator.trigger.EventBusTriggerVerticle;
import io.github.indexercoordinator.trigger.KnownIndexers;
import io.github.indexercoordinator.trigger.ScheduleVerticle;
import io.github.indexercoordinator.trigger.TriggerIntake;
import io.github.indexercoordinator.trigger.TriggerParser;
import io.github.indexercoordinator.trigger.TriggerRejections;
import io.github.indexercoordinator.trigger.TriggerRouter;
import io.github.indexercoordinator.trigger.redis.FirstBringers;
import io.github.indexercoordinator.trigger.redis.RedisTriggerVerticle;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of a node, made and joined for its configuration; {@link NodeVerticle} starts and stops them. */
final class Node implements Readiness, StoreHealth.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final Duration DECISION_PATIENCE = Duration.ofSeconds(5);
    private static final Duration BEFORE_LATE_EVENTS = Duration.ofSeconds(1);

    private final Vertx vertx;
    private final LiveConfiguration live;
    /** The configuration at startup. Use it only for settings that need a restart. */
    private final Configuration configuration;

    private final HostResources host;
    private final EventJson json;
    private final RecentEvents recent;
    private final StoreHealth health;
    private final Servers servers;

    /** A thread of its own, with all that programs may ask for: nothing else waits for them, and they wait for no other thread. */
    private final Optional<Vertx> doorVertx;

    /** Over which programs of this host get locks. */
    private final Servers doorServers;

    private final NodeMetrics metrics;
    private final RunTraces traces;
    private final EventPublisher events;
    private final KnownIndexers known;
    private final TriggerParser parser;
    private final TriggerRejections rejections;
    private final List<RedisTriggerVerticle> redisTriggers;
    private final MagentoSide magento;
    private final FollowUpVerticle followUps;
    private final FleetSide fleet;
    private final PingVerticle pings;
    private final RunOutputs outputs;
    private final List<LiveOutputs> liveOutputs;
    private volatile NodePhase phase = NodePhase.RUNNING;

    /** The stores connect on their own threads, and may report a change before the constructor has finished. */
    private final Promise<Void> constructed = Promise.promise();

    Node(Vertx vertx, LiveConfiguration live, HostResources host) {
        this.vertx = vertx;
        this.live = live;
        this.configuration = live.current();
        this.host = host;
        outputs = new RunOutputs(host.clock());
        json = new EventJson(configuration.node());
        recent = new RecentEvents(json, host.wallClock());
        health = new StoreHealth(host.wallClock(), this);
        servers = Servers.ofNode(vertx, configuration, host.clock(), health);

        // A node alone has its locks in its memory.
        doorVertx = configuration.door().map(settings -> NodeVertx.ofDoor());
        doorServers = doorVertx.isPresent() && Servers.shared(configuration)
                ? Servers.ofCommand(doorVertx.get(), configuration, host.clock())
                : servers;
        metrics = new NodeMetrics(host.metrics(), heartbeats(), host.wallClock(), System::nanoTime);
        traces = new RunTraces(host.wallClock());
        magento = new MagentoSide(vertx, live, servers, host.wallClock());
        fleet = new FleetSide(vertx, live, servers, host, metrics);
        servers.locks().members().forEach(store -> metrics.showStore(store.name(), () -> !health.silent(store.name())));
        magento.showBacklogs(metrics);
        liveOutputs = servers.everyRedis().stream()
                .map(link -> new LiveOutputs(link::send, Servers.eventNames(configuration)))
                .toList();
        followUps = new FollowUpVerticle(live, servers.operations(), router(), host.wallClock());
        pings = new PingVerticle(live);
        events = publishers();
        known = new KnownIndexers(live);
        parser = new TriggerParser(known);
        rejections = new TriggerRejections(events, host.wallClock());
        FirstBringers bringers = new FirstBringers();
        redisTriggers = new Addresses(configuration)
                .everyRedis("triggers").stream()
                        .map(server -> redisTriggers(server, intake(), bringers))
                        .toList();
        warnOfWhatIsMissing();
        constructed.complete();
    }

    private void warnOfWhatIsMissing() {
        if (!Servers.shared(configuration)) {
            LOG.warn("no lock store is configured: locks are kept in memory and exclude no other node");
        } else if (configuration.redis().topology() == Topology.NONE) {
            LOG.warn("redis.topology is none: triggers must be sent to a node directly,"
                    + " and events are not shared between nodes");
        }
    }

    private EventPublisher publishers() {
        List<EventPublisher> all = new ArrayList<>();
        all.add(new LogPublisher(json));
        all.add((event, announced) -> vertx.eventBus().publish("indexer.events", json.write(event)));
        all.add(recent);
        var unused = recent.follow(this::publishFleetEvent);
        all.add((event, announced) -> followUps.onEvent(event));
        all.add(metrics);
        all.add(traces);
        all.add(pings);
        all.add(fleet.monitor());
        servers.everyRedis().forEach(link -> {
            all.add(redisPublisher(link));
            all.add(new RedisOutputs(link::send, Servers.eventNames(configuration)).keeper(outputs::of, json));
        });
        return new FanOutPublisher(all);
    }

    private void publishFleetEvent(RecentEvents.Told event) {
        if (!event.heartbeat()) {
            // On a clustered event bus, every embedded node would otherwise deliver its own copy.
            vertx.eventBus()
                    .publish(
                            "indexer.fleet.events",
                            new JsonObject(event.text()),
                            new DeliveryOptions().setLocalOnly(true));
        }
    }

    private EventPublisher redisPublisher(RedisLink link) {
        return new RedisPublisher(
                link::run,
                Servers.eventNames(configuration),
                json,
                configuration.history().maxLength(),
                configuration.history().keep(),
                servers::ledgerKey,
                task -> vertx.setTimer(BEFORE_LATE_EVENTS.toMillis(), due -> task.run()));
    }

    private TriggerIntake intake() {
        return new TriggerIntake(router(), rejections, json);
    }

    /** One for each source, so that none waits for what another one brings. */
    private TriggerRouter router() {
        return new TriggerRouter(vertx.eventBus(), DECISION_PATIENCE, metrics.and(traces));
    }

    private RedisTriggerVerticle redisTriggers(RedisServer server, TriggerIntake intake, FirstBringers bringers) {
        RedisEvents others = new RedisEvents(
                Servers.eventNames(configuration), this::heard, () -> IndexerVerticle.missedEvents(vertx.eventBus()));
        return new RedisTriggerVerticle(
                server,
                new SecureRandom(),
                configuration.namespace() + configuration.triggers().channel(),
                parser,
                intake,
                List.of(others.channel()),
                bringers);
    }

    /** Any node has told an event, this one too. */
    private void heard(JsonObject event) {
        liveOutputs.forEach(output -> output.heard(event, outputs::after));
        recent.heard(event);
        EventReader.read(event).map(PublishedEvent::event).ifPresent(fleet.monitor()::observe);
        EventReader.read(event).map(PublishedEvent::event).ifPresent(read -> wake(read, event));
        metrics.successes().heard(event);
        if (event.getValue("locks") instanceof JsonArray locks) {
            live.jobs().values().stream()
                    .filter(job -> job.lockNames().stream().anyMatch(locks::contains))
                    .forEach(job -> IndexerVerticle.heard(vertx.eventBus(), job.id(), event));
        }
    }

    private void wake(CoordinatorEvent event, JsonObject published) {
        followUps.onEvent(event);
        if (event instanceof CoordinatorEvent.Queued queued) {
            IndexerVerticle.heard(vertx.eventBus(), queued.indexerId(), published);
        }
    }

    @Override
    public void up(String store) {
        constructed.future().onSuccess(ready -> {
            events.publish(new StoreUp(host.wallClock().instant(), store), false);
            readSuccesses();
            IndexerVerticle.missedEvents(vertx.eventBus());
        });
    }

    @Override
    public void down(String store, String error) {
        constructed
                .future()
                .onSuccess(
                        ready -> events.publish(new StoreDown(host.wallClock().instant(), store, error), false));
    }

    void start() {
        magento.start();
        live.onChange(next -> {
            metrics.setJobs(heartbeats());
            checkZones();
            readSuccesses();
        });
    }

    /** Logs outdated time zone data in the background, so that neither a start nor a reload waits for it. */
    void checkZones() {
        vertx.executeBlocking(
                        () -> ZoneChecks.ofHost(System.getenv())
                                .of(live.current(), host.wallClock().instant()),
                        false)
                .onSuccess(findings -> findings.forEach(finding -> LOG.warn(finding.line())))
                .onFailure(cause -> LOG.warn("could not check the time zone data", cause));
    }

    private Map<String, Duration> heartbeats() {
        return live.jobs().values().stream().collect(Collectors.toMap(IndexerSettings::id, IndexerSettings::heartbeat));
    }

    RunResources resources() {
        SecureRandom random = new SecureRandom();
        long pid = ProcessHandle.current().pid();
        return new RunResources(
                configuration.node(),
                servers.locks(),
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
                servers.redis().isPresent(),
                configuration.events().outputTail(),
                outputs,
                live.redactor()::redact,
                servers.sessions(host.clock()),
                magento.plans(),
                JobPeers.of(live, new LiveNodeReader(configuration, FleetSide.sources(configuration, servers))::read));
    }

    FleetMonitor monitor() {
        return fleet.monitor();
    }

    List<Deployable> notifiers() {
        return List.of(
                pings,
                new NotifyVerticle(live, fleet.monitor(), fleet.localProblems(), servers.records(), host.wallClock()));
    }

    Deployable followUps() {
        return followUps;
    }

    List<Deployable> triggerSources() {
        List<Deployable> sources = new ArrayList<>();
        sources.add(new EventBusTriggerVerticle(parser, intake()));
        sources.addAll(redisTriggers);
        sources.add(new ScheduleVerticle(live, intake(), host.wallClock()));
        sources.addAll(magento.watches(intake(), fleet.localProblems()));
        return sources;
    }

    /** Lets programs in. */
    Future<?> openDoor() {
        return doorVertx.map(own -> own.deployVerticle(door().orElseThrow())).orElseGet(Future::succeededFuture);
    }

    /** Lets nobody in any more; what programs hold they keep. */
    Future<?> closeDoor() {
        return Future.join(doorVertx.stream()
                .flatMap(own -> own.deploymentIDs().stream().map(own::undeploy))
                .toList());
    }

    private Optional<DoorVerticle> door() {
        return configuration
                .door()
                .map(settings -> new DoorVerticle(
                        live,
                        settings,
                        new DoorVerticle.Stores(
                                doorServers.locks(), doorServers.health(), doorServers.sessions(host.clock())),
                        host.launcher(),
                        host.clock(),
                        parser,
                        intake(),
                        vertx.getOrCreateContext(),
                        (named, coloured) -> host.statusPage().read(live.current(), doorServers, named, coloured)));
    }

    HttpVerticle http(Secret token) {
        History history = history();
        return new HttpVerticle(
                configuration.http(),
                token,
                Limits.REQUEST_TIME,
                List.of(
                        new FleetRule(configuration.fleet()),
                        new TriggerRoutes(
                                parser,
                                router(),
                                rejections,
                                this,
                                () -> UUID.randomUUID().toString()),
                        new DashboardRoutes(vertx, Version.uplot()),
                        new OverviewRoutes(
                                vertx,
                                configuration.node(),
                                live::jobs,
                                this::contention,
                                recent,
                                servers.locks(),
                                health,
                                fleet::nodesJson,
                                host.wallClock()),
                        new IndexerRoutes(
                                configuration.node(), known, servers.operations(), vertx.eventBus(), this::settingsOf),
                        new StatusRoutes(fleet.monitor(), magento::backlog, live.redactor()),
                        new PauseRoutes(known, servers.operations()),
                        new LockRoutes(
                                known,
                                servers.operations(),
                                new Revoker(live, servers.operations(), json, host.wallClock()),
                                events),
                        new HistoryRoutes(history, host.wallClock()),
                        new ContentionRoutes(vertx, known, this::contention, host.wallClock()),
                        new MetricsRoutes(vertx, () -> NodeRegistry.scrape(host.metrics())),
                        new EventRoutes(vertx, configuration.node(), recent, journal()),
                        new RunRoutes(this::output),
                        new OpenApiRoutes(Version.current()),
                        new HealthRoutes(this)));
    }

    private JsonObject settingsOf(String indexer) {
        return SettingsJson.write(live.current(), indexer, host.wallClock().instant())
                .mergeIn(magento.backlog(indexer));
    }

    private Optional<EventJournal> journal() {
        return servers.redis()
                .map(any -> new RedisJournal(
                        () -> servers.redis().orElse(any),
                        Servers.eventNames(configuration),
                        this::indexCronJob,
                        configuration.history().maxLength()));
    }

    private Optional<String> indexCronJob() {
        return live.jobs().values().stream()
                .filter(IndexerSettings::updatesViews)
                .map(IndexerSettings::id)
                .findFirst();
    }

    private History history() {
        History remembered = History.of(recent);
        return servers.history().<History>map(kept -> kept.orElse(remembered)).orElse(remembered);
    }

    private Future<Optional<OutputPart>> output(Optional<String> indexer, String runId, long after) {
        Optional<OutputPart> here = outputs.after(runId, after);
        return here.isPresent() || indexer.isEmpty()
                ? Future.succeededFuture(here)
                : servers.output(indexer.get(), runId, after);
    }

    private Future<Contention> contention(Instant since) {
        return servers.contention(live.jobs().keySet())
                .map(kept -> kept.read(since)
                        .recover(silent -> remembered(since, "Redis is unreachable: " + silent.getMessage())))
                .orElseGet(() -> remembered(since, "this node has no Redis"));
    }

    private Future<Contention> remembered(Instant since, String why) {
        return ContentionReading.remembered(
                live.jobs().keySet(), recent, since, host.wallClock().instant(), why);
    }

    /** Finds out when indexers have succeeded last, for the metrics; what is not to be found is not shown. */
    void readSuccesses() {
        new PastSuccesses(metrics.successes(), history(), servers.operations()).read();
    }

    Future<?> connectionsTried() {
        List<Future<?>> attempts = new ArrayList<>();
        for (Servers each : List.of(servers, doorServers)) {
            each.locks().members().forEach(store -> attempts.add(each.health().firstOf(store.name())));
        }
        redisTriggers.forEach(source -> attempts.add(source.subscriptionTried()));
        return Future.join(attempts).otherwiseEmpty();
    }

    /** Fails if Redis is not what is configured. */
    Future<Void> fit() {
        return servers.fit();
    }

    void enter(NodePhase next) {
        phase = next;
    }

    @Override
    public NodePhase phase() {
        return phase;
    }

    @Override
    public List<String> reasons() {
        List<String> missing = new ArrayList<>(health.missing(servers.locks()));
        if (missing.isEmpty()
                && servers.redisResponds()
                && redisTriggers.stream().noneMatch(RedisTriggerVerticle::listening)) {
            missing.add("the subscription to the trigger channel is not confirmed");
        }
        return missing;
    }

    Future<Void> close() {
        magento.stop();
        return doorServers
                .close()
                .eventually(() -> doorVertx.map(Vertx::close).orElseGet(Future::succeededFuture))
                .eventually(servers::close);
    }
}
