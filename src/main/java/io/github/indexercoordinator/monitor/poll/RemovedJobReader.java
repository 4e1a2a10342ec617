package io.github.indexercoordinator.monitor.poll;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.fleet.RemovedJob;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.store.LedgerCache;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the jobs that are running although the reader's configuration does not have them. The lock stores cannot list
 * their locks, so the names come from the nodes: each one watches the jobs that its reloads have removed until their
 * locks are free, and lists them in its heartbeat. Confined to one context.
 */
final class RemovedJobReader {
    private final LedgerCache ledgers;
    private final Map<String, RemovedJob> watched = new TreeMap<>();
    private Configuration configuration;

    RemovedJobReader(LedgerCache ledgers, Configuration configuration) {
        this.ledgers = ledgers;
        this.configuration = configuration;
    }

    /** Watches the jobs that the previous configuration had, and this one does not. */
    void use(Configuration next) {
        configuration.indexers().values().stream()
                .filter(job -> !next.indexers().containsKey(job.id()))
                .forEach(job -> watched.put(job.id(), RemovedJob.of(job)));
        configuration = next;
        watched.keySet().removeIf(next.indexers()::containsKey);
    }

    /** Also watches these jobs, unless they are configured. */
    void watch(Collection<RemovedJob> jobs) {
        jobs.stream().filter(this::isCandidate).forEach(job -> watched.put(job.name(), job));
    }

    List<RemovedJob> watched() {
        return List.copyOf(watched.values());
    }

    /** The watched jobs, for when no store responds. */
    List<JobStatus> unread() {
        return watched.values().stream().map(RemovedJobReader::unread).toList();
    }

    private static JobStatus unread(RemovedJob job) {
        return JobStatus.unread(job.settings(), Ledger.NONE);
    }

    /**
     * Returns the removed jobs that are running, and the watched ones that could not be read. Never fails.
     *
     * @param idleMaxAge the age at which the free lock of another node's job is read again
     */
    Future<List<JobStatus>> read(Optional<Membership> nodes, Duration idleMaxAge) {
        Map<String, RemovedJob> candidates = new TreeMap<>();
        nodes.stream().flatMap(this::candidatesOf).forEach(job -> candidates.putIfAbsent(job.name(), job));
        watched.values()
                .forEach(job -> candidates.merge(
                        job.name(), job, (listed, own) -> own.ttl().isZero() ? listed : own));
        return ledgers.read(
                        candidates.keySet(),
                        cached -> cached.holder().isPresent() || watched.containsKey(cached.name())
                                ? Duration.ZERO
                                : idleMaxAge)
                .map(entries -> candidates.values().stream()
                        .flatMap(job -> update(
                                job, requireNonNull(entries.get(job.name())).status())
                                .stream())
                        .toList());
    }

    /** The jobs that these nodes know and the reader's configuration lacks, whether or not they are running. */
    Stream<RemovedJob> candidatesOf(Membership nodes) {
        return knownTo(nodes).filter(this::isCandidate);
    }

    private boolean isCandidate(RemovedJob job) {
        return !configuration.indexers().containsKey(job.name()) && LockKeys.isJobName(job.name());
    }

    /**
     * The jobs that the nodes list as removed, followed by the jobs in their configurations, which are known only while
     * those differ.
     */
    private static Stream<RemovedJob> knownTo(Membership nodes) {
        Stream<RemovedJob> listed = Stream.of(nodes.live(), nodes.uncertain(), nodes.gone())
                .flatMap(List::stream)
                .flatMap(node -> node.report().stream())
                .flatMap(report -> report.removedJobs().stream());
        Stream<RemovedJob> configured = nodes.settings().values().stream()
                .flatMap(settings -> settings.jobNames().stream())
                .map(RemovedJob::named);
        return Stream.concat(listed, configured);
    }

    private Optional<JobStatus> update(RemovedJob job, AsyncResult<LockStatus> read) {
        if (read.failed()) {
            return watched.containsKey(job.name()) ? Optional.of(unread(job)) : Optional.empty();
        }
        if (RemovedJob.isRunning(read.result())) {
            return Optional.of(JobStatus.of(job.settings(), read.result()));
        }
        watched.remove(job.name());
        return Optional.empty();
    }
}
