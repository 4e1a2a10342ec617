package io.github.indexercoordinator.indexer;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.MaskFile;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.UnusedRedis;
import io.github.indexercoordinator.testing.VirtualTime;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Nodes with the real job logic on Redis and optional MySQL, in virtual time. Each node has its own store connections,
 * and receives no events.
 */
final class FallbackFleet {
    final VirtualTime time = new VirtualTime();
    final SilenceableStore redis = store("redis");
    final SilenceableStore mysql = store("mysql");

    /** The nodes whose heartbeats report that they can use both stores. */
    final List<String> reportingBothStores = new ArrayList<>();

    /** The jobs that need a MySQL lease. */
    final List<String> needingMysql = new ArrayList<>();

    private final ScriptedLauncher launcher = new ScriptedLauncher();
    private final List<ScriptedLauncher.Command> commands = new ArrayList<>();
    private final List<ScriptedLauncher.Command> exited = new ArrayList<>();
    private final List<JsonObject> events = new ArrayList<>();
    private final Random random = new Random(1);
    private final Configuration configuration;
    private int tokens;

    FallbackFleet(Path folder, String jobs) throws Exception {
        Path file = Files.writeString(
                folder.resolve("c.yaml"), "defaults: { command: [work], onInterrupt: repeat }\nindexers:\n" + jobs);
        configuration = new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "unused").load(file);
        launcher.onStart(command -> {
            commands.add(command);
            command.stopped().onSuccess(stopped -> exit(command, 143));
        });
    }

    private SilenceableStore store(String name) {
        return new SilenceableStore(name, () -> time.now().toNanos() / 1000);
    }

    void advanceSeconds(long seconds) {
        time.advance(Duration.ofSeconds(seconds));
    }

    /** Returns the node of each run, in the order in which the runs started. */
    List<String> runs() {
        return published("lock-won", "node");
    }

    void finish(int run) {
        exit(commands.get(run), 0);
        advanceSeconds(1);
    }

    private void exit(ScriptedLauncher.Command command, int code) {
        exited.add(command);
        command.exit(code);
    }

    /** The number of commands that have started and not exited. */
    long running() {
        return commands.stream().filter(command -> !exited.contains(command)).count();
    }

    List<String> published(String event, String field) {
        return events.stream()
                .filter(json -> json.getString("event").equals(event))
                .map(json -> json.getString(field))
                .toList();
    }

    LockOperations operations() {
        return new LockOperations(stores(redis, mysql));
    }

    private static LockStores stores(LockStore first, LockStore second) {
        Duration timeout = Duration.ofSeconds(1);
        return new LockStores(
                List.of(new LockStores.Member(first, false, timeout), new LockStores.Member(second, false, timeout)));
    }

    Ledger ledgerIn(LockStore store, String job) {
        return operations().status(job).result().seenBy(store.name()).ledger();
    }

    @CanIgnoreReturnValue
    Node start(String name) {
        return new Node(name);
    }

    /** One node's connection to one store. */
    static final class Link implements LockStore {
        boolean down;
        boolean refusesWrites;

        private final LockStore store;
        private Runnable beforeNextWrite = () -> {};

        private Link(LockStore store) {
            this.store = store;
        }

        void beforeNextWrite(Runnable action) {
            beforeNextWrite = action;
        }

        @Override
        public String name() {
            return store.name();
        }

        @Override
        public Future<View> read(List<String> names) {
            return down ? Future.failedFuture("down") : store.read(names);
        }

        @Override
        public Future<View> write(Write write) {
            Runnable action = beforeNextWrite;
            beforeNextWrite = () -> {};
            action.run();
            return down || refusesWrites ? Future.failedFuture("timed out") : store.write(write);
        }

        @Override
        public Future<Duration> dataAge() {
            return down ? Future.failedFuture("the link is cut") : store.dataAge();
        }

        @Override
        public boolean isConfirmedDown() {
            return down || store.isConfirmedDown();
        }

        @Override
        public Future<Void> clearLapse(String name, Lapse seen) {
            return down ? Future.failedFuture("the link is cut") : store.clearLapse(name, seen);
        }

        @Override
        public Future<Void> close() {
            return Future.succeededFuture();
        }
    }

    final class Node {
        final Link toRedis = new Link(redis);
        final Link toMysql = new Link(mysql);

        private final Map<String, JobWorker> workers = new LinkedHashMap<>();

        private Node(String name) {
            RunResources resources = resources(name);
            configuration
                    .indexers()
                    .forEach((id, job) -> workers.put(id, new JobWorker(job, resources, time, Runnable::run)));
            workers.values().forEach(JobWorker::start);
        }

        /** Cuts the node off from both stores for good, which they cannot tell from a crash. */
        void vanish() {
            toRedis.down = true;
            toMysql.down = true;
        }

        JobWorker worker(String job) {
            return Objects.requireNonNull(workers.get(job));
        }

        /** Sends a trigger. The future completes with the node's decision, as {@code EVENT REASON}. */
        @CanIgnoreReturnValue
        Future<String> trigger(String job, String id) {
            Promise<JsonObject> decision = Promise.promise();
            worker(job).trigger(new Trigger(job, Optional.of(id), "test"), decision::complete);
            return decision.future().map(event -> event.getString("event") + " " + event.getString("reason"));
        }

        private RunResources resources(String name) {
            EventJson json = new EventJson(name);
            JobPeers none = JobPeers.none();
            return new RunResources(
                    name,
                    stores(toRedis, toMysql),
                    launcher,
                    time,
                    () -> Instant.EPOCH.plus(time.now()),
                    (event, publishedByStore) -> {
                        if (!(event instanceof CoordinatorEvent.Heartbeat)) {
                            events.add(json.write(event));
                        }
                    },
                    json,
                    store -> () -> {},
                    () -> "%s:1:%016d".formatted(name, tokens++),
                    random,
                    configuration::lockKey,
                    configuration.triggers().remember(),
                    /* hears= */ false,
                    0,
                    new RunOutputs(time),
                    new Redactor(),
                    anyJob -> CompletableFuture.completedFuture(MaskFile.NONE),
                    Optional.empty(),
                    RunPlans.ONE_COMMAND,
                    RunTracker.NONE,
                    new JobPeers(
                            none.permits(),
                            none.dependentsOf(),
                            none.liveNodes(),
                            none.youngerNodeMayRun(),
                            none.recentNodes(),
                            () -> reportingBothStores.stream()
                                    .map(NodeProfile::withoutHandlers)
                                    .toList(),
                            job -> Optional.of("mysql").filter(store -> needingMysql.contains(job))),
                    /* hostIsClosing= */ () -> false);
        }
    }
}
