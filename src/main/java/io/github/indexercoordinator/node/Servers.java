package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.MysqlSettings;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.contention.ContentionReading;
import io.github.indexercoordinator.event.OutputPart;
import io.github.indexercoordinator.event.redis.EventNames;
import io.github.indexercoordinator.event.redis.LiveOutputs;
import io.github.indexercoordinator.event.redis.RedisHistory;
import io.github.indexercoordinator.event.redis.RedisOutputs;
import io.github.indexercoordinator.link.DatabaseSessions;
import io.github.indexercoordinator.link.HealthCheck;
import io.github.indexercoordinator.link.LinkFailure;
import io.github.indexercoordinator.link.LinkListener;
import io.github.indexercoordinator.link.LinkPair;
import io.github.indexercoordinator.link.MysqlAddress;
import io.github.indexercoordinator.link.MysqlReads;
import io.github.indexercoordinator.link.MysqlSessions;
import io.github.indexercoordinator.link.RedisLink;
import io.github.indexercoordinator.link.RedisServer;
import io.github.indexercoordinator.link.SentinelGroup;
import io.github.indexercoordinator.link.ServerRun;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.LockStores.Member;
import io.github.indexercoordinator.lock.StoreHealth;
import io.github.indexercoordinator.lock.memory.MemoryLockStore;
import io.github.indexercoordinator.lock.mysql.DatabaseTaggingStore;
import io.github.indexercoordinator.lock.mysql.MysqlLockStore;
import io.github.indexercoordinator.lock.mysql.MysqlNames;
import io.github.indexercoordinator.lock.redis.RedisKeys;
import io.github.indexercoordinator.lock.redis.RedisLockStore;
import io.github.indexercoordinator.magento.Backlogs;
import io.github.indexercoordinator.magento.ShopDatabase;
import io.github.indexercoordinator.magento.ShopFault;
import io.github.indexercoordinator.magento.ShopHealth;
import io.github.indexercoordinator.magento.ShopJobs;
import io.github.indexercoordinator.migration.Format1Mysql;
import io.github.indexercoordinator.migration.Format1Redis;
import io.github.indexercoordinator.migration.MigratingStore;
import io.github.indexercoordinator.records.MemoryRecordStore;
import io.github.indexercoordinator.records.MysqlRecordStore;
import io.github.indexercoordinator.records.RecordStore;
import io.github.indexercoordinator.records.RedisRecordStore;
import io.github.indexercoordinator.records.SharedRecords;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The servers that a configuration names, and the connections to them: opened here for nodes and for commands alike. May be used from any
 * thread.
 */
public final class Servers {
    private final Vertx vertx;
    private final Configuration configuration;
    private final Addresses addresses;
    private final StoreHealth health;
    private final List<RedisPart> redis = new ArrayList<>();
    private final Optional<MysqlLockStore> mysql;
    private final Optional<ShopDatabase> shop;
    private final Optional<MysqlReads> reads;
    private final LockStores locks;
    private final SharedRecords records;

    /**
     * Opens the connections. A node has one to Redis for each purpose, so that no heartbeat waits behind what others ask; a command has one
     * for all.
     *
     * @param role what the connections are called
     * @param redisLooks what the second one is called; that of the first, if there is only one
     * @param health hears how the lock stores fare
     */
    private Servers(
            Vertx vertx,
            Configuration configuration,
            BootClock clock,
            String role,
            String redisLooks,
            StoreHealth health) {
        this.vertx = vertx;
        this.configuration = configuration;
        addresses = new Addresses(configuration);
        this.health = health;
        List<Member> members = new ArrayList<>(redisMembers(role, redisLooks));
        mysql = configuration.mysql().map(settings -> mysqlStore(settings, role));
        if (addresses.redlock()) {
            locks = new LockStores(members, members.size() / 2 + 1);
        } else {
            mysql.ifPresent(store -> members.add(new Member(
                    migratingAndTagging(store),
                    configuration.mysql().orElseThrow().required(),
                    mysqlTimeout())));
            if (members.isEmpty()) {
                members.add(new Member(memory(clock), true, Duration.ZERO));
                health.responds(MemoryLockStore.NAME);
            }
            locks = new LockStores(members);
        }
        records = new SharedRecords(recordStores(clock), locks.quorum());
        reads = configuration.magento().isPresent()
                ? configuration.mysql().map(settings -> new MysqlReads(vertx, addresses.mysql(settings, "reads")))
                : Optional.empty();
        shop = reads.map(asked -> new ShopDatabase(
                asked::ask, asked::change, configuration.magento().orElseThrow().tablePrefix()));
    }

    /** For a node. */
    static Servers ofNode(Vertx vertx, Configuration configuration, BootClock clock, StoreHealth health) {
        return new Servers(vertx, configuration, clock, "locks", "looks", health);
    }

    /** For a command. */
    public static Servers ofCommand(Vertx vertx, Configuration configuration, BootClock clock) {
        return new Servers(
                vertx,
                configuration,
                clock,
                "cli",
                "cli",
                new StoreHealth(InstantSource.system(), StoreHealth.Listener.NONE));
    }

    /** Whether a configuration names a lock store that other processes see. */
    public static boolean shared(Configuration configuration) {
        return configuration.redis().topology() != Topology.NONE
                || configuration.mysql().isPresent();
    }

    /**
     * One server of Redis, or what stands for one.
     *
     * @param name of its lock store
     * @param link for questions
     */
    private record RedisPart(String name, RedisLink link, ServerRun run) {}

    private List<Member> redisMembers(String role, String looksRole) {
        List<RedisServer> forWrites = addresses.everyRedis(role);
        List<RedisServer> forLooks = addresses.everyRedis(looksRole);
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < forWrites.size(); i++) {
            String name = RedisLockStore.NAME + (forWrites.size() == 1 ? "" : "-" + (i + 1));
            ServerRun run = new ServerRun(
                    addresses.redlock() || configuration.redis().waitAfterStart(),
                    eventNames(configuration).stream() + ":durable-since");
            LinkPair links = new LinkPair(health.of(name));
            HealthCheck<RedisLink.Scripts> writable = RedisLockStore.writeCheck(configuration.lockKeys());
            boolean shared = looksRole.equals(role);
            RedisLink writes =
                    redisLink(forWrites.get(i), links.writes(), run, shared ? writable.onlyAfterFailures() : writable);
            HealthCheck<RedisLink.Scripts> readable =
                    writable.forReader(writes::isUp, () -> writable.routine().apply(writes::run));
            RedisLink looks = shared ? writes : redisLink(forLooks.get(i), links.reads(), run, readable);
            redis.add(new RedisPart(name, looks, run));
            members.add(new Member(
                    migrating(
                            new RedisLockStore(
                                    name,
                                    writes,
                                    looks,
                                    redisKeys(),
                                    () -> run.sinceDataLoss().orElse(LockStore.FOREVER)),
                            looks),
                    configuration.redis().required() && !addresses.redlock(),
                    configuration.redis().commandTimeout()));
        }
        return members;
    }

    private MigratingStore migrating(RedisLockStore store, RedisLink looks) {
        return new MigratingStore(
                store,
                new Format1Redis(vertx, looks, redisKeys()),
                configuration.triggers().remember());
    }

    /** The migration must see a restored ledger as it is stored, or it would import the old columns again. */
    private LockStore migratingAndTagging(MysqlLockStore store) {
        String table = configuration.mysql().orElseThrow().table();
        LockStore migrating = new MigratingStore(
                store,
                new Format1Mysql(store.link(), table, configuration.lockKeys()),
                configuration.triggers().remember());
        return new DatabaseTaggingStore(migrating, store.link().address().database());
    }

    private RedisLink redisLink(
            RedisServer server, LinkListener listener, ServerRun run, HealthCheck<RedisLink.Scripts> check) {
        return new RedisLink(vertx, server, new SecureRandom(), listener, run, check);
    }

    private MysqlLockStore mysqlStore(MysqlSettings settings, String role) {
        MysqlAddress address = addresses.mysql(settings, role);
        MysqlNames names = new MysqlNames(
                address.database(),
                configuration.lockKeys(),
                settings.getLock(),
                settings.lockName(),
                settings.table());
        return new MysqlLockStore(vertx, address, names, new SecureRandom(), health.of(MysqlLockStore.NAME));
    }

    /** Records use the read connections, so that they never delay a node's lease heartbeats. */
    private List<RecordStore> recordStores(BootClock clock) {
        List<RecordStore> stores = new ArrayList<>();
        redis.forEach(part -> stores.add(new RedisRecordStore(part.link(), eventNames(configuration).stream())));
        if (mysql.isPresent() && !addresses.redlock()) {
            String table = configuration.mysql().orElseThrow().table();
            stores.add(new MysqlRecordStore(
                    mysql.get().link(), () -> health.silence(MysqlLockStore.NAME), table, configuration.lockKeys()));
        }
        return stores.isEmpty()
                ? List.of(new MemoryRecordStore(() -> clock.now().toNanos() / 1000))
                : stores;
    }

    private Duration mysqlTimeout() {
        return configuration.mysql().orElseThrow().commandTimeout();
    }

    /** Its clock never steps, as the wall clock may. */
    private static MemoryLockStore memory(BootClock clock) {
        long start = System.currentTimeMillis() * 1000 - clock.now().toNanos() / 1000;
        return new MemoryLockStore(() -> start + clock.now().toNanos() / 1000);
    }

    private RedisKeys redisKeys() {
        EventNames events = eventNames(configuration);
        return new RedisKeys(
                configuration.lockKeys(),
                events.channelPrefix(),
                events.stream(),
                events.locks(),
                configuration.history().maxLength(),
                configuration.history().keep());
    }

    /** Where the lock store in Redis keeps what it remembers of an indexer. */
    String ledgerKey(String indexer) {
        return redisKeys().ledger(indexer);
    }

    /** What the events' channels and streams are called. */
    public static EventNames eventNames(Configuration configuration) {
        return new EventNames(
                configuration.namespace() + configuration.events().channel(),
                configuration.namespace() + configuration.history().stream());
    }

    /** The lock stores: Redis first, then MySQL; where neither is configured, the memory of this process. */
    public LockStores locks() {
        return locks;
    }

    /** Fleet-wide state that belongs to no job, kept on the same servers as the locks. */
    public SharedRecords records() {
        return records;
    }

    /** What people do with the locks. */
    public LockOperations operations() {
        return new LockOperations(locks);
    }

    /** How the lock stores fare. */
    public StoreHealth health() {
        return health;
    }

    /** The connection for questions to Redis, of several one that stands; empty where none is configured. */
    public Optional<RedisLink> redis() {
        List<RedisLink> all = everyRedis();
        return all.stream()
                .filter(RedisLink::isUp)
                .findFirst()
                .or(() -> all.stream().findFirst());
    }

    /** What a run of any node has printed after so many lines; empty where nobody knows it, and without Redis. */
    public Future<Optional<OutputPart>> output(String indexer, String runId, long after) {
        return redis().map(link ->
                        new LiveOutputs(link::send, eventNames(configuration)).read(vertx, indexer, runId, after))
                .orElseGet(() -> Future.succeededFuture(Optional.empty()));
    }

    /** The connections to all servers of Redis, for what each must be told. */
    public List<RedisLink> everyRedis() {
        return redis.stream().map(RedisPart::link).toList();
    }

    /** Whether there is a Redis that responds. */
    boolean redisResponds() {
        return redis.stream().anyMatch(part -> !health.silent(part.name()));
    }

    /** Completes once a Redis responds; fails once the first try for each has failed. */
    public Future<Void> redisUp() {
        return onCallersContext(Future.any(
                redis.stream().map(part -> health.firstOf(part.name())).toList()));
    }

    /** A client that the caller created on a connection's context would be closed together with that connection. */
    private Future<Void> onCallersContext(Future<?> attempts) {
        return Future.fromCompletionStage(attempts.toCompletionStage(), vertx.getOrCreateContext())
                .mapEmpty();
    }

    /** The lock store in MySQL; empty where none is configured. */
    public Optional<MysqlLockStore> mysql() {
        return mysql;
    }

    /** For how long a Redis must be silent before sentinels replace it; empty where none watch it, or they do not respond. */
    public Future<Optional<Duration>> sentinelsPatience() {
        return !redis.isEmpty() && addresses.anyRedis("cli") instanceof SentinelGroup group
                ? group.patience(vertx).map(Optional::of).otherwise(Optional.empty())
                : Future.succeededFuture(Optional.empty());
    }

    /** What time it is for a server. */
    public static Future<Instant> time(RedisLink redis) {
        return redis.send(Request.cmd(Command.TIME))
                .map(time -> time == null
                        ? Instant.now()
                        : Instant.ofEpochSecond(
                                time.get(0).toLong(), time.get(1).toLong() * 1000));
    }

    /** What commands may leave in MySQL, and the means to end it; empty where none is configured. */
    public Optional<DatabaseSessions> sessions(BootClock clock) {
        return mysql.map(store -> new MysqlSessions(vertx, store.link(), clock, magentosUser()));
    }

    private String magentosUser() {
        return configuration.magento().map(MagentoSettings::databaseUser).orElse("");
    }

    /** Whether Magento's commands use MySQL as the same user as we do, who then sees and may end their sessions. */
    public boolean sharesUser() {
        return mysql.filter(store -> store.link().address().user().equals(magentosUser()))
                .isPresent();
    }

    /** Magento's database; empty where there is no Magento or no MySQL. */
    Optional<ShopDatabase> shop() {
        return shop;
    }

    /** What Magento's indexers on schedule have yet to do; empty where nobody can say. */
    public Optional<Backlogs> backlogs() {
        return shop.map(shopJobs()::backlogs);
    }

    /** Whether Magento's own cron has worked on indexes lately; false where nobody can say. */
    public Future<Boolean> magentosCronIndexes() {
        return shop.map(database -> database.cronIndexes(Instant.now())).orElseGet(() -> Future.succeededFuture(false));
    }

    /** The shop's current faults. Fails if its database or the lock stores are unreachable. */
    public Future<List<ShopFault>> shopFaults() {
        return new ShopHealth(shopJobs(), shop, Duration.ZERO).read(Instant.now());
    }

    private ShopJobs shopJobs() {
        return new ShopJobs(configuration, operations()::status);
    }

    /** What Redis remembers of the fleet's events; empty where there is none. */
    public Optional<RedisHistory> history() {
        return redis().map(link -> new RedisHistory(link::send, eventNames(configuration)));
    }

    /** What failed runs have printed; empty where there is no Redis to keep it. */
    public Optional<RedisOutputs> outputs() {
        return redis().map(link -> new RedisOutputs(link::send, eventNames(configuration)));
    }

    /** Who waits for whom, as the history in Redis shows it; empty where there is none. */
    public Optional<ContentionReading> contention(Collection<String> indexers) {
        return history()
                .map(kept -> new ContentionReading(
                        indexers, kept, configuration.history().maxLength(), InstantSource.system()));
    }

    /**
     * Completes after the first try for Redis, whatever came of it; fails with a {@link ConfigurationException} if that has shown that what
     * is configured cannot work.
     */
    public Future<Void> fit() {
        List<Future<Void>> tries =
                redis.stream().map(part -> health.firstOf(part.name())).toList();
        return onCallersContext(Future.join(tries)).transform(tried -> {
            List<String> faults = new ArrayList<>();
            for (Future<Void> failed : tries.stream().filter(Future::failed).toList()) {
                if (failed.cause() instanceof LinkFailure failure
                        && (failure.unfit()
                                || (addresses.redlock() && failure.code().equals("READONLY")))) {
                    faults.add("redis: " + failure.getMessage());
                }
            }
            if (addresses.redlock()) {
                faults.addAll(twins());
            }
            return faults.isEmpty()
                    ? Future.succeededFuture()
                    : Future.failedFuture(new ConfigurationException(faults));
        });
    }

    /** Servers that stand there under two addresses: one of them would have two votes. */
    private List<String> twins() {
        List<String> faults = new ArrayList<>();
        Map<String, String> known = new HashMap<>();
        for (RedisPart part : redis) {
            String before =
                    part.run().id().isEmpty() ? null : known.put(part.run().id(), part.name());
            if (before != null) {
                faults.add("redis.uris: %s and %s are the same server; topology redlock requires independent servers"
                        .formatted(before, part.name()));
            }
        }
        return faults;
    }

    /**
     * Completes when the first try for each lock store has succeeded or failed; fails when all have, or as {@link #fit} does. A command sent before would have its
     * own short time counted while the JVM still loads the client's classes.
     */
    public Future<Void> up() {
        List<Future<Void>> all = locks.members().stream()
                .map(member -> health.firstOf(member.name()))
                .toList();
        return onCallersContext(Future.join(all))
                .transform(tried -> fit())
                .compose(fit -> all.stream().anyMatch(Future::succeeded)
                        ? Future.succeededFuture()
                        : Future.failedFuture(silence()));
    }

    private String silence() {
        return String.join(
                "; ",
                locks.members().stream()
                        .flatMap(member -> health.silence(member.name()).stream())
                        .toList());
    }

    /** Ends the connections; never fails. */
    public Future<Void> close() {
        return Future.join(locks.close(), reads.map(MysqlReads::close).orElseGet(Future::succeededFuture))
                .mapEmpty();
    }
}
