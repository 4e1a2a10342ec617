package io.github.indexercoordinator.magento;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.PhpRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A crontab that still has the index group starts none of its jobs beside the same work of the nodes. */
@Tag("slow")
final class CronLocksIT extends ManualReindexFixture {
    private static final String REINDEX = lockOf("indexer_reindex_all_invalid");
    private static final String UPDATE = lockOf("indexer_update_all_views");

    private static String lockOf(String job) {
        return "CONCAT(DATABASE(), '|CRON_', MD5('index_%s'))".formatted(job);
    }

    private boolean isHeld(String lock) throws Exception {
        return !shop.database()
                .query("SELECT 1 FROM DUAL WHERE IS_USED_LOCK(" + lock + ")")
                .isEmpty();
    }

    private MysqlProbe cronRuns(String lock) throws Exception {
        MysqlProbe cron = openSession();
        cron.query("SELECT GET_LOCK(" + lock + ", 0)");
        return cron;
    }

    @Test
    void rebuildKeepsCronsRebuildOutButNeitherViewsNorAnotherGroup() throws Exception {
        invalidate(PRICE, "customer_grid");
        shop.change(STOCK, 1);
        Paused ours = oursAt(PRICE);
        assertThat(isHeld(REINDEX)).isTrue();

        run(0, PhpScript.REINDEX_INVALID, "customer_grid");
        scheduledRun();
        assertThat(shop.database().state("customer_grid")).isEqualTo("valid");
        assertThat(indexed(STOCK)).contains(1);

        resume(ours);
        eventually("cron may run again", () -> !isHeld(REINDEX));
    }

    @Test
    void viewUpdateKeepsCronsUpdateOut() throws Exception {
        shop.change(GRID, 7);
        PhpRun ours = holdAt("purge", PhpScript.UPDATE_VIEWS);

        assertThat(isHeld(UPDATE)).isTrue();
        release(ours);
    }

    @Test
    void workIsDeferredWhileCronKeepsDoingIt() throws Exception {
        MysqlProbe rebuilding = cronRuns(REINDEX);
        MysqlProbe updating = cronRuns(UPDATE);
        invalidate(PRICE, SEARCH);
        shop.change(GRID, 7);

        PhpRun views = start(PhpScript.UPDATE_VIEWS);
        assertThat(rebuild()).contains(SEARCH + ": deferred, because Magento's cron is rebuilding");
        assertThat(finish(0, views)).contains("deferred, because Magento's cron is updating the views");
        assertThat(shop.rebuilds()).isEmpty();
        assertThat(indexed(GRID)).isEmpty();

        rebuilding.query("SELECT RELEASE_ALL_LOCKS()");
        updating.query("SELECT RELEASE_ALL_LOCKS()");
        assertThat(laterRebuilds()).containsExactly(ours(PRICE), ours(SEARCH));
        assertThat(indexed(GRID)).containsExactly(7);
        assertSettled();
    }

    @Test
    void deferralDoesNotHideTheDeathOfAnEarlierPass() throws Exception {
        var unused = cronRuns(UPDATE);

        assertThat(run(1, PhpScript.UPDATE_VIEWS, "--after-crash")).contains("Magento's cron is updating the views");
    }

    @Test
    void shortCronJobIsAwaited() throws Exception {
        MysqlProbe cron = cronRuns(UPDATE);
        shop.change(GRID, 7);
        shop.set("traced-statement", "IS_USED_LOCK");
        PhpRun ours = start(PhpScript.UPDATE_VIEWS);
        shop.awaitTrace("statement");

        cron.query("SELECT RELEASE_ALL_LOCKS()");

        assertThat(finish(0, ours)).doesNotContain("deferred");
        assertThat(indexed(GRID)).containsExactly(7);
    }

    @Test
    void lockInTheCacheIsNotTaken() throws Exception {
        shop.set("lock-provider", "cache");
        invalidate(PRICE);
        Paused ours = oursAt(PRICE);

        assertThat(isHeld(REINDEX)).isFalse();
        resume(ours);
    }
}
