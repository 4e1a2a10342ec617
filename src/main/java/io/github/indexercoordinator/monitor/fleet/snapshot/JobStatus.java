package io.github.indexercoordinator.monitor.fleet.snapshot;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.RunDurations;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.RunStats;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * One job in a snapshot.
 *
 * @param lock its lock and ledger. If no store responded, this has no holders and contains the last known ledger.
 * @param runs statistics of its recent runs
 * @param due when its next run is expected; empty if no run is expected or the time is unknown
 * @param missedAt the time of the latest trigger in the history that was dropped during a store outage
 * @param readError why the last read failed
 */
public record JobStatus(
        IndexerSettings settings,
        LockStatus lock,
        RunStats runs,
        Optional<DueTime> due,
        Optional<Instant> missedAt,
        Optional<String> readError) {
    /** A status without expected or missed runs. */
    public static JobStatus of(IndexerSettings settings, LockStatus lock) {
        return new JobStatus(
                settings, lock, RunStats.of(lock.ledger()), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** The status of a job for which no store responded. */
    public static JobStatus unread(IndexerSettings settings, Ledger lastKnown) {
        return of(settings, new LockStatus(settings.id(), lastKnown, 0, Map.of(), Map.of(), Map.of()));
    }

    public JobStatus withReadError(String reason) {
        return new JobStatus(settings, lock, runs, due, missedAt, Optional.of(reason));
    }

    /** This status with further ledger fields, on which its runs and due time must not depend. */
    public JobStatus including(Ledger fields) {
        return new JobStatus(settings, lock.withLedger(lock.ledger().merge(fields)), runs, due, missedAt, readError);
    }

    public String name() {
        return settings.id();
    }

    /** Whether a store responded when the job was last read. */
    public boolean isCurrent() {
        return !lock.holders().isEmpty();
    }

    /** When the lock was read, by a store's clock. */
    public Instant readAt() {
        return Instant.ofEpochMilli(lock.clockMicros() / 1000);
    }

    public RunInfo lastRun() {
        return lock.ledger().last().info();
    }

    /** When the holder last renewed its lease; empty if no run in progress holds the lock, or the TTL is unknown. */
    public Optional<SignOfLife> signOfLife() {
        return lock.holder()
                .filter(holder -> !settings.ttl().isZero() && !holder.hasEnded())
                .flatMap(holder -> SignOfLife.of(holder, settings));
    }

    /** The usual duration of a run, and the limit after which it counts as hung. */
    public RunDurations lengths() {
        return RunDurations.ofDurations(runs.durations(), settings);
    }
}
