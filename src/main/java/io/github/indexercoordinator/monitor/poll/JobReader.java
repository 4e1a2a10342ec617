package io.github.indexercoordinator.monitor.poll;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunStats;
import io.github.indexercoordinator.monitor.fleet.snapshot.DueTime;
import io.github.indexercoordinator.monitor.fleet.snapshot.Expectation;
import io.github.indexercoordinator.monitor.fleet.snapshot.Expectations;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.store.LedgerCache;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Turns the jobs' entries in the {@link LedgerCache} into their status for the health rules. It remembers each job's
 * last status, which thus survives a store outage or the loss of a ledger. Confined to one context.
 */
final class JobReader {
    private final LedgerCache ledgers;
    private final Expectations expectations;
    private final Supplier<Future<?>> beforeBatch;
    private final Map<String, Known> known = new HashMap<>();
    private HistoryDigest history = HistoryDigest.NONE;

    /** A job's last status, and the expectation from which its due time was computed. */
    private record Known(JobStatus status, Optional<Expectation> expectation) {}

    /** @param beforeBatch work that must not wait for the end of a long read */
    JobReader(LedgerCache ledgers, Expectations expectations, Supplier<Future<?>> beforeBatch) {
        this.ledgers = ledgers;
        this.expectations = expectations;
        this.beforeBatch = beforeBatch;
    }

    void use(HistoryDigest digest) {
        history = digest;
    }

    /**
     * Returns every job's status. An idle job is reread only if its cached state is older than {@code idleMaxAge}.
     * Never fails.
     */
    Future<List<JobStatus>> read(Collection<IndexerSettings> jobs, Instant now, Duration idleMaxAge) {
        Map<String, IndexerSettings> byName = new LinkedHashMap<>();
        jobs.forEach(job -> byName.put(job.id(), job));
        known.keySet().retainAll(byName.keySet());
        Function<LockStatus, Duration> maxAge =
                cached -> isIdle(requireNonNull(byName.get(cached.name())), cached, now) ? idleMaxAge : Duration.ZERO;
        return ledgers.read(byName.keySet(), maxAge, beforeBatch)
                .map(entries -> jobs.stream()
                        .map(job -> update(
                                job, requireNonNull(entries.get(job.id())).status()))
                        .toList());
    }

    private boolean isIdle(IndexerSettings job, LockStatus cached, Instant now) {
        Known last = known.get(job.id());
        return cached.holder().isEmpty() && last != null && isReusable(last, job) && !turnedLate(last.status(), now);
    }

    /** Marks the jobs as unread and forgets their lock holders, because no store can confirm them. */
    List<JobStatus> markUnread(Collection<IndexerSettings> jobs) {
        return jobs.stream()
                .map(job -> markUnread(job, "no lock store responds"))
                .toList();
    }

    private JobStatus markUnread(IndexerSettings job, String reason) {
        Known before = known.get(job.id());
        if (before != null && !before.status().isCurrent()) {
            return before.status();
        }
        JobStatus unread = JobStatus.unread(job, lastLedger(job.id())).withReadError(reason);
        known.put(job.id(), new Known(unread, Optional.empty()));
        return unread;
    }

    private Ledger lastLedger(String job) {
        Known last = known.get(job);
        return last == null ? Ledger.NONE : last.status().lock().ledger();
    }

    private boolean isReusable(Known last, IndexerSettings job) {
        return last.status().isCurrent()
                && last.status().settings().equals(job)
                && last.expectation().equals(expectations.of(job.id()));
    }

    /** Whether the job passed its deadline since it was read. Only a fresh read can show that it is overdue. */
    private static boolean turnedLate(JobStatus status, Instant now) {
        return status.due()
                .map(DueTime::overdueAt)
                .filter(deadline -> now.isAfter(deadline) && !status.readAt().isAfter(deadline))
                .isPresent();
    }

    private JobStatus update(IndexerSettings job, AsyncResult<LockStatus> read) {
        if (read.failed()) {
            return markUnread(job, String.valueOf(read.cause().getMessage()));
        }
        JobStatus status = status(job, withRememberedRun(read.result()));
        known.put(job.id(), new Known(status, expectations.of(job.id())));
        return status;
    }

    /**
     * Supplements the ledger with what was last read, because a store's loss of data is no evidence that the job has
     * recovered. A lost pause is not restored, because it takes effect only if a node writes it back.
     */
    private LockStatus withRememberedRun(LockStatus lock) {
        Ledger stored = lock.ledger();
        return lock.withLedger(stored.supplementedBy(lastLedger(lock.name())).paused(stored.pause()));
    }

    private JobStatus status(IndexerSettings job, LockStatus lock) {
        Ledger ledger = lock.ledger();
        Optional<Instant> missedAt = history.refused().missedAt(job.id(), ledger);
        Known before = known.get(job.id());
        if (before != null
                && isReusable(before, job)
                && before.status().lock().ledger().equals(ledger)) {
            // Reuse the due time, because evaluating a cron expression costs more than everything else here.
            return new JobStatus(
                    job, lock, before.status().runs(), before.status().due(), missedAt, Optional.empty());
        }
        RunStats runs = RunStats.stored(ledger)
                .orElseGet(() -> history.runs().getOrDefault(job.id(), RunStats.NONE))
                .including(ledger.last().info());
        return new JobStatus(
                job, lock, runs, DueTime.of(job, runs, ledger, expectations.of(job.id())), missedAt, Optional.empty());
    }
}
