package io.github.indexercoordinator.store;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.MysqlSettings;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.store.link.LinkAdvice;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.store.link.MysqlLink;
import io.github.indexercoordinator.store.link.MysqlSessions;
import io.github.indexercoordinator.store.link.NameWatch;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisServer;
import io.github.indexercoordinator.store.link.RedisSubscription;
import io.github.indexercoordinator.store.memory.MemoryLockStore;
import io.github.indexercoordinator.store.migration.Format1Mysql;
import io.github.indexercoordinator.store.migration.MigratingStore;
import io.github.indexercoordinator.store.migration.PauseKeyImport;
import io.github.indexercoordinator.store.mysql.DatabaseTaggingStore;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.github.indexercoordinator.store.mysql.MysqlNames;
import io.github.indexercoordinator.store.records.MemoryRecordStore;
import io.github.indexercoordinator.store.records.MysqlRecordStore;
import io.github.indexercoordinator.store.records.RecordStore;
import io.github.indexercoordinator.store.records.RedisRecordStore;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of one process to its lock stores: Redis, MySQL or both. Without either, locks are kept in memory.
 * Connecting starts at construction, and a lost connection is reopened until {@link #close}. Thread-safe.
 */
public final class StoreConnections {
    private static final Logger LOG = LoggerFactory.getLogger(StoreConnections.class);
    private static final String NAME_CHECK = "name-check";

    private final Vertx vertx;
    private final Configuration configuration;
    private final StoreAddresses addresses;
    private final StoreHealth health;
    private final PauseKeyImport pauseKeys;
    private final RedisConnections redis;
    private final Optional<MysqlLockStore> mysql;
    private final LockStores locks;
    private final LedgerCache ledgers;
    private final SharedRecords records;
    private final Promise<Void> closed = Promise.promise();

    /** A role is part of the client name under which the servers list a connection. */
    private StoreConnections(
            Vertx vertx,
            Configuration configuration,
            BootClock clock,
            String role,
            String redisReadRole,
            StoreHealth health,
            PauseKeyImport pauseKeys) {
        this.vertx = vertx;
        this.configuration = configuration;
        this.addresses = new StoreAddresses(configuration);
        this.health = health;
        this.pauseKeys = pauseKeys;
        redis = new RedisConnections(vertx, configuration, role, redisReadRole, health, pauseKeys);
        mysql = configuration.mysql().map(settings -> connectMysql(settings, role));
        locks = lockStores(clock);
        ledgers = new LedgerCache(new LockOperations(locks), clock);
        records = new SharedRecords(recordStores(clock), locks.quorum());
    }

    /** Connects a node. Lock writes get their own Redis connection, so that reads cannot delay a heartbeat. */
    public static StoreConnections ofNode(
            Vertx vertx, Configuration configuration, BootClock clock, StoreHealth health) {
        StoreConnections stores =
                new StoreConnections(vertx, configuration, clock, "locks", "looks", health, PauseKeyImport.ofNode());
        stores.logFirstConnections();
        return stores;
    }

    private void logFirstConnections() {
        redis.logFirstConnections();
        mysql.ifPresent(store -> health.firstAttempt(store.name())
                .onSuccess(up -> LOG.info(
                        "connected to MySQL at {}", store.link().address().hostAndPort())));
    }

    /**
     * Opens the connections that this node's local socket uses. Reads and writes share one connection to each Redis
     * server.
     */
    public StoreConnections openForSocket(Vertx socketVertx, BootClock clock) {
        return ofClient(socketVertx, configuration, clock, pauseKeys);
    }

    private static StoreConnections ofClient(
            Vertx vertx, Configuration configuration, BootClock clock, PauseKeyImport pauseKeys) {
        StoreHealth health = new StoreHealth(InstantSource.system(), StoreHealth.Listener.NONE);
        return new StoreConnections(vertx, configuration, clock, "cli", "cli", health, pauseKeys);
    }

    /** Connects a CLI command like a local socket, except that MySQL logins are not retried after a TLS error. */
    public static StoreConnections ofCommand(Vertx vertx, Configuration configuration, BootClock clock) {
        // This must precede the first login, which the constructor starts.
        Optional<Runnable> allowLogins = configuration
                .mysql()
                .map(settings -> new StoreAddresses(configuration).mysql(settings, "cli"))
                .map(MysqlLink::stopAfterTlsError);
        StoreConnections stores = ofClient(vertx, configuration, clock, PauseKeyImport.ofCommand());
        allowLogins.ifPresent(action -> stores.closed.future().onComplete(done -> action.run()));
        return stores;
    }

    /** Whether the configuration names a lock store that other processes can reach. */
    public static boolean hasSharedStore(Configuration configuration) {
        return configuration.redis().topology() != Topology.NONE
                || configuration.mysql().isPresent();
    }

    private MysqlLockStore connectMysql(MysqlSettings settings, String role) {
        MysqlAddress address = addresses.mysql(settings, role);
        MysqlNames names = new MysqlNames(
                address.database(),
                configuration.lockKeys(),
                settings.getLock(),
                settings.lockName(),
                settings.table());
        boolean grants =
                redis.lockStores().size() == 1 && !configuration.redis().required() && !settings.required();
        return new MysqlLockStore(
                vertx, address, names, grants, new SecureRandom(), health.listenerFor(MysqlLockStore.NAME));
    }

    private LockStores lockStores(BootClock clock) {
        List<LockStores.Member> members = new ArrayList<>(redis.lockStores());
        if (addresses.redlock()) {
            return new LockStores(members, members.size() / 2 + 1);
        }
        mysql.map(this::mysqlMember).ifPresent(members::add);
        if (members.isEmpty()) {
            members.add(new LockStores.Member(memoryStore(clock), true, Duration.ZERO));
            health.markUp(MemoryLockStore.NAME);
        }
        return new LockStores(members);
    }

    /**
     * Wraps the MySQL store for migration and database tagging. Tagging is the outer layer, because the migration must
     * see a restored ledger as it is stored. Otherwise the migration would import the old columns again.
     */
    private LockStores.Member mysqlMember(MysqlLockStore store) {
        MysqlSettings settings = configuration.mysql().orElseThrow();
        LockStore migrating = new MigratingStore(
                store,
                new Format1Mysql(store.link(), settings.table(), configuration.lockKeys()),
                configuration.triggers().remember());
        LockStore tagging =
                new DatabaseTaggingStore(migrating, store.link().address().database());
        return new LockStores.Member(tagging, settings.required(), settings.commandTimeout());
    }

    /** The store's time follows the boot clock, because the wall clock can jump. */
    private static MemoryLockStore memoryStore(BootClock clock) {
        long start = System.currentTimeMillis() * 1000 - clock.now().toNanos() / 1000;
        return new MemoryLockStore(() -> start + clock.now().toNanos() / 1000);
    }

    /** Records use the read connections, so that they never delay a node's lease heartbeats. */
    private List<RecordStore> recordStores(BootClock clock) {
        List<RecordStore> stores = new ArrayList<>();
        redis.all().forEach(link -> stores.add(new RedisRecordStore(link, redis.eventNames().stream())));
        if (mysql.isPresent() && !addresses.redlock()) {
            String table = configuration.mysql().orElseThrow().table();
            stores.add(new MysqlRecordStore(
                    mysql.get().link(), () -> health.error(MysqlLockStore.NAME), table, configuration.lockKeys()));
        }
        return stores.isEmpty()
                ? List.of(new MemoryRecordStore(() -> clock.now().toNanos() / 1000))
                : stores;
    }

    /** The lock stores, Redis before MySQL. */
    public LockStores locks() {
        return locks;
    }

    /** Reads, pauses and revokes locks. */
    public LockOperations operations() {
        return new LockOperations(locks);
    }

    /** The cache of the jobs' locks and ledgers, for callers that poll many jobs. */
    public LedgerCache ledgers() {
        return ledgers;
    }

    /** Fleet-wide state that belongs to no job, kept on the same servers as the locks. */
    public SharedRecords records() {
        return records;
    }

    /** Which stores are up. */
    public StoreHealth health() {
        return health;
    }

    /** The Redis servers, of which there may be none. */
    public RedisConnections redis() {
        return redis;
    }

    /** The connection to MySQL, if one is configured. With Redlock, it holds no locks. */
    public Optional<MysqlLockStore> mysql() {
        return mysql;
    }

    /**
     * Creates a watch for the host name of each lock store. Sentinel and Cluster get none, because they announce their
     * primary themselves.
     *
     * @param socket the connections that this node's local socket has to the same stores
     * @param subscriptions maps the index of a Redis server to the node's subscription, once that has started
     * @return the watches by lock store name
     */
    public Map<String, NameWatch> nameWatches(
            Optional<StoreConnections> socket,
            IntFunction<Optional<RedisSubscription>> subscriptions,
            BootClock clock) {
        List<StoreConnections> all =
                Stream.concat(Stream.of(this), socket.stream()).toList();
        Map<String, NameWatch> watches = new LinkedHashMap<>();
        List<RedisServer> servers = addresses.everyRedis(NAME_CHECK);
        String keyPrefix = redis.eventNames().stream() + ":" + NAME_CHECK + ":";
        for (int i = 0; i < servers.size(); i++) {
            int index = i;
            if (servers.get(index) instanceof RedisAddress address) {
                List<RedisLink> links =
                        all.stream().flatMap(each -> each.redis.links(index)).toList();
                watches.put(
                        RedisConnections.storeName(index, servers.size()),
                        NameWatch.ofRedis(vertx, address, keyPrefix, links, () -> subscriptions.apply(index)));
            }
        }
        if (mysql.isPresent() && !addresses.redlock()) {
            MysqlAddress address = addresses.mysql(configuration.mysql().orElseThrow(), NAME_CHECK);
            List<MysqlLink> links = all.stream()
                    .flatMap(each -> each.mysql.orElseThrow().links().stream())
                    .toList();
            watches.put(MysqlLockStore.NAME, NameWatch.ofMysql(vertx, address, clock, links));
        }
        return watches;
    }

    /** Finds and kills the MySQL sessions that a killed command leaves behind. Empty without MySQL. */
    public Optional<DatabaseSessions> sessions() {
        return mysql.map(store -> new MysqlSessions(vertx, store.link(), magentoUser()));
    }

    /**
     * Whether Magento and the coordinator log in to MySQL as the same user. The coordinator can then see and kill
     * Magento's sessions without further grants.
     */
    public boolean sharesMysqlUserWithMagento() {
        return mysql.filter(store -> store.link().address().user().equals(magentoUser()))
                .isPresent();
    }

    private String magentoUser() {
        return configuration.magento().map(MagentoSettings::databaseUser).orElse("");
    }

    /**
     * Waits for the first attempt to connect to each store. A request sent earlier could time out while the JVM is
     * still loading the client's classes.
     *
     * @return fails if every store is down, or as {@link RedisConnections#checkSetup} does
     */
    public Future<Void> connected() {
        List<Future<Void>> attempts = firstAttempts();
        return onCallersContext(vertx, Future.join(attempts))
                .transform(ended -> redis.checkSetup())
                .compose(checked -> attempts.stream().anyMatch(Future::succeeded)
                        ? Future.succeededFuture()
                        : Future.failedFuture(connectionErrors()));
    }

    /** Fails if a first attempt to connect has ended in a linkage error. Does not wait for any attempt. */
    public Future<Void> checkLibraries() {
        for (Future<Void> attempt : firstAttempts()) {
            if (attempt.cause() instanceof LinkFailure failure && failure.isLinkageError()) {
                return Future.failedFuture(new IllegalStateException(failure.getMessage() + "; " + LinkAdvice.LINKAGE));
            }
        }
        return Future.succeededFuture();
    }

    /** The result of the first attempt to connect, for each lock store. */
    public List<Future<Void>> firstAttempts() {
        return locks.members().stream()
                .map(member -> health.firstAttempt(member.name()))
                .toList();
    }

    private String connectionErrors() {
        return locks.members().stream()
                .flatMap(member -> health.error(member.name()).stream())
                .collect(Collectors.joining("; "));
    }

    /**
     * Returns a future that completes on the caller's context instead of a connection's. A client that the caller
     * created on a connection's context would be closed together with that connection.
     */
    static Future<Void> onCallersContext(Vertx vertx, Future<?> attempts) {
        return Future.fromCompletionStage(attempts.toCompletionStage(), vertx.getOrCreateContext())
                .mapEmpty();
    }

    /** Closes the connections. Never fails. */
    public Future<Void> close() {
        // With Redlock, MySQL is connected without being a lock store.
        Optional<MysqlLockStore> separate = mysql.filter(store -> addresses.redlock());
        return Future.join(locks.close(), separate.map(MysqlLockStore::close).orElseGet(Future::succeededFuture))
                .otherwiseEmpty()
                .andThen(done -> closed.tryComplete())
                .mapEmpty();
    }
}
