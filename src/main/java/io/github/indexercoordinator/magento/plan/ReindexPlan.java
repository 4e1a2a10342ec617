package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.indexer.IndexChanges;
import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunResult;
import io.github.indexercoordinator.indexer.RunStart;
import io.github.indexercoordinator.lock.RunInfo;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The plan for {@code indexer:reindex} or {@code cron:run}. It resets the {@code working} marks that an earlier run has
 * left, runs the command, verifies the result, and retries temporary failures. Its methods are called one at a time,
 * but from any thread.
 */
final class ReindexPlan implements RunPlan {
    private static final Logger LOG = LoggerFactory.getLogger(ReindexPlan.class);

    /**
     * The limit for {@link #untilNextSecond}. A timestamp further in the future comes from a wrong clock or a different
     * time zone.
     */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

    private final RunStart run;
    private final Set<String> related;
    private final Function<String, List<String>> builds;
    private final Function<Set<String>, Future<List<RunInfo>>> lastRuns;
    private final IndexerStates states;
    private final Optional<List<String>> script;
    private final InstantSource clock;
    private final RandomGenerator random;

    private final Set<String> heldRebuilds = new ConcurrentSkipListSet<>();

    private volatile ReindexCommand command;
    private volatile OutputSigns signs = new OutputSigns();
    private volatile Passes passes;
    private volatile Map<String, IndexerState> before = Map.of();
    private volatile HeldLocks held = HeldLocks.NONE;
    private volatile Instant begun = Instant.EPOCH;
    private volatile RetryBackoff backoff = RetryBackoff.NONE;
    private volatile boolean pollingStatus;
    private volatile boolean restarted;
    private volatile List<String> repaired = List.of();
    /** The indexes that the script has rebuilt before it was started again. */
    private volatile Set<String> rebuilt = Set.of();
    /**
     * The indexers that were invalid at the start. Present only if the run rebuilds only invalid indexes and the states
     * could be read.
     */
    private volatile Optional<Set<String>> required = Optional.empty();

    /**
     * Creates the plan of one run.
     *
     * @param related the indexers that the job builds, and those whose jobs its group locks keep from running
     * @param builds the indexers that Magento rebuilds in a reindex of the given indexer
     * @param lastRuns reads the last run of each given job that is idle; never fails
     * @param script if present, the command that runs {@code reindex-invalid.php} instead of {@code command}
     */
    ReindexPlan(
            RunStart run,
            ReindexCommand command,
            Set<String> related,
            Function<String, List<String>> builds,
            Function<Set<String>, Future<List<RunInfo>>> lastRuns,
            IndexerStates states,
            Optional<List<String>> script,
            InstantSource clock,
            RandomGenerator random) {
        this.run = run;
        this.command = command;
        this.related = Set.copyOf(related);
        this.builds = builds;
        this.lastRuns = lastRuns;
        this.states = states;
        this.script = script;
        this.clock = clock;
        this.random = random;
        passes = new Passes(run.indexer(), states);
    }

    @Override
    public Future<Next> begin() {
        Set<String> all = new LinkedHashSet<>(command.ids());
        all.addAll(related);
        return readStates(all)
                .compose(known -> {
                    before = known.orElse(Map.of());
                    required = known.filter(states -> run.onlyInvalid()).map(ReindexPlan::invalid);
                    // Only cron:run marks views as working, so a reindex need not read them.
                    return command.isReindex() ? Future.succeededFuture(Map.of()) : states.ofViews(all);
                })
                .compose(views -> rules(before, views)
                        .compose(rules -> repair(
                                leftBehind(before, rules, held.indexes().keySet()),
                                leftBehind(views, rules, held.views().keySet()))));
    }

    /**
     * Reads the indexers' states, and then the application locks. The locks come last, because Magento locks an indexer
     * before it marks it.
     */
    private Future<Optional<Map<String, IndexerState>>> readStates(Set<String> indexers) {
        return states.of(indexers)
                .compose(known -> states.heldLocks().map(locks -> {
                    held = locks;
                    return known;
                }));
    }

    /**
     * Whether the command needs an application lock that is held. Magento would wait for that lock without a time
     * limit, unless the indexer is marked as working.
     */
    private boolean commandWouldMeetLock() {
        if (script.isPresent() || !command.isReindex()) {
            return false;
        }
        if (command.ids().isEmpty()) {
            return !held.indexes().isEmpty();
        }
        return command.ids().stream()
                .anyMatch(id -> !held.among(builds.apply(id)).isEmpty());
    }

    private boolean isLockedByOthers() {
        return !held.among(related).isEmpty() || commandWouldMeetLock();
    }

    /**
     * The rules that recognize stale marks. The first rule covers this job's previous run. If that run does not explain
     * all marks, rules for the last runs of the related jobs are added, because this run's locks keep those jobs from
     * running.
     */
    private Future<List<StaleMarkRule>> rules(Map<String, IndexerState> indexers, Map<String, IndexerState> views) {
        StaleMarkRule own = new StaleMarkRule(run.repeats(), run.previousRun().info());
        boolean explained = Stream.concat(indexers.values().stream(), views.values().stream())
                .filter(IndexerState::working)
                .allMatch(own::isStale);
        return explained
                ? Future.succeededFuture(List.of(own))
                : lastRuns.apply(related)
                        .map(others -> Stream.concat(
                                        Stream.of(own), others.stream().map(other -> new StaleMarkRule(false, other)))
                                .toList());
    }

    private static Set<String> invalid(Map<String, IndexerState> states) {
        Map<String, IndexerState> invalid = new TreeMap<>(states);
        invalid.values().removeIf(state -> !state.invalid());
        return invalid.keySet();
    }

    private static Map<String, IndexerState> leftBehind(
            Map<String, IndexerState> marked, List<StaleMarkRule> rules, Set<String> locked) {
        Map<String, IndexerState> left = new TreeMap<>(marked);
        left.keySet().removeAll(locked);
        left.values().removeIf(state -> rules.stream().noneMatch(rule -> rule.isStale(state)));
        return left;
    }

    private Future<Next> repair(Map<String, IndexerState> indexers, Map<String, IndexerState> views) {
        // The PHP script is exempt from this check: it finds the invalid indexes itself, and also completes interrupted
        // purges.
        if (required.isPresent() && script.isEmpty()) {
            if (isLockedByOthers()) {
                return Future.succeededFuture(deferred());
            }
            if (required.get().isEmpty() && indexers.isEmpty()) {
                return Future.succeededFuture(done(Verdict.SUCCEEDED, 0)); // Another run has rebuilt the indexes.
            }
            command = command.only(required.get());
        }
        pollingStatus = commandWouldMeetLock();
        if (indexers.isEmpty() && views.isEmpty()) {
            return Future.succeededFuture(reindex(command.isReindex() ? untilNextSecond() : Duration.ZERO));
        }
        Set<String> left = new TreeSet<>(indexers.keySet());
        left.addAll(views.keySet());
        withRunFields(LogLine.at(LOG, Level.WARN))
                .addKeyValue("left", left)
                .log("resetting indexers that an interrupted run left marked as working");
        return states.unmark(indexers, views)
                .onSuccess(done -> {
                    repaired = List.copyOf(left);
                    command = command.and(indexers.keySet());
                })
                .onFailure(cause -> withRunFields(LogLine.at(LOG, Level.ERROR))
                        .log(
                                "cannot reset the indexers: {}; grant UPDATE on indexer_state and mview_state,"
                                        + " or run bin/magento indexer:reset",
                                cause.getMessage()))
                .transform(tried -> Future.succeededFuture(reindex(Duration.ZERO)));
    }

    /**
     * The delay until the second of the latest state change has passed. Magento stores whole seconds, so a rebuild
     * within the same second would leave the row unchanged and appear to have been skipped.
     */
    private Duration untilNextSecond() {
        Instant now = clock.instant();
        return before.values().stream()
                .flatMap(state -> state.changedAt().stream())
                .map(second -> Duration.between(now, second.plusSeconds(1)))
                .filter(left -> !left.isNegative() && left.compareTo(LONGEST_WAIT) <= 0)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    private Next reindex(Duration delay) {
        signs = new OutputSigns();
        begun = clock.instant();
        rebuilt = passes.results().rebuilt().orElse(rebuilt);
        passes = new Passes(run.indexer(), states);
        return new Next.Command(script.isPresent() ? passes.begin(words()) : words(), delay);
    }

    private List<String> words() {
        return script.map(start -> Stream.concat(start.stream(), scriptArguments().stream())
                        .toList())
                .orElse(pollingStatus ? command.status() : command.words());
    }

    private List<String> scriptArguments() {
        List<String> arguments = new ArrayList<>(new TreeSet<>(related));
        if (!repaired.isEmpty()) {
            arguments.add("--reset=" + String.join(",", repaired));
        }
        if (!run.onlyInvalid()) {
            arguments.add("--rebuild=" + (command.ids().isEmpty() ? "*" : String.join(",", command.ids())));
            arguments.add("--rebuilt=" + String.join(",", new TreeSet<>(rebuilt)));
        }
        return arguments;
    }

    @Override
    public void onOutput(String line) {
        signs.add(line);
        passes.onOutput(line);
    }

    @Override
    public Future<Next> ended(int exitCode) {
        if (script.isPresent()) {
            return signs.all().contains(OutputSigns.Sign.CRON_DISABLED) ? cronJobEnded(exitCode) : passEnded(exitCode);
        }
        if (pollingStatus) {
            return states.heldLocks().map(locks -> {
                held = locks;
                pollingStatus = signs.all().contains(OutputSigns.Sign.PROCESSING) || commandWouldMeetLock();
                return pollingStatus ? next(Verdict.MAGENTO_LOCKED, 1) : reindex(Duration.ZERO);
            });
        }
        if (!command.isReindex()) {
            return (command.runsIndexCronGroup() ? states.cronSince(begun) : Future.succeededFuture(CronJobs.UNKNOWN))
                    .map(jobs -> {
                        if (jobs.failed()) {
                            withRunFields(LogLine.at(LOG, Level.ERROR))
                                    .log("a Magento cron job failed: {}", jobs.error());
                        }
                        return next(Verdict.ofCron(exitCode, signs.all(), jobs), exitCode);
                    });
        }
        Set<String> more = new LinkedHashSet<>();
        command.ids().forEach(id -> more.addAll(builds.apply(id)));
        more.removeAll(command.ids());
        Set<String> all = new LinkedHashSet<>(command.ids());
        all.addAll(more);
        return readStates(all).map(after -> {
            Set<String> unbuilt = UnbuiltIndexers.of(command.ids(), more, before, after);
            // A retry leaves out the indexes that are already built.
            command = command.only(unbuilt);
            // Polls the status while an unbuilt indexer with dependents is busy. Magento would skip that indexer and
            // rebuild its dependents on every attempt.
            pollingStatus = unbuilt.stream()
                    .anyMatch(id -> builds.apply(id).size() > 1
                            && after.orElse(Map.of())
                                    .getOrDefault(id, IndexerState.UNKNOWN)
                                    .working());
            return next(Verdict.of(exitCode, signs.all(), unbuilt.isEmpty()), exitCode);
        });
    }

    /** An index whose purge is held counts as updated, so that its dependent jobs wait. */
    @Override
    public Future<IndexChanges> indexChanges() {
        return Future.succeededFuture(new IndexChanges(Set.of(), Set.of(), heldRebuilds, Set.of()));
    }

    private Future<Next> passEnded(int exitCode) {
        return passes.ended(exitCode, words())
                .andThen(ended -> heldRebuilds.addAll(passes.results().heldRebuilds()))
                .compose(found -> found.map(this::afterPass)
                        .map(Future::succeededFuture)
                        .orElseGet(() -> cronJobEnded(exitCode)));
    }

    private Next afterPass(Next next) {
        if (next instanceof Next.Done failed) {
            return new Next.Done(failed.result().withRepaired(repaired));
        }
        // A deployment waits for the whole rebuild, so the run does not yield between two indexes.
        return next instanceof Next.Command pass ? new Next.Command(pass.words(), pass.delay()) : next;
    }

    private Future<Next> cronJobEnded(int exitCode) {
        if (exitCode == 0 && passes.results().deferred()) {
            return Future.succeededFuture(deferred());
        }
        if (exitCode == 0) {
            return Future.succeededFuture(done(Verdict.ofCron(exitCode, signs.all(), CronJobs.UNKNOWN), exitCode));
        }
        return states.of(related).map(after -> {
            // Restarts PHP once. If it died after marking an index valid but before purging, no state would trigger
            // another run.
            if (exitCode > 1
                    && !restarted
                    && after.orElse(Map.of()).values().stream().noneMatch(IndexerState::working)) {
                restarted = true;
                return reindex(Duration.ZERO);
            }
            return next(Verdict.of(exitCode, signs.all(), false), exitCode);
        });
    }

    private Next next(Verdict verdict, int exitCode) {
        backoff = backoff.plus(verdict);
        Optional<Duration> again = backoff.next(verdict, random.nextDouble());
        again.ifPresent(delay -> withRunFields(LogLine.at(LOG, Level.INFO))
                .addKeyValue("detail", verdict.detail().orElse(""))
                .log("retrying in {} ms under the same lock", delay.toMillis()));
        return again.map(this::reindex).orElseGet(() -> done(verdict, exitCode));
    }

    private Next done(Verdict verdict, int exitCode) {
        advice(verdict)
                .ifPresent(advice -> withRunFields(LogLine.at(LOG, Level.ERROR))
                        .addKeyValue("detail", verdict.detail().orElse(""))
                        .log(advice));
        return new Next.Done(new RunResult(exitCode, verdict == Verdict.SUCCEEDED, verdict.detail(), repaired));
    }

    /** Ends the run as deferred. The shop's monitor triggers the rebuild again once the application lock is free. */
    private Next deferred() {
        return new Next.Done(new RunResult(0, false, Verdict.MAGENTO_LOCKED.detail(), repaired).asDeferred());
    }

    private Optional<String> advice(Verdict verdict) {
        if (verdict == Verdict.MAGENTO_LOCKED && isLockedByOthers()) {
            return Optional.of("another process is rebuilding the index; trigger the job again after it has ended");
        }
        return switch (verdict) {
            case NO_OP ->
                Optional.of("the command reported success, but Magento skipped an index;"
                        + " check for another reindex or a stale \"working\" state with bin/magento indexer:status");
            case MAGENTO_LOCKED ->
                Optional.of("Magento reports that another process is building the index;"
                        + " if none is, run bin/magento indexer:reset and trigger the job again");
            case NEEDS_REPAIR ->
                Optional.of("a replica or temporary index table is missing;"
                        + " recreate it with bin/magento setup:upgrade or CREATE TABLE ... LIKE");
            case CRON_DISABLED ->
                Optional.of("Magento's cron is disabled, so nothing was reindexed;"
                        + " remove 'cron' => ['enabled' => 0] from app/etc/env.php");
            default -> Optional.empty();
        };
    }

    private LoggingEventBuilder withRunFields(LoggingEventBuilder line) {
        return line.addKeyValue("indexer", run.indexer()).addKeyValue("run", run.id());
    }
}
