package io.github.indexercoordinator.cli;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.NodeClient;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.host.StateFolder;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.HistoryUnavailable;
import io.github.indexercoordinator.monitor.history.LedgerHistory;
import io.github.indexercoordinator.monitor.history.NodeApiHistory;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.memory.MemoryLockStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A command's access to the history, from opening the connections to closing them. Used on its event loop. */
final class HistorySession {
    private HistorySession() {}

    /**
     * Calls the reader with the history, and then disconnects. Fails with a {@link CommandFailure} if no source
     * responds.
     */
    static <T> Future<T> read(
            Vertx vertx,
            Configuration configuration,
            CliEnvironment host,
            NodeTarget target,
            Function<FleetHistory, Future<T>> reader) {
        return readWithStores(vertx, configuration, host, target, (history, stores) -> reader.apply(history));
    }

    /** Like {@link #read}, for a reader that also needs the store connections. */
    static <T> Future<T> readWithStores(
            Vertx vertx,
            Configuration configuration,
            CliEnvironment host,
            NodeTarget target,
            BiFunction<FleetHistory, StoreConnections, Future<T>> reader) {
        Servers servers = Servers.ofCommand(vertx, configuration, host.clock());
        // Most commands never need the HTTP client, and creating it is slow.
        AtomicReference<@Nullable NodeClient> client = new AtomicReference<>();
        NodeApiHistory node = new NodeApiHistory(path -> requireNonNull(client.updateAndGet(
                        known -> known == null ? new NodeClient(vertx, target, configuration.fleet()) : known))
                .find(path));
        FleetHistory.Local local = sources(vertx, configuration, host, target, node);
        FleetHistory history = StoreConnections.hasSharedStore(configuration)
                ? servers.history(local)
                : FleetHistory.ofOnlyNode(
                        new LedgerHistory(jobs -> locks(node, jobs), configuration.indexers()::keySet), local);
        return servers.stores()
                .connected()
                .transform(tried -> reader.apply(history, servers.stores()))
                .eventually(servers::close)
                .recover(cause -> Future.failedFuture(
                        cause instanceof HistoryUnavailable unavailable
                                ? CommandFailure.after(
                                        history.hasOtherNodes()
                                                ? unavailable.redisOutage()
                                                : "this user's state directory has no runs",
                                        requireNonNull(cause.getCause()))
                                : cause));
    }

    private static FleetHistory.Local sources(
            Vertx vertx, Configuration configuration, CliEnvironment host, NodeTarget target, History node) {
        Path state = StateFolder.defaultPath(host.environment(), Path.of(System.getProperty("user.home")));
        Optional<History> disk = Optional.of(DiskHistory.directory(state, configuration))
                .filter(Files::isReadable)
                .map(root -> new DiskHistory(
                        vertx,
                        root,
                        configuration.node(),
                        configuration.output(),
                        InstantSource.system(),
                        Optional.empty()));
        return new FleetHistory.Local(
                Optional.empty(), node, "the recent events that the node at " + target.url() + " saw itself", disk);
    }

    /** Fails with a usage error unless the job is configured, or was removed while runs of it are still known. */
    static Future<?> checkJob(FleetHistory history, Configuration configuration, String job) {
        try {
            return Future.succeededFuture(NamedIndexers.check(List.of(job), configuration));
        } catch (CommandFailure unknown) {
            return history.runs(new History.Query(Optional.of(job), Instant.EPOCH, 10, /* skips= */ false))
                    .transform(records ->
                            records.succeeded() && !records.result().runs().isEmpty()
                                    ? Future.succeededFuture()
                                    : Future.failedFuture(unknown));
        }
    }

    /** Reads the holder and the fencing token of each job's lock from the node. Empty if the node does not respond. */
    private static Future<Map<String, LockStatus>> locks(NodeApiHistory node, Collection<String> jobs) {
        return node.get()
                .apply("/api/locks")
                .map(JsonFields::new)
                .map(answer -> answer.objects("locks").stream()
                        .filter(lock -> jobs.contains(lock.text("indexer")))
                        .map(lock -> status(lock, answer.instant("at").orElseThrow()))
                        .collect(Collectors.toMap(LockStatus::name, status -> status)))
                .otherwise(Map.of());
    }

    private static LockStatus status(JsonFields lock, Instant at) {
        String job = lock.text("indexer");
        Optional<Holder> holder = Optional.of(lock.text("holderOwner"))
                .filter(token -> !token.isEmpty())
                .map(token -> new Holder(
                        job,
                        token,
                        lock.millis("remainingMs"),
                        MemoryLockStore.NAME,
                        Optional.empty(),
                        Optional.empty()));
        // The fencing token shows whether the job has run since the node started.
        return new LockStatus(
                job,
                Ledger.ofFence(lock.number("fence")),
                1000 * at.toEpochMilli(),
                Map.of(MemoryLockStore.NAME, holder),
                Map.of(),
                Map.of());
    }
}
