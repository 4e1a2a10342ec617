package io.github.indexercoordinator.node.http;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.HttpSettings;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.config.host.Version;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.indexer.Canceller;
import io.github.indexercoordinator.indexer.NodePhase;
import io.github.indexercoordinator.indexer.Revoker;
import io.github.indexercoordinator.indexer.RunOutputs;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.monitor.contention.Contention;
import io.github.indexercoordinator.monitor.contention.ContentionReading;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.MemoryHistory;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.store.LedgerInvalidator;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.TestKeys;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.github.indexercoordinator.trigger.RejectionPublisher;
import io.github.indexercoordinator.trigger.TriggerParser;
import io.github.indexercoordinator.trigger.TriggerRouter;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;

/** A node's HTTP server on a free port, backed only by fakes and in-memory state. */
final class TestNode implements Readiness {
    static final String TOKEN = "a-token-for-tests";
    static final Instant NOW = Instant.parse("2026-11-30T16:05:00Z");

    final List<CoordinatorEvent> events = new CopyOnWriteArrayList<>();
    final SilenceableStore locks = new SilenceableStore("redis", () -> NOW.toEpochMilli() * 1000);
    final LockStores stores = new LockStores(List.of(new LockStores.Member(locks, true, Duration.ofSeconds(1))));
    volatile Duration uptime = Duration.ZERO;
    final LedgerCache ledgers = new LedgerCache(new LockOperations(stores), () -> uptime);
    final LedgerInvalidator invalidator = new LedgerInvalidator(ledgers, TestNode::jobs);
    final StoreHealth health = new StoreHealth(() -> NOW, StoreHealth.Listener.NONE);
    volatile List<String> missing = List.of();
    volatile boolean stopping;
    volatile String publicUrl = "";
    volatile List<String> jobsWithHistory = List.of("stock", "price");
    volatile boolean contentionUnreadable;
    final RecentEvents recent = new RecentEvents(new EventJson("web1"), InstantSource.system());
    final RunOutputs outputs = new RunOutputs(() -> Duration.ZERO);
    final FleetHistory.Local memory = new FleetHistory.Local(
            Optional.of("web1"), new MemoryHistory("web1", recent, outputs), "its memory", Optional.empty());
    volatile History history = FleetHistory.of(memory);

    private final Vertx vertx;
    private String deployment = "";

    TestNode(Vertx vertx) {
        this.vertx = vertx;
    }

    /** Starts the server, and returns a client for it. */
    RawHttp start(String host, Duration requestTimeout) throws TimeoutException {
        HttpVerticle server = new HttpVerticle(
                new HttpSettings(host, 0, Secret.NONE, publicUrl),
                new Secret(TOKEN),
                TestKeys.inMemory(),
                requestTimeout,
                routes());
        deployment = vertx.deployVerticle(server).await(20, SECONDS);
        return new RawHttp(server.port());
    }

    RawHttp start() throws TimeoutException {
        return start("127.0.0.1", Limits.REQUEST_TIME);
    }

    void stop() throws TimeoutException {
        vertx.undeploy(deployment).await(20, SECONDS);
    }

    @Override
    public List<String> reasons() {
        return missing;
    }

    @Override
    public List<String> whyNotLive() {
        return List.of();
    }

    @Override
    public NodePhase phase() {
        return stopping ? NodePhase.STOPPING : NodePhase.RUNNING;
    }

    private List<HttpRoutes> routes() {
        KnownJobs indexers = new KnownJobs(List.of("stock", "price"));
        LockOperations operations = new LockOperations(stores);
        TriggerRouter router = new TriggerRouter(vertx.eventBus(), Duration.ofMillis(300));
        RejectionPublisher rejections =
                new RejectionPublisher((event, publishedByStore) -> events.add(event), InstantSource.system());
        Revoker revoker = new Revoker(configuration(), operations, new EventJson("web1"), InstantSource.system());
        return List.of(
                new TriggerRoutes(new TriggerParser(indexers), router, rejections, this, () -> "made-id"),
                new LockRoutes(indexers, operations, revoker, (event, publishedByStore) -> events.add(event)),
                new CancelRoutes(
                        indexers,
                        new Canceller(operations, revoker, job -> Future.succeededFuture(false)),
                        (event, publishedByStore) -> events.add(event)),
                new PauseRoutes(indexers, Map::of, operations, Future::succeededFuture),
                new DashboardRoutes(vertx, Version.uplot()),
                overview(),
                new IndexerRoutes(
                        "web1",
                        indexers,
                        operations,
                        vertx.eventBus(),
                        id -> new JsonObject().put("nextScheduledAt", null)),
                new HistoryRoutes(query -> history.read(query), () -> NOW),
                new ContentionRoutes(vertx, indexers, this::remembered, () -> NOW),
                new EventRoutes(vertx, "web1", recent, Optional.empty()),
                new RunRoutes(FleetHistory.of(memory), InstantSource.system()),
                new HealthRoutes(this));
    }

    private Future<Contention> remembered(Instant since) {
        FleetHistory source = FleetHistory.of(contentionUnreadable ? FleetHistory.Local.NONE : memory);
        return new ContentionReading(jobsWithHistory, source, () -> NOW).read(since);
    }

    private OverviewRoutes overview() {
        return new OverviewRoutes(
                vertx,
                "web1",
                TestNode::jobs,
                new KnownJobs(jobs().keySet()),
                this::remembered,
                stores,
                ledgers,
                health,
                () -> JsonObject.of("nodes", new JsonArray(), "warnings", new JsonArray()),
                () -> NOW.plus(uptime));
    }

    private static Map<String, IndexerSettings> jobs() {
        return Map.of("stock", settings("stock"), "price", settings("price"));
    }

    private static Configuration configuration() {
        try {
            Path file = Files.writeString(
                    Files.createTempFile("node", ".yaml"),
                    "{redis: {topology: none}, indexers: {stock: {}, price: {}}}");
            return new ConfigurationLoader(Map.of(), Path.of(""), List.of(), () -> "web1").load(file);
        } catch (IOException | ConfigurationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static IndexerSettings settings(String id) {
        return new IndexerSettings(
                id,
                List.of("true"),
                "/tmp",
                Duration.ofHours(12),
                Duration.ofSeconds(60),
                Duration.ofSeconds(10),
                Duration.ofSeconds(10),
                Duration.ofSeconds(5),
                Map.of(),
                List.of("catalog"),
                WhenBusy.SKIP,
                List.of(),
                0,
                JobPolicy.DEFAULT);
    }
}
