package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.config.ApplicationLock;
import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.IndexSources;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.PhpCommand;
import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunPlans;
import io.github.indexercoordinator.indexer.RunStart;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.vertx.core.Future;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Chooses the plan for each run on a Magento node. Commands that it does not recognize are judged by their exit code.
 *
 * @param database empty if runs must be judged by their output alone
 * @param hasCode whether Magento's code is in a job's directory; see {@link PhpScript#canRunIn}
 * @param reported called at the end of a run of {@code index_cron} that may have refreshed the {@link ShopReport}
 */
public record MagentoPlans(
        Supplier<ShopJobs> jobs,
        Optional<ShopDatabase> database,
        Function<IndexerSettings, Future<Boolean>> hasCode,
        Runnable reported,
        InstantSource clock,
        RandomGenerator random)
        implements RunPlans {
    @Override
    public RunPlan of(RunStart run, IndexerSettings settings) {
        ShopJobs current = jobs.get();
        if (database.isEmpty()) {
            return commands(run, settings, current, IndexerStates.UNKNOWN);
        }
        StatesInDatabase states = new StatesInDatabase(current, database.get());
        RunPlan plan = commands(run, settings, current, states);
        return current.runsMagento(settings) ? new LeftoverMarks(plan, states, markScope(settings, current)) : plan;
    }

    private static LeftoverMarks.Scope markScope(IndexerSettings settings, ShopJobs current) {
        if (settings.updatesViews()) {
            return new LeftoverMarks.Scope(Set.of(), current.indexers(), /* journaled= */ true);
        }
        return ShopJobs.rebuildsItsIndexer(settings)
                ? new LeftoverMarks.Scope(current.related(settings.id()), Set.of(), /* journaled= */ false)
                : new LeftoverMarks.Scope(current.indexers(), current.indexers(), /* journaled= */ false);
    }

    private RunPlan commands(RunStart run, IndexerSettings settings, ShopJobs current, IndexerStates states) {
        IndexSources sources = IndexSources.of(current.configuration());
        if (settings.updatesViews()) {
            ViewsPlan plan = new ViewsPlan(
                    run, settings.command(), current.indexers(), viewSettings(settings, current), states, reported);
            Map<String, String> views = new HashMap<>(current.views());
            sources.indexes().forEach(index -> views.putIfAbsent(index, index));
            return new ViewTracker(plan, run, views);
        }
        if (settings.runsExtensionJobs()) {
            List<String> command = new ArrayList<>(settings.command());
            command.add(locksOption(settings, PhpScript.EXTENSION_JOBS.interpreterIn(command), current));
            return new ExtensionJobsPlan(command, new Passes(run.indexer(), states));
        }
        RunPlan plan = ReindexCommand.in(settings.command())
                .map(command -> RunPlan.deferred(interpreter(settings, command, current)
                        .map(php -> reindex(run, settings, command, php, current, states))))
                .orElseGet(
                        () -> RunPlan.of(settings.command(), settings.policy().successCodes()));
        return rebuildScope(run, settings, current, sources)
                .<RunPlan>map(scope -> new RebuildTracker(plan, states, scope))
                .orElse(plan);
    }

    /**
     * Names the run's locks for {@code DeadSessions.php}. The prefix keeps different fleets apart. It names none if PHP
     * may outlive its run, because that process would reconnect and continue without its application locks.
     */
    private static String locksOption(IndexerSettings settings, List<String> php, ShopJobs current) {
        if (!PhpCommand.isPlain(php) && !settings.policy().earlyTakeover()) {
            return "--locks=";
        }
        String fleet = current.configuration().names();
        return settings.lockNames().stream()
                .map(lock -> fleet + "." + lock)
                .collect(Collectors.joining(",", "--locks=", ""));
    }

    private static List<String> viewSettings(IndexerSettings settings, ShopJobs current) {
        List<String> arguments = new ArrayList<>();
        arguments.add(locksOption(settings, PhpScript.interpreterOf(settings), current));
        if (current.configuration().magentoKeepsUnchangedListings()) {
            arguments.add("--keep-unchanged-listings");
        }
        new TreeMap<>(current.backlogLimits()).forEach((indexer, changes) -> arguments.add(indexer + "=" + changes));
        return arguments;
    }

    @Override
    public boolean usesDatabaseSocket(IndexerSettings settings) {
        ShopJobs current = jobs.get();
        return current.runsMagento(settings)
                && current.configuration()
                        .magento()
                        .filter(MagentoSettings::databaseSocket)
                        .isPresent();
    }

    /** Empty for a job that rebuilds no index. */
    private static Optional<RebuildTracker.Scope> rebuildScope(
            RunStart run, IndexerSettings settings, ShopJobs current, IndexSources sources) {
        if (IndexSources.runsIndexCronGroup(settings)) {
            return Optional.of(new RebuildTracker.Scope(sources.indexes(), Set.of(), run.repeats()));
        }
        Set<String> always = sources.rebuiltBy(settings);
        if (always.isEmpty()) {
            return Optional.empty();
        }
        // Invalid indexes of the job's group can be rebuilt too.
        Set<String> possible = new TreeSet<>(current.related(settings.id()));
        possible.retainAll(sources.indexes());
        possible.addAll(always);
        return Optional.of(
                run.onlyInvalid()
                        ? new RebuildTracker.Scope(possible, possible, run.repeats())
                        : new RebuildTracker.Scope(possible, always, /* resumes= */ false));
    }

    private RunPlan reindex(
            RunStart run,
            IndexerSettings settings,
            ReindexCommand command,
            Optional<List<String>> php,
            ShopJobs current,
            IndexerStates states) {
        Optional<List<String>> script = php.filter(words -> command.isReindex() || run.onlyInvalid())
                .filter(words -> keepsOtherRebuildsOut(settings, command, current))
                .map(words -> PhpScript.REINDEX_INVALID.command(words, List.of(locksOption(settings, words, current))));
        return new ReindexPlan(
                run,
                command,
                current.related(settings.id()),
                current.configuration()::reindexes,
                current::lastRuns,
                states,
                script,
                clock,
                random);
    }

    /**
     * The script invalidates its indexes, which makes the nodes rebuild them too. A job under another name therefore
     * needs their groups, or Magento's application lock.
     */
    private static boolean keepsOtherRebuildsOut(IndexerSettings settings, ReindexCommand command, ShopJobs current) {
        Set<String> unlocked = new TreeSet<>(command.ids());
        if (unlocked.isEmpty()) {
            current.all().stream().filter(ShopJobs::rebuildsItsIndexer).forEach(job -> unlocked.add(job.id()));
        }
        unlocked.removeAll(current.related(settings.id()));
        return unlocked.isEmpty()
                || ShopJobs.rebuildsItsIndexer(settings)
                || current.configuration()
                        .magento()
                        .filter(shop -> shop.applicationLock() == ApplicationLock.ON)
                        .isPresent();
    }

    /** The PHP command with which this job can run the scripts of {@code indexCron}; empty if it cannot. */
    private Future<Optional<List<String>>> interpreter(
            IndexerSettings settings, ReindexCommand command, ShopJobs jobs) {
        Optional<List<String>> php =
                jobs.indexCron().map(PhpScript::interpreterOf).flatMap(command::interpreter);
        return php.isEmpty()
                ? Future.succeededFuture(php)
                : hasCode.apply(settings).map(found -> found ? php : Optional.empty());
    }
}
