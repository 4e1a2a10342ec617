package io.github.indexercoordinator.door;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.DoorSettings;
import io.github.indexercoordinator.config.Configuration.LockSettings;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.fleet.LockJson;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.Memory;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.run.Exec;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.VertxTimers;
import io.github.indexercoordinator.trigger.KnownIndexers;
import io.github.indexercoordinator.trigger.ParsedTriggers;
import io.github.indexercoordinator.trigger.TriggerIntake;
import io.github.indexercoordinator.trigger.TriggerParser;
import io.github.indexercoordinator.trigger.TriggerSlot;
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
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on a Unix socket for programs that want locks, and keeps what those hold that were connected to the node before this one. Belongs on
 * a thread of its own, with connections to the stores of its own: whatever programs do here, no run's heartbeat waits for it.
 */
public final class DoorVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(DoorVerticle.class);
    private static final String SOURCE = "door";
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);
    /** A program should learn soon that nobody can say whose a lock is. */
    private static final Duration SILENCE = Duration.ofSeconds(2);

    private static final Duration BETWEEN_SWEEPS = Duration.ofMinutes(1);
    private static final Pattern NAME = Pattern.compile("[!-~]{1," + Limits.LOCK_NAME_CHARACTERS + "}");

    private final Configuration configuration;
    private final DoorSettings settings;
    private final LockStores stores;
    private final BootClock clock;
    private final TriggerParser parser;
    private final TriggerIntake intake;
    private final Context deciding;
    private final BiFunction<List<String>, Boolean, Future<List<String>>> statusPage;
    private final KnownIndexers known;
    private final HoldFiles files;
    private final CommandLauncher guards;
    private final SecureRandom random = new SecureRandom();
    private final Set<Visitor> visitors = new LinkedHashSet<>();
    /** By the first lock; of those used lately. */
    private final Map<String, Memory> memories = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Memory> eldest) {
            return size() > Limits.DOOR_CONNECTIONS;
        }
    };

    /** Taken through the node before this one, by programs that live and have not come back yet. */
    private final Set<Hold> orphans = new HashSet<>();

    private final Promise<Void> empty = Promise.promise();
    private boolean stopping;

    /**
     * Not deployed yet.
     *
     * @param stores over connections that nobody else uses
     * @param guards words how the guard of a command is started
     * @param deciding where triggers are taken in, on a thread that is not the door's
     * @param statusPage words for people how some indexers are, none: all; in colours or not
     */
    public DoorVerticle(
            Configuration configuration,
            DoorSettings settings,
            LockStores stores,
            CommandLauncher guards,
            BootClock clock,
            TriggerParser parser,
            TriggerIntake intake,
            Context deciding,
            BiFunction<List<String>, Boolean, Future<List<String>>> statusPage) {
        this.configuration = configuration;
        this.settings = settings;
        this.stores = stores;
        this.guards = guards;
        this.clock = clock;
        this.parser = parser;
        this.intake = intake;
        this.deciding = deciding;
        this.statusPage = statusPage;
        known = new KnownIndexers(configuration.indexers().keySet());
        files = new HoldFiles(Path.of(settings.socket() + "-holds"));
    }

    /** Fails, naming the socket, when it cannot be listened on. */
    @Override
    public Future<?> start() throws IOException {
        Path place = Path.of(settings.socket());
        Files.createDirectories(place.toAbsolutePath().getParent());
        if (!Files.isDirectory(files.folder())) {
            Files.createDirectory(
                    files.folder(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        files.takeAll().forEach(this::resume);
        vertx.setPeriodic(BETWEEN_SWEEPS.toMillis(), due -> sweep());
        // In a folder that is ours alone, so that nobody connects before its mode is set.
        Path draft = Files.createTempDirectory(place.toAbsolutePath().getParent(), "door");
        Path socket = draft.resolve("s");
        return vertx.createNetServer()
                .connectHandler(this::connected)
                .listen(SocketAddress.domainSocketAddress(socket.toString()))
                .compose(listening -> open(socket, place))
                .recover(failure -> Future.failedFuture(new IOException(
                        "cannot listen on " + place + " (door.socket, door.mode, door.group): " + failure, failure)));
    }

    private Future<Void> open(Path socket, Path place) {
        try {
            if (!settings.group().isEmpty()) {
                Files.getFileAttributeView(socket, PosixFileAttributeView.class)
                        .setGroup(socket.getFileSystem()
                                .getUserPrincipalLookupService()
                                .lookupPrincipalByGroupName(settings.group()));
            }
            Files.setAttribute(socket, "unix:mode", settings.mode());
            Files.move(socket, place, StandardCopyOption.ATOMIC_MOVE);
            Files.delete(socket.getParent());
            LOG.info("locks for programs on {}", place);
            return Future.succeededFuture();
        } catch (IOException e) {
            return Future.failedFuture(e);
        }
    }

    /** Frees nothing: the next node goes on with what is held, and what it does not know runs out. */
    @Override
    public Future<?> stop() {
        stopping = true;
        List.copyOf(visitors).forEach(Visitor::leave);
        return visitors.isEmpty() ? Future.succeededFuture() : empty.future();
    }

    private void sweep() {
        stores.members()
                .forEach(member -> member.store()
                        .sweep()
                        .onFailure(cause -> LOG.warn(
                                "names that programs have locked stay in {}: {}", member.name(), cause.getMessage())));
    }

    private void connected(NetSocket socket) {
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
            return; // before it was looked at
        }
        Visitor visitor = new Visitor(socket, user, this);
        visitors.add(visitor);
        socket.exceptionHandler(reset -> {}).closeHandler(closed -> {
            visitors.remove(visitor);
            if (!stopping) {
                visitor.left();
            } else if (visitors.isEmpty()) {
                empty.tryComplete();
            }
        });
        visitor.listen();
        if (visitors.size() > Limits.DOOR_CONNECTIONS) {
            visitors.stream().filter(Visitor::idle).findFirst().orElse(visitor).leave();
        }
    }

    /** Asks for locks; those of the indexers' groups come with them. */
    Hold ask(List<String> names, Duration patience, Optional<LocalProcess> process, String user) {
        String program = process.map(of -> of.name() + " " + of.pid() + " ").orElse("") + "of " + user;
        Hold hold = new Hold(names, process, files, new VertxTimers(vertx), clock);
        take(hold, patience, program, this::token, false);
        return hold;
    }

    /**
     * Takes the locks of jobs and groups for a command, and keeps them until it has ended.
     *
     * @param resumed the token of a run that an earlier node has begun
     * @param lines takes each line for the process that starts it
     */
    ExecCall exec(List<String> names, Optional<String> resumed, Consumer<String> lines) {
        if (meant(names).stream().anyMatch(lock -> LockKeys.isChosen(lock.id()))) {
            throw new IllegalArgumentException("exec knows jobs and groups only");
        }
        ExecCall call = new ExecCall(names, resumed.isPresent(), guards, clock, lines);
        call.take(exec(
                names,
                resumed.isPresent() ? configuration.lock().ttl() : Duration.ZERO,
                RunInfo.exec(configuration.node()),
                () -> resumed.orElseGet(this::token),
                resumed.isPresent(),
                call));
        return call;
    }

    private void take(Hold hold, Duration patience, String program, Supplier<String> tokens, boolean resumes) {
        hold.take(exec(hold.names(), patience, RunInfo.exec(configuration.node(), program), tokens, resumes, hold));
    }

    private String token() {
        return OwnerToken.create(configuration.node(), ProcessHandle.current().pid(), random);
    }

    private <T extends CommandLauncher & Exec.Listener> Exec exec(
            List<String> names, Duration patience, RunInfo info, Supplier<String> tokens, boolean resumes, T whose) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException("name what to lock: lock SECONDS NAME...");
        }
        if (names.size() > Limits.DOOR_NAMES) {
            throw new IllegalArgumentException("a connection holds " + Limits.DOOR_NAMES + " names at most");
        }
        List<IndexerSettings> meant = meant(names);
        List<String> locks = IndexerSettings.lockNames(meant);
        Exec.Order order = new Exec.Order(
                locks,
                IndexerSettings.shortestLease(meant),
                configuration.lockKey(locks.get(0)),
                List.of(),
                patience,
                resumes ? patience : SILENCE,
                info,
                resumes);
        Exec.Host host = new Exec.Host(
                stores,
                memories.computeIfAbsent(locks.get(0), first -> new Memory()),
                whose,
                new VertxTimers(vertx),
                clock,
                InstantSource.system(),
                random,
                tokens,
                task -> context.runOnContext(now -> task.run()));
        return new Exec(order, host, whose);
    }

    /** What is to be locked; the first remembers who has it. */
    private List<IndexerSettings> meant(List<String> names) {
        return names.stream()
                .map(this::lock)
                .sorted(Comparator.comparing(each -> place(each.id())))
                .toList();
    }

    /** Jobs come as they are configured, for so {@code exec} has them if it goes on without us; then groups, then names that programs chose. */
    private int place(String lock) {
        if (LockKeys.isChosen(lock)) {
            return Integer.MAX_VALUE;
        }
        int job = List.copyOf(configuration.indexers().keySet()).indexOf(lock);
        return job < 0 ? configuration.indexers().size() : job;
    }

    /** The lock of a job or of a group, or one that exists only because programs ask for it. */
    private IndexerSettings lock(String name) {
        if (known.contains(name)) {
            return indexer(name);
        }
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a name has 1 to " + Limits.LOCK_NAME_CHARACTERS + " printable ASCII characters");
        }
        boolean group = configuration.indexers().values().stream()
                .flatMap(each -> each.groups().stream())
                .anyMatch(each -> IndexerSettings.lockName(each).equals(name));
        LockSettings terms = configuration.lock();
        return new IndexerSettings(
                group ? name : LockKeys.chosen(name),
                List.of(),
                "",
                Duration.ZERO,
                terms.ttl(),
                terms.heartbeat(),
                terms.minInterval(),
                terms.killGrace(),
                Map.of());
    }

    private IndexerSettings indexer(String name) {
        IndexerSettings settings = configuration.indexers().get(name);
        if (settings == null) {
            throw new IllegalArgumentException(known.unknown(name));
        }
        return settings;
    }

    private void resume(HoldFiles.Entry entry) {
        Duration left = entry.until().minus(clock.now());
        Optional<LocalProcess> process =
                LocalProcess.of(entry.pid(), entry.connection()).filter(now -> now.start() == entry.start());
        if (process.isPresent() && !left.isNegative()) {
            Hold hold = new Hold(entry.names(), process, files, new VertxTimers(vertx), clock);
            orphans.add(hold);
            take(hold, left, "", entry::token, true);
            watch(hold);
        }
    }

    /** Until its program comes back. */
    private void watch(Hold hold) {
        vertx.setTimer(BETWEEN_LOOKS.toMillis(), due -> {
            if (orphans.contains(hold)) {
                if (hold.process().filter(LocalProcess::lives).isPresent()) {
                    watch(hold);
                } else {
                    orphans.remove(hold);
                    hold.release().onFailure(never -> {});
                }
            }
        });
    }

    /** What a program has taken through the node before this one. */
    Optional<Hold> adopt(LocalProcess process) {
        Optional<Hold> hold = orphans.stream()
                .filter(of -> of.process().filter(process::same).isPresent())
                .findFirst();
        hold.ifPresent(orphans::remove);
        return hold;
    }

    /**
     * Asks for runs; completes with a decision for each.
     *
     * @param slot all who ask within the same one get one run; zero: this is a request of its own
     */
    Future<List<JsonObject>> trigger(List<String> names, Duration slot) {
        String id = slot.isZero()
                ? UUID.randomUUID().toString()
                : new TriggerSlot(slot).id(InstantSource.system().instant());
        List<String> meant =
                names.stream().map(this::indexer).map(IndexerSettings::id).toList();
        ParsedTriggers triggers = parser.parse(
                new JsonObject().put("indexer", new JsonArray(meant)).put("id", id), SOURCE);
        Promise<List<JsonObject>> here = Promise.promise();
        deciding.runOnContext(there -> intake.take(triggers, SOURCE)
                .onSuccess(decisions -> context.runOnContext(now -> here.complete(decisions))));
        return here.future();
    }

    Future<List<String>> page(List<String> named, boolean coloured) {
        return statusPage.apply(named, coloured);
    }

    Future<String> status(String name) {
        return new LockOperations(stores)
                .status(lock(name).id())
                .map(status -> LockJson.write(status).encode());
    }
}
