package io.github.indexercoordinator.node.takeover;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.guard.RunProcessIds;
import io.github.indexercoordinator.guard.RunSampler;
import io.github.indexercoordinator.guard.RunSockets;
import io.github.indexercoordinator.guard.TcpConnection;
import io.github.indexercoordinator.indexer.RunTracker;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.ExecutorTimers;
import io.github.indexercoordinator.time.RepeatingTimer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link RunRecord} of each run up to date. One thread does all the work, so a hung disk delays no run. */
final class ActiveRuns implements RunTracker {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveRuns.class);
    /**
     * The sampling interval starts at this value and grows with the age of the newest run, because most commands
     * connect right after they start.
     */
    private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(100);

    private static final Duration USUAL_INTERVAL = Duration.ofSeconds(1);
    /** Limits sampling to a tenth of a core on a host with many processes. */
    private static final int PAUSE_PER_CPU_TIME = 10;
    /** How late a sample may be before the record counts as outdated. */
    private static final Duration TOLERANCE = Duration.ofSeconds(2);

    private static final int MAX_SESSIONS = 200;

    private final RunRecordFiles files;
    private final RunSampler sampler;
    private final Optional<DatabaseSessions> database;
    private final Predicate<InetSocketAddress> isLockStore;
    private final BootClock clock;
    private final ScheduledExecutorService thread;
    private final RepeatingTimer samples;
    private final Map<String, Entry> runs = new HashMap<>();
    /**
     * For each job, the reason why a connection of one of its runs prevents an early takeover. It also applies to later
     * runs, which may connect just before a crash without being sampled.
     */
    private final Map<String, String> doubtfulConnections = new HashMap<>();

    private boolean sampleScheduled;
    private Duration newestStart = Duration.ZERO;
    private Duration pausedUntil = Duration.ZERO;
    private Duration nextSampleAt = Duration.ZERO;

    private static final class Entry {
        private final IndexerSettings job;
        private final String ownerToken;
        private final Set<Session> sessions = new HashSet<>();
        private RunProcessIds processes;
        private final Optional<String> obstacle;
        private Set<InetSocketAddress> identifiedClients = Set.of();
        private @Nullable RunRecord saved;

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
            BootClock clock,
            ScheduledExecutorService thread) {
        this.files = files;
        sampler = new RunSampler(proc);
        this.database = database;
        this.isLockStore = isLockStore;
        this.clock = clock;
        this.thread = thread;
        samples = RepeatingTimer.of(
                new ExecutorTimers(thread), "the sampling of active runs", () -> USUAL_INTERVAL, this::sample);
    }

    @Override
    public void started(IndexerSettings job, String ownerToken, boolean repeat, RunProcessIds processes) {
        thread.execute(() -> {
            Entry run = runs.computeIfAbsent(
                    processes.runId(), id -> new Entry(job, ownerToken, processes, obstacleAtStart(job, repeat)));
            run.processes = processes;
            if (needsSamples(run)) {
                newestStart = clock.now();
                scheduleSample();
            }
            save(run);
        });
    }

    /** After a crash, the samples serve only to kill MySQL sessions and to decide on an early takeover. */
    private boolean needsSamples(Entry run) {
        return database.isPresent() || run.job.policy().earlyTakeover();
    }

    private static Optional<String> obstacleAtStart(IndexerSettings job, boolean repeat) {
        if (!job.policy().earlyTakeover()) {
            return Optional.of(OrphanedRun.TURNED_OFF);
        }
        // A repeated run gets no early takeover, or a job that crashes its node would use up its attempts within
        // seconds.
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

    /** Schedules the next sample, unless one is already due earlier. */
    private void scheduleSample() {
        Duration now = clock.now();
        Duration interval = Collections.min(List.of(now.minus(newestStart), USUAL_INTERVAL));
        Duration delay = Collections.max(List.of(SHORTEST_INTERVAL, interval, pausedUntil.minus(now)));
        if (!sampleScheduled || now.plus(delay).compareTo(nextSampleAt) < 0) {
            nextSampleAt = now.plus(delay);
            samples.startAfter(delay);
            sampleScheduled = true;
        }
    }

    private void sample() {
        sampleScheduled = false;
        List<Entry> sampled = runs.values().stream().filter(this::needsSamples).toList();
        if (sampled.isEmpty()) {
            samples.cancel();
            return;
        }
        ThreadMXBean cpu = ManagementFactory.getThreadMXBean();
        long before = cpu.getCurrentThreadCpuTime();
        boolean observed = observeAll(sampled);
        pausedUntil = clock.now().plusNanos((cpu.getCurrentThreadCpuTime() - before) * PAUSE_PER_CPU_TIME);
        scheduleSample();
        if (observed) {
            sampled.forEach(this::save);
        }
    }

    private boolean observeAll(List<Entry> sampled) {
        try {
            Map<RunProcessIds, RunSockets> sockets =
                    sampler.sample(sampled.stream().map(run -> run.processes).toList(), this::hasUnidentifiedClient);
            sampled.forEach(run -> observe(run, requireNonNull(sockets.get(run.processes))));
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot read the connections of the running commands", e);
            return false;
        }
    }

    /**
     * Whether a run has a MySQL connection whose session is not identified yet. The sampler must then reread the TCP
     * table, because a port identifies a session only while its connection is open.
     */
    private boolean hasUnidentifiedClient(RunProcessIds processes, RunSockets sockets) {
        Entry run = requireNonNull(runs.get(processes.runId()));
        return database.isPresent() && !run.identifiedClients.containsAll(clientsOf(database.get(), sockets));
    }

    private static Set<InetSocketAddress> clientsOf(DatabaseSessions server, RunSockets sockets) {
        return sockets.tcp().stream()
                .filter(connection -> server.isDatabase(connection.remote()))
                .map(TcpConnection::local)
                .collect(Collectors.toSet());
    }

    private void observe(Entry run, RunSockets sockets) {
        RemoteWork.inSockets(sockets, isLockStore).ifPresent(doubt -> doubtfulConnections.put(run.job.id(), doubt));
        database.ifPresent(server -> {
            Set<InetSocketAddress> clients = clientsOf(server, sockets);
            if (!run.identifiedClients.containsAll(clients)) {
                server.identify(clients)
                        .onSuccess(found -> thread.execute(() -> addSessions(run, clients, found)))
                        .onFailure(cause -> LOG.debug("cannot identify the MySQL sessions of a command", cause));
            }
        });
    }

    /**
     * Earlier sessions are kept until they exceed {@link #MAX_SESSIONS}, because a statement can outlive its
     * connection.
     */
    private void addSessions(Entry run, Set<InetSocketAddress> clients, Optional<Set<Session>> found) {
        if (run.sessions.size() > MAX_SESSIONS) {
            run.sessions.clear();
        }
        found.ifPresentOrElse(
                run.sessions::addAll, () -> doubtfulConnections.put(run.job.id(), DatabaseSessions.UNIDENTIFIABLE));
        run.identifiedClients = clients;
        if (runs.containsKey(run.processes.runId())) {
            save(run);
        }
    }

    /** Skips the write if it would only extend the record's validity by less than the usual interval. */
    private void save(Entry run) {
        RunRecord next = record(run, nextSampleAt.plus(TOLERANCE));
        RunRecord last = run.saved;
        if (last == null
                || !last.equals(record(run, last.currentUntil()))
                || next.currentUntil().minus(last.currentUntil()).compareTo(USUAL_INTERVAL) >= 0) {
            run.saved = next;
            files.save(next);
        }
    }

    private RunRecord record(Entry run, Duration currentUntil) {
        String obstacle = run.obstacle.orElse(doubtfulConnections.getOrDefault(run.job.id(), ""));
        return new RunRecord(
                run.ownerToken,
                run.job.lockNames(),
                run.job.ttl(),
                run.processes,
                Set.copyOf(run.sessions),
                obstacle,
                currentUntil);
    }
}
