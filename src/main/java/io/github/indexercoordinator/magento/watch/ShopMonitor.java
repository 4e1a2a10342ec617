package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.ReservedSubjects;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.magento.plan.RebuildOrder;
import io.github.indexercoordinator.magento.plan.RebuildWaits;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.magento.plan.StatesInDatabase;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerDecisions;
import io.github.indexercoordinator.trigger.TriggerSlot;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the shop's database. Twice a minute, it requests indexer discovery and triggers the extension jobs if they are
 * due. Once a minute and after each new report, it also triggers the invalid indexers and updates the list of the
 * shop's problems.
 */
public final class ShopMonitor extends VerticleBase {
    /** The local event bus address on which indexer discovery is requested. */
    public static final String DISCOVER = "indexer.magento.discover";
    /** The local event bus address that announces a new report from Magento. */
    public static final String REPORTED = "indexer.magento.reported";

    private static final Logger LOG = LoggerFactory.getLogger(ShopMonitor.class);
    private static final long INTERVAL_MS = 30_000;
    /** Leaves time for the stores to connect. */
    private static final long FIRST_POLL_MS = 3_000;

    private static final Duration MARK_GRACE = Duration.ofMinutes(3);
    private static final TriggerSlot MINUTE = new TriggerSlot(Duration.ofMinutes(1));

    private final Supplier<ShopJobs> jobs;
    private final Optional<ShopDatabase> database;
    private final Function<Trigger, Future<JsonObject>> triggers;
    private final Supplier<List<Problem>> fleetProblems;
    private final InstantSource clock;
    private final DiscoverySchedule discovery = new DiscoverySchedule();
    private final LockSightings sightings = new LockSightings();
    private final RebuildWaits rebuildWaits = new RebuildWaits();
    private final IndexGroupWatch indexGroup;
    private volatile Optional<List<Problem>> indexGroupProblems = Optional.empty();
    private volatile String triggeredMinute = "";
    private volatile Optional<List<Problem>> problems = Optional.empty();

    /**
     * Creates the monitor.
     *
     * @param fleetProblems the problems that are open now
     */
    public ShopMonitor(
            Supplier<ShopJobs> jobs,
            Optional<ShopDatabase> database,
            Function<Trigger, Future<JsonObject>> triggers,
            Supplier<List<Problem>> fleetProblems,
            InstantSource clock) {
        this.jobs = jobs;
        this.database = database;
        this.triggers = triggers;
        this.fleetProblems = fleetProblems;
        this.clock = clock;
        indexGroup = new IndexGroupWatch(
                since -> database.map(shop -> new StatesInDatabase(shop).hasCronIndexedSince(since))
                        .orElseGet(() -> Future.succeededFuture(false)),
                clock.instant());
    }

    /** The problems that the last poll found; empty if it failed. May be called from any thread. */
    public Optional<List<Problem>> problems() {
        return problems;
    }

    /** The {@code magento-setup} problems; empty if they are unknown. May be called from any thread. */
    public Optional<List<Problem>> setupProblems() {
        return problems.map(found -> found.stream()
                        .filter(problem -> problem.is(ProblemKind.MAGENTO_SETUP))
                        .toList())
                .flatMap(this::withIndexGroup);
    }

    /**
     * Adds the warning about the {@code index} cron group, unless a critical setup problem has the same subject. A
     * critical problem is reported even while it is unknown whether cron still indexes.
     */
    private Optional<List<Problem>> withIndexGroup(List<Problem> setup) {
        Optional<List<Problem>> warnings = indexGroupProblems;
        if (warnings.isEmpty() && setup.stream().noneMatch(ShopMonitor::isCriticalSetup)) {
            return Optional.empty();
        }
        List<String> critical = setup.stream()
                .filter(ShopMonitor::isCriticalSetup)
                .map(Problem::subject)
                .toList();
        Stream<Problem> ofGroup =
                warnings.orElse(List.of()).stream().filter(warning -> !critical.contains(warning.subject()));
        return Optional.of(Stream.concat(setup.stream(), ofGroup).toList());
    }

    private static boolean isCriticalSetup(Problem problem) {
        return problem.is(ProblemKind.MAGENTO_SETUP) && problem.severity() == Problem.Severity.CRITICAL;
    }

    @Override
    public Future<?> start() {
        RepeatingTimer timer =
                RepeatingTimer.of(new VertxTimers(vertx), "the check of the shop", this::untilNextPoll, this::tick);
        vertx.setTimer(FIRST_POLL_MS, due -> {
            timer.start();
            poll();
        });
        return vertx.eventBus().localConsumer(REPORTED, message -> poll()).completion();
    }

    private Duration untilNextPoll() {
        // Slightly late, so that the timer cannot fire before the minute has begun.
        return Duration.ofMillis(INTERVAL_MS - clock.millis() % INTERVAL_MS + 50);
    }

    private void tick() {
        // The tick on the full minute triggers no reindex, which would compete with the scheduled view update.
        if (clock.millis() / INTERVAL_MS % 2 == 0) {
            followReport(jobs.get());
        } else {
            poll();
        }
    }

    private void poll() {
        ShopJobs current = jobs.get();
        followReport(current);
        indexGroup
                .poll(current.indexCron().map(IndexerSettings::id), clock.instant())
                .onSuccess(found -> indexGroupProblems = found);
        triggerInvalid(current)
                .compose(done -> confirmRepairs(current))
                .onFailure(cause -> LOG.debug("cannot check for invalid indexes", cause))
                .transform(done -> new ShopHealth(current, database, MARK_GRACE).read(clock.instant(), sightings))
                .map(found -> Stream.concat(found.stream(), applicationLock(current).stream())
                        .toList())
                .onSuccess(this::publish)
                .onFailure(cause -> problems = Optional.empty());
    }

    private static Optional<Problem> applicationLock(ShopJobs current) {
        return current.configuration()
                .applicationLockFault()
                .map(fault -> Problem.critical(
                        ProblemKind.MAGENTO_SETUP,
                        ReservedSubjects.APPLICATION_LOCK,
                        capitalized(fault.summary()) + ".",
                        capitalized(fault.remedy())));
    }

    private static String capitalized(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }

    private void publish(List<Problem> found) {
        List<Problem> known = problems.orElse(List.of());
        found.stream()
                .filter(problem -> isCriticalSetup(problem) && !known.contains(problem))
                .forEach(problem -> LOG.error("{} {}", problem.summary(), problem.remedy()));
        problems = Optional.of(found);
    }

    private Future<?> triggerInvalid(ShopJobs current) {
        if (database.isEmpty() || current.indexCron().isEmpty()) {
            return Future.succeededFuture();
        }
        return new InvalidWatch(
                        current.all(),
                        RebuildOrder.Shop.of(current),
                        new StatesInDatabase(current, database.get()),
                        rebuildWaits,
                        current.locks(),
                        triggers,
                        clock)
                .poll();
    }

    /** Reruns each failing indexer job whose work is done by now. That run finds nothing to rebuild, and succeeds. */
    private Future<?> confirmRepairs(ShopJobs current) {
        if (database.isEmpty() || current.indexCron().isEmpty()) {
            return Future.succeededFuture();
        }
        return Future.all(current.all().stream()
                .filter(job -> job.policy().enabled())
                .filter(job -> ShopJobs.rebuildsItsIndexer(job) && isOpen(ProblemKind.FAILING, job))
                .map(job -> confirmRepair(current, new StatesInDatabase(database.get()), job.id()))
                .toList());
    }

    private Future<?> confirmRepair(ShopJobs current, StatesInDatabase states, String job) {
        Future<LockStatus> lock = current.locks().apply(job);
        Future<LockStatus> indexCron =
                current.locks().apply(current.indexCron().orElseThrow().id());
        return Future.all(lock, indexCron)
                .compose(both -> states.readIndexers(current.related(job)))
                .compose(related -> {
                    Ledger ledger = lock.result().ledger();
                    RunInfo failed = ledger.last().info();
                    if (FailureReview.isRepaired(failed, current.configuration().reindexes(job), related)
                            || FailureReview.isPurged(failed, indexCron.result().ledger())) {
                        return triggers.apply(
                                Trigger.from(TriggerOrigin.REINDEX_REQUIRED, job, "repaired-" + ledger.fence()));
                    }
                    return Future.succeededFuture();
                });
    }

    private boolean isOpen(ProblemKind kind, IndexerSettings job) {
        return fleetProblems.get().stream()
                .anyMatch(problem -> problem.is(kind) && problem.subject().equals(job.id()));
    }

    /**
     * Reads the shop's report, and then requests discovery and triggers the extension jobs if they are due. Does
     * neither while the database is down, because Magento could not start.
     */
    private void followReport(ShopJobs current) {
        database.filter(shop -> current.indexCron().isPresent())
                .map(shop -> ShopReport.read(shop)
                        .recover(cause -> cause instanceof LinkFailure && !ShopHealth.isSetupError(cause)
                                ? Future.failedFuture(cause)
                                : Future.succeededFuture(Optional.empty())))
                .orElseGet(() -> Future.succeededFuture(Optional.empty()))
                .onSuccess(report -> {
                    if (discovery.isDue(
                            report, current.configuration().indexers().keySet(), clock.instant())) {
                        vertx.eventBus().publish(DISCOVER, "", new DeliveryOptions().setLocalOnly(true));
                    }
                    current.all().stream()
                            .filter(IndexerSettings::runsExtensionJobs)
                            .filter(job -> job.policy().enabled())
                            .filter(NodeProfile.withoutHandlers(
                                    current.configuration().node())::mayRun)
                            .findFirst()
                            .ifPresent(job -> isDue(job, report).onSuccess(due -> {
                                if (due) {
                                    triggerOncePerMinute(job);
                                }
                            }));
                });
    }

    /**
     * Whether to trigger the extension jobs. Without a report, they are triggered whenever the script can run, because
     * only Magento knows whether one is due.
     */
    private Future<Boolean> isDue(IndexerSettings job, Optional<ShopReport> report) {
        return report.map(known ->
                        Future.succeededFuture(known.hasJobDue(clock.instant()) || hasStaleProblem(job, known)))
                .orElseGet(() -> Future.fromCompletionStage(
                        PhpScript.canRunIn(job).toCompletionStage(), vertx.getOrCreateContext()));
    }

    /**
     * Whether the job needs a run to resolve an open problem. If no extension has a cron job, no run would ever become
     * due otherwise.
     */
    private boolean hasStaleProblem(IndexerSettings job, ShopReport report) {
        return isOpen(ProblemKind.MISSED_RUN, job) || (report.nextJob().isEmpty() && isOpen(ProblemKind.FAILING, job));
    }

    private void triggerOncePerMinute(IndexerSettings job) {
        String minute = MINUTE.id(clock.instant());
        if (!minute.equals(triggeredMinute)) {
            triggers.apply(new Trigger(job.id(), Optional.of(minute), "schedule"))
                    .onSuccess(decision -> triggeredMinute = TriggerDecisions.confirms(decision) ? minute : "")
                    .onFailure(cause -> LOG.debug("cannot trigger the extension jobs", cause));
        }
    }
}
