package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;
import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.MaskFile;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.indexer.JobPeers;
import io.github.indexercoordinator.indexer.JobWorker;
import io.github.indexercoordinator.indexer.RunOutputs;
import io.github.indexercoordinator.indexer.RunPlans;
import io.github.indexercoordinator.indexer.RunResources;
import io.github.indexercoordinator.indexer.RunTracker;
import io.github.indexercoordinator.indexer.followup.FollowUpLoop;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.LocalProblems;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.members.NodeState;
import io.github.indexercoordinator.monitor.notify.RecordingNotifier;
import io.github.indexercoordinator.monitor.poll.LocalNode;
import io.github.indexercoordinator.monitor.poll.PollerBridge;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.store.LedgerInvalidator;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.trigger.SchedulePoller;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** One node process. It connects the production classes as the real node's verticles do. */
final class Node {
    /**
     * A real node polls every 3 s, which would make the simulation too slow. With a longer interval than this, the
     * monitor would conclude that its node was frozen.
     */
    private static final long HEALTH_INTERVAL = 8900 * MS;
    /** Lets the notifier send the messages that have waited for its batch window. */
    private static final long NOTIFY_DELAY = 2100 * MS;

    final Host host;

    private final History history;
    private final World world;
    private final LiveConfiguration live;
    private final List<Connection> lockConnections;
    private final EventJson json;
    private final LedgerInvalidator invalidator;
    private final RunResources resources;
    private final Map<String, JobWorker> workers = new LinkedHashMap<>();
    private final SchedulePoller schedules;
    private final FollowUpLoop followUps;
    private final PollerBridge monitor;
    private final RecordingNotifier notifier;
    private Optional<HealthReport> report = Optional.empty();
    private boolean roundRequested;
    private boolean draining;

    Node(History history, Configuration configuration) {
        this.history = history;
        world = history.world;
        host = new Host(world, configuration.node());
        live = new LiveConfiguration(configuration);
        json = new EventJson(host.name);
        lockConnections = history.stores.connect(host, Connection.Role.LOCKS);
        List<Connection> pollConnections = history.stores.connect(host, Connection.Role.POLLS);
        LockOperations polls = new LockOperations(history.stores.lockStores(pollConnections));
        LedgerCache ledgers = new LedgerCache(polls, host.clock());
        SharedRecords records = new SharedRecords(List.copyOf(pollConnections), history.stores.quorum);
        invalidator = new LedgerInvalidator(ledgers, live::jobs);
        resources = resources();
        schedules = new SchedulePoller(live, this::trigger, host.wallClock().instant());
        followUps = new FollowUpLoop(
                NodeProfile.withoutHandlers(host.name),
                ledgers,
                polls,
                this::trigger,
                host,
                host.wallClock(),
                Duration.ofSeconds(15));
        monitor = monitor(polls, ledgers, records);
        notifier =
                new RecordingNotifier(records, live, host.wallClock(), message -> history.problems.sent(host, message));
    }

    private RunResources resources() {
        return new RunResources(
                host.name,
                history.stores.lockStores(lockConnections),
                (command, first, output) -> history.startRun(host, command, first),
                host.clock(),
                host.wallClock(),
                this::publish,
                json,
                store -> () -> {},
                host::newToken,
                world.random,
                live.current()::lockKey,
                live.current().triggers().remember(),
                history.setup.redis,
                0,
                new RunOutputs(host.clock()),
                new Redactor(),
                anyJob -> CompletableFuture.completedFuture(MaskFile.NONE),
                Optional.empty(),
                RunPlans.ONE_COMMAND,
                RunTracker.NONE,
                JobPeers.of(
                        live,
                        JobPeers.none().liveNodes(),
                        JobPeers.none().youngerNodeMayRun(),
                        () -> history.liveNodes().stream()
                                .map(node -> NodeProfile.withoutHandlers(node.host.name))
                                .toList(),
                        this::nodesWithAllStores),
                /* hostIsClosing= */ () -> false);
    }

    private List<NodeProfile> nodesWithAllStores() {
        return monitor.nodesWithAllStores().stream()
                .map(NodeProfile::withoutHandlers)
                .toList();
    }

    private PollerBridge monitor(LockOperations locks, LedgerCache ledgers, SharedRecords records) {
        FleetSources sources = new FleetSources(
                locks,
                ledgers,
                new StoreHealth(host.wallClock(), StoreHealth.Listener.NONE),
                records,
                Map.of(),
                RedisConnections.eventNames(live.current()),
                Optional.empty());
        LocalNode local = new LocalNode(
                "simulated",
                host.name,
                new LocalProblems(live.redactor()),
                job -> Future.succeededFuture(""),
                List::of,
                Set::of,
                () -> draining ? NodeState.DRAINING : NodeState.READY);
        return new PollerBridge(live, sources, local, host.clock());
    }

    void start() {
        live.jobs().values().forEach(this::startWorker);
        followUps.watch(live.current());
        monitorRegularly();
    }

    private void startWorker(IndexerSettings job) {
        JobWorker worker = new JobWorker(job, resources, host, host.context());
        workers.put(job.id(), worker);
        worker.start();
    }

    /** Whether the node's current configuration contains the job. */
    boolean has(String job) {
        return live.jobs().containsKey(job);
    }

    void reload(Configuration next) {
        if (draining || !host.isAlive()) {
            return;
        }
        pollSchedules();
        for (IndexerSettings job : next.indexers().values()) {
            JobWorker worker = workers.get(job.id());
            if (worker == null) {
                startWorker(job);
            } else if (!job.equals(live.jobs().get(job.id()))) {
                worker.reconfigure(job);
            }
        }
        live.replace(next);
        followUps.watch(next);
        requestRound();
    }

    /** Shuts down gracefully. Runs are interrupted after {@code stopWait}. Completes when the process has exited. */
    Future<?> stop(long stopWait) {
        draining = true;
        host.startDraining();
        host.after(stopWait, () -> workers.values().forEach(JobWorker::interrupt));
        return Future.join(workers.values().stream().map(JobWorker::drain).toList())
                .compose(drained -> {
                    followUps.stop();
                    return Future.join(
                            workers.values().stream().map(JobWorker::stop).toList());
                })
                .compose(stopped -> notifier.close())
                .compose(closed -> monitor.leave().otherwiseEmpty())
                .andThen(left -> {
                    host.exit();
                    history.facts.cleanStops.add(host);
                });
    }

    boolean isServing() {
        return host.isAlive() && !draining;
    }

    // Triggers and events

    void pollSchedules() {
        schedules.poll(host.wallClock().instant());
    }

    void trigger(Trigger trigger) {
        JobWorker worker = workers.get(trigger.job());
        long sentAt = world.now();
        if (worker != null) {
            worker.trigger(trigger, decision -> history.answered(host, trigger, sentAt, decision));
        }
    }

    private void publish(CoordinatorEvent event, boolean publishedByStore) {
        if (event instanceof CoordinatorEvent.Heartbeat) {
            return;
        }
        if (event instanceof CoordinatorEvent.Released released) {
            history.released(released);
        } else if (event instanceof CoordinatorEvent.LockWon won) {
            history.lockWon(won.run());
        } else if (event instanceof CoordinatorEvent.LockLost lost) {
            history.exclusion.leaseLost(lost.run().ownerToken());
        } else if (event instanceof CoordinatorEvent.Skipped skip && skip.reason() == SkipReason.UNAVAILABLE) {
            monitor.triggerDropped(skip);
        }
        if (event instanceof CoordinatorEvent.LockWon
                || event instanceof CoordinatorEvent.Queued
                || event instanceof CoordinatorEvent.Skipped) {
            history.published(host, json.write(event), draining);
        }
        observe(event);
        if (!publishedByStore) {
            history.stores.publish(host, json.write(event));
        }
    }

    /** Receives an event that Redis has published. */
    void receive(CoordinatorEvent event, JsonObject message) {
        observe(event);
        JsonArray locks = message.getJsonArray("locks", JsonArray.of());
        for (IndexerSettings job : live.jobs().values()) {
            boolean queued = event instanceof CoordinatorEvent.Queued trigger
                    && trigger.indexerId().equals(job.id());
            if (queued || job.lockNames().stream().anyMatch(locks::contains)) {
                requireNonNull(workers.get(job.id())).onEvent(message);
            }
        }
    }

    private void observe(CoordinatorEvent event) {
        invalidator.onEvent(event);
        if (event instanceof CoordinatorEvent.Released released) {
            host.after(0, () -> followUps.onReleased(released));
            if (!released.succeeded()) {
                requestRound();
            }
        }
    }

    /** Handles the failure or recovery of the connection to a store. */
    void storeChanged(Store store) {
        storesChanged();
        if (store.isWritableFrom(host.machine)) {
            writesReconnected(store);
        } else {
            workers.values().forEach(worker -> worker.onStoreDown());
        }
    }

    void storesChanged() {
        invalidator.cache().invalidateAll();
        monitor.storesChanged();
        requestRound();
    }

    /**
     * Checks for retries and dependent runs. A real node does this every second, which would make the simulation too
     * slow.
     */
    void checkFollowUps() {
        followUps.watch(live.current());
    }

    void writesReconnected(Store store) {
        workers.values().forEach(worker -> worker.onReconnected(store.name));
    }

    // Health and notifications

    /** The problems in this node's latest health report. */
    List<Problem> problems() {
        return report.map(HealthReport::problems).orElse(List.of());
    }

    private void monitorRegularly() {
        runRound();
        host.after(HEALTH_INTERVAL, this::monitorRegularly);
    }

    private void requestRound() {
        if (!roundRequested) {
            roundRequested = true;
            host.after(world.upTo(200 * MS), () -> {
                roundRequested = false;
                runRound();
            });
        }
    }

    private void runRound() {
        Future<HealthReport> round = monitor.evaluate();
        if (!round.succeeded()) {
            throw new IllegalStateException("the monitoring round did not succeed", round.cause());
        }
        HealthReport next = round.result();
        boolean changed = !next.problems().equals(problems());
        report = Optional.of(next);
        history.problems.reported(host, next);
        notifier.update(next);
        if (changed) {
            host.after(NOTIFY_DELAY, () -> report.ifPresent(notifier::update));
        }
    }
}
