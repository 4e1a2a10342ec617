package io.github.indexercoordinator.node.takeover;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.guard.ProcessTable;
import io.github.indexercoordinator.indexer.IndexerVerticle;
import io.github.indexercoordinator.indexer.RunTracker;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.eventbus.EventBus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records this node's runs, and frees the locks of those that died with its previous process. */
public final class EarlyTakeover {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyTakeover.class);
    private static final Path PROC = Path.of("/proc");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final RunRecordFiles files;
    private final ActiveRuns active;
    private final OrphanedRun.Services services;
    private final Thread recovery = new DaemonThreads("early-takeover").newThread(this::recover);

    private EarlyTakeover(
            RunRecordFiles files, EventBus bus, LiveConfiguration live, StoreConnections stores, BootClock clock) {
        this.files = files;
        Optional<DatabaseSessions> database = stores.sessions();
        Predicate<InetSocketAddress> isLockStore =
                peer -> database.filter(mysql -> mysql.isDatabase(peer)).isPresent()
                        || stores.redis().all().stream()
                                .anyMatch(redis -> redis.hostAndPort().endsWith(":" + peer.getPort()));
        active = new ActiveRuns(files, PROC, database, isLockStore, clock, DaemonThreads.scheduler("active-runs"));
        services = new OrphanedRun.Services(
                stores.operations(),
                database,
                clock,
                job -> Optional.ofNullable(live.jobs().get(job))
                        .map(settings -> settings.policy().earlyTakeover())
                        .orElse(false),
                job -> stores.sharesMysqlUserWithMagento() && live.current().requiresMysqlLease(job),
                run -> {
                    stores.ledgers().invalidateAll();
                    IndexerVerticle.lockExpired(bus, run.job(), run.ownerToken());
                    IndexerVerticle.ledgersChanged(bus);
                    var unused = stores.redis().askNodesToReread();
                });
    }

    /** Empty if the locks are only in the node's memory, or if this host cannot prove that a process has exited. */
    public static Optional<EarlyTakeover> of(
            Path stateDirectory, EventBus bus, LiveConfiguration live, StoreConnections stores, BootClock clock) {
        Configuration configuration = live.current();
        if (!StoreConnections.hasSharedStore(configuration)) {
            return Optional.empty();
        }
        Path directory = stateDirectory
                .resolve("active")
                .resolve(DiskHistory.directory(stateDirectory, configuration).getFileName());
        String database = stores.mysql()
                .map(store -> store.link().address().hostAndPort())
                .orElse("");
        try {
            RunRecordFiles files =
                    new RunRecordFiles(directory, PROC, ProcessHandle.current().pid(), database);
            return Optional.of(new EarlyTakeover(files, bus, live, stores, clock));
        } catch (IOException e) {
            LOG.debug("early takeover is not available on this host", e);
            return Optional.empty();
        }
    }

    public RunTracker tracker() {
        return active;
    }

    /** Starts the recovery in the background. Call it once the jobs have started. */
    public void start() {
        recovery.start();
    }

    /** Stops the recovery and the recording of runs. Call it when all runs have ended. */
    public void close() {
        recovery.interrupt();
        active.close();
    }

    private void recover() {
        try {
            List<OrphanedRun> pending = new ArrayList<>();
            files.orphans().forEach(run -> pending.add(new OrphanedRun(run, services)));
            while (!pending.isEmpty()) {
                advance(pending);
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot check for the runs of a crashed node process; their locks will expire: {}", e.toString());
        }
    }

    /** Advances the runs one at a time, so that hundreds of them do not flood the stores. */
    private void advance(List<OrphanedRun> pending) throws InterruptedException {
        ProcessTable processes = new ProcessTable(PROC);
        for (OrphanedRun run : pending) {
            try {
                run.advance(processes).toCompletionStage().toCompletableFuture().get();
            } catch (ExecutionException e) {
                LOG.debug("cannot recover run {} yet", run.runId(), e);
            }
            if (run.isFinished()) {
                files.delete(run.runId());
            }
        }
        pending.removeIf(OrphanedRun::isFinished);
    }
}
