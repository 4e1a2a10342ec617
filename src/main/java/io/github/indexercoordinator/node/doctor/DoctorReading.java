package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.host.Version;
import io.github.indexercoordinator.lock.LockStores.Member;
import io.github.indexercoordinator.magento.MagentoModule;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.github.indexercoordinator.store.redis.RedisLockStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Queries the stores for the checks of {@code doctor}. Use each instance once, on the command's event loop. */
public final class DoctorReading {

    private final Configuration configuration;
    private final StoreConnections stores;
    private final MagentoModule shop;
    private final List<Finding> findings = new ArrayList<>();
    private final Map<String, Duration> clocks = new LinkedHashMap<>();
    private Optional<MagentoModule.Extensions> lastRun = Optional.empty();

    /** The findings, and what the last scheduled run of {@code index_cron} reported about the shop's extensions. */
    public record Result(List<Finding> findings, Optional<MagentoModule.Extensions> lastRun) {}

    public DoctorReading(Configuration configuration, StoreConnections stores, MagentoModule shop) {
        this.configuration = configuration;
        this.stores = stores;
        this.shop = shop;
    }

    /** Runs the checks. Stores that could not be connected come first in the findings. Never fails. */
    public Future<Result> read() {
        stores.locks().members().forEach(this::checkConnection);
        return redis().compose(done -> mysql())
                .compose(done -> fleet())
                .compose(done -> magento())
                .map(done -> {
                    findings.addAll(ClockChecks.of(clocks));
                    return new Result(findings, lastRun);
                });
    }

    private void checkConnection(Member member) {
        Throwable cause = stores.health().firstAttempt(member.name()).cause();
        if (cause != null) {
            findings.add(StoreChecks.connectionFailure(member.name(), cause, String.valueOf(cause.getMessage())));
        }
    }

    private Future<@Nullable Void> redis() {
        return stores.redis()
                .any()
                .filter(link -> responds(RedisLockStore.NAME))
                .map(link -> reportingFailure(RedisLockStore.NAME, () -> redis(link)))
                .orElseGet(Future::succeededFuture);
    }

    private boolean responds(String store) {
        return stores.health().error(store).isEmpty();
    }

    private Future<@Nullable Void> reportingFailure(String store, Supplier<Future<@Nullable Void>> checks) {
        return checks.get().recover(cause -> {
            findings.add(Finding.silent(
                    store, "a check failed: " + cause.getMessage(), "check whether the server is overloaded"));
            return Future.succeededFuture();
        });
    }

    private Future<@Nullable Void> redis(RedisLink redis) {
        Context context = Objects.requireNonNull(Vertx.currentContext());
        return inspect(redis)
                .compose(done -> inspectOtherServers(redis))
                .compose(done -> RedisTrial.subscription(context, configuration))
                .onSuccess(refusal -> refusal.ifPresent(findings::add))
                .compose(done -> clock(redis))
                .compose(done -> stores.redis().failoverDelay())
                .onSuccess(failoverDelay -> failoverDelay
                        .filter(delay -> configuration.mysql().isEmpty())
                        .flatMap(delay -> StoreChecks.failover(
                                delay, configuration.indexers().values()))
                        .ifPresent(findings::add))
                .mapEmpty();
    }

    /** Checks the other Redis servers that are up, because Redlock relies on all of them. */
    private Future<?> inspectOtherServers(RedisLink first) {
        Future<?> inspected = Future.succeededFuture();
        for (RedisLink other : stores.redis().all()) {
            if (other != first && other.isUp()) {
                inspected = inspected.compose(before -> inspect(other));
            }
        }
        return inspected;
    }

    private Future<?> inspect(RedisLink redis) {
        return facts(redis)
                .compose(facts -> PersistenceAdvice.read(redis, facts, configuration)
                        .map(advice -> RedisChecks.of(facts, advice)))
                .onSuccess(findings::addAll)
                .compose(checked ->
                        RedisTrial.commands(redis, configuration, stores.redis().keys()))
                .compose(fault -> {
                    if (fault.isPresent()) {
                        return Future.succeededFuture(List.of(fault.get()));
                    }
                    return PauseKeyChecks.of(
                            redis, stores, List.copyOf(configuration.indexers().keySet()));
                })
                .onSuccess(findings::addAll);
    }

    private Future<?> clock(RedisLink redis) {
        Instant sentAt = Instant.now();
        return redis.time().onSuccess(time -> clocks.put("redis", ClockChecks.ahead(sentAt, time, Instant.now())));
    }

    private Future<RedisFacts> facts(RedisLink redis) {
        Future<Map<String, String>> info = redis.send(Request.cmd(Command.INFO))
                .map(text -> RedisFacts.read(String.valueOf(text)))
                .recover(denied -> redis.version().map(version -> Map.of("redis_version", version)))
                .otherwise(Map.of());
        Future<Optional<List<String>>> refused = RedisRights.refused(
                        redis, configuration, stores.redis().eventNames())
                .otherwise(Optional.empty());
        Future<MagentoKeys> magento = MagentoKeys.in(redis);
        return Future.all(info, refused, magento)
                .map(all -> new RedisFacts(redis.hostAndPort(), info.result(), refused.result(), magento.result()));
    }

    private Future<?> fleet() {
        return new FleetReader(configuration, FleetSources.of(stores))
                .read(configuration.indexers().values())
                .onSuccess(fleet -> findings.addAll(NodeChecks.of(fleet, Version.current())));
    }

    private Future<@Nullable Void> magento() {
        return shop.readProblems()
                .map(faults -> faults.stream()
                        .map(fault -> fault.severity() == Problem.Severity.CRITICAL
                                ? Finding.problem("magento", fault.summary(), fault.remedy())
                                : Finding.warning("magento", fault.summary(), fault.remedy()))
                        .toList())
                .otherwise(cause ->
                        List.of(Finding.warning("magento", "cannot check the indexers: " + cause.getMessage(), "")))
                .compose(found -> {
                    findings.addAll(found);
                    return shop.readExtensions();
                })
                .compose(extensions -> {
                    lastRun = extensions;
                    // A failure to read the tables is already among the findings.
                    return shop.readUpdatedOnSave().otherwise(List.of());
                })
                .compose(onSave -> {
                    MagentoChecks.updatedOnSave(onSave).ifPresent(findings::add);
                    if (configuration.magentoKeepsUnchangedListings()) {
                        MagentoChecks.listingsNotKept(onSave).ifPresent(findings::add);
                    }
                    return magentosCron();
                });
    }

    private Future<@Nullable Void> magentosCron() {
        boolean replaced = !configuration.refusesIndexing()
                && configuration.indexers().values().stream().anyMatch(IndexerSettings::updatesViews);
        return (replaced ? shop.cronStillIndexes() : Future.succeededFuture(false)).map(indexes -> {
            if (indexes) {
                findings.add(Finding.warning(
                        "magento",
                        "Magento's cron still runs the index group on some server, without the coordinator's locks",
                        "on every server, replace Magento's cron:run line with the crontab lines below"));
            }
            return null;
        });
    }

    private Future<@Nullable Void> mysql() {
        return stores.mysql()
                .filter(store -> responds(store.name()))
                .map(store -> reportingFailure(store.name(), () -> mysql(store)))
                .orElseGet(Future::succeededFuture);
    }

    private Future<@Nullable Void> mysql(MysqlLockStore store) {
        Instant sentAt = Instant.now();
        boolean socket =
                configuration.magento().filter(MagentoSettings::databaseSocket).isPresent();
        return MysqlServer.query(store.link()).compose(server -> {
            clocks.put("mysql", ClockChecks.ahead(sentAt, server.now(), Instant.now()));
            return stores.sessions().orElseThrow().canIdentify().map(identifies -> {
                findings.addAll(MysqlChecks.of(server, stores.sharesMysqlUserWithMagento(), identifies, socket));
                return null;
            });
        });
    }
}
