package io.github.indexercoordinator.magento.plan;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.indexer.IndexChanges;
import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunPlan.Next;
import io.github.indexercoordinator.indexer.RunResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The plans that {@link MagentoPlans} wraps around a reindex forward its output and its results. */
final class PlanDecoratorsTest {
    private final List<String> output = new ArrayList<>();

    private final RunPlan reindexWithHeldPurge = new RunPlan() {
        @Override
        public Future<Next> begin() {
            return Future.succeededFuture(new Next.Command(List.of("reindex"), Duration.ofSeconds(3)));
        }

        @Override
        public void onOutput(String line) {
            output.add(line);
        }

        @Override
        public Future<Next> ended(int exitCode) {
            return Future.succeededFuture(new Next.Done(RunResult.of(exitCode)));
        }

        @Override
        public Future<IndexChanges> indexChanges() {
            return Future.succeededFuture(new IndexChanges(Set.of(), Set.of(), Set.of("price"), Set.of()));
        }
    };

    private static RunPlan decorate(RunPlan plan) {
        Set<String> indexes = Set.of("price", "stock");
        return new RebuildTracker(
                RunPlan.deferred(Future.succeededFuture(plan)),
                IndexerStates.UNKNOWN,
                new RebuildTracker.Scope(indexes, indexes, /* resumes= */ false));
    }

    @Test
    void indexWithAHeldPurgeDoesNotCountAsRebuilt() {
        RunPlan plan = decorate(reindexWithHeldPurge);
        answer(plan.begin());
        answer(plan.ended(0));

        IndexChanges changes = answer(plan.indexChanges());

        assertThat(changes.changed()).containsExactlyInAnyOrder("price", "stock");
        assertThat(changes.rebuilt()).containsExactly("stock");
    }

    @Test
    void reindexKeepsItsDelayOutputAndExitCode() {
        RunPlan plan = decorate(reindexWithHeldPurge);

        assertThat(answer(plan.begin())).isEqualTo(new Next.Command(List.of("reindex"), Duration.ofSeconds(3)));
        plan.onOutput("from the reindex");

        assertThat(answer(plan.ended(3))).isEqualTo(new Next.Done(RunResult.of(3)));
        assertThat(output).containsExactly("from the reindex");
    }
}
