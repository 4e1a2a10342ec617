package io.github.indexercoordinator.cli.reindex;

import static io.github.indexercoordinator.cli.reindex.ReindexScope.askShop;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.cli.client.TriggerRequest;
import io.github.indexercoordinator.cli.trigger.Verdict;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.DisabledMark;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.PartialRuns;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.MagentoModule.Indexes.Status;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One call of {@code reindex}, from the invalidation to the exit code. It blocks the command's own thread.
 *
 * <p>An index that is valid after it was invalidated has been rebuilt since, with one exception: a run that was already
 * in progress may have begun the rebuild earlier, or may build a dependent before its source. When such a run ends, the
 * indexes that it has left valid are invalidated again.
 */
public final class ReindexSession {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration WAIT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration FOREVER = Duration.ofDays(3650);
    /** Limits the runs, because Magento can invalidate an index during each of its rebuilds. */
    private static final int MAX_RUNS_PER_JOB = 3;
    /**
     * The higher limit that applies while overlapping rebuilds are being repaired. Each repair takes a separate run.
     */
    private static final int MAX_RUNS_WITH_REPAIRS = 20;

    private final StoreSession session;
    private final ReindexScope scope;
    private final ReindexProgress progress;
    private final Function<TriggerRequest, Future<Map<String, Verdict>>> triggers;
    /** For each lock, the owner token of a run or {@code exec} that began before the invalidation. */
    private final Map<String, String> earlierRuns = new LinkedHashMap<>();

    /** For each job, the fencing token of the latest run that this call has waited for, but did not start. */
    private final Map<String, Long> followedRuns = new HashMap<>();

    private final Map<String, Integer> completedRuns = new HashMap<>();
    private final Set<String> announcedWaits = new HashSet<>();
    private final DeferredRebuilds deferred;
    private boolean unreadable;
    private boolean disabled;

    /**
     * Creates a session without invalidating anything.
     *
     * @param triggers sends a trigger, and completes with the result for each of its jobs
     */
    public ReindexSession(
            StoreSession session,
            ReindexScope scope,
            ReindexProgress progress,
            Function<TriggerRequest, Future<Map<String, Verdict>>> triggers) {
        this.session = session;
        this.scope = scope;
        this.progress = progress;
        this.triggers = triggers;
        deferred = new DeferredRebuilds(session, scope, progress);
    }

    /**
     * Invalidates the indexes, and returns once the nodes have confirmed the triggers. A job that must wait for a
     * different rebuild is not triggered if the nodes are known to trigger it later, when they poll Magento's indexes.
     */
    public ExitCode start() throws Exception {
        invalidate();
        List<String> jobs = new ArrayList<>(idsOf(scope.jobsFor(scope.all())));
        Map<String, String> obstacles = readJobsLeftToPolls(jobs);
        jobs.removeAll(obstacles.keySet());
        Map<String, Verdict> verdicts = Map.of();
        if (!jobs.isEmpty()) {
            verdicts = trigger(jobs, Optional.empty()).join();
        }
        ExitCode code = failureAmong(verdicts).orElse(ExitCode.DONE);
        if (code == ExitCode.DONE) {
            // Scripts may expect a single line on standard output.
            obstacles.forEach((job, other) -> progress.note(job + ": the nodes start it after " + other));
            progress.say("invalidated; the nodes rebuild " + String.join(" ", scope.all()));
        } else {
            explainWhatRemains(/* paused= */ false);
        }
        return code;
    }

    /**
     * Returns the jobs that the nodes will trigger themselves, each with what it waits for. Empty if that is uncertain,
     * because building an index twice does less harm than not building it.
     */
    private Map<String, String> readJobsLeftToPolls(List<String> due) throws Exception {
        if (!scope.nodesPoll()) {
            return Map.of();
        }
        try {
            return session.ask(servers -> scope.shop().jobsLeftToPolls(due).otherwise(Map.of()));
        } catch (CommandFailure outage) {
            return Map.of();
        }
    }

    /**
     * Invalidates the indexes, and returns once they are rebuilt or a run has failed.
     *
     * @param caller the owner token of the run or {@code exec} that waits for this call
     */
    public ExitCode run(Optional<String> caller) throws Exception {
        Thread interrupted = new Thread(() -> explainWhatRemains(/* paused= */ false));
        invalidate();
        Runtime.getRuntime().addShutdownHook(interrupted);
        ExitCode code = ExitCode.INTERNAL;
        try {
            code = rebuild(caller);
            return code;
        } finally {
            Runtime.getRuntime().removeShutdownHook(interrupted);
            if (code != ExitCode.DONE) {
                explainWhatRemains(/* paused= */ code == ExitCode.HELD);
            }
            progress.clearBar();
        }
    }

    private void invalidate() throws Exception {
        askShop(session, () -> scope.shop().invalidate(scope.all(), Status.VALID, Status.WORKING));
    }

    private ExitCode rebuild(Optional<String> caller) throws Exception {
        readLocks(scope.locks())
                .forEach(lock -> lock.holder().ifPresent(holder -> earlierRuns.put(lock.name(), holder.ownerToken())));
        // A run may also have ended between the invalidation and this read.
        askShop(session, () -> scope.shop().invalidate(withoutEarlierRuns(), Status.VALID));
        if (!earlierRuns.isEmpty()) {
            progress.say("waiting for the run or exec that holds " + String.join(", ", earlierRuns.keySet()));
        }
        while (true) {
            try {
                Optional<ExitCode> result = advance(caller);
                if (result.isPresent()) {
                    return result.get();
                }
            } catch (CommandFailure outage) {
                reportOnce(outage);
                Thread.sleep(WAIT_INTERVAL.toMillis());
            }
        }
    }

    /** Runs the jobs that have work and can start, or else waits briefly. Returns empty until the call is complete. */
    private Optional<ExitCode> advance(Optional<String> caller) throws Exception {
        Map<String, Status> states = poll();
        if (states.size() == scope.all().size() && states.values().stream().allMatch(Status.VALID::equals)) {
            return conclude();
        }
        deferred.refresh();
        List<String> jobs = new ArrayList<>();
        List<IndexerSettings> pending = scope.jobsFor(notValid(states));
        for (IndexerSettings job : pending) {
            // Read the locks before the cancellations, so that a lock that a cancellation has freed cannot restart the
            // rebuild.
            List<LockStatus> locks = readLocks(job.lockNames());
            Optional<String> cancellation = followRunsOfGroup(job);
            if (cancellation.isPresent()) {
                return fail(ExitCode.LOCK_LOST, cancellation.get());
            }
            // An extension's indexer may read any earlier index, including those of other groups.
            boolean isEarly =
                    scope.shop().followsCatalog(job.id()) && (pending.indexOf(job) > 0 || !earlierRuns.isEmpty());
            if (isEarly || locks.stream().anyMatch(lock -> lock.holder().isPresent())) {
                continue;
            }
            if (DisabledMark.isSet(locks.get(0).ledger())) {
                return failAsDisabled(job.id());
            }
            if (locks.stream().anyMatch(lock -> lock.remainingPause().isPresent())) {
                return fail(ExitCode.HELD, job.id() + " has been paused");
            }
            int runs = completedRuns.getOrDefault(job.id(), 0);
            if (!mayRunAgainAfter(runs)) {
                return fail(
                        ExitCode.RUN_FAILED,
                        "%s ran %d times, but Magento skipped an index or invalidated it again; see logs %1$s"
                                .formatted(job.id(), runs));
            }
            if (!deferred.contains(job.id())) {
                jobs.add(job.id());
            }
        }
        if (!jobs.isEmpty()) {
            jobs.removeAll(waitingAmong(jobs, states, caller));
        }
        if (jobs.isEmpty()) {
            Thread.sleep(WAIT_INTERVAL.toMillis());
            return Optional.empty();
        }
        return runAndFollow(jobs);
    }

    /** Returns the jobs that must wait for the rebuild of a source or a dependent in a different group. */
    private List<String> waitingAmong(List<String> jobs, Map<String, Status> states, Optional<String> caller)
            throws Exception {
        List<String> unfinished = scope.all().stream()
                .filter(index -> states.get(index) != Status.VALID)
                .toList();
        Set<String> due = new LinkedHashSet<>(idsOf(scope.jobsFor(unfinished)));
        due.addAll(jobs);
        Map<String, String> obstacles =
                session.ask(servers -> scope.shop().waitingJobs(List.copyOf(due), unfinished, caller));
        List<String> waiting = jobs.stream().filter(obstacles::containsKey).toList();
        for (String job : waiting) {
            if (announcedWaits.add(job)) {
                progress.say(job + ": waiting for " + obstacles.get(job));
            }
        }
        return waiting;
    }

    private static List<String> idsOf(List<IndexerSettings> jobs) {
        return jobs.stream().map(IndexerSettings::id).toList();
    }

    private boolean mayRunAgainAfter(int runs) throws Exception {
        if (runs < MAX_RUNS_PER_JOB) {
            return true;
        }
        return runs < MAX_RUNS_WITH_REPAIRS
                && askShop(session, () -> scope.shop().isRepairDue(scope.all()));
    }

    /**
     * Determines the exit code once all indexes are valid. A valid index can still be wrong after overlapping rebuilds.
     * Returns empty if such a problem is recorded while a run is in progress, because that run may still clear it.
     */
    private Optional<ExitCode> conclude() throws Exception {
        boolean isRunning =
                readLocks(scope.locks()).stream().anyMatch(lock -> lock.holder().isPresent());
        List<Problem> unrepaired = askShop(session, () -> scope.shop().unrepaired(scope.all()));
        if (unrepaired.isEmpty()) {
            int count = scope.all().size();
            progress.say(count + (count == 1 ? " index" : " indexes") + " rebuilt");
            return Optional.of(ExitCode.DONE);
        }
        if (isRunning) {
            Thread.sleep(WAIT_INTERVAL.toMillis());
            return Optional.empty();
        }
        unrepaired.forEach(problem -> progress.note(problem.summary() + " " + problem.remedy()));
        return Optional.of(ExitCode.RUN_FAILED);
    }

    /**
     * Tracks the runs of all jobs in this job's group, because any of them can be rebuilding the group's indexes.
     * Returns a message if such a run has been cancelled.
     */
    private Optional<String> followRunsOfGroup(IndexerSettings job) throws Exception {
        for (LockStatus lock : readLocks(List.copyOf(scope.shop().rebuiltBy(job.id())))) {
            Optional<String> cancelledBy =
                    Optional.ofNullable(followedRuns.get(lock.name())).flatMap(lock::runCancelledBy);
            if (cancelledBy.isPresent()) {
                return Optional.of(lock.name() + ": cancelled by " + cancelledBy.get());
            }
            if (isRebuildingForThisCall(lock)) {
                followedRuns.put(lock.name(), lock.ledger().fence());
            }
        }
        return Optional.empty();
    }

    private boolean isRebuildingForThisCall(LockStatus lock) {
        Optional<RunInfo> run = lock.currentRun().filter(current -> current.kind() == RunKind.JOB);
        return run.isPresent()
                && !earlierRuns.containsKey(lock.name())
                && (scope.all().contains(lock.name())
                        || PartialRuns.rebuildsOnlyInvalid(
                                lock.ledger(), run.get().origin()));
    }

    private static List<String> notValid(Map<String, Status> states) {
        return states.keySet().stream()
                .filter(index -> states.get(index) != Status.VALID)
                .toList();
    }

    /**
     * Triggers the jobs and shows their progress until the runs end. Returns empty unless a run has failed or a job has
     * been disabled.
     */
    private Optional<ExitCode> runAndFollow(List<String> jobs) throws Exception {
        CompletableFuture<Map<String, Verdict>> runs = trigger(jobs, Optional.of(FOREVER));
        boolean ended = false;
        while (!ended) {
            Thread.sleep(POLL_INTERVAL.toMillis());
            ended = runs.isDone();
            try {
                poll();
                for (LockStatus lock : readLocks(jobs)) {
                    // A disabled job's queued run or retry would keep the trigger waiting until the job is enabled.
                    if (DisabledMark.isSet(lock.ledger()) && lock.state() == LockStatus.State.WAITING) {
                        return failAsDisabled(lock.name());
                    }
                }
            } catch (CommandFailure outage) {
                reportOnce(outage);
            }
        }
        Map<String, Verdict> verdicts = new LinkedHashMap<>(runs.join());
        verdicts.forEach((job, verdict) -> {
            if (verdict.equals(Verdict.DEFERRED)) {
                deferred.add(job);
            }
        });
        // HELD is not a failure here: the run was deferred, or the next poll of the locks finds its cause, such as a
        // pause or a run that a node has started meanwhile.
        verdicts.values().removeIf(verdict -> verdict.exitCode() == ExitCode.HELD);
        verdicts.keySet().forEach(job -> completedRuns.merge(job, 1, Integer::sum));
        return failureAmong(verdicts);
    }

    private CompletableFuture<Map<String, Verdict>> trigger(List<String> jobs, Optional<Duration> waitTimeout) {
        TriggerRequest request =
                new TriggerRequest(jobs, TriggerRequest.randomId(), waitTimeout, /* onlyInvalid= */ true);
        return triggers.apply(request)
                .otherwise(cause ->
                        Map.of(jobs.get(0), Verdict.refusal(ExitCode.UNAVAILABLE, String.valueOf(cause.getMessage()))))
                .toCompletionStage()
                .toCompletableFuture();
    }

    /**
     * Prints the refusals, and returns the first non-zero exit code. The failures of runs have already been printed.
     */
    private Optional<ExitCode> failureAmong(Map<String, Verdict> verdicts) {
        verdicts.forEach((job, verdict) -> {
            if (verdict.kind() == Verdict.Kind.REFUSAL) {
                progress.note(job + ": " + verdict.message());
            }
        });
        return verdicts.values().stream()
                .map(Verdict::exitCode)
                .filter(code -> code != ExitCode.DONE)
                .findFirst();
    }

    /** Reads and shows the states of the indexes that no earlier run can still change. */
    @CanIgnoreReturnValue
    private Map<String, Status> poll() throws Exception {
        for (LockStatus lock : readLocks(List.copyOf(earlierRuns.keySet()))) {
            if (!lock.holder().map(Holder::ownerToken).orElse("").equals(earlierRuns.get(lock.name()))) {
                askShop(session, () -> scope.shop().invalidate(scope.indexesUnderLock(lock.name()), Status.VALID));
                earlierRuns.remove(lock.name());
            }
        }
        Map<String, Status> states = askShop(session, () -> scope.shop().read(withoutEarlierRuns()));
        unreadable = false;
        progress.show(states);
        return states;
    }

    private List<String> withoutEarlierRuns() {
        List<String> indexes = new ArrayList<>(scope.all());
        earlierRuns.keySet().forEach(lock -> indexes.removeAll(scope.indexesUnderLock(lock)));
        return indexes;
    }

    private List<LockStatus> readLocks(List<String> names) throws Exception {
        return session.ask(servers -> Future.all(names.stream()
                        .map(servers.stores().operations()::status)
                        .toList())
                .map(all -> all.<LockStatus>list()));
    }

    private void reportOnce(CommandFailure outage) {
        if (!unreadable) {
            unreadable = true;
            progress.note("still waiting, but the progress is unknown: " + outage.getMessage());
        }
    }

    private Optional<ExitCode> failAsDisabled(String job) {
        disabled = true;
        return fail(ExitCode.HELD, job + " has been disabled");
    }

    private Optional<ExitCode> fail(ExitCode code, String reason) {
        progress.note(reason);
        return Optional.of(code);
    }

    private void explainWhatRemains(boolean paused) {
        List<String> remaining = progress.remaining();
        if (remaining.isEmpty()) {
            return;
        }
        String jobs = scope.jobs().stream()
                .map(IndexerSettings::id)
                .filter(job -> !Collections.disjoint(scope.shop().rebuiltBy(job), remaining))
                .collect(Collectors.joining(" "));
        progress.note("These indexes stay invalid until a node has rebuilt them: " + String.join(" ", remaining));
        if (disabled) {
            progress.note("To restart the rebuild, remove enabled: false and reload the nodes.");
            return;
        }
        progress.note(
                paused
                        ? "The rebuild restarts when the pause ends. To end it now, run:"
                        : "The rebuild continues, or restarts within a minute. To keep it from starting, run:");
        progress.note("  indexer-coordinator " + (paused ? "resume " : "pause ") + jobs);
    }
}
