package io.github.indexercoordinator.magento;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.PhpRun;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * With {@code use_application_lock}, the coordinator's rebuilds and manual rebuilds take turns, and no pass waits for
 * an application lock.
 */
@Tag("slow")
final class GroupLocksIT extends ManualReindexFixture {
    @BeforeEach
    void useApplicationLock() throws Exception {
        shop.set("application-lock", "on");
    }

    private List<String> locked() throws Exception {
        List<String> locked = new ArrayList<>();
        for (String index : List.of(RULE, SHARED_RULE_INDEXER, STOCK, PRICE, SEARCH)) {
            String sql = "SELECT '%1$s' FROM DUAL WHERE IS_USED_LOCK(CONCAT(DATABASE(), '|INDEXER%1$s'))";
            locked.addAll(shop.database().query(sql.formatted(index)));
        }
        return locked;
    }

    @Test
    void manualRebuildOfADependentWaitsForTheCoordinatorsRebuild() throws Exception {
        invalidate(PRICE);
        Paused ours = oursAt(PRICE);
        PhpRun manual = reindexManually(PRICE, SEARCH);
        shop.awaitTrace("wait for INDEXER" + SEARCH);
        resume(ours);
        finish(0, manual);

        assertThat(shop.rebuilds()).containsExactly(ours(PRICE), manual(SEARCH));
        assertThat(laterRebuilds()).isEmpty();
        assertSettled();
    }

    @Test
    void applicationLockDefersARebuildButNotUnrelatedViews() throws Exception {
        invalidate(PRICE, SEARCH);
        Paused manual = manualAt(PRICE, PRICE, SEARCH);
        shop.change(GRID, 7);

        assertThat(rebuild())
                .contains(SEARCH + ": deferred, because another process holds the application lock of " + PRICE);
        assertThat(laterRebuilds()).isEmpty();
        assertThat(indexed(GRID)).containsExactly(7);

        resume(manual);
        assertThat(laterRebuilds()).isEmpty();
        assertSettled();
    }

    @Test
    void dependentBuiltManuallyDuringADeferralIsRebuiltAfterItsSource() throws Exception {
        Paused manual = manualAt(PRICE, PRICE, SEARCH);
        invalidate(PRICE, SEARCH);
        assertThat(laterRebuilds()).isEmpty();

        resume(manual);

        assertThat(laterRebuilds()).containsExactly(ours(PRICE), ours(SEARCH));
        assertSettled();
    }

    @Test
    void statusChangesDuringARebuildReleaseNoApplicationLock() throws Exception {
        shop.set("shared-rules", "on");
        shop.set("faulty-caller", "RulePrices::queueDifferences");
        shop.set("fault-caller", "throw");
        invalidate(RULE);

        // By the time of the purge, the failed comparison of rule prices has invalidated the price index. That status
        // change makes Magento try to unlock the indexer.
        Paused ours = pauseAt("purge", this::startRebuild);
        assertThat(shop.database().state(PRICE)).isEqualTo("invalid");
        assertThat(locked()).containsExactly(RULE, SHARED_RULE_INDEXER, STOCK, PRICE, SEARCH);

        resume(ours);
        assertThat(locked()).isEmpty();
    }

    @Test
    void manualRebuildOfASharedIndexDefersTheCoordinatorsRebuild() throws Exception {
        shop.set("shared-rules", "on");
        Paused manual = manualAt(SHARED_RULE_INDEXER, SHARED_RULE_INDEXER);
        invalidate(RULE);

        assertThat(rebuild()).contains("application lock of " + SHARED_RULE_INDEXER);
        resume(manual);
        assertThat(shop.rebuilds()).containsExactly(manual(SHARED_RULE_INDEXER));
    }

    @Test
    void invalidationErasedByAManualRebuildOfASharedIndexIsRestored() throws Exception {
        shop.set("shared-rules", "on");
        Paused manual = manualAt(RULE, RULE, PRICE, SEARCH);
        invalidate(RULE);
        rebuild();
        resume(manual);
        assertThat(shop.database().state(RULE)).isEqualTo("valid");

        assertThat(laterRebuilds()).containsExactly(ours(RULE), ours(PRICE), ours(SEARCH));
        assertSettled();
    }

    @Test
    void staleWorkingMarkIsStoredAsInvalidAndRebuiltOnce() throws Exception {
        kill(manualAt(SEARCH, SEARCH));
        eventually("the session has ended", () -> locked().isEmpty());
        invalidate(PRICE);

        Paused ours = oursAt(PRICE);
        assertThat(shop.database().state(SEARCH)).isEqualTo("invalid");
        resume(ours);

        assertThat(shop.rebuilds()).containsExactly(ours(PRICE), ours(SEARCH));
        assertThat(laterRebuilds()).isEmpty();
    }

    @Test
    void parallelRebuildUsesOneThreadOnlyIfAForkWouldDropTheLock() throws Exception {
        shop.set("threads", "2");
        invalidate(PRICE);
        assertThat(laterRebuilds()).containsExactly(ours(PRICE));
        assertThat(shop.trace()).doesNotContain("fork");
        assertThat(report().getBoolean("forksDropLocks")).isTrue();

        shop.set("application-lock", "");
        invalidate(PRICE);
        assertThat(laterRebuilds()).containsExactly(ours(PRICE));
        assertThat(shop.trace()).contains("fork");
        assertThat(report().getBoolean("forksDropLocks")).isFalse();
    }

    @Test
    void fileLockProviderCausesADeferralAndARepairButNoWait() throws Exception {
        shop.set("lock-provider", "file");
        invalidate(PRICE);
        Paused ours = oursAt(PRICE);
        Paused manual = manualAt(SEARCH, SEARCH);
        resume(ours);
        invalidate(SEARCH);
        assertThat(rebuild()).contains(SEARCH + ": deferred");

        resume(manual);

        assertThat(laterRebuilds()).containsExactly(ours(SEARCH));
        assertSettled();
    }

    @Test
    void viewWhoseLockIsHeldIsSkippedUntilTheLockIsFree() throws Exception {
        MysqlProbe vanished = openSession();
        vanished.query("SELECT GET_LOCK(CONCAT(DATABASE(), '|MVIEW" + PRICE + "'), 0)");
        shop.change(PRICE, 1);
        shop.change(GRID, 7);

        assertThat(scheduledRun()).contains("another process holds its application lock");
        assertThat(indexed(GRID)).containsExactly(7);
        assertThat(indexed(PRICE)).isEmpty();

        vanished.query("SELECT RELEASE_ALL_LOCKS()");
        scheduledRun();
        assertThat(indexed(PRICE)).containsExactly(1);
        assertThat(indexed(SEARCH)).contains(1);
        assertThat(shop.database().query("SELECT 1 FROM m2_flag WHERE flag_code LIKE '%locked_views'"))
                .isEmpty();
    }
}
