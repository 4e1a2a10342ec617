package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An index that a concurrent manual reindex may have left stale is rebuilt (repaired) a limited number of times, even
 * if the cause recurs. An index that stays unrepaired is recorded.
 */
@Tag("slow")
final class BoundedRepairsIT extends ManualReindexFixture {
    private static final String INVENTORY = "inventory";
    private static final int MAX_MINUTES = 20;

    @Test
    void periodicReindexOfASourceCausesOneRepairPerInvalidation() throws Exception {
        shop.reindexDuringEachRebuild(INVENTORY);

        for (int night = 0; night < 2; night++) {
            invalidate(SEARCH);
            assertThat(rebuildsUntilQuiet()).containsExactly(SEARCH, SEARCH);
            assertThat(unrepaired()).containsExactly(SEARCH + " [\"inventory\"]");
            assertSettled();
        }
    }

    @Test
    void dependentIndexesShareTheRepairCountOfTheirSource() throws Exception {
        shop.reindexDuringEachRebuild(STOCK);
        invalidate(PRICE, SEARCH);

        assertThat(rebuildsUntilQuiet()).containsExactly(PRICE, PRICE, SEARCH);
        assertThat(unrepaired()).hasSize(2).allMatch(line -> line.contains(STOCK));
    }

    @Test
    void rebuildWithoutOverlapClearsTheUnrepairedRecordAndRebuildsDependents() throws Exception {
        shop.reindexDuringEachRebuild(STOCK);
        invalidate(PRICE);
        assertThat(rebuildsUntilQuiet()).containsExactly(PRICE, PRICE, SEARCH);
        shop.reindexDuringEachRebuild();
        invalidate(SEARCH);
        assertThat(rebuildsUntilQuiet()).containsExactly(SEARCH);
        assertThat(unrepaired()).singleElement().asString().startsWith(PRICE);

        invalidate(PRICE);

        assertThat(rebuildsUntilQuiet()).containsExactly(PRICE, SEARCH);
        assertThat(unrepaired()).isEmpty();
        assertSettled();
    }

    @Test
    void collidingIndexGetsThreeRepairsWhileItsDependentsWait() throws Exception {
        shop.reindexDuringEachRebuild("--reset", PRICE);
        invalidate(PRICE, SEARCH);

        assertThat(rebuildsUntilQuiet()).containsExactly(PRICE, PRICE, PRICE, PRICE, SEARCH, SEARCH);
        assertThat(unrepaired()).hasSize(2).allMatch(line -> line.endsWith("[\"" + PRICE + "\"]"));
    }

    @Test
    void periodicRebuildOfASharedIndexCausesOnlyThreeRepairs() throws Exception {
        shop.set("shared-rules", "on");
        shop.reindexDuringEachRebuild(SHARED_RULE_INDEXER);
        invalidate(RULE);

        assertThat(rebuildsUntilQuiet()).containsExactly(RULE, RULE, RULE, RULE, PRICE, PRICE, SEARCH);
    }

    @Test
    void periodicallyReindexedDependentIsRebuiltOnceAfterItsLastSource() throws Exception {
        shop.reindexDuringEachRebuild(SEARCH);
        invalidate(RULE, PRICE, SEARCH);

        assertThat(rebuildsUntilQuiet()).containsExactly(RULE, PRICE, SEARCH);
        assertThat(unrepaired()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--reset"})
    void repairsEndDespiteAPeriodicReindexOfEverything(String option) throws Exception {
        shop.reindexDuringEachRebuild(option, RULE, STOCK, PRICE, INVENTORY, SEARCH);
        invalidate(RULE, PRICE, SEARCH);

        List<String> rebuilds = rebuildsUntilQuiet();

        int limit = option.isEmpty() ? 2 : 4;
        assertThat(rebuilds).allMatch(index -> Collections.frequency(rebuilds, index) <= limit);
        assertThat(unrepaired()).anyMatch(line -> line.startsWith(SEARCH));
        assertSettled();
    }

    @Test
    void successiveOverlapsWithDifferentSourcesAreAllRepaired() throws Exception {
        invalidate(PRICE, SEARCH);
        for (String source : List.of(RULE, STOCK)) {
            shop.reindexDuringEachRebuild(source);
            rebuild();
        }
        shop.reindexDuringEachRebuild();

        assertThat(rebuildsUntilQuiet()).containsExactly(PRICE, SEARCH);
        assertThat(unrepaired()).isEmpty();
    }

    @Test
    void undeclaredDependentWaitsForTheRepairOfItsSource() throws Exception {
        invalidate(STOCK);
        Paused ours = oursAt(STOCK);
        finish(0, reindexManually("--reset", STOCK));
        resume(ours);

        assertThat(shop.rebuilds()).containsExactly(manual(STOCK), ours(STOCK));
        assertThat(rebuildsUntilQuiet()).containsExactly(STOCK, PRICE, SEARCH);
    }

    @Test
    void undeclaredDependentDoesNotWaitForARepairThatKeepsFailing() throws Exception {
        invalidate(STOCK);
        Paused ours = oursAt(STOCK);
        finish(0, reindexManually("--reset", STOCK));
        resume(ours);
        scheduledRun();
        invalidate(PRICE);
        shop.set("fault-rebuild-" + STOCK, "always");

        for (int attempt = 0; attempt < 3; attempt++) {
            finish(1, startRebuild());
        }

        assertThat(shop.database().state(STOCK)).isEqualTo("invalid");
        assertThat(shop.rebuilds()).contains(ours(PRICE));
    }

    @Test
    void manualRebuildThatOutlastsARepairCausesAnotherRepair() throws Exception {
        Paused slow = manualAt(STOCK, STOCK);
        shop.reindexDuringEachRebuild(INVENTORY);
        invalidate(SEARCH);
        assertThat(rebuildsUntilQuiet()).containsExactly(SEARCH, SEARCH);
        shop.reindexDuringEachRebuild();

        resume(slow);

        assertThat(rebuildsUntilQuiet()).containsExactly(SEARCH);
        assertThat(unrepaired()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rebuild-" + SEARCH, "purge"})
    void repairCountSurvivesAKill(String point) throws Exception {
        shop.reindexDuringEachRebuild(INVENTORY);
        invalidate(SEARCH);
        rebuild();
        kill(pauseAt(point, this::startRebuild));
        scheduledRun();

        takeOver(SEARCH);

        assertThat(rebuildsUntilQuiet()).isEmpty();
        assertThat(unrepaired()).hasSize(1);
    }

    @Test
    void repairCountIsResetIfAnotherProcessDoesTheRepair() throws Exception {
        shop.reindexDuringEachRebuild(INVENTORY);
        invalidate(SEARCH);
        rebuild();
        finish(0, reindexManually(SEARCH));
        assertThat(rebuildsUntilQuiet()).isEmpty();

        invalidate(SEARCH);

        assertThat(rebuildsUntilQuiet()).containsExactly(SEARCH, SEARCH);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void constantlyRebuiltSourceCausesOnlyOneRepair(boolean besideADeadMark) throws Exception {
        if (besideADeadMark) {
            markForeignRebuild(RULE, 0);
        }
        invalidate(PRICE);
        List<String> rebuilds = new ArrayList<>();
        for (int round = 0; round < 7; round++) {
            markForeignRebuild(STOCK, round);
            rebuilds.addAll(rebuildsUntilQuiet());
        }

        assertThat(rebuilds).containsExactly(PRICE, PRICE, SEARCH);
        assertThat(unrepaired()).hasSize(2).allMatch(line -> line.contains(STOCK));
    }

    @Test
    void constantlyRebuiltIndexIsReportedAndRepairedWhenItBecomesIdle() throws Exception {
        invalidate(PRICE);
        for (int round = 0; round < 3; round++) {
            assertThat(unrepaired()).isEmpty();
            markForeignRebuild(SEARCH, round);
            assertThat(rebuildsUntilQuiet()).doesNotContain(SEARCH);
        }
        assertThat(unrepaired()).singleElement().asString().startsWith(SEARCH);

        shop.setStatus(SEARCH, "valid");

        assertThat(rebuildsUntilQuiet()).containsExactly(SEARCH);
        assertThat(unrepaired()).isEmpty();
    }

    @Test
    void separateRebuildsAfterAStaleMarkAreNotTreatedAsPeriodic() throws Exception {
        markForeignRebuild(STOCK, 0);
        invalidate(SEARCH);
        rebuild();

        for (int night = 0; night < 3; night++) {
            markForeignRebuild(SEARCH, night);
            scheduledRun();
            shop.setStatus(SEARCH, "valid");
            scheduledRun();
        }

        assertThat(unrepaired()).isEmpty();
    }

    @Test
    void sharedIndexRebuildThatOutlastsTheRepairCausesAnotherRepair() throws Exception {
        Paused manual = overlapWithSharedIndexRebuild();
        assertThat(rebuildsUntilQuiet()).containsExactly(RULE, PRICE, SEARCH);

        resume(manual);

        assertThat(rebuildsUntilQuiet()).containsExactly(RULE, PRICE, SEARCH);
        assertThat(unrepaired()).isEmpty();
        finish(0, reindexManually(SHARED_RULE_INDEXER));
        assertThat(rebuildsUntilQuiet()).isEmpty();
    }

    @Test
    void sharedIndexRebuildThatOutlastsTheLastRepairIsReported() throws Exception {
        shop.set("shared-rules", "on");
        shop.reindexDuringEachRebuild(SHARED_RULE_INDEXER);
        invalidate(RULE);
        for (int collision = 0; collision < 2; collision++) {
            rebuild();
            scheduledRun();
        }
        shop.reindexDuringEachRebuild();
        Paused manual = overlapDueRebuildWithSharedIndexRebuild();
        assertThat(rebuildsUntilQuiet()).containsOnlyOnce(RULE);
        assertThat(unrepaired()).isEmpty();

        resume(manual);

        assertThat(rebuildsUntilQuiet()).isEmpty();
        assertThat(unrepaired()).singleElement().asString().startsWith(RULE).contains(SHARED_RULE_INDEXER);
    }

    @Test
    void endOfARepairIsNotMistakenForTheEndOfASharedIndexRebuild() throws Exception {
        Paused manual = overlapWithSharedIndexRebuild();
        scheduledRun();
        Paused repair = pauseAt("resume-" + RULE, this::startRebuild);
        shop.set("faulty-caller", "PendingRebuilds::hasBegun");
        Paused review = pauseAt("caller", () -> start(PhpScript.UPDATE_VIEWS));
        shop.set("faulty-caller", "");

        resume(repair);
        resume(review);

        assertThat(rebuildsUntilQuiet()).doesNotContain(RULE);
        resume(manual);
        assertThat(rebuildsUntilQuiet()).containsExactly(RULE, PRICE, SEARCH);
    }

    /**
     * Runs a coordinator rebuild that overlaps a manual rebuild of the same shared index. Returns the manual rebuild,
     * which is still running.
     */
    private Paused overlapWithSharedIndexRebuild() throws Exception {
        shop.set("shared-rules", "on");
        invalidate(RULE);
        return overlapDueRebuildWithSharedIndexRebuild();
    }

    private Paused overlapDueRebuildWithSharedIndexRebuild() throws Exception {
        Paused ours = oursAt(RULE);
        Paused manual = manualAt(SHARED_RULE_INDEXER, SHARED_RULE_INDEXER);
        resume(ours);
        sql("UPDATE m2_mview_state SET status = 'idle'"); // Magento resumes the views of both indexers.
        return manual;
    }

    @Test
    void dependentBuiltManuallyBeforeItsSourceIsRebuiltAfterTheSource() throws Exception {
        invalidate("catalog_product_attribute", INVENTORY, SEARCH);
        Paused ours = pauseAt(
                "rebuild-catalog_product_attribute",
                () -> start(PhpScript.REINDEX_INVALID, "catalog_product_attribute", INVENTORY, SEARCH));
        finish(0, reindexManually(SEARCH));
        resume(ours);

        assertThat(shop.rebuilds()).endsWith(ours(INVENTORY), ours(SEARCH));
    }

    @Test
    void dependentWaitsForASourceThatIsInvalidatedDuringItsRepair() throws Exception {
        shop.reindexDuringEachRebuild(STOCK);
        invalidate(PRICE);
        rebuild();
        shop.reindexDuringEachRebuild();
        Paused repair = oursAt(PRICE);
        invalidate(PRICE, SEARCH);
        resume(repair);

        assertThat(rebuildsUntilQuiet()).containsExactly(PRICE, SEARCH);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cd60c2c9", "ac0e0866", "9f80b0a9", "558bfb43", "ebf887c7"})
    void repairRecordedByAnEarlierReleaseIsCarriedOut(String release) throws Exception {
        sql(Files.readString(Path.of("src/test/releases", release, "magento-repair.sql")));

        assertThat(rebuildsUntilQuiet()).containsExactly(PRICE, SEARCH);
        assertSettled();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whenBehindIgnoresTheChangesThatARebuildHeldBack(boolean isManual) throws Exception {
        String limit = PRICE + "=10";
        run(0, PhpScript.UPDATE_VIEWS, limit);
        invalidate(PRICE);
        shop.change(PRICE, 1);
        Paused rebuild = isManual ? manualAt(PRICE, PRICE) : oursAt(PRICE);
        changeFirst(PRICE, 50);
        resume(rebuild);

        assertThat(run(0, PhpScript.UPDATE_VIEWS, limit)).doesNotContain("left to a full reindex");
        assertThat(indexed(PRICE)).hasSize(50);

        changeFirst(PRICE, 11);
        assertThat(run(0, PhpScript.UPDATE_VIEWS, limit)).contains("left to a full reindex");
    }

    private void markForeignRebuild(String index, int minute) throws Exception {
        sql("UPDATE m2_indexer_state SET status = 'working', updated = '2020-01-01 00:%02d:00' WHERE indexer_id = '%s'"
                .formatted(minute, index));
    }

    /**
     * Alternates view updates and rebuilds until no index is invalid, and returns the indexes that the nodes rebuilt.
     */
    private List<String> rebuildsUntilQuiet() throws Exception {
        int earlier = shop.rebuilds().size();
        scheduledRun();
        for (int minute = 0; statuses().contains("invalid"); minute++) {
            assertThat(minute).as("minutes of rebuilding: %s", shop.rebuilds()).isLessThan(MAX_MINUTES);
            rebuild();
            scheduledRun();
        }
        return shop.rebuilds().stream()
                .skip(earlier)
                .filter(line -> line.startsWith(ours("")))
                .map(line -> line.substring(ours("").length()))
                .toList();
    }

    /** Returns each unrepaired index, followed by the indexes whose manual rebuilds are recorded as the cause. */
    private List<String> unrepaired() throws Exception {
        return shop.database().query("""
                SELECT CONCAT(SUBSTRING_INDEX(flag_code, 'unrepaired_', -1), ' ', JSON_EXTRACT(flag_data, '$.foreign'))
                FROM m2_flag WHERE flag_code LIKE '%unrepaired%'""");
    }
}
