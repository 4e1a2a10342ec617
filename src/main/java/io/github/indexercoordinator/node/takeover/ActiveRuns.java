package io.github.indexercoordinator.node.takeover;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.guard.RunProcessIds;
import io.github.indexercoordinator.guard.RunSockets;
import io.github.indexercoordinator.guard.TcpConnection;
import io.github.indexercoordinator.indexer.RunTracker;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.time.BootClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link RunRecord} of each run up to date. One thread does all the work, so a hung disk delays no run. */
final class ActiveRuns implements RunTracker {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveRuns.class);
    private static final Duration FIRST_SAMPLE = Duration.ofMillis(250);
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(10);
    /** Limits sampling to 5% of a core on a host with many processes. */
    private static final int INTERVAL_PER_SAMPLE_TIME = 20;
    /** How late a sample may be before the record counts as outdated. */
    private static final Duration TOLERANCE = Duration.ofSeconds(2);

    private static final int MAX_SESSIONS = 200;

    private final RunRecordFiles files;
    private final Path proc;
    private final Optional<DatabaseSessions> database;
    private final Predicate<InetSocketAddress> isLockStore;
    private final BootClock clock;
    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1, new DaemonThreads("active-runs"), new ThreadPoolExecutor.DiscardPolicy());

    private final Map<String, Entry> runs = new HashMap<>();
    private boolean sampling;
    private Duration nextSampleAt = Duration.ZERO;

    private static final class Entry {
        private final IndexerSettings job;
        private final String ownerToken;
        private final Set<Session> sessions = new HashSet<>();
        private RunProcessIds processes;
        private Optional<String> obstacle;
        private Set<InetSocketAddress> identifiedClients = Set.of();

        Entry(IndexerSettings job, String ownerToken, RunProcessIds processes, Optional<String> obstacle) {
            this.job = job;
            this.ownerToken = ownerToken;
            this.processes = processes;
            this.obstacle = obstacle;
        }
    }

    ActiveRuns(
            RunRecordFiles files,
            Path proc,
            Optional<DatabaseSessions> database,
            Predicate<InetSocketAddress> isLockStore,
            BootClock clock) {
        this.files = files;
        this.proc = proc;
        this.database = database;
        this.isLockStore = isLockStore;
        this.clock = clock;
    }

    @Override
    public void started(IndexerSettings job, String ownerToken, boolean repeat, RunProcessIds processes) {
        thread.execute(() -> {
            Entry run = runs.computeIfAbsent(
                    processes.runId(), id -> new Entry(job, ownerToken, processes, obstacleAtStart(job, repeat)));
            run.processes = processes;
            if (!sampling) {
                sampleIn(FIRST_SAMPLE);
            }
            save(run);
        });
    }

    private static Optional<String> obstacleAtStart(IndexerSettings job, boolean repeat) {
        if (!job.policy().earlyTakeover()) {
            return Optional.of(OrphanedRun.TURNED_OFF);
        }
        // A job that crashes its node would otherwise use up its attempts within seconds.
        return repeat ? Optional.of("it had been interrupted before") : RemoteWork.inCommand(job.command());
    }

    @Override
    public void ended(String runId) {
        thread.execute(() -> {
            if (runs.remove(runId) != null) {
                files.delete(runId);
            }
        });
    }

    void close() {
        thread.shutdown();
    }

    private void sampleIn(Duration delay) {
        sampling = true;
        nextSampleAt = clock.now().plus(delay);
        var unused = thread.schedule(this::sample, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void sample() {
        sampling = false;
        if (runs.isEmpty()) {
            return;
        }
        Duration before = clock.now();
        try {
            Map<RunProcessIds, RunSockets> sockets = RunSockets.ofEach(
                    runs.values().stream().map(run -> run.processes).toList(), proc);
            runs.values().forEach(run -> observe(run, requireNonNull(sockets.get(run.processes))));
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot read the connections of the running commands", e);
            sampleIn(MIN_INTERVAL);
            return;
        }
        Duration affordable = clock.now().minus(before).multipliedBy(INTERVAL_PER_SAMPLE_TIME);
        sampleIn(Collections.max(List.of(MIN_INTERVAL, Collections.min(List.of(affordable, MAX_INTERVAL)))));
        runs.values().forEach(this::save);
    }

    private void observe(Entry run, RunSockets sockets) {
        run.obstacle = run.obstacle.or(() -> RemoteWork.inSockets(sockets, isLockStore));
        database.ifPresent(server -> {
            Set<InetSocketAddress> clients = sockets.tcp().stream()
                    .filter(connection -> server.isDatabase(connection.remote()))
                    .map(TcpConnection::local)
                    .collect(Collectors.toSet());
            if (!run.identifiedClients.containsAll(clients)) {
                server.identify(clients)
                        .onSuccess(found -> thread.execute(() -> addSessions(run, clients, found)))
                        .onFailure(cause -> LOG.debug("cannot identify the MySQL sessions of a command", cause));
            }
        });
    }

    /** Earlier sessions are kept, because a statement can outlive its connection. */
    private void addSessions(Entry run, Set<InetSocketAddress> clients, Set<Session> found) {
        if (run.sessions.size() > MAX_SESSIONS) {
            run.sessions.clear();
        }
        run.sessions.addAll(found);
        run.identifiedClients = clients;
        if (runs.containsKey(run.processes.runId())) {
            save(run);
        }
    }

    private void save(Entry run) {
        files.save(new RunRecord(
                run.ownerToken,
                run.job.lockNames(),
                run.job.ttl(),
                run.processes,
                run.sessions,
                run.obstacle.orElse(""),
                nextSampleAt.plus(TOLERANCE)));
    }
}
