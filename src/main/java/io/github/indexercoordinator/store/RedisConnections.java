package io.github.indexercoordinator.store;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.RedisSettings;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.store.link.HealthCheck;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.LinkPair;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisServer;
import io.github.indexercoordinator.store.link.RedisVersion;
import io.github.indexercoordinator.store.link.SentinelGroup;
import io.github.indexercoordinator.store.link.ServerRun;
import io.github.indexercoordinator.store.migration.Format1Redis;
import io.github.indexercoordinator.store.migration.MigratingStore;
import io.github.indexercoordinator.store.migration.PauseKeyImport;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.github.indexercoordinator.store.redis.EventNames;
import io.github.indexercoordinator.store.redis.RedisKeys;
import io.github.indexercoordinator.store.redis.RedisLockStore;
import io.github.indexercoordinator.store.redis.RedisPublisher;
import io.github.indexercoordinator.store.redis.RereadNotice;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process's connections to the configured Redis servers: none, one, or several with Redlock. A Sentinel group or a
 * cluster counts as one server. Thread-safe.
 */
public final class RedisConnections {
    private static final Logger LOG = LoggerFactory.getLogger(RedisConnections.class);

    private final Vertx vertx;
    private final Configuration configuration;
    private final StoreAddresses addresses;
    private final StoreHealth health;
    private final PauseKeyImport pauseKeys;
    private final List<Server> servers = new ArrayList<>();

    /** @param reads the connection for everything except lock writes */
    private record Server(LockStores.Member lockStore, RedisLink writes, RedisLink reads, ServerRun process) {
        String name() {
            return lockStore.name();
        }
    }

    /** Starts to connect. Reads and lock writes share a connection if their roles are equal. */
    RedisConnections(
            Vertx vertx,
            Configuration configuration,
            String writeRole,
            String readRole,
            StoreHealth health,
            PauseKeyImport pauseKeys) {
        this.vertx = vertx;
        this.configuration = configuration;
        this.addresses = new StoreAddresses(configuration);
        this.health = health;
        this.pauseKeys = pauseKeys;
        List<RedisServer> forWrites = addresses.everyRedis(writeRole);
        List<RedisServer> forReads = addresses.everyRedis(readRole);
        for (int i = 0; i < forWrites.size(); i++) {
            String name = storeName(i, forWrites.size());
            Optional<RedisServer> separateReads =
                    readRole.equals(writeRole) ? Optional.empty() : Optional.of(forReads.get(i));
            servers.add(connect(name, forWrites.get(i), separateReads));
        }
    }

    /** The lock store's name for the server at this index of {@link StoreAddresses#everyRedis}. */
    public static String storeName(int index, int servers) {
        return RedisLockStore.NAME + (servers == 1 ? "" : "-" + (index + 1));
    }

    private Server connect(String name, RedisServer forWrites, Optional<RedisServer> separateReads) {
        RedisSettings settings = configuration.redis();
        ServerRun process = new ServerRun(lossPolicy(), keys().dataMarker());
        if (separateReads.isPresent()) {
            // Only a node, which has a separate read connection, logs this warning. If a CLI command logged it, cron
            // would mail it after every call.
            process.outdated()
                    .onSuccess(fault -> LOG.warn("{} ({}); {}", fault, forWrites.title(), RedisVersion.REMEDY));
        }
        LinkPair listeners = new LinkPair(health.listenerFor(name));
        HealthCheck<RedisLink.Scripts> writable = RedisLockStore.writeCheck(keys());
        RedisLink writes = link(
                forWrites,
                listeners.writes(),
                process,
                separateReads.isPresent() ? writable : writable.onlyAfterFailures());
        HealthCheck<RedisLink.Scripts> readable =
                writable.forReader(writes::isUp, () -> writable.routine().apply(writes::runConfirmed));
        RedisLink reads = separateReads
                .map(server -> link(server, listeners.reads(), process, readable))
                .orElse(writes);

        LockStore store = new MigratingStore(
                new RedisLockStore(name, writes, reads, keys(), process),
                new Format1Redis(vertx, reads, keys(), pauseKeys),
                configuration.triggers().remember());
        boolean required = settings.required() && !addresses.redlock();
        return new Server(new LockStores.Member(store, required, settings.commandTimeout()), writes, reads, process);
    }

    private ServerRun.Policy lossPolicy() {
        if (addresses.redlock()) {
            return ServerRun.Policy.EVERY_LOSS_OR_FAIL;
        }
        return configuration.redis().waitAfterStart()
                ? ServerRun.Policy.EVERY_LOSS
                : ServerRun.Policy.OBSERVED_RESTARTS;
    }

    private RedisLink link(
            RedisServer server, LinkListener listener, ServerRun process, HealthCheck<RedisLink.Scripts> check) {
        return new RedisLink(vertx, server, new SecureRandom(), listener, process, check);
    }

    /** Logs one line for each server whose first connection succeeds. */
    void logFirstConnections() {
        for (Server server : servers) {
            health.firstAttempt(server.name())
                    .onSuccess(up ->
                            LOG.info("connected to Redis at {}", server.writes().hostAndPort()));
        }
    }

    /** The names of the event channels and streams. */
    public static EventNames eventNames(Configuration configuration) {
        return new EventNames(
                configuration.namespace() + configuration.events().channel(),
                configuration.namespace() + configuration.history().stream(),
                new DatabaseTag(new StoreAddresses(configuration).redisDatabase()));
    }

    /** The names of the event channels and streams on these servers. */
    public EventNames eventNames() {
        return eventNames(configuration);
    }

    /** The names of the locks and ledgers on these servers. */
    public RedisKeys keys() {
        EventNames events = eventNames();
        return new RedisKeys(
                configuration.lockKeys(),
                events.channelPrefix(),
                events.stream(),
                events.locks(),
                configuration.history().maxLength(),
                configuration.history().keep(),
                events.tag());
    }

    List<LockStores.Member> lockStores() {
        return servers.stream().map(Server::lockStore).toList();
    }

    /** All connections to the server at this index of {@link StoreAddresses#everyRedis}. */
    Stream<RedisLink> links(int index) {
        Server server = servers.get(index);
        return Stream.of(server.writes(), server.reads()).distinct();
    }

    /** The read connection of each server, in the configured order. */
    public List<RedisLink> all() {
        return servers.stream().map(Server::reads).toList();
    }

    /**
     * The read connection of the first server that is up, or of the first server if all are down. Empty without Redis.
     */
    public Optional<RedisLink> any() {
        List<RedisLink> all = all();
        return all.stream()
                .filter(RedisLink::isUp)
                .findFirst()
                .or(() -> all.stream().findFirst());
    }

    /**
     * Publishes a {@link RereadNotice}. Never fails: if the notice is lost, the nodes read the change at their next
     * poll.
     */
    public Future<Void> askNodesToReread() {
        return any().filter(RedisLink::isUp)
                .map(redis -> redis.send(RereadNotice.publish(eventNames()))
                        .otherwiseEmpty()
                        .<Void>mapEmpty())
                .orElseGet(Future::succeededFuture);
    }

    /**
     * Publishes an event without retrying, for a command that is about to exit. Never fails.
     *
     * @param onLoss called for each server that has not stored the event
     */
    public Future<?> publishOnce(CoordinatorEvent event, Runnable onLoss) {
        Configuration.HistorySettings retention = configuration.history();
        List<Future<?>> sent = new ArrayList<>();
        for (RedisLink link : all()) {
            if (!link.isUp()) {
                onLoss.run();
                continue;
            }
            RedisPublisher publisher = new RedisPublisher(
                    link::run,
                    eventNames(),
                    new EventJson(configuration.node()),
                    retention.maxLength(),
                    retention.keep(),
                    keys()::ledger,
                    retry -> {},
                    onLoss);
            publisher.publish(event, /* publishedByStore= */ false);
            sent.add(publisher.close());
        }
        return Future.join(sent);
    }

    /** Calls {@link ServerRun#countEarlierStart} for each server. */
    public void countEarlierStarts() {
        servers.forEach(server -> server.process().countEarlierStart());
    }

    /** Whether at least one server is up. */
    public boolean isAnyUp() {
        return servers.stream().anyMatch(server -> !health.isDown(server.name()));
    }

    /** Completes when a server responds. Fails if the first attempt to connect has failed for all of them. */
    public Future<Void> connected() {
        return StoreConnections.onCallersContext(vertx, Future.any(firstAttempts()));
    }

    /**
     * Waits for the first attempt to connect to each server. A server that is down is not an error.
     *
     * @return fails with a {@link ConfigurationException} if the servers cannot work as configured
     */
    public Future<Void> checkSetup() {
        List<Future<Void>> attempts = firstAttempts();
        return StoreConnections.onCallersContext(vertx, Future.join(attempts)).transform(ended -> {
            List<String> faults = new ArrayList<>();
            for (Future<Void> attempt : attempts) {
                if (attempt.cause() instanceof LinkFailure failure && isSetupFault(failure)) {
                    faults.add("redis: " + failure.getMessage());
                }
            }
            if (addresses.redlock()) {
                faults.addAll(duplicateServers());
            }
            return faults.isEmpty()
                    ? Future.succeededFuture()
                    : Future.failedFuture(new ConfigurationException(faults));
        });
    }

    private List<Future<Void>> firstAttempts() {
        return servers.stream()
                .map(server -> health.firstAttempt(server.name()))
                .toList();
    }

    private boolean isSetupFault(LinkFailure failure) {
        return failure.isMisconfiguration()
                || (addresses.redlock() && failure.code().equals("READONLY"));
    }

    /**
     * Finds servers that are listed under two addresses. Such a server would have two votes in the Redlock majority.
     */
    private List<String> duplicateServers() {
        List<String> faults = new ArrayList<>();
        Map<String, String> namesById = new HashMap<>();
        for (Server server : servers) {
            String id = server.process().id();
            String other = id.isEmpty() ? null : namesById.put(id, server.name());
            if (other != null) {
                faults.add("redis.uris: %s and %s are the same server; topology redlock requires independent servers"
                        .formatted(other, server.name()));
            }
        }
        return faults;
    }

    /** How long the primary must be down before a failover. Empty without Sentinel, or if no sentinel responds. */
    public Future<Optional<Duration>> failoverDelay() {
        return !servers.isEmpty() && addresses.anyRedis("cli") instanceof SentinelGroup group
                ? group.failoverDelay(vertx).map(Optional::of).otherwise(Optional.empty())
                : Future.succeededFuture(Optional.empty());
    }
}
