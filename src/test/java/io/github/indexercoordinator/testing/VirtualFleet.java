package io.github.indexercoordinator.testing;

import static io.github.indexercoordinator.testing.LockInputs.observation;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.InstallationException;
import io.github.indexercoordinator.config.Installations;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.MaskFile;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.indexer.JobPeers;
import io.github.indexercoordinator.indexer.JobWorker;
import io.github.indexercoordinator.indexer.RunOutputs;
import io.github.indexercoordinator.indexer.RunPlans;
import io.github.indexercoordinator.indexer.RunResources;
import io.github.indexercoordinator.indexer.RunTracker;
import io.github.indexercoordinator.indexer.followup.FollowUpLoop;
import io.github.indexercoordinator.indexer.followup.PendingRunWatch;
import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerJson;
import io.github.indexercoordinator.lock.LockObservation;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.time.Timers;
import io.github.indexercoordinator.trigger.Trigger;
import io.micrometer.core.instrument.Timer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Nodes with the real job and follow-up logic on one in-memory store, under virtual time that starts at 01:00 UTC. They
 * receive no events, as with MySQL alone.
 */
public final class VirtualFleet {
    private final VirtualTime time = new VirtualTime();
    private final InstantSource wallClock = () -> Instant.EPOCH.plus(time.now());
    private final SilenceableStore store = new SilenceableStore("mysql", this::storeClock);
    private final LockStores stores =
            new LockStores(List.of(new LockStores.Member(store, false, Duration.ofSeconds(1))));
    private final ScriptedLauncher launcher = new ScriptedLauncher();
    private final List<ScriptedLauncher.Command> commands = new ArrayList<>();
    private final List<JsonObject> events = new ArrayList<>();
    private final Map<String, VirtualNode> nodes = new LinkedHashMap<>();
    private final Set<String> cutOffNodes = new HashSet<>();
    private final AtomicInteger tokens = new AtomicInteger();
    private final Random random = new Random(1);
    private final Map<String, Consumer<CoordinatorEvent>> listeners = new LinkedHashMap<>();
    private final Path folder;
    private final Installations installations;
    private final Function<Configuration, RunPlans> plans;

    private Duration storeClockLag = Duration.ZERO;
    private Optional<DatabaseSessions> database = Optional.empty();
    private Function<String, Future<Boolean>> youngerNodeMayRun = node -> Future.succeededFuture(false);

    public VirtualFleet(Path folder) {
        this(
                folder,
                (root, discover) -> {
                    throw new InstallationException("there is no Magento in this test");
                },
                configuration -> RunPlans.ONE_COMMAND);
    }

    public VirtualFleet(Path folder, Installations installations, Function<Configuration, RunPlans> plans) {
        this.installations = installations;
        this.plans = plans;
        this.folder = folder;
        launcher.onStart(commands::add);
    }

    /** Sets the database server of the nodes that are started after this call. */
    public void useDatabase(DatabaseSessions server) {
        database = Optional.of(server);
    }

    /**
     * Sets the check that a node makes before a handoff: whether a node that started later may run the job. The
     * function receives the name of the checking node.
     */
    public void youngerNodeMayRun(Function<String, Future<Boolean>> read) {
        youngerNodeMayRun = read;
    }

    public void start(String yaml, String... names) throws Exception {
        Path file = write(yaml);
        for (String name : names) {
            nodes.put(name, new VirtualNode(load(file, name)));
        }
        advanceSeconds(1);
    }

    /** Changes the settings of the existing jobs on all nodes. */
    public void reload(String yaml) throws Exception {
        Path file = write(yaml);
        for (Map.Entry<String, VirtualNode> node : nodes.entrySet()) {
            node.getValue().reload(load(file, node.getKey()));
        }
    }

    private Path write(String yaml) throws IOException {
        return Files.writeString(folder.resolve("c.yaml"), "defaults: { command: [work] }\n" + yaml);
    }

    /** The configuration of the last {@link #start} or {@link #reload}, as loaded by the node with this name. */
    public Configuration configuration(String name) throws Exception {
        return load(folder.resolve("c.yaml"), name);
    }

    private Configuration load(Path file, String name) throws Exception {
        Map<String, String> environment = UnusedRedis.unlessSetIn(Files.readString(file), Map.of());
        return new ConfigurationLoader(environment, folder, List.of(), () -> name, installations).load(file);
    }

    /** Kills a node, so that none of its timers fires any more. */
    public void kill(String node) {
        nodes.remove(node);
    }

    /** Makes every request from this node to the store fail. */
    public void cutOff(String node) {
        cutOffNodes.add(node);
    }

    /** Lets the node's requests succeed again, without notifying its jobs. */
    public void restoreLink(String node) {
        cutOffNodes.remove(node);
    }

    /** Lets the node's requests succeed again, and notifies its jobs. */
    public void reconnect(String node) {
        restoreLink(node);
        Objects.requireNonNull(nodes.get(node)).jobs.values().forEach(job -> job.onReconnected(store.name()));
    }

    public void setStoreClockBack(Duration by) {
        storeClockLag = storeClockLag.plus(by);
    }

    private long storeClock() {
        return time.now().minus(storeClockLag).toNanos() / 1000;
    }

    public void advanceSeconds(long seconds) {
        time.advance(Duration.ofSeconds(seconds));
    }

    public JobWorker job(String node, String job) {
        return Objects.requireNonNull(nodes.get(node)).job(job);
    }

    /** Sends a trigger to one node, and returns its decision as {@code EVENT REASON}. */
    @CanIgnoreReturnValue
    public String trigger(String node, String job, String id) {
        Promise<JsonObject> decision = Promise.promise();
        job(node, job).trigger(new Trigger(job, Optional.of(id), "test"), decision::complete);
        JsonObject event = decision.future().result();
        return event.getString("event") + " " + event.getString("reason");
    }

    /** Every command started so far, as {@code JOB@NODE#ATTEMPT}. */
    public List<String> runs() {
        return commands.stream()
                .map(command -> command.command().environment())
                .map(env -> "%s@%s#%s"
                        .formatted(
                                env.get("INDEXER_ID"),
                                env.getOrDefault("INDEXER_LOCK_OWNER", "").replaceFirst(":.*", ""),
                                env.get("INDEXER_ATTEMPT")))
                .toList();
    }

    /** Makes the command at this index of {@link #runs()} exit with the given code. */
    public void exit(int run, int code) {
        commands.get(run).exit(code);
    }

    /** Runs an action for each command that starts from now on. Those commands no longer appear in {@link #runs()}. */
    public void onStart(Consumer<ScriptedLauncher.Command> work) {
        launcher.onStart(work);
    }

    /** Passes the node's events, except heartbeats, to the listener. Replaces any earlier listener for that node. */
    void onEvent(String node, Consumer<CoordinatorEvent> listener) {
        listeners.put(node, listener);
    }

    /** The command at this index of {@link #runs()}. */
    public ScriptedLauncher.Command command(int run) {
        return commands.get(run);
    }

    /**
     * Records in the job's ledger that the program took the lock through the local socket and succeeded. An empty
     * program name records an {@code exec} instead.
     */
    public void lockBriefly(String job, String program) {
        LockStatus status = operations().status(job).result();
        LockObservation free = observation(false, false, status.clockMicros(), time.now());
        RunInfo info = RunInfo.exec("shell", program).withStart(wallClock.millis());
        String token = "shell:1:%016d".formatted(tokens.incrementAndGet());
        Ledger held = Decision.exec(status.ledger(), free, info, token).ledger();
        Ledger released =
                held.ended(held.last().execEnded(RunOutcome.SUCCEEDED, wallClock.millis()), /* completed= */ false);
        store.setLedger(job, LedgerJson.of(released));
    }

    /** The value of a field in each event of this name. */
    public List<String> published(String event, String field) {
        return events.stream()
                .filter(json -> json.getString("event").equals(event))
                .map(json -> String.valueOf(json.getValue(field)))
                .toList();
    }

    public VirtualTime time() {
        return time;
    }

    public InstantSource wallClock() {
        return wallClock;
    }

    public SilenceableStore store() {
        return store;
    }

    public LockOperations operations() {
        return new LockOperations(stores);
    }

    public Ledger ledger(String job) {
        return operations().status(job).result().ledger();
    }

    /** Changes the stored text of a job's ledger, as a node of a different release would. */
    public void rewriteLedger(String job, UnaryOperator<String> change) {
        String stored = store.read(List.of(job)).result().ledgerText();
        // No lock has the token "-", so only the ledger changes.
        Eventually.answer(store.write(new LockStore.Write(
                List.of(job), stored, change.apply(stored), "-", "", Duration.ZERO, Optional.empty())));
    }

    private List<NodeProfile> profiles() {
        return nodes.keySet().stream().map(NodeProfile::withoutHandlers).toList();
    }

    private final class VirtualNode implements Timers {
        private final Map<String, JobWorker> jobs = new LinkedHashMap<>();

        private final LiveConfiguration live;
        private final LockStores links;
        private final FollowUpLoop followUps;

        VirtualNode(Configuration configuration) {
            LockStore link = new SeverableLink(store, () -> cutOffNodes.contains(configuration.node()));
            links = stores.map(member -> new LockStores.Member(link, member.required(), member.commandTimeout()));
            LockOperations operations = new LockOperations(links);
            live = new LiveConfiguration(configuration);
            RunResources resources = resources(configuration);
            configuration
                    .indexers()
                    .forEach((id, settings) -> jobs.put(id, new JobWorker(settings, resources, this, Runnable::run)));
            jobs.values().forEach(JobWorker::start);
            followUps = new FollowUpLoop(
                    NodeProfile.withoutHandlers(configuration.node()),
                    new LedgerCache(operations, time),
                    operations,
                    trigger -> job(trigger.job()).trigger(trigger, decision -> {}),
                    this,
                    wallClock,
                    Duration.ofSeconds(1));
            followUps.watch(configuration);
            new PendingRunWatch(
                            NodeProfile.withoutHandlers(configuration.node()),
                            () -> live.jobs().values(),
                            new LedgerCache(operations, time),
                            id -> job(id).onLedgerChanged(),
                            this)
                    .start();
        }

        void reload(Configuration next) {
            next.indexers().forEach((id, settings) -> job(id).reconfigure(settings));
            live.replace(next);
            followUps.watch(next);
        }

        JobWorker job(String id) {
            return Objects.requireNonNull(jobs.get(id));
        }

        @Override
        public Timer after(Duration delay, Runnable action) {
            return time.after(delay, () -> {
                if (nodes.containsValue(this)) {
                    action.run();
                }
            });
        }

        private RunResources resources(Configuration configuration) {
            String node = configuration.node();
            EventJson json = new EventJson(node);
            return new RunResources(
                    node,
                    links,
                    launcher,
                    time,
                    wallClock,
                    (event, publishedByStore) -> {
                        if (!(event instanceof CoordinatorEvent.Heartbeat)) {
                            events.add(json.write(event));
                            listeners.getOrDefault(node, ignored -> {}).accept(event);
                        }
                    },
                    json,
                    name -> () -> {},
                    () -> "%s:1:%016d".formatted(node, tokens.incrementAndGet()),
                    random,
                    configuration::lockKey,
                    configuration.triggers().remember(),
                    /* hears= */ false,
                    configuration.maxRuns(),
                    new RunOutputs(time),
                    new Redactor(),
                    anyJob -> CompletableFuture.completedFuture(MaskFile.NONE),
                    database,
                    plans.apply(configuration),
                    RunTracker.NONE,
                    JobPeers.of(
                            live,
                            () -> Future.succeededFuture(profiles()),
                            job -> youngerNodeMayRun.apply(node),
                            VirtualFleet.this::profiles,
                            List::of),
                    /* hostIsClosing= */ () -> false);
        }
    }
}
