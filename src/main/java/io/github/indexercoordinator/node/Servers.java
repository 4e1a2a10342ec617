package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.contention.ContentionReading;
import io.github.indexercoordinator.event.redis.EventNames;
import io.github.indexercoordinator.history.FleetHistory;
import io.github.indexercoordinator.history.OutputPart;
import io.github.indexercoordinator.history.RunReference;
import io.github.indexercoordinator.history.redis.RedisOutputs;
import io.github.indexercoordinator.link.DatabaseSessions;
import io.github.indexercoordinator.link.RedisLink;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.StoreHealth;
import io.github.indexercoordinator.lock.mysql.MysqlLockStore;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.watch.Backlogs;
import io.github.indexercoordinator.magento.watch.ShopFault;
import io.github.indexercoordinator.magento.watch.ShopQueries;
import io.github.indexercoordinator.records.SharedRecords;
import io.github.indexercoordinator.store.Histories;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A command's access to the configured servers: the lock stores, the stored history and Magento's database. It has no
 * logic of its own, and keeps its methods because {@link HostResources.StatusPage} exposes it. Thread-safe.
 */
public final class Servers {
    /** A status page must not wait long for a node that is down. */
    private static final Duration STATUS_PATIENCE = Duration.ofSeconds(2);

    private final StoreConnections stores;
    private final Histories histories;
    private final ShopQueries shop;

    Servers(Vertx vertx, Configuration configuration, StoreConnections stores) {
        this.stores = stores;
        histories = new Histories(vertx, configuration, stores);
        shop = new ShopQueries(vertx, configuration, stores.operations());
    }

    /** Starts to connect. Wait for {@link #up} before the first request. */
    public static Servers ofCommand(Vertx vertx, Configuration configuration, BootClock clock) {
        return new Servers(vertx, configuration, StoreConnections.ofCommand(vertx, configuration, clock));
    }

    /** See {@link StoreConnections#shared}. */
    public static boolean shared(Configuration configuration) {
        return StoreConnections.shared(configuration);
    }

    /** The names of the event channels and streams. */
    public static EventNames eventNames(Configuration configuration) {
        return RedisConnections.eventNames(configuration);
    }

    /** Reads a Redis server's clock. */
    public static Future<Instant> time(RedisLink redis) {
        return redis.time();
    }

    public StoreConnections stores() {
        return stores;
    }

    public ShopQueries shopQueries() {
        return shop;
    }

    Optional<ShopDatabase> shop() {
        return shop.database();
    }

    /** See {@link StoreConnections#connected}. */
    public Future<Void> up() {
        return stores.connected();
    }

    /** See {@link RedisConnections#connected}. */
    public Future<Void> redisUp() {
        return stores.redis().connected();
    }

    /** See {@link RedisConnections#checkSetup}. */
    public Future<Void> fit() {
        return stores.redis().checkSetup();
    }

    public LockStores locks() {
        return stores.locks();
    }

    public LockOperations operations() {
        return stores.operations();
    }

    public SharedRecords records() {
        return stores.records();
    }

    public StoreHealth health() {
        return stores.health();
    }

    /** See {@link RedisConnections#any}. */
    public Optional<RedisLink> redis() {
        return stores.redis().any();
    }

    public List<RedisLink> everyRedis() {
        return stores.redis().all();
    }

    /** See {@link RedisConnections#failoverDelay}. */
    public Future<Optional<Duration>> sentinelsPatience() {
        return stores.redis().failoverDelay();
    }

    public Optional<MysqlLockStore> mysql() {
        return stores.mysql();
    }

    /** See {@link StoreConnections#sessions}. */
    public Optional<DatabaseSessions> sessions(BootClock clock) {
        return stores.sessions(clock);
    }

    /** See {@link StoreConnections#sharesMysqlUserWithMagento}. */
    public boolean sharesUser() {
        return stores.sharesMysqlUserWithMagento();
    }

    /** The fleet's events. Empty without Redis. */
    public Optional<FleetHistory> history() {
        return histories.inRedis(STATUS_PATIENCE);
    }

    /** The history from the stores and these other sources. */
    public FleetHistory history(FleetHistory.Local local) {
        return histories.fleet(() -> histories.configuration().indexers().keySet(), local);
    }

    /** The last lines of failed runs. Empty without Redis. */
    public Optional<RedisOutputs> outputs() {
        return redis().map(link -> new RedisOutputs(link::send, stores.redis().eventNames()));
    }

    /** A run's output after this line. Empty without Redis, or if no node has it. */
    public Future<Optional<OutputPart>> output(String indexer, String runId, long after) {
        return history()
                .map(fleet -> fleet.tail(RunReference.of(indexer, runId), after)
                        .map(Optional::of)
                        .otherwise(Optional.empty()))
                .orElseGet(() -> Future.succeededFuture(Optional.empty()));
    }

    /** Analyzes which of these jobs have waited for each other. Empty without Redis. */
    public Optional<ContentionReading> contention(Collection<String> indexers) {
        return history().map(fleet -> new ContentionReading(indexers, fleet, InstantSource.system()));
    }

    /** Counts the pending changes of Magento's views. Empty without Magento's database. */
    public Optional<Backlogs> backlogs() {
        return shop.backlogs();
    }

    /** Whether Magento's own cron has recently run its index jobs. False without Magento's database. */
    public Future<Boolean> magentosCronIndexes() {
        return shop.cronStillIndexes();
    }

    /** The shop's current faults. Fails if its database or the lock stores are unreachable. */
    public Future<List<ShopFault>> shopFaults() {
        return shop.faults();
    }

    /** Closes the connections. Never fails. */
    public Future<Void> close() {
        return Future.join(stores.close(), shop.close()).mapEmpty();
    }

    /** Has the nodes read a pause or resume at once. Never fails. */
    public Future<Void> askNodesToReread() {
        return stores().redis().askNodesToReread();
    }
}
