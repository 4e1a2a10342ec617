package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.indexer.IndexChanges;
import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunResult;
import io.github.indexercoordinator.indexer.RunStart;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the indexes that {@code index_cron} has updated, from the reports of its passes. */
final class ViewTracker implements RunPlan {
    private final ViewsPlan plan;
    private final RunStart run;
    private final Map<String, String> views;

    private volatile boolean completed;

    /**
     * Creates a tracker for one run.
     *
     * @param views the view id of each index
     */
    ViewTracker(ViewsPlan plan, RunStart run, Map<String, String> views) {
        this.plan = plan;
        this.run = run;
        this.views = Map.copyOf(views);
    }

    @Override
    public Future<Next> begin() {
        return plan.begin();
    }

    @Override
    public void onOutput(String line) {
        plan.onOutput(line);
    }

    @Override
    public Future<Next> ended(int exitCode) {
        return plan.ended(exitCode).map(next -> {
            completed = next instanceof Next.Done done && hasCompleted(done.result());
            return next;
        });
    }

    private static boolean hasCompleted(RunResult result) {
        return result.succeeded() || result.detail().equals(Verdict.NO_DATABASE.detail());
    }

    @Override
    public Future<IndexChanges> indexChanges() {
        Passes passes = plan.passes();
        return Future.succeededFuture(new IndexChanges(
                changed(passes),
                Set.of(),
                updated(passes),
                purged(passes),
                passes.results().held()));
    }

    private Set<String> changed(Passes passes) {
        boolean endedUnseen = !completed && passes.lacksReports() && !passes.seesOutput();
        if (endedUnseen) {
            return views.keySet();
        }
        return indexesOf(passes.results().changed());
    }

    private Set<String> updated(Passes passes) {
        // The run that this one repeats may have died with its node, before it could record its updates.
        if (run.repeats() || passes.lacksReports()) {
            return views.keySet();
        }
        return indexesOf(passes.results().updated());
    }

    private Set<String> purged(Passes passes) {
        boolean scheduled = run.run().info().origin() != TriggerOrigin.CHANGELOG;
        boolean exitCodeShowsPurge = scheduled && completed && !passes.canReceiveReports();
        PassResults results = passes.results();
        if (!results.purged() && !exitCodeShowsPurge) {
            return Set.of();
        }
        Set<String> current = new HashSet<>(views.keySet());
        current.removeAll(indexesOf(results.behind()));
        return current;
    }

    private Set<String> indexesOf(Set<String> someViews) {
        return views.keySet().stream()
                .filter(index -> someViews.contains(views.get(index)))
                .collect(Collectors.toSet());
    }
}
