package io.github.indexercoordinator.node.socket;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.indexer.Exec;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.indexer.LockTarget;
import io.github.indexercoordinator.indexer.RunPings;
import io.github.indexercoordinator.indexer.WorkHost;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.store.StoreConnections;
import io.vertx.core.Future;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes locks for socket clients, including the launcher script's {@code exec}, which starts no JVM. Used from the
 * socket's context.
 */
final class SocketLocks {
    /** How long a {@code lock} or {@code exec} request waits for lock stores that are down before it fails. */
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(2);

    private final LiveConfiguration configuration;
    private final WorkHost host;
    private final CommandLauncher guards;
    private final RunPings pings;
    private final EventPublisher history;
    private final ClientLockFiles files;
    private final SecureRandom random = new SecureRandom();
    private final Map<Exec, Future<?>> active = new HashMap<>();
    /** The ledgers that the node remembers for the most recently used locks. */
    private final Map<String, LedgerMemory> memories = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, LedgerMemory> eldest) {
            return size() > Limits.DOOR_CONNECTIONS;
        }
    };

    SocketLocks(
            LiveConfiguration configuration,
            WorkHost host,
            CommandLauncher guards,
            RunPings pings,
            EventPublisher history,
            ClientLockFiles files) {
        this.configuration = configuration;
        this.host = host;
        this.guards = guards;
        this.pings = pings;
        this.history = history;
        this.files = files;
    }

    /** @param program the client's name in {@code status} and the history */
    ClientLock lock(List<String> names, Duration timeout, Optional<ClientIdentity> client, String program) {
        ClientLock lock = new ClientLock(names, client, files, host.timers(), host.clock());
        Exec.Order order = new Exec.Order(
                target(names), timeout, STORE_TIMEOUT, RunInfo.exec(node(), program), /* resumes= */ false);
        Exec exec = create(order, this::newToken, lock);
        track(exec, lock.acquire(exec));
        return lock;
    }

    /** Continues the lease that an earlier process of this node held for a client. */
    ClientLock resume(ClientLockFiles.Entry entry) {
        ClientLock lock =
                new ClientLock(entry.names(), Optional.of(entry.client()), files, host.timers(), host.clock());
        Duration left = entry.until().minus(host.clock().now());
        Exec.Order order = new Exec.Order(target(entry.names()), left, left, RunInfo.exec(node()), /* resumes= */ true);
        Exec exec = create(order, entry::token, lock);
        track(exec, lock.acquire(exec).onComplete(over -> files.delete(entry.token())));
        return lock;
    }

    /**
     * Holds the locks of jobs and groups until the client's command has exited.
     *
     * @param resumed the owner token of a run that was started before the node restarted
     * @param lines receives the lines for the client
     */
    RelayedCommand exec(List<String> names, Optional<String> resumed, Consumer<String> lines) {
        LockTarget target = target(names);
        if (target.locks().stream().anyMatch(LockKeys::isChosen)) {
            throw new IllegalArgumentException("exec accepts only configured jobs and groups");
        }
        Duration timeout = resumed.isPresent() ? target.terms().ttl() : Duration.ZERO;
        RunInfo info = RunInfo.exec(node(), LockTarget.execKind(configuration.current(), names));
        Duration outageTimeout = resumed.isPresent() ? timeout : STORE_TIMEOUT;
        Exec.Order order = new Exec.Order(target, timeout, outageTimeout, info, resumed.isPresent());
        return start(order, names, resumed, lines);
    }

    /**
     * Makes one attempt of {@code exec --slot}. If it is granted, the locks are held until the client's command has
     * exited.
     */
    RelayedCommand slot(String job, SlotCall call, Consumer<String> lines) {
        if (locksAreInMemory()) {
            // Without a shared store, every server would run the job in each slot.
            throw new RequestError(RequestError.Kind.CONFIGURATION, ExecMessages.needsSharedStore("--slot"));
        }
        return start(Exec.Order.ofSlot(configuration.current(), job, call), List.of(job), Optional.empty(), lines);
    }

    /** Continues an {@code exec --slot} that this user has started through an earlier process of this node. */
    RelayedCommand resumeSlot(String job, String token, String user, Consumer<String> lines) {
        if (!OwnerToken.node(token).equals(Optional.of(node()))) {
            throw new IllegalArgumentException("that run was not started on this node");
        }
        List<String> names = List.of(job);
        LockTarget target = target(names);
        Duration ttl = target.terms().ttl();
        Exec.Order order = new Exec.Order(
                target,
                ttl,
                ttl,
                RunInfo.exec(node()),
                /* resumes= */ true,
                Optional.of(new Exec.Slot(SlotCall.resumedBy(user), List.of())));
        return start(order, names, Optional.of(token), lines);
    }

    private RelayedCommand start(
            Exec.Order order, List<String> names, Optional<String> resumed, Consumer<String> lines) {
        RelayedCommand call = new RelayedCommand(
                order.target(),
                new ExecMessages(names),
                order.resumes(),
                locksAreInMemory(),
                guards,
                pings,
                history,
                host,
                lines);
        Exec exec = create(order, () -> resumed.orElseGet(this::newToken), call);
        track(exec, call.acquire(exec));
        return call;
    }

    /** Renews every lease at once, because a store has reconnected. */
    void renewAll() {
        active.keySet().forEach(Exec::renewNow);
    }

    /**
     * Stops waiting for the SQL statements that commands have left running. Completes when the results of those
     * commands are stored.
     */
    Future<?> abandonStatements() {
        List<Future<?>> results = new ArrayList<>();
        Map.copyOf(active).forEach((exec, result) -> {
            if (exec.abandonStatements()) {
                results.add(result);
            }
        });
        return Future.join(results);
    }

    private LockTarget target(List<String> names) {
        if (names.size() > Limits.DOOR_NAMES) {
            throw new IllegalArgumentException("a connection can hold at most " + Limits.DOOR_NAMES + " names");
        }
        return LockTarget.of(configuration.current(), names);
    }

    private Exec create(Exec.Order order, Supplier<String> tokens, Exec.Workload workload) {
        LedgerMemory memory = memories.computeIfAbsent(order.target().primary(), first -> new LedgerMemory());
        return new Exec(order, host, memory, InstantSource.system(), tokens, workload);
    }

    private void track(Exec exec, Future<Exec.Result> result) {
        active.put(exec, result);
        result.onComplete(over -> active.remove(exec));
    }

    private boolean locksAreInMemory() {
        return !StoreConnections.hasSharedStore(configuration.current());
    }

    private String newToken() {
        return OwnerToken.create(node(), ProcessHandle.current().pid(), random);
    }

    private String node() {
        return configuration.current().node();
    }
}
