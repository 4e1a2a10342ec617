package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.indexer.IndexChanges;
import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunStart;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the indexes that {@code index_cron} has updated, from the lines that its PHP program prints. */
final class ViewTracker implements RunPlan {
    private static final Pattern PROGRESS =
            Pattern.compile("([\\w.-]+): (?:(updating)|(\\d+ changes? indexed in .*)|skipped by Magento .*)");
    /** Printed after the purge, by a run that fails only because of a postponed view or an optional step. */
    private static final Pattern OVERDUE = Pattern.compile(
            "[\\w. -]+: error: ((not updated|postponed by lock waits) for \\d+ min|skipped repair;|failed earlier).*");

    private static final Pattern POSTPONED =
            Pattern.compile("([\\w.-]+): (postponed to the next scheduled run|waiting for ).*");

    private final RunPlan plan;
    private final RunStart run;
    private final Map<String, String> views;

    private final Set<String> begun = new HashSet<>();
    private final Set<String> completed = new HashSet<>();
    /** Their dependents wait, because slices may have indexed only a part of their changes. */
    private final Set<String> postponed = new HashSet<>();

    private boolean overdue;
    private boolean purged;

    /** @param views the view id of each index */
    ViewTracker(RunPlan plan, RunStart run, Map<String, String> views) {
        this.plan = plan;
        this.run = run;
        this.views = Map.copyOf(views);
    }

    @Override
    public Future<Next> begin() {
        return plan.begin();
    }

    @Override
    public synchronized void onOutput(String line) {
        plan.onOutput(line);
        overdue |= OVERDUE.matcher(line).matches();
        Matcher postponement = POSTPONED.matcher(line);
        if (postponement.matches()) {
            postponed.add(postponement.group(1));
        }
        Matcher progress = PROGRESS.matcher(line);
        if (!progress.matches()) {
            return;
        }
        String view = progress.group(1);
        if (progress.group(2) != null) {
            begun.add(view);
        } else if (progress.group(3) != null) {
            completed.add(view);
            postponed.remove(view);
        } else {
            begun.remove(view);
        }
    }

    @Override
    public Future<Next> ended(int exitCode) {
        return plan.ended(exitCode).map(this::notePurge);
    }

    /** Only the last pass of a scheduled run purges all tags. */
    private synchronized Next notePurge(Next next) {
        purged = next instanceof Next.Done done
                && (done.result().succeeded()
                        || overdue
                        || done.result().detail().equals(Verdict.NO_DATABASE.detail()))
                && run.run().info().origin() != TriggerOrigin.CHANGELOG;
        return next;
    }

    @Override
    public synchronized Future<IndexChanges> indexChanges() {
        Set<String> changed = indexesOf(begun);
        changed.addAll(indexesOf(completed));
        // The run that this one repeats may have died with its node, before it could record its updates.
        Set<String> updated = run.repeats() ? views.keySet() : indexesOf(completed);
        Set<String> current = new HashSet<>(purged ? views.keySet() : Set.of());
        current.removeAll(indexesOf(postponed));
        return Future.succeededFuture(new IndexChanges(changed, Set.of(), updated, current));
    }

    private Set<String> indexesOf(Set<String> someViews) {
        return views.keySet().stream()
                .filter(index -> someViews.contains(views.get(index)))
                .collect(Collectors.toCollection(HashSet::new));
    }
}
