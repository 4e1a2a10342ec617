package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.ErrorLine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An index that was built too early because of a concurrent manual reindex is rebuilt. This works without {@code
 * use_application_lock}.
 */
@Tag("slow")
final class CollisionRepairIT extends ManualReindexFixture {
    @Test
    void dependentBuiltManuallyDuringARebuildOfItsSourceIsRebuilt() throws Exception {
        invalidate(PRICE, SEARCH);
        Paused ours = oursAt(PRICE);
        finish(0, reindexManually(PRICE, SEARCH));
        resume(ours);

        assertThat(shop.rebuilds()).containsExactly(manual(SEARCH), ours(PRICE), ours(SEARCH));
        assertThat(laterRebuilds()).isEmpty();
        assertSettled();
    }

    @Test
    void repairWaitsUntilTheManualRebuildOfTheDependentHasEnded() throws Exception {
        invalidate(PRICE, SEARCH);
        Paused ours = oursAt(PRICE);
        Paused manual = manualAt(SEARCH, PRICE, SEARCH);
        resume(ours);
        assertThat(laterRebuilds()).isEmpty();
        assertThat(shop.database().state(SEARCH)).isEqualTo("working");

        resume(manual);

        assertThat(laterRebuilds()).containsExactly(ours(SEARCH));
        assertSettled();
    }

    @Test
    void indexBuiltDuringAManualRebuildOfItsSourceIsRebuilt() throws Exception {
        invalidate(PRICE, SEARCH);
        Paused manual = manualAt(PRICE, PRICE, SEARCH);
        Paused ours = oursAt(SEARCH);
        resume(manual);
        resume(ours);

        assertThat(shop.rebuilds()).containsExactly(manual(PRICE), ours(SEARCH));
        assertThat(laterRebuilds()).containsExactly(ours(SEARCH));
        assertSettled();
    }

    @Test
    void overlapWithAnUndeclaredSourceIsRepaired() throws Exception {
        invalidate(PRICE);
        Paused manual = manualAt(STOCK, STOCK);
        rebuild();
        assertThat(laterRebuilds()).isEmpty();

        resume(manual);

        assertThat(laterRebuilds()).containsExactly(ours(PRICE), ours(SEARCH));
        assertSettled();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void invalidationDuringAManualRebuildOfTheSameIndexIsRepaired(boolean manualEndsFirst) throws Exception {
        Paused manual = manualAt(PRICE, PRICE, SEARCH);
        invalidate(PRICE, SEARCH);
        Paused ours = oursAt(PRICE);

        assertPricesAreRepairedAfter(manualEndsFirst ? manual : ours, manualEndsFirst ? ours : manual);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resetAndManualRebuildDuringACoordinatorRebuildAreRepaired(boolean manualEndsFirst) throws Exception {
        invalidate(PRICE, SEARCH);
        Paused ours = oursAt(PRICE);
        invalidate(PRICE);
        Paused manual = manualAt(PRICE, PRICE, SEARCH);

        assertPricesAreRepairedAfter(manualEndsFirst ? manual : ours, manualEndsFirst ? ours : manual);
    }

    private void assertPricesAreRepairedAfter(Paused first, Paused second) throws Exception {
        resume(first);
        resume(second);
        assertThat(laterRebuilds()).containsExactly(ours(PRICE), ours(SEARCH));
        assertSettled();
    }

    @Test
    void manualRebuildOfASharedIndexCountsForBothIndexers() throws Exception {
        shop.set("shared-rules", "on");
        invalidate(RULE, SHARED_RULE_INDEXER);
        rebuild();
        assertThat(laterRebuilds()).isEmpty();

        invalidate(RULE);
        Paused ours = oursAt(RULE);
        finish(0, reindexManually(SHARED_RULE_INDEXER));
        resume(ours);

        assertThat(laterRebuilds()).containsExactly(ours(RULE), ours(PRICE), ours(SEARCH));
        assertSettled();
    }

    @Test
    void manualRebuildOfASharedIndexThatEndsLastCannotCancelTheRepair() throws Exception {
        shop.set("shared-rules", "on");
        Paused manual = manualAt(SHARED_RULE_INDEXER, SHARED_RULE_INDEXER);
        invalidate(RULE);
        rebuild();
        resume(manual);

        assertThat(laterRebuilds()).containsExactly(ours(RULE), ours(PRICE), ours(SEARCH));
        assertSettled();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void manualRebuildOfASharedIndexCannotHideAConcurrentFailedRebuild(int failures) throws Exception {
        shop.set("shared-rules", "on");
        Paused manual = manualAt(SHARED_RULE_INDEXER, SHARED_RULE_INDEXER);
        invalidate(RULE);
        for (int attempt = 0; attempt < failures; attempt++) {
            failToRebuild(RULE);
            invalidate(SHARED_RULE_INDEXER);
            sql("UPDATE m2_mview_state SET status = 'idle'"); // Magento resumes the views of both indexers.
        }
        resume(manual);

        assertThat(laterRebuilds()).containsExactly(ours(RULE), ours(RULE), ours(PRICE), ours(SEARCH));
        assertSettled();
    }

    @Test
    void manualRebuildAfterAFailedRebuildIsNotRepeated() throws Exception {
        shop.set("shared-rules", "on");
        invalidate(RULE);
        failToRebuild(RULE);
        finish(0, reindexManually(RULE));

        assertThat(laterRebuilds()).isEmpty();
    }

    private void failToRebuild(String index) throws Exception {
        shop.set("fault-rebuild-" + index, "throw");
        finish(1, startRebuild());
    }

    @Test
    void overlapWithAnUndeclaredDependentIsRepairedAfterAKill() throws Exception {
        invalidate(STOCK);
        Paused ours = oursAt(STOCK);
        finish(0, reindexManually(PRICE));
        kill(ours);
        takeOver(STOCK);

        assertThat(laterRebuilds()).containsExactly(ours(STOCK), ours(PRICE), ours(SEARCH));
        assertSettled();
    }

    @Test
    void overlapIsRepairedAfterTheCoordinatorsRebuildIsKilled() throws Exception {
        invalidate(PRICE, SEARCH);
        Paused ours = oursAt(PRICE);
        finish(0, reindexManually(PRICE, SEARCH));
        kill(ours);
        scheduledRun();

        takeOver(PRICE);

        assertThat(shop.rebuilds()).containsExactly(manual(SEARCH), ours(PRICE), ours(SEARCH));
        assertThat(laterRebuilds()).isEmpty();
        assertSettled();
    }

    @Test
    void manualRebuildIsRepeatedIfATakeoverResetItsWorkingStatus() throws Exception {
        invalidate(PRICE);
        Paused ours = oursAt(PRICE);
        Paused manual = manualAt(SEARCH, SEARCH);
        kill(ours);

        takeOver(PRICE, SEARCH);
        resume(manual);

        assertThat(laterRebuilds()).containsExactly(ours(SEARCH));
        assertSettled();
    }

    @Test
    void invalidationDuringARebuildCausesOnlyOneMoreRebuild() throws Exception {
        invalidate(PRICE);
        Paused ours = oursAt(PRICE);
        sql("UPDATE m2_indexer_state SET status = 'invalid', updated = '2020-01-01' WHERE indexer_id = '" + PRICE
                + "'");
        resume(ours);

        assertThat(laterRebuilds()).containsExactly(ours(PRICE));
        assertSettled();
    }

    @Test
    void unrelatedManualRebuildAddsNoRebuild() throws Exception {
        invalidate(PRICE);
        Paused ours = oursAt(PRICE);
        finish(0, reindexManually("customer_grid"));
        resume(ours);

        assertThat(laterRebuilds()).isEmpty();
        assertSettled();
    }

    @ParameterizedTest
    @ValueSource(strings = {RULE, SEARCH})
    void staleWorkingMarkNeitherBlocksNorCausesARebuild(String dead) throws Exception {
        kill(manualAt(dead, dead));

        for (int round = 0; round < 2; round++) {
            invalidate(PRICE);
            assertThat(laterRebuilds()).containsExactly(ours(PRICE));
        }
    }

    @Test
    void staleWorkingMarkOnASourceDoesNotBlockARepair() throws Exception {
        kill(manualAt(RULE, RULE));
        invalidate(PRICE);
        Paused ours = oursAt(PRICE);
        finish(0, reindexManually(SEARCH));
        resume(ours);

        assertThat(shop.rebuilds()).containsExactly(manual(SEARCH), ours(PRICE), ours(SEARCH));
        assertThat(laterRebuilds()).isEmpty();
    }

    @Test
    void inactiveStateObserverCausesNoRebuildLoop() throws Exception {
        shop.set("broken-type", "Data");
        invalidate(PRICE);

        assertThat(rebuild()).contains("observer of indexer states: inactive");
        assertThat(laterRebuilds()).isEmpty();
    }

    @Test
    void purgeThatThrowsFailsTheRunButKeepsTheIndexesAndTheirTags() throws Exception {
        shop.set("fault-purge", "always");
        invalidate(PRICE, SEARCH);

        assertThat(ErrorLine.of(finish(1, startRebuild()))).contains("injected at purge");
        assertThat(shop.rebuilds()).containsExactly(ours(PRICE), ours(SEARCH));

        shop.set("fault-purge", "");
        assertThat(laterRebuilds()).isEmpty();
        assertThat(purged()).contains("all_" + PRICE, "all_" + SEARCH);
    }

    @Test
    void errorOfAFailedRebuildIsNotHiddenByTheIndexesThatWaitForIt() throws Exception {
        shop.set("fault-rebuild-" + RULE, "throw");
        invalidate(RULE, PRICE, SEARCH);

        assertThat(ErrorLine.of(finish(1, startRebuild()))).contains("injected at rebuild-" + RULE);
    }
}
