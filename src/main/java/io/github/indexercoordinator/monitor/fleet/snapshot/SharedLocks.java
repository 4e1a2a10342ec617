package io.github.indexercoordinator.monitor.fleet.snapshot;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Reservation;
import io.github.indexercoordinator.lock.Suspensions;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The locks of the groups, those of a waiting or running deployment, and the named socket locks that wait for Redis.
 *
 * @param byName lacks the locks that no store returned
 */
public record SharedLocks(Map<String, LockStatus> byName) {
    public static final SharedLocks UNKNOWN = new SharedLocks(Map.of());

    /** The names of the deployment's locks, and of the locks of these jobs' groups. */
    public static List<String> namesFor(Collection<IndexerSettings> jobs) {
        Stream<String> groups =
                jobs.stream().flatMap(job -> job.groups().stream()).distinct().map(IndexerSettings::lockName);
        return Stream.concat(Stream.of(Deployment.LOCK, Reservation.FLEET), groups)
                .toList();
    }

    public Optional<LockStatus> get(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    public Optional<Deployment> deployment() {
        return get(Deployment.LOCK).map(Deployment::new);
    }

    /** When the last deployment held back the jobs: while it waited, and while it ran. */
    public Suspensions deploymentPeriods() {
        Optional<Suspensions.Period> waiting =
                get(Reservation.FLEET).flatMap(lock -> Reservation.period(lock.ledger()));
        Optional<Suspensions.Period> running = deployment().flatMap(Deployment::period);
        return new Suspensions(Stream.concat(waiting.stream(), running.stream()).toList());
    }
}
