package io.github.indexercoordinator.node.socket;

import io.github.indexercoordinator.config.Configuration.DoorSettings;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.OperatorGroup;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.indexer.IndexerVerticle;
import io.github.indexercoordinator.indexer.LockTarget;
import io.github.indexercoordinator.indexer.RunPings;
import io.github.indexercoordinator.indexer.WorkHost;
import io.github.indexercoordinator.lock.LapsedLocks;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.monitor.fleet.LockJson;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.github.indexercoordinator.trigger.ParsedTriggers;
import io.github.indexercoordinator.trigger.TriggerIntake;
import io.github.indexercoordinator.trigger.TriggerParser;
import io.netty.channel.ChannelException;
import io.netty.channel.socket.nio.NioChannelOption;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on the local socket, and resumes the locks that clients held before the node restarted. Deploy it on its own
 * thread and with its own store connections, so that no client can delay a job's heartbeat.
 */
public final class LocalSocketVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(LocalSocketVerticle.class);
    private static final String SOURCE = "door";
    private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(1);

    private final LiveConfiguration configuration;
    private final DoorSettings settings;
    private final Stores stores;
    private final BootClock clock;
    private final TriggerParser parser;
    private final TriggerIntake intake;
    private final Context triggerContext;
    private final BiFunction<List<String>, Boolean, Future<List<String>>> statusPage;
    private final KnownJobs known;
    private final CommandLauncher guards;
    private final RunPings pings;
    private final Set<SocketClient> clients = new LinkedHashSet<>();
    private final Promise<Void> allDisconnected = Promise.promise();
    private Supplier<Future<?>> abandonStatements = Future::succeededFuture;
    private boolean stopping;

    /** Receives each attempt of an {@code exec --slot} that failed because the lock stores were down. */
    @FunctionalInterface
    public interface MissedSlots {
        /** Records a failed attempt. The call has been waiting for {@code waited} so far. */
        void add(String job, Instant slotStart, Duration waited);
    }

    /**
     * The lock stores, their health, and the database in which a killed command may leave statements running.
     *
     * @param execHistory receives the start and the end of each {@code exec}
     */
    public record Stores(
            LockStores locks,
            StoreHealth health,
            Optional<DatabaseSessions> database,
            EventPublisher execHistory,
            MissedSlots missedSlots) {
        /**
         * Removes expired named socket locks. Skips a store that is down, because the node has already reported the
         * cause.
         */
        void sweep() {
            locks.members().stream()
                    .filter(member -> health.error(member.name()).isEmpty())
                    .forEach(member -> member.store()
                            .deleteExpiredSocketLocks()
                            .onFailure(cause -> LOG.warn(
                                    "cannot remove expired named socket locks from {}: {}",
                                    member.name(),
                                    cause.getMessage())));
        }
    }

    /**
     * Creates the verticle.
     *
     * @param guards supplies the command line with which a client starts a guard
     * @param triggerContext processes triggers, on a different thread
     * @param statusPage returns the text of {@code status} for some jobs (all, if none is named), optionally in color
     */
    public LocalSocketVerticle(
            LiveConfiguration configuration,
            DoorSettings settings,
            Stores stores,
            CommandLauncher guards,
            RunPings pings,
            BootClock clock,
            TriggerParser parser,
            TriggerIntake intake,
            Context triggerContext,
            BiFunction<List<String>, Boolean, Future<List<String>>> statusPage) {
        this.configuration = configuration;
        this.settings = settings;
        this.stores = stores;
        this.guards = guards;
        this.pings = pings;
        this.clock = clock;
        this.parser = parser;
        this.intake = intake;
        this.triggerContext = triggerContext;
        this.statusPage = statusPage;
        known = new KnownJobs(configuration);
    }

    /** Starts to listen. If that is not possible, fails with a message that names the socket. */
    @Override
    public Future<?> start() throws IOException {
        Path place = Path.of(settings.socket());
        Path folder = FileAccess.to(place)
                .call(() -> Files.createDirectories(place.toAbsolutePath().getParent()));
        WorkHost host = new WorkHost(
                stores.locks(),
                stores.database(),
                new VertxTimers(vertx),
                clock,
                new SecureRandom(),
                task -> context.runOnContext(now -> task.run()));
        ClientLockFiles files = new ClientLockFiles(Path.of(place + "-holds"));
        Lifelines lifelines = new Lifelines(Path.of(place + "-lifelines"));
        SocketLocks locks = new SocketLocks(configuration, host, guards, pings, stores.execHistory(), files);
        abandonStatements = locks::abandonStatements;
        OrphanedLocks orphans = new OrphanedLocks(vertx, clock, lifelines);
        orphans.resumeAll(files, locks);
        stores.health().onChange(() -> host.context().execute(locks::renewAll));
        RepeatingTimer.of(host.timers(), "the removal of expired locks", () -> SWEEP_INTERVAL, () -> {
                    var unused = new LapsedLocks(
                                    stores.locks(),
                                    configuration.current().lock().ttl(),
                                    clock)
                            .clearSocketLocks();
                    stores.sweep();
                })
                .start();
        // A private directory keeps clients out until the socket's permissions are set.
        Path draft = Files.createTempDirectory(folder, "door");
        Path socket = draft.resolve("s");
        return vertx.createNetServer()
                .connectHandler(client ->
                        connected(client, user -> new SocketClient(client, user, this, locks, orphans, lifelines)))
                .listen(SocketAddress.domainSocketAddress(socket.toString()))
                .compose(listening -> open(socket, place))
                .recover(failure -> Future.failedFuture(new IOException(
                        "cannot listen on " + place + " (door.socket, door.mode, door.group): " + failure, failure)));
    }

    private Future<Void> open(Path socket, Path place) {
        try {
            PosixFileAttributeView attributes = Files.getFileAttributeView(socket, PosixFileAttributeView.class);
            if (settings.group().isEmpty()) {
                admitOperators(attributes);
            } else {
                attributes.setGroup(socket.getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByGroupName(settings.group()));
            }
            Files.setAttribute(socket, "unix:mode", settings.mode());
            Files.move(socket, place, StandardCopyOption.ATOMIC_MOVE);
            Files.delete(socket.getParent());
            LOG.info("listening on the local socket {}", place);
            return Future.succeededFuture();
        } catch (IOException e) {
            return Future.failedFuture(e);
        }
    }

    private void admitOperators(PosixFileAttributeView socket) {
        Optional<GroupPrincipal> operators = OperatorGroup.of(configuration.current());
        try {
            if (operators.isPresent()) {
                socket.setGroup(operators.get());
            }
        } catch (IOException notAMember) {
            LOG.warn("cannot give the local socket to the group {}; add the node's user to it", OperatorGroup.NAME);
        }
    }

    /**
     * Disconnects the clients without releasing their locks. The restarted node resumes the locks of clients that have
     * identified their process, and the other locks expire.
     */
    @Override
    public Future<?> stop() {
        stopping = true;
        Future<?> stored = abandonStatements
                .get()
                .timeout(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .otherwiseEmpty();
        List.copyOf(clients).forEach(SocketClient::disconnect);
        return clients.isEmpty() ? stored : Future.join(stored, allDisconnected.future());
    }

    private void connected(NetSocket socket, Function<String, SocketClient> clientOfUser) {
        if (stopping) {
            socket.close().onFailure(gone -> {});
            return;
        }
        String user;
        try {
            user = ((NetSocketInternal) socket)
                    .channelHandlerContext()
                    .channel()
                    .config()
                    .getOption(NioChannelOption.of(ExtendedSocketOptions.SO_PEERCRED))
                    .user()
                    .getName();
        } catch (ChannelException gone) {
            return; // The client has already disconnected.
        }
        SocketClient client = clientOfUser.apply(user);
        clients.add(client);
        socket.exceptionHandler(reset -> {}).closeHandler(closed -> {
            clients.remove(client);
            if (!stopping) {
                client.onDisconnect();
            } else if (clients.isEmpty()) {
                allDisconnected.tryComplete();
            }
        });
        client.listen();
        if (clients.size() > Limits.DOOR_CONNECTIONS) {
            clients.stream()
                    .filter(SocketClient::isIdle)
                    .findFirst()
                    .orElse(client)
                    .disconnect();
        }
    }

    Duration uptime() {
        return clock.now();
    }

    boolean isTurnedOff(String job) {
        return configuration.current().isTurnedOff(job);
    }

    IndexerSettings indexer(String name) {
        IndexerSettings settings = configuration.jobs().get(name);
        if (settings == null) {
            throw new RequestError(RequestError.Kind.USAGE, known.unknownJobError(name));
        }
        return settings;
    }

    /**
     * Triggers jobs, and completes with a decision for each.
     *
     * @param id triggers with the same id get one run
     * @param age present for a call of {@code trigger --slot} that waits for the lock stores
     * @param user the client's user, which is recorded with the run unless {@code age} is present
     */
    Future<List<JsonObject>> trigger(List<String> names, String id, Optional<Duration> age, String user) {
        List<String> jobs =
                names.stream().map(this::indexer).map(IndexerSettings::id).toList();
        JsonObject message = JsonObject.of("indexer", new JsonArray(jobs), "id", id);
        age.ifPresentOrElse(
                waited -> message.put(TriggerParser.CALLED_MS_AGO, waited.toMillis()),
                () -> message.put(
                        TriggerParser.BY, user + "@" + configuration.current().node()));
        ParsedTriggers triggers = parser.parse(message, SOURCE);
        Promise<List<JsonObject>> here = Promise.promise();
        triggerContext.runOnContext(there -> Future.succeededFuture()
                .compose(now -> intake.submit(triggers, SOURCE))
                .onComplete(decisions -> context.runOnContext(now -> here.handle(decisions))));
        return here.future();
    }

    /**
     * Explains why this lock cannot be granted yet after a Redis restart. Empty if no such wait applies, or if a store
     * that has kept its data is up.
     */
    Optional<String> restartWait(String name) {
        Duration ttl =
                LockTarget.of(configuration.current(), List.of(name)).terms().ttl();
        boolean anyStoreGrants = stores.locks().members().stream()
                .anyMatch(member -> !stores.health().isDown(member.name())
                        && member.store().timeSinceDataLoss().compareTo(ttl) >= 0);
        return anyStoreGrants ? Optional.empty() : stores.locks().restartWait(ttl);
    }

    Future<List<String>> page(List<String> named, boolean coloured) {
        return statusPage.apply(named, coloured);
    }

    Future<String> status(String name) {
        return new LockOperations(stores.locks())
                .status(LockTarget.of(configuration.current(), List.of(name)).primary())
                .map(status -> LockJson.write(status).encode());
    }

    boolean isRefusedByStores() {
        return stores.health().isRefusedBy(stores.locks());
    }

    void slotMissed(String job, Instant slotStart, Duration waited) {
        stores.missedSlots().add(job, slotStart, waited);
    }

    /**
     * Makes the job's worker reread the ledger, so that the worker can restore the record of the run if the stores lose
     * it.
     */
    void slotRunEnded(String job) {
        IndexerVerticle.ledgerChanged(triggerContext.owner().eventBus(), job);
    }
}
