package io.github.indexercoordinator.magento;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.indexer.RunPlans;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.install.ShopVersion;
import io.github.indexercoordinator.magento.opcache.FileCachePlan;
import io.github.indexercoordinator.magento.opcache.FileCaches;
import io.github.indexercoordinator.magento.opcache.PhpOptions;
import io.github.indexercoordinator.magento.plan.MagentoPlans;
import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.magento.plan.StatesInDatabase;
import io.github.indexercoordinator.magento.watch.BacklogWatch;
import io.github.indexercoordinator.magento.watch.ChangelogWatch;
import io.github.indexercoordinator.magento.watch.CronMonitor;
import io.github.indexercoordinator.magento.watch.IndexGroupWatch;
import io.github.indexercoordinator.magento.watch.ShopBacklogs;
import io.github.indexercoordinator.magento.watch.ShopHealth;
import io.github.indexercoordinator.magento.watch.ShopMonitor;
import io.github.indexercoordinator.magento.watch.ShopReport;
import io.github.indexercoordinator.monitor.fleet.LocalProblems;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.metrics.NodeMetrics;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.github.indexercoordinator.store.StoreAddresses;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.link.MysqlReads;
import io.github.indexercoordinator.time.VertxTimers;
import io.github.indexercoordinator.trigger.ParsedTriggers;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerIntake;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The Magento integration for nodes and CLI commands. It decides how the shop's jobs run, triggers them, and reports
 * the shop's problems. Does nothing without {@code magento.root}.
 *
 * <p>It queries Magento's tables over a connection of its own, so that a slow query cannot delay a lock write. Without
 * MySQL, it opens no connection. Call {@link #start} and {@link #stop} on one context; the rest is thread-safe.
 */
public final class MagentoModule {
    /** The local event bus address on which the module asks the node to discover Magento's indexers again. */
    public static final String DISCOVER = ShopMonitor.DISCOVER;

    /** The tested editions and versions, for messages. */
    public static final String TESTED = "Magento Open Source " + String.join(", ", ShopVersion.TESTED);

    private final Vertx vertx;
    private final Supplier<Configuration> configuration;
    private final StoreConnections stores;
    private final InstantSource clock;
    private final Optional<MysqlReads> connection;
    private final Optional<ShopDatabase> database;
    private final Optional<BacklogWatch> backlogs;
    private volatile Optional<FileCaches> fileCaches = Optional.empty();

    /** An edition and its version, with a name such as {@code Magento Open Source 2.4.8-p1}. */
    public record Version(String name, boolean tested) {}

    /** The findings about the shop's code and PHP settings that limit what {@code indexCron} can guarantee. */
    public record Extensions(
            List<String> viewsWithOwnWalker,
            boolean searchWritesChecked,
            boolean searchReplacesInOneRequest,
            List<String> unclearableCaches,
            boolean forksDropLocks,
            boolean lacksFileCache) {}

    /**
     * The shop's indexes, for {@code reindex}. Unless noted otherwise, a future fails if Magento's database is
     * unreachable.
     */
    public interface Indexes {
        /** The state of an index in Magento. */
        enum Status {
            VALID,
            INVALID,
            WORKING,
            SUSPENDED
        }

        /** The jobs that are Magento's indexers. */
        List<String> names();

        /**
         * Returns the named indexes and the enabled indexes that Magento builds with them, or all enabled indexes if
         * none is named. Each index comes before its dependents. Never fails.
         */
        Future<List<String>> withDependents(List<String> named);

        /** Whether the job is an extension's indexer that is rebuilt after the catalog. */
        boolean followsCatalog(String job);

        /** The indexes that a run of this job rebuilds if they are invalid. */
        Set<String> rebuiltBy(String job);

        /**
         * Maps each due job that must not start yet to the job for which it waits. A job waits if one of the two
         * rebuilds a source of the other's index. Fails if a lock cannot be read.
         *
         * @param unfinished the indexes that count as invalid, whatever their state is
         * @param caller the owner token of the run that has called {@code reindex}; no job waits for that run, because
         *     the run itself is waiting
         */
        Future<Map<String, String>> waitingJobs(List<String> due, List<String> unfinished, Optional<String> caller);

        /**
         * Like {@link #waitingJobs}, for a caller that leaves the waiting jobs to the nodes' polls. It also considers
         * queued runs. It returns only jobs whose index is stored as invalid, because a poll triggers no others.
         */
        Future<Map<String, String>> jobsLeftToPolls(List<String> due);

        /** Maps each index whose application lock is held to a description of the holder. Never fails. */
        Future<Map<String, String>> lockHolders();

        /**
         * Reads the states of the indexes, in the order of the argument. An index that overlapping rebuilds have left
         * outdated counts as invalid.
         */
        Future<Map<String, Status>> read(List<String> indexes);

        /** Whether the next rebuild of one of the indexes is a repair after overlapping rebuilds. Never fails. */
        Future<Boolean> isRepairDue(List<String> indexes);

        /** A warning for each of the indexes that may be wrong because another process keeps rebuilding indexes. */
        Future<List<Problem>> unrepaired(List<String> indexes);

        /**
         * Returns those of the indexes that are marked as working, although no current or interrupted run accounts for
         * the mark.
         */
        Future<List<String>> rebuildingWithoutLock(List<String> indexes);

        /** Marks those of the indexes as invalid that are in one of these states. */
        Future<Void> invalidate(List<String> indexes, Status... from);
    }

    /**
     * Creates the module. It follows reloads through {@code configuration}, but reads the database settings only once.
     */
    public MagentoModule(
            Vertx vertx, Supplier<Configuration> configuration, StoreConnections stores, InstantSource clock) {
        this.vertx = vertx;
        this.configuration = configuration;
        this.stores = stores;
        this.clock = clock;
        Configuration initial = configuration.get();
        connection = initial.magento()
                .flatMap(magento -> initial.mysql())
                .map(mysql -> new MysqlReads(vertx, new StoreAddresses(initial).mysql(mysql, "reads")));
        database = connection.map(reads -> new ShopDatabase(
                reads::query, reads::change, initial.magento().orElseThrow().tablePrefix()));
        backlogs = database.map(
                shop -> new BacklogWatch(new ShopBacklogs(this::jobs, shop, clock), new VertxTimers(vertx)));
    }

    private ShopJobs jobs() {
        return new ShopJobs(configuration.get(), stores.operations()::status);
    }

    /** The shop's indexes; empty if Magento's database is not configured. */
    public Optional<Indexes> indexes() {
        return database.map(shop -> new ShopIndexes(jobs(), shop));
    }

    /**
     * Keeps OPcache's file cache under this directory. Without this call, {@code magento.opcache} has no effect. Only a
     * node needs it.
     */
    public void keepFileCacheIn(Path stateDirectory) {
        fileCaches = Optional.of(FileCaches.in(stateDirectory, configuration.get()));
    }

    /** Starts to poll the backlogs. Only a node needs this. */
    public void start() {
        backlogs.ifPresent(BacklogWatch::start);
    }

    /** Registers a backlog gauge for each job, now and after each reload. An unknown backlog is NaN. */
    public void showBacklogs(NodeMetrics metrics, LiveConfiguration live) {
        backlogs.ifPresent(watch -> {
            Set<String> shown = new HashSet<>();
            Consumer<Configuration> register = loaded -> {
                shown.retainAll(loaded.indexers().keySet());
                for (String job : loaded.indexers().keySet()) {
                    if (shown.add(job)) {
                        metrics.registerBacklog(
                                job,
                                () -> watch.of(job)
                                        .map(backlog -> (double) backlog.changes())
                                        .orElse(Double.NaN));
                    }
                }
            };
            register.accept(live.current());
            live.onChange(register);
        });
    }

    /** The changes that a job's view had not processed at the last poll; empty if that is unknown. */
    public Optional<ViewBacklog> backlog(String job) {
        return backlogs.flatMap(watch -> watch.of(job));
    }

    /** Counts the unprocessed changes of these jobs' views now. Fails if the database is unreachable. */
    public Future<Map<String, ViewBacklog>> readBacklogs(Set<String> names) {
        return database.map(shop -> new ShopBacklogs(this::jobs, shop, clock).of(names))
                .orElseGet(() -> Future.succeededFuture(Map.of()));
    }

    /** Checks the shop's indexers and views now. Fails if its database or the lock stores are unreachable. */
    public Future<List<Problem>> readProblems() {
        return new ShopHealth(jobs(), database, Duration.ZERO).read(clock.instant());
    }

    /** The shop's edition and version; empty if {@code composer.lock} is unreadable or names no edition. Blocks. */
    public static Optional<Version> version(Path root) {
        return ShopVersion.of(root)
                .map(found -> new Version(found.edition() + " " + found.version(), found.isTested()));
    }

    /** The findings of the last scheduled run of {@code index_cron}; empty if they are unknown. Never fails. */
    public Future<Optional<Extensions>> readExtensions() {
        return database.filter(shop -> jobs().indexCron().isPresent())
                .map(ShopReport::read)
                .orElseGet(() -> Future.succeededFuture(Optional.empty()))
                .map(report -> report.map(MagentoModule::extensions))
                .otherwise(Optional.empty());
    }

    /**
     * Inspects the shop's code as a run of {@code index_cron} would. Blocks while PHP runs, and writes nothing.
     *
     * @throws IOException with the reason, if PHP may not be started here or prints no report
     */
    public static Extensions inspect(Configuration configuration, Map<String, String> environment, boolean asRoot)
            throws IOException {
        return extensions(new ShopInspection(configuration, environment, asRoot).run());
    }

    private static Extensions extensions(ShopReport report) {
        return new Extensions(
                report.customWalkers(),
                report.searchChecked(),
                report.searchReplacesInOneRequest(),
                report.unclearableCaches(),
                report.forksDropLocks(),
                !report.fileCache());
    }

    /**
     * Why the command of {@code index_cron} cannot get the options of {@code magento.opcache}, as a phrase such as
     * "starts PHP through a wrapper". Empty if nothing prevents it. Blocks.
     */
    public static Optional<String> whyCommandGetsNoFileCache(Configuration configuration) {
        return configuration.indexers().values().stream()
                .filter(IndexerSettings::updatesViews)
                .findFirst()
                .flatMap(cron -> PhpOptions.obstacle(PhpScript.interpreterOf(cron), cron.directory()));
    }

    /**
     * Why a node that runs as this user cannot keep the cache of {@code magento.opcache} in the state directory. Empty
     * if it can. Blocks.
     */
    public static Optional<String> whyDirectoryHoldsNoFileCache(Configuration configuration, Path stateDirectory) {
        return FileCaches.in(stateDirectory, configuration).obstacle();
    }

    /** The catalog indexers on "Update on Save". Empty without a database; fails if it is unreachable. */
    public Future<List<String>> readUpdatedOnSave() {
        return database.map(shop -> new ShopIndexes(jobs(), shop).updatedOnSave())
                .orElseGet(() -> Future.succeededFuture(List.of()));
    }

    /**
     * Whether Magento's own cron has recently run its index jobs. False if the database is not configured or cannot be
     * read.
     */
    public Future<Boolean> cronStillIndexes() {
        Instant since = clock.instant().minus(IndexGroupWatch.RECENT);
        return database.map(shop ->
                        new StatesInDatabase(shop).hasCronIndexedSince(since).otherwise(false))
                .orElseGet(() -> Future.succeededFuture(false));
    }

    /**
     * The crontab lines that run every Magento cron group except {@code index}. Blocks while it reads the shop's files.
     *
     * @throws IOException if a module cannot be read
     */
    public static List<String> crontabLines(Path root) throws IOException {
        return new MagentoCrontab(root).lines();
    }

    /** Decides which commands each run executes. A job that is not Magento's runs its configured command. */
    public RunPlans plans() {
        if (configuration.get().magento().isEmpty()) {
            return RunPlans.ONE_COMMAND;
        }
        Runnable reported =
                () -> vertx.eventBus().publish(ShopMonitor.REPORTED, "", new DeliveryOptions().setLocalOnly(true));
        RunPlans plans =
                new MagentoPlans(this::jobs, database, PhpScript::canRunIn, reported, clock, new SecureRandom());
        return fileCaches
                .map(caches -> FileCachePlan.around(plans, caches, this::jobs))
                .orElse(plans);
    }

    /**
     * The verticles that poll the shop. The caller deploys them.
     *
     * @param intake receives their triggers
     * @param problems receives the sources of the shop's problems
     * @param fleetProblems the fleet's open problems
     * @param redactor masks secrets in Magento's error messages before they are stored
     */
    public List<Deployable> watches(
            TriggerIntake intake, LocalProblems problems, Supplier<List<Problem>> fleetProblems, Redactor redactor) {
        if (configuration.get().magento().isEmpty()) {
            return List.of();
        }
        Function<Trigger, Future<JsonObject>> triggers =
                trigger -> intake.submit(new ParsedTriggers(List.of(trigger), List.of()), trigger.source())
                        .map(decisions -> decisions.get(0));
        ShopMonitor monitor = new ShopMonitor(this::jobs, database, triggers, fleetProblems, clock);
        for (ProblemKind kind :
                List.of(ProblemKind.INDEX_INVALID, ProblemKind.VIEW_STUCK, ProblemKind.SEARCH_REJECTED)) {
            problems.register(kind, () -> monitor.problems().map(found -> ofKind(kind, found)));
        }
        problems.register(ProblemKind.MAGENTO_SETUP, monitor::setupProblems);
        CronMonitor cron = new CronMonitor(
                configuration, database, stores.records(), stores.operations()::status, redactor::redact);
        problems.register(ProblemKind.MAGENTO_CRON, cron::faults);
        List<Deployable> watches = new ArrayList<>(List.of(monitor, cron));
        database.ifPresent(shop -> watches.add(new ChangelogWatch(this::jobs, shop, triggers, clock)));
        return watches;
    }

    private List<Problem> ofKind(ProblemKind kind, List<Problem> found) {
        return Stream.concat(found.stream(), backlogs.stream().flatMap(watch -> watch.problems().stream()))
                .filter(problem -> problem.is(kind))
                .toList();
    }

    /** Stops the polling that {@link #start} began. */
    public void stop() {
        backlogs.ifPresent(BacklogWatch::close);
    }

    /** Reconnects to Magento's database, because its host name has moved to a different server. */
    public void followDatabase() {
        connection.ifPresent(MysqlReads::followName);
    }

    /** Closes the connection to Magento's database, and deletes the file cache. */
    public Future<Void> close() {
        return connection
                .map(MysqlReads::close)
                .orElseGet(Future::succeededFuture)
                .eventually(() -> fileCaches.map(FileCaches::close).orElseGet(Future::succeededFuture));
    }
}
