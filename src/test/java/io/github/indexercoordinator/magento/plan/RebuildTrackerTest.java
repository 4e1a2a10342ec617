package io.github.indexercoordinator.magento.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.InstallationException;
import io.github.indexercoordinator.indexer.IndexChanges;
import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RebuildTrackerTest {
    private static final String EARLIER = "2026-11-30 09:00:00";
    private static final String LATER = "2026-11-30 10:00:00";

    private final Map<String, IndexerState> table = new HashMap<>(Map.of(
            "price", new IndexerState("valid", EARLIER),
            "search", new IndexerState("valid", EARLIER),
            "stock", new IndexerState("invalid", EARLIER)));
    private boolean hangs;

    private final IndexerStates states = new IndexerStates() {
        @Override
        public Future<Optional<Map<String, IndexerState>>> of(Set<String> indexers) {
            return hangs
                    ? Promise.<Optional<Map<String, IndexerState>>>promise().future()
                    : Future.succeededFuture(Optional.of(Map.copyOf(table)));
        }
    };

    @Test
    void changesIncludeARebuiltSourceButNotAnIndexThatTheShopInvalidates() {
        RunPlan plan = begun(/* resumes= */ false);
        set("stock", "valid");
        set("price", "valid");
        set("search", "invalid");

        IndexChanges changes = end(plan, 0);

        assertThat(changes.changed()).containsExactlyInAnyOrder("stock", "price");
        assertThat(changes.rebuilt()).containsExactlyInAnyOrder("stock", "price");
    }

    @Test
    void failedRunReportsItsCompletedRebuilds() {
        RunPlan plan = begun(/* resumes= */ false);
        set("price", "valid");
        set("search", "invalid");

        IndexChanges changes = end(plan, 1);

        assertThat(changes.changed()).containsExactlyInAnyOrder("price", "search");
        assertThat(changes.rebuilt()).containsExactly("price");
    }

    @Test
    void successfulRunWithoutARebuildReportsNoIndexChanges() {
        assertThat(end(begun(/* resumes= */ false), 0)).isEqualTo(IndexChanges.NONE);
    }

    @Test
    void resumedRunReportsIndexesThatTheInterruptedRunMayHaveRebuilt() {
        RunPlan plan = begun(/* resumes= */ true);
        set("stock", "valid");

        IndexChanges changes = end(plan, 0);

        assertThat(changes.changed()).containsExactly("stock");
        assertThat(changes.rebuilt()).containsExactlyInAnyOrder("stock", "price", "search");
    }

    @Test
    void timedOutRunListsItsChangedIndexes(@TempDir Path folder) throws Exception {
        VirtualFleet fleet = runUntilTimeout(folder);
        set("price", "valid");
        set("search", "working");
        fleet.command(0).ended(143);

        assertThat(fleet.published("released", "indexes")).containsExactly("[\"price\",\"search\"]");
    }

    @Test
    void hangingDatabaseDoesNotLetTheLeaseExpire(@TempDir Path folder) throws Exception {
        VirtualFleet fleet = runUntilTimeout(folder);
        hangs = true;
        fleet.command(0).ended(143);
        fleet.advanceSeconds(300);

        assertThat(fleet.published("released", "outcome")).containsExactly("timed-out");
        assertThat(fleet.published("lock-won", "reason")).containsExactly("trigger");
    }

    private VirtualFleet runUntilTimeout(Path folder) throws Exception {
        VirtualFleet fleet = new VirtualFleet(
                folder,
                (root, discover) -> {
                    throw new InstallationException("there is no Magento in this test");
                },
                configuration -> (run, settings) -> tracker(/* resumes= */ false));
        fleet.start("indexers: { price: { timeout: 10s } }", "web1", "web2");
        fleet.trigger("web1", "price", "t1");
        fleet.advanceSeconds(11);
        return fleet;
    }

    private RunPlan tracker(boolean resumes) {
        return new RebuildTracker(
                RunPlan.of(List.of("reindex"), List.of(0)),
                states,
                new RebuildTracker.Scope(Set.copyOf(table.keySet()), Set.of("price"), resumes));
    }

    private RunPlan begun(boolean resumes) {
        RunPlan plan = tracker(resumes);
        assertThat(plan.begin().result()).isInstanceOf(RunPlan.Next.Command.class);
        return plan;
    }

    private static IndexChanges end(RunPlan plan, int exitCode) {
        return plan.ended(exitCode).compose(done -> plan.indexChanges()).result();
    }

    private void set(String index, String status) {
        table.put(index, new IndexerState(status, LATER));
    }
}
