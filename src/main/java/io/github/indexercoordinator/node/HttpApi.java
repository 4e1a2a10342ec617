package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.host.Version;
import io.github.indexercoordinator.indexer.Canceller;
import io.github.indexercoordinator.indexer.Revoker;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.monitor.fleet.Silences;
import io.github.indexercoordinator.monitor.metrics.NodeRegistry;
import io.github.indexercoordinator.monitor.rules.MissedRunRule;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.github.indexercoordinator.node.http.CancelRoutes;
import io.github.indexercoordinator.node.http.ChallengeKeys;
import io.github.indexercoordinator.node.http.ContentionRoutes;
import io.github.indexercoordinator.node.http.DashboardRoutes;
import io.github.indexercoordinator.node.http.EventRoutes;
import io.github.indexercoordinator.node.http.FleetHeaderCheck;
import io.github.indexercoordinator.node.http.HealthRoutes;
import io.github.indexercoordinator.node.http.HistoryRoutes;
import io.github.indexercoordinator.node.http.HttpVerticle;
import io.github.indexercoordinator.node.http.IndexerRoutes;
import io.github.indexercoordinator.node.http.LockRoutes;
import io.github.indexercoordinator.node.http.MetricsRoutes;
import io.github.indexercoordinator.node.http.OpenApiRoutes;
import io.github.indexercoordinator.node.http.OverviewRoutes;
import io.github.indexercoordinator.node.http.PauseRoutes;
import io.github.indexercoordinator.node.http.RunRoutes;
import io.github.indexercoordinator.node.http.SettingsJson;
import io.github.indexercoordinator.node.http.SilenceRoutes;
import io.github.indexercoordinator.node.http.StatusRoutes;
import io.github.indexercoordinator.time.VertxTimers;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;

/** Builds a node's HTTP server by connecting each group of routes to the parts that answer it. */
final class HttpApi {
    private HttpApi() {}

    /** @param token the HTTP token; {@code TokenRule} decides which requests need it */
    static HttpVerticle of(Vertx vertx, LiveConfiguration live, HostResources host, Node node, Secret token) {
        Configuration configuration = live.current();
        InstantSource wallClock = host.wallClock();
        KnownJobs jobs = node.triggers.jobs();
        LockOperations locks = node.stores.operations();
        NodeHistory history = node.history;
        Revoker revoker = new Revoker(live, locks, node.json, wallClock);
        Function<String, JsonObject> jobSettings = job -> SettingsJson.write(live.current(), job, wallClock.instant())
                .mergeIn(node.magento.backlog(job).map(ViewBacklog::json).orElseGet(JsonObject::new));
        Canceller.Outages outages = job -> node.fleet
                .monitor()
                .refresh(vertx.getOrCreateContext())
                .map(fleet -> MissedRunRule.hasMissedRunInOutage(job, fleet.snapshot()));
        return new HttpVerticle(
                configuration.http(),
                token,
                new ChallengeKeys(node.stores.records(), new VertxTimers(vertx), host.clock()),
                Limits.REQUEST_TIME,
                List.of(
                        new FleetHeaderCheck(configuration.fleet()),
                        node.triggers.httpRoutes(node.readiness),
                        new DashboardRoutes(vertx, Version.uplot()),
                        new OverviewRoutes(
                                vertx,
                                configuration.node(),
                                node.fleet::visibleJobs,
                                jobs,
                                since -> history.contention(
                                        node.fleet.visibleJobs().keySet(), since),
                                node.stores.locks(),
                                node.stores.ledgers(),
                                node.stores.health(),
                                node.fleet::nodesJson,
                                wallClock),
                        new IndexerRoutes(configuration.node(), jobs, locks, vertx.eventBus(), jobSettings),
                        new StatusRoutes(node.status, live.redactor()),
                        new PauseRoutes(jobs, live::jobs, locks, node.stores.redis()::askNodesToReread),
                        new SilenceRoutes(new Silences(node.stores.records()), node.fleet.monitor()),
                        new LockRoutes(jobs, locks, revoker, node.events),
                        new CancelRoutes(jobs, new Canceller(locks, revoker, outages), node.events),
                        new HistoryRoutes(history.fleet(), wallClock),
                        new ContentionRoutes(
                                vertx,
                                jobs,
                                since -> history.contention(live.jobs().keySet(), since),
                                wallClock),
                        new MetricsRoutes(vertx, () -> NodeRegistry.scrape(host.metrics())),
                        new EventRoutes(vertx, configuration.node(), history.recent(), history.journal()),
                        new RunRoutes(history.fleet(), wallClock),
                        new OpenApiRoutes(Version.current()),
                        new HealthRoutes(node.readiness)));
    }
}
