package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.MysqlProbe;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A view that waits for a database lock is postponed. The run fails only after the view has been postponed for 10
 * minutes.
 */
@Tag("slow")
final class LockWaitsIT extends PhpScriptFixture {
    private static final String POSTPONED = PRICE + ": postponed";

    private void timeOutOnce() throws Exception {
        shop.set("fault-before-" + PRICE, "logged-timeout");
    }

    @Test
    void longTransactionPostponesOnlyItsView() throws Exception {
        shop.set("locking-read", "on");
        MysqlProbe slow = beginChange(PRICE, 1);
        shop.change(PRICE, 2);
        shop.change(GRID, 1);
        assertThat(watchRun()).containsOnlyOnce(POSTPONED).doesNotContain("error");

        shop.change(GRID, 2);
        assertThat(watchRun()).as("the view is not tried again").doesNotContain(PRICE);

        shop.change(GRID, 3);
        assertThat(scheduledRun()).containsSubsequence("grid_view: 1 change indexed", POSTPONED);
        assertThat(indexed(GRID)).containsExactly(1, 2, 3);

        slow.query("COMMIT");
        scheduledRun();
        shop.change(PRICE, 3);
        watchRun();
        assertThat(indexed(PRICE)).containsExactly(1, 2, 3);
    }

    @Test
    void dependentFollowsAPostponedViewInTheSameRun() throws Exception {
        shop.set("source-of-customer_grid", PRICE);
        shop.change(PRICE, 1);
        shop.change(GRID, 1);
        timeOutOnce();
        assertThat(watchRun()).contains(POSTPONED);
        scheduledRun();
        assertThat(shop.trace()).containsSubsequence("index grid_view 1", "index " + PRICE + " 1", "index grid_view 1");
    }

    @Test
    void viewPostponedForTenMinutesFailsEveryRunUntilItCatchesUp() throws Exception {
        shop.change(PRICE, 1);
        for (String time : new String[] {"1000", "1599"}) {
            shop.set("time", time);
            timeOutOnce();
            assertThat(scheduledRun()).contains(POSTPONED);
        }
        shop.set("time", "1600");
        timeOutOnce();
        assertThat(run(1, PhpScript.UPDATE_VIEWS)).contains("postponed by lock waits for 10 minutes");
        run(1, PhpScript.UPDATE_VIEWS, "--views-only");
        scheduledRun();
        assertThat(indexed(PRICE)).containsExactly(1);
    }

    @Test
    void laterLockWaitsAreShortUntilAViewIsPostponedForFiveMinutes() throws Exception {
        shop.change(PRICE, 1);
        shop.change(GRID, 1);
        shop.set("time", "1000");
        timeOutOnce();
        shop.set("fault-before-" + GRID, "logged-timeout");
        scheduledRun();
        for (String time : new String[] {"1299", "1300"}) {
            shop.set("time", time);
            timeOutOnce();
            scheduledRun();
        }
        assertThat(shop.trace())
                .filteredOn(line -> line.startsWith("waited"))
                .containsExactly("waited 10", "waited 1", "waited 3", "waited 10");
        assertThat(indexed(GRID)).containsExactly(1);
    }

    @Test
    void deadlockIsRetriedAndThenPostponed() throws Exception {
        shop.change(PRICE, 1);
        shop.set("fault-" + PRICE, "deadlock");
        assertThat(watchRun()).contains("1 change indexed");
        shop.change(PRICE, 2);
        shop.set("fault-" + PRICE, "always-deadlock");
        assertThat(watchRun()).contains(POSTPONED);
    }

    @Test
    void lockWaitDoesNotHideTheErrorOfAnotherView() throws Exception {
        shop.change(PRICE, 1);
        shop.change(GRID, 1);
        timeOutOnce();
        shop.set("fault-" + GRID, "always-throw");
        assertThat(watchRun()).contains(POSTPONED, "grid_view: error", "because it has failed");
    }
}
