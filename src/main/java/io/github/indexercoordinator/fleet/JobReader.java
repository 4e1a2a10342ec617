package io.github.indexercoordinator.fleet;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunStats;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reads the jobs' locks and ledgers and caches them. It reads a few at a time, so that triggers never wait behind it,
 * and rereads mainly what is active or known to have changed. Confined to one context, except for {@link #changed}.
 */
final class JobReader {
    private static final int BATCH = 16;

    /** Limits the reads of unchanged jobs in one round, so that its cost does not grow with their number. */
    private static final int MAX_ROUTINE_READS = 64;

    private final LockOperations locks;
    private final BootClock clock;
    private final Expectations expectations;
    private final Supplier<Future<?>> beforeBatch;
    private final Map<String, Entry> entries = new HashMap<>();
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private HistoryDigest history = HistoryDigest.NONE;

    private record Entry(JobStatus status, Optional<Expectation> expectation, Duration readAt) {}

    /** @param beforeBatch work that must not wait for the end of a long read */
    JobReader(LockOperations locks, BootClock clock, Expectations expectations, Supplier<Future<?>> beforeBatch) {
        this.beforeBatch = beforeBatch;
        this.locks = locks;
        this.clock = clock;
        this.expectations = expectations;
    }

    /** Has the next read include this job. Thread-safe. */
    void changed(String job) {
        changed.add(job);
    }

    void use(HistoryDigest digest) {
        history = digest;
    }

    /** Returns every job's status, rereading idle jobs that are older than the given age. Never fails. */
    Future<List<JobStatus>> read(Collection<IndexerSettings> jobs, Instant now, Duration idleMaxAge) {
        if (entries.size() > jobs.size()) {
            entries.keySet().retainAll(jobs.stream().map(IndexerSettings::id).collect(Collectors.toSet()));
        }
        List<IndexerSettings> due = due(jobs, now, idleMaxAge);
        Future<?> reads = Future.succeededFuture();
        for (int from = 0; from < due.size(); from += BATCH) {
            List<IndexerSettings> batch = due.subList(from, Math.min(due.size(), from + BATCH));
            reads = reads.transform(previous -> beforeBatch.get())
                    .transform(previous ->
                            Future.join(batch.stream().map(this::readOne).toList()));
        }
        return reads.transform(done -> Future.succeededFuture(cached(jobs)));
    }

    /** Forgets who holds the locks, because no store can confirm it. */
    List<JobStatus> markUnread(Collection<IndexerSettings> jobs) {
        jobs.forEach(job -> markUnread(job, "no lock store responds"));
        return cached(jobs);
    }

    private void markUnread(IndexerSettings job, String reason) {
        Entry before = entries.get(job.id());
        if (before == null || before.status().isCurrent()) {
            Ledger lastKnown =
                    before == null ? Ledger.NONE : before.status().lock().ledger();
            entries.put(
                    job.id(),
                    new Entry(JobStatus.unread(job, lastKnown).withReadError(reason), Optional.empty(), clock.now()));
        }
    }

    private List<JobStatus> cached(Collection<IndexerSettings> jobs) {
        return jobs.stream()
                .map(job -> requireNonNull(entries.get(job.id())).status())
                .toList();
    }

    private List<IndexerSettings> due(Collection<IndexerSettings> jobs, Instant now, Duration idleMaxAge) {
        List<IndexerSettings> due = new ArrayList<>();
        List<Entry> active = new ArrayList<>();
        List<Entry> idle = new ArrayList<>();
        Duration idleLimit = clock.now().minus(idleMaxAge);
        for (IndexerSettings job : jobs) {
            Entry entry = entries.get(job.id());
            if (changed.remove(job.id()) || entry == null || !isReusable(entry, job) || turnedLate(entry, now)) {
                due.add(job);
            } else if (entry.status().lock().holder().isPresent()) {
                active.add(entry);
            } else if (entry.readAt().compareTo(idleLimit) <= 0) {
                idle.add(entry);
            }
        }
        due.addAll(oldest(active));
        due.addAll(oldest(idle));
        return due;
    }

    private static List<IndexerSettings> oldest(List<Entry> candidates) {
        return candidates.stream()
                .sorted(Comparator.comparing(Entry::readAt))
                .limit(MAX_ROUTINE_READS)
                .map(entry -> entry.status().settings())
                .toList();
    }

    private boolean isReusable(Entry entry, IndexerSettings job) {
        return entry.status().isCurrent()
                && entry.status().settings().equals(job)
                && entry.expectation().equals(expectations.of(job.id()));
    }

    /** Whether the job passed its deadline since it was read. Only a fresh read can show that it is overdue. */
    private static boolean turnedLate(Entry entry, Instant now) {
        return entry.status()
                .due()
                .map(DueTime::overdueAt)
                .filter(deadline ->
                        now.isAfter(deadline) && !entry.status().readAt().isAfter(deadline))
                .isPresent();
    }

    private Future<?> readOne(IndexerSettings job) {
        return locks.status(job.id())
                .map(lock -> status(job, withRememberedRun(lock)))
                .andThen(read -> {
                    if (read.succeeded()) {
                        entries.put(job.id(), new Entry(read.result(), expectations.of(job.id()), clock.now()));
                    } else {
                        markUnread(job, String.valueOf(read.cause().getMessage()));
                    }
                });
    }

    /** A store that has lost a ledger is no evidence that the job has recovered, so its last known run still counts. */
    private LockStatus withRememberedRun(LockStatus lock) {
        Entry before = entries.get(lock.name());
        Ledger known = before == null ? Ledger.NONE : before.status().lock().ledger();
        Ledger stored = lock.ledger();
        if (stored.fence() > 0 || known.fence() == 0) {
            return lock;
        }
        Ledger merged = new Ledger(
                known.last(),
                stored.wanted(),
                stored.settled(),
                stored.next(),
                stored.pause(),
                stored.ids(),
                known.fields());
        return new LockStatus(lock.name(), merged, lock.clock(), lock.holders(), lock.copies(), lock.silent());
    }

    private JobStatus status(IndexerSettings job, LockStatus lock) {
        Ledger ledger = lock.ledger();
        Optional<Instant> missedAt = Optional.ofNullable(history.missed().get(job.id()));
        Entry before = entries.get(job.id());
        if (before != null
                && isReusable(before, job)
                && before.status().lock().ledger().equals(ledger)) {
            // Evaluating a cron expression costs more than everything else here.
            return new JobStatus(
                    job, lock, before.status().runs(), before.status().due(), missedAt, Optional.empty());
        }
        RunStats runs = RunStats.stored(ledger)
                .orElseGet(() -> history.runs().getOrDefault(job.id(), RunStats.NONE))
                .including(ledger.last().info());
        return new JobStatus(
                job,
                lock,
                runs,
                DueTime.of(job, runs, ledger.pause(), expectations.of(job.id())),
                missedAt,
                Optional.empty());
    }
}
