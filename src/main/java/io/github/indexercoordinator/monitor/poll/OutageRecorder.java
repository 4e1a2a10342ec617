package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.OutageMarks;
import io.github.indexercoordinator.lock.OutageMarks.Excuse;
import io.github.indexercoordinator.lock.OutageMarks.Miss;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.rules.MissedRunRule;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in the jobs' ledgers which runs a store outage has dropped or delayed. The node keeps these
 * {@link OutageMarks} too, and writes them again in each round in which a store lacks them. Confined to the monitor's
 * context.
 */
final class OutageRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(OutageRecorder.class);

    /** The number of jobs that are written at once. It is small, so that no lease heartbeat waits long. */
    private static final int BATCH_SIZE = 10;

    private final FleetSources sources;
    private final SelfReport self;

    /** Refused triggers. They count as missed only once the job's ledger has shown that no other node accepted them. */
    private final RefusedTriggers refused = new RefusedTriggers();

    /** By job, the newest missed run that has no mark yet. */
    private final Map<String, Instant> missed = new HashMap<>();

    /** By job, a ledger with only its marks, for as long as they apply. */
    private final Map<String, Ledger> marks = new HashMap<>();

    private Future<?> writes = Future.succeededFuture();

    private record Unstored(LockStatus job, Ledger marks) {}

    OutageRecorder(FleetSources sources, SelfReport self) {
        this.sources = sources;
        this.self = self;
    }

    void triggerDropped(Skipped skip, Instant now, Duration remember) {
        refused.add(skip, now, remember);
    }

    void runMissed(String job, Instant dueAt) {
        missed.merge(job, dueAt, BinaryOperator.maxBy(Comparator.naturalOrder()));
    }

    /** Returns the snapshot with all marks in its ledgers, and starts to store them in the background. */
    FleetSnapshot record(FleetSnapshot fleet) {
        self.takeEndedOutage().ifPresent(outage -> fleet.jobs().forEach(job -> noteExpectedRun(job, outage)));
        marks.keySet().retainAll(fleet.configuration().indexers().keySet());
        List<JobStatus> jobs = new ArrayList<>();
        List<Unstored> unstored = new ArrayList<>();
        for (JobStatus read : fleet.jobs()) {
            JobStatus job = read.isCurrent() ? withMarks(read, fleet) : read;
            jobs.add(job);
            Ledger own = marks.get(job.name());
            if (own != null && OutageMarks.areUnstored(job.lock(), own)) {
                unstored.add(new Unstored(job.lock(), own));
            }
        }
        if (writes.isComplete()) {
            store(unstored);
        }
        return fleet.withJobs(jobs);
    }

    /** Completes when the writes in progress have ended. */
    Future<?> writes() {
        return writes;
    }

    /**
     * Records an {@code expectSchedule} time within the outage as a missed run. A crontab line on a server without a
     * node cannot report that it found the stores down.
     */
    private void noteExpectedRun(JobStatus job, SelfReport.Outage outage) {
        // Adds 30 s, because a run's start can be recorded shortly before its own slot if the calling server's clock is
        // ahead of the store's.
        Instant covered = Instant.ofEpochMilli(job.runs().startedAtMillis()).plusSeconds(30);
        Timetable.expectedOf(job.settings())
                .map(times -> times.next(covered.isAfter(outage.start()) ? covered : outage.start()))
                .filter(due ->
                        due.isBefore(outage.end()) && job.settings().policy().enabled())
                .ifPresent(due -> runMissed(job.name(), due));
    }

    /**
     * Keeps only the marks that still apply. In a store that has lost its data, an obsolete miss would lack the run
     * that made up for it.
     */
    private JobStatus withMarks(JobStatus read, FleetSnapshot fleet) {
        JobStatus job = Optional.ofNullable(marks.remove(read.name()))
                .map(read::including)
                .orElse(read);
        Ledger ledger = job.lock().ledger();
        Optional<Ledger> current = Stream.concat(
                        miss(job, fleet).map(miss -> OutageMarks.mark(ledger, miss)).stream(),
                        excuse(job, fleet).map(excuse -> OutageMarks.mark(ledger, excuse)).stream())
                .reduce(Ledger::merge);
        current.ifPresent(own -> marks.put(job.name(), own));
        return current.map(job::including).orElse(job);
    }

    /** The job's dropped triggers, unless a run has made up for them. */
    private Optional<Miss> miss(JobStatus job, FleetSnapshot fleet) {
        // A minority of the stores may not know that another node has accepted a trigger.
        if (fleet.hasQuorum() && refused.areOlderThan(job)) {
            refused.missedAt(job.name(), job.lock().ledger()).ifPresent(at -> runMissed(job.name(), at));
            refused.forget(job.name());
        }
        Optional<Instant> own =
                Optional.ofNullable(missed.remove(job.name())).filter(at -> MissedRunRule.isOutstanding(job, at));
        Optional<Miss> known = MissedRunRule.missInOutage(job, fleet);
        return Stream.concat(own.stream(), known.map(Miss::at).stream())
                .max(Comparator.naturalOrder())
                .map(newest -> new Miss(newest, known.flatMap(Miss::resumedAt).or(() -> resumption(job, fleet))));
    }

    private Optional<Instant> resumption(JobStatus job, FleetSnapshot fleet) {
        return fleet.canLock() ? Optional.of(fleet.at().plus(restartWait(job))) : Optional.empty();
    }

    /**
     * The first outage that ended after the job's run became due, or a later one that was long enough to be notified.
     */
    private Optional<Excuse> excuse(JobStatus job, FleetSnapshot fleet) {
        if (job.due().isEmpty()) {
            return Optional.empty();
        }
        Instant dueAt = job.due().get().at();
        Optional<Excuse> known = OutageMarks.excuseIn(job.lock().ledger(), dueAt);
        if (known.isPresent() && !self.hadLongOutageAfter(known.get().recoveredAt())) {
            return known;
        }
        return latestOutage(job, fleet)
                .filter(excuse -> excuse.resumedAt().isAfter(dueAt))
                .or(() -> known);
    }

    private Optional<Excuse> latestOutage(JobStatus job, FleetSnapshot fleet) {
        Duration wait = restartWait(job);
        if (!wait.isZero()) {
            return Optional.of(new Excuse(fleet.at(), wait));
        }
        return fleet.nodes().flatMap(Membership::recoveredAt).map(at -> new Excuse(at, Duration.ZERO));
    }

    private Duration restartWait(JobStatus job) {
        return OutageMarks.restartWait(sources.locks().stores(), job.settings().ttl());
    }

    private void store(List<Unstored> jobs) {
        for (int from = 0; from < jobs.size(); from += BATCH_SIZE) {
            List<Unstored> batch = jobs.subList(from, Math.min(jobs.size(), from + BATCH_SIZE));
            writes = writes.transform(
                    previous -> Future.join(batch.stream().map(this::store).toList()));
        }
    }

    private Future<?> store(Unstored unstored) {
        LockStatus job = unstored.job();
        return OutageMarks.store(sources.locks().stores(), job, unstored.marks())
                .onComplete(tried -> sources.ledgers().invalidate(job.name()))
                .onFailure(cause -> LOG.debug("could not record an outage in the ledger of {}", job.name(), cause));
    }
}
