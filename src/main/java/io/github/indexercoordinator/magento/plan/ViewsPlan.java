package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunResult;
import io.github.indexercoordinator.indexer.RunStart;
import io.github.indexercoordinator.lock.RunInfo;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Updates the views of all indexers in one or more {@link Passes}. It runs even while an index is being rebuilt,
 * because Magento suspends that index's view itself. Magento's command line can update views only together with
 * rebuilds.
 */
final class ViewsPlan implements RunPlan {
    private static final Logger LOG = LoggerFactory.getLogger(ViewsPlan.class);
    /** The start of a run's detail after PHP has died in a view. The view's id follows. */
    private static final String PHP_DIED = "php-died in ";

    private final RunStart run;
    private final List<String> words;
    private final List<String> settings;
    private final Set<String> indexers;
    private final IndexerStates states;
    private final OutputSigns signs = new OutputSigns();
    private final Passes passes;
    private final Set<String> repaired = new ConcurrentSkipListSet<>();
    private final Runnable reported;
    private final boolean viewsOnly;

    /**
     * Creates the plan of one run.
     *
     * @param indexers the indexers that may have a view
     * @param settings the arguments that pass the configuration to each pass
     */
    ViewsPlan(
            RunStart run,
            List<String> words,
            Set<String> indexers,
            List<String> settings,
            IndexerStates states,
            Runnable reported) {
        this.run = run;
        this.words = List.copyOf(words);
        this.settings = List.copyOf(settings);
        this.indexers = Set.copyOf(indexers);
        this.states = states;
        this.reported = reported;
        passes = new Passes(run.indexer(), states);
        viewsOnly = run.run().info().origin() == TriggerOrigin.CHANGELOG;
    }

    Passes passes() {
        return passes;
    }

    @Override
    public Future<Next> begin() {
        RunInfo before = run.previousRun().info();
        List<String> options = new ArrayList<>();
        if (before.detail().startsWith(PHP_DIED)) {
            // PHP uses this option only if the previous run ended before it could recover from that death.
            options.add(PassDeath.option(before.failures().error().text()));
        }
        return next(new StaleMarkRule(run.repeats(), before), command(options));
    }

    private Future<Next> next(StaleMarkRule rule, List<String> command) {
        return states.ofViews(indexers)
                .compose(views -> repair(views, rule))
                .map(done -> new Next.Command(passes.begin(command), Duration.ZERO));
    }

    /**
     * Resets the stale {@code working} marks, because Magento skips a marked view forever. A reset view continues from
     * its version.
     */
    private Future<?> repair(Map<String, IndexerState> views, StaleMarkRule rule) {
        Map<String, IndexerState> left = new TreeMap<>(views);
        left.values().removeIf(view -> !rule.isStale(view));
        if (left.isEmpty()) {
            return Future.succeededFuture();
        }
        return states.heldLocks()
                .compose(held -> {
                    left.keySet().removeAll(held.views().keySet());
                    return states.unmark(Map.of(), left);
                })
                .onSuccess(done -> repaired.addAll(left.keySet()))
                .onFailure(cause -> LogLine.at(LOG, Level.ERROR)
                        .addKeyValue("indexer", run.indexer())
                        .addKeyValue("run", run.id())
                        .addKeyValue("left", left.keySet())
                        .log(
                                "cannot reset views that an interrupted run left marked as working: {}",
                                cause.getMessage()))
                .otherwiseEmpty();
    }

    private List<String> command(List<String> options) {
        List<String> command = new ArrayList<>(PhpScript.UPDATE_VIEWS.expand(words));
        if (viewsOnly) {
            command.add("--views-only");
        }
        command.addAll(options);
        command.addAll(settings);
        return command;
    }

    @Override
    public void onOutput(String line) {
        signs.add(line);
        passes.onOutput(line);
    }

    @Override
    public Future<Next> ended(int exitCode) {
        if (signs.all().contains(OutputSigns.Sign.CRON_DISABLED)) {
            return Future.succeededFuture(done(exitCode));
        }
        return passes.ended(exitCode, command(List.of())).map(next -> afterPass(exitCode, next));
    }

    private Next afterPass(int exitCode, Optional<Next> next) {
        Optional<PassDeath> death = passes.death();
        if (death.isPresent()) {
            return afterDeath(exitCode, death.get());
        }
        PassResults results = passes.results();
        if (results.view().isPresent()) {
            return done(died(exitCode, results.view().get(), results.error()));
        }
        if (next.isEmpty() && exitCode == 0 && results.deferred()) {
            return done(new RunResult(0, false, Verdict.MAGENTO_LOCKED.detail(), List.of()).asDeferred());
        }
        if (next.isEmpty()) {
            return done(exitCode);
        }
        return next.get() instanceof Next.Done failed ? done(failed.result()) : next.get();
    }

    private Next afterDeath(int exitCode, PassDeath death) {
        RunResult failure = death.view()
                .map(view -> died(exitCode, view, Optional.of(death.description())))
                .orElse(RunResult.of(exitCode));
        if (!death.isRecoverable()) {
            return done(failure);
        }
        StaleMarkRule rule = new StaleMarkRule(true, run.previousRun().info());
        return new Next.Repair(mask -> next(rule, command(death.recoveryOptions(mask))), failure);
    }

    /**
     * The result of a run in which PHP died while updating a view. The exit code is at least 1, because a wrapper may
     * have replaced PHP's exit code with 0.
     */
    private static RunResult died(int exitCode, String view, Optional<String> error) {
        return new RunResult(Math.max(1, exitCode), false, Optional.of(PHP_DIED + view), List.of(), error);
    }

    private Next done(int exitCode) {
        Verdict verdict = Verdict.ofCron(exitCode, signs.all(), CronJobs.UNKNOWN);
        if (verdict == Verdict.SUCCEEDED && states.equals(IndexerStates.UNKNOWN)) {
            verdict = Verdict.NO_DATABASE;
        }
        return done(new RunResult(exitCode, verdict == Verdict.SUCCEEDED, verdict.detail(), List.of()));
    }

    private Next done(RunResult result) {
        if (!viewsOnly) {
            reported.run();
        }
        return new Next.Done(result.withRepaired(repaired));
    }
}
