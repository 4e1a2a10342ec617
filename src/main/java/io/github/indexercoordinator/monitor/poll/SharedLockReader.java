package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.fleet.snapshot.SharedLocks;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.store.redis.RedisLockStore;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the locks of groups and deployments ({@link SharedLocks}) for a snapshot. Confined to one context. */
final class SharedLockReader {
    private static final Logger LOG = LoggerFactory.getLogger(SharedLockReader.class);

    private final LedgerCache ledgers;
    private final LockOperations locks;

    private Optional<Deployment> lastDeployment = Optional.empty();

    SharedLockReader(FleetSources sources) {
        ledgers = sources.ledgers();
        locks = sources.locks();
    }

    /**
     * Reads the shared locks. Call it after reading the jobs. A free lock is reread only if its cached state is older
     * than {@code idleMaxAge}, or if a job may be waiting for it. Never fails.
     */
    Future<SharedLocks> read(List<JobStatus> jobs, Duration idleMaxAge) {
        List<IndexerSettings> waiting = jobs.stream()
                .filter(SharedLockReader::mayWait)
                .map(JobStatus::settings)
                .toList();
        Set<String> needed = waiting.isEmpty() ? Set.of() : Set.copyOf(SharedLocks.namesFor(waiting));
        List<String> names =
                SharedLocks.namesFor(jobs.stream().map(JobStatus::settings).toList());
        return ledgers.read(
                        names,
                        cached -> cached.holder().isPresent() || needed.contains(cached.name())
                                ? Duration.ZERO
                                : idleMaxAge)
                .compose(entries -> {
                    Map<String, LockStatus> read = new LinkedHashMap<>();
                    entries.forEach((name, entry) -> {
                        if (entry.status().succeeded()) {
                            read.put(name, entry.status().result());
                        }
                    });
                    read.computeIfPresent(Deployment.LOCK, (name, lock) -> withLastDeployment(lock));
                    return addLapsedSocketLocks(read);
                });
    }

    /** They are read only while Redis does not respond, because nodes otherwise free them. */
    private Future<SharedLocks> addLapsedSocketLocks(Map<String, LockStatus> read) {
        boolean lacksRedis =
                read.values().stream().anyMatch(lock -> lock.storeErrors().containsKey(RedisLockStore.NAME));
        Future<List<LockStatus>> lapsed =
                lacksRedis ? locks.lapsedSocketLocks().otherwise(List.of()) : Future.succeededFuture(List.of());
        return lapsed.map(found -> {
            found.forEach(lock -> read.put(lock.name(), lock));
            return new SharedLocks(read);
        });
    }

    private static boolean mayWait(JobStatus job) {
        boolean late =
                job.due().filter(due -> job.readAt().isAfter(due.overdueAt())).isPresent();
        return job.lock().currentRun().isEmpty()
                && (late
                        || job.lock().ledger().hasPendingRun()
                        || job.lock().holder().isPresent());
    }

    private LockStatus withLastDeployment(LockStatus lock) {
        Deployment read = new Deployment(lock);
        Deployment known = lastDeployment.map(read::after).orElse(read);
        lastDeployment = Optional.of(known);
        // No job worker maintains the deployment's ledger. It is therefore written back here if the stores have lost
        // its last failure, or if one store's copy is outdated.
        boolean outdated = !known.newestFailure().equals(read.newestFailure()) || lock.hasOutdatedCopy();
        if (known.lock().holder().isEmpty() && outdated) {
            locks.restore(Deployment.LOCK, known.lock().ledger())
                    .onSuccess(restored -> ledgers.invalidate(Deployment.LOCK))
                    .onFailure(cause -> LOG.debug("could not restore the last deployment", cause));
        }
        return known.lock();
    }
}
