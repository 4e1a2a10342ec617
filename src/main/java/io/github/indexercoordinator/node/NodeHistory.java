package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.OutputSettings;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJournal;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.indexer.RunOutputs;
import io.github.indexercoordinator.monitor.contention.Contention;
import io.github.indexercoordinator.monitor.contention.ContentionReading;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.history.ExecLossRecord;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.InterruptedJobs;
import io.github.indexercoordinator.monitor.history.MemoryHistory;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import io.github.indexercoordinator.monitor.history.disk.FreeSpace;
import io.github.indexercoordinator.monitor.history.disk.RunRecorder;
import io.github.indexercoordinator.monitor.history.redis.LossReporter;
import io.github.indexercoordinator.monitor.history.redis.RedisJournal;
import io.github.indexercoordinator.monitor.history.redis.RelayResponder;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Connects a node's memory and disk to the history of the fleet. Thread-safe. */
final class NodeHistory {
    /**
     * The clock that is read for each line of output. The host's clock is avoided, because it makes two system calls
     * under a lock that heartbeats need.
     */
    private static final BootClock OUTPUT_CLOCK = () -> Duration.ofNanos(System.nanoTime());

    private final LiveConfiguration live;
    private final StoreConnections stores;
    private final RedisConnections redis;
    private final InstantSource wallClock;
    private final RecentEvents recent;
    private final Optional<RunRecorder> recorder;
    private final Optional<CrashMarker> marker;
    private final Optional<CrashReport> crashes;
    private final RunOutputs outputs;
    private final FleetHistory fleet;
    private final RelayResponder responder;
    private final Optional<History> disk;
    private final Instant createdAt;
    private final LossReporters losses;

    /** @param stateDirectory empty to keep runs only in memory */
    NodeHistory(
            Vertx vertx,
            LiveConfiguration live,
            StoreConnections stores,
            EventJson json,
            HostResources host,
            Optional<Path> stateDirectory) {
        Configuration configuration = live.current();
        String node = configuration.node();
        OutputSettings settings = configuration.output();
        Optional<Path> directory = stateDirectory.map(state -> DiskHistory.directory(state, configuration));
        this.live = live;
        this.stores = stores;
        redis = stores.redis();
        wallClock = host.wallClock();
        recent = new RecentEvents(json, wallClock);
        recorder = directory.map(root -> new RunRecorder(root, settings, json, wallClock, FreeSpace.OF_FILE_SYSTEM));
        outputs =
                new RunOutputs(OUTPUT_CLOCK, recorder.isPresent() ? recorder.get() : RunOutputs.Archive.NONE, settings);
        createdAt = wallClock.instant();
        int maxLength = configuration.history().maxLength();
        losses = new LossReporters(
                vertx,
                FleetSources.of(stores).redis(),
                link -> new LossReporter(link, node, redis.eventNames(), () -> viewsJob(live), maxLength));
        disk = directory.map(root -> new DiskHistory(vertx, root, node, settings, wallClock, recorder));
        FleetHistory.Local local = new FleetHistory.Local(
                Optional.of(node), new MemoryHistory(node, recent, outputs), "this node's recent events", disk);
        fleet = new HistoryFactory(vertx, configuration, stores)
                .fleet(
                        () -> live.jobs().keySet(),
                        local,
                        link -> losses.of(link).flush());
        marker = stateDirectory.map(state -> new CrashMarker(state, configuration, createdAt));
        crashes = disk.map(runs -> new CrashReport(
                node,
                wallClock,
                new InterruptedJobs(node, createdAt, () -> live.jobs().keySet(), fleet, runs)));
        responder = new RelayResponder(node, FleetHistory.of(local), redis.all(), redis.eventNames());
    }

    void start(Context context) {
        recorder.ifPresent(RunRecorder::start);
        marker.ifPresent(file -> file.start(leftover -> crashes.orElseThrow().examine(leftover, context)));
        losses.start();
        if (stores.locks().members().size() > 1) {
            losses.watch(new ExecLossRecord(stores.records()));
        }
        disk.ifPresent(runs -> losses.reportEarlierRun(runs, createdAt));
    }

    /** The reporters that mark gaps in the Redis history when events may have been lost. */
    LossReporters losses() {
        return losses;
    }

    /** Writes what is still buffered, and records a clean stop. Call it when all runs have ended. */
    Future<?> close(Context context) {
        return Future.join(Stream.of(recorder.map(RunRecorder::close), marker.map(CrashMarker::close))
                .flatMap(Optional::stream)
                .map(closed -> Future.fromCompletionStage(closed, context))
                .toList());
    }

    /** The check of whether this node crashed before its current start. Empty without a state directory. */
    Optional<CrashReport> crashes() {
        return crashes;
    }

    /** The events that this node has published or received. */
    RecentEvents recent() {
        return recent;
    }

    /** Records this node's runs on disk. */
    Optional<RunRecorder> recorder() {
        return recorder;
    }

    /**
     * Receives the events of an {@code exec} on the local socket. Without a shared store, it also records them, because
     * there is no other history.
     */
    void recordExec(CoordinatorEvent event) {
        if (!StoreConnections.hasSharedStore(live.current())) {
            recent.publish(event, /* publishedByStore= */ true);
            recorder.ifPresent(runs -> runs.publish(event, /* publishedByStore= */ true));
        }
    }

    /** The output of this node's runs. */
    RunOutputs outputs() {
        return outputs;
    }

    FleetHistory fleet() {
        return fleet;
    }

    /** Answers other nodes' requests for this node's output. */
    RelayResponder responder() {
        return responder;
    }

    /**
     * The journal from which a subscriber that reconnects receives missed events. Event ids are positions in one
     * server's streams, so with Redlock all nodes read the first server. Empty without Redis.
     */
    Optional<EventJournal> journal() {
        int maxLength = live.current().history().maxLength();
        return redis.all().stream().findFirst().map(link -> {
            EventJournal streams = new RedisJournal(link, redis.eventNames(), () -> viewsJob(live), maxLength);
            return position -> losses.of(link).flush().compose(reported -> streams.readAfter(position));
        });
    }

    private static Optional<String> viewsJob(LiveConfiguration live) {
        return live.jobs().values().stream()
                .filter(IndexerSettings::updatesViews)
                .map(IndexerSettings::id)
                .findFirst();
    }

    /** Analyzes which jobs have waited for each other. */
    Future<Contention> contention(Set<String> jobs, Instant since) {
        return new ContentionReading(jobs, fleet, wallClock).read(since);
    }
}
