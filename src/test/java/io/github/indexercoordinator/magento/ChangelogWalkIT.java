package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MysqlProbe;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Since Magento 2.4.7, a view gets its ids from us, unless an extension has changed its walker. */
@Tag("slow")
final class ChangelogWalkIT extends PhpScriptFixture {
    @BeforeEach
    void useNewWalker() throws Exception {
        shop.set("walker", "standard");
    }

    @Test
    void openTransactionDelaysNoOtherChangeAndIsIndexedAfterItsCommit() throws Exception {
        MysqlProbe slow = beginChange(PRICE, 1);
        shop.change(PRICE, 2);

        assertThat(watchRun()).doesNotContain("postponed");
        assertThat(indexed(PRICE)).containsExactly(2);

        slow.tell("COMMIT");
        watchRun();
        assertThat(indexed(PRICE)).containsExactly(2, 1);
    }

    @Test
    void viewThatAsksForOneBatchOfVersionsLosesNothing() throws Exception {
        shop.set("view-asks-for-one-batch", "on");
        // These versions exceed one batch, but their entities make no backlog.
        for (int round = 0; round < 10; round++) {
            changeMany(GRID, 250);
        }
        changeMany(GRID, 400);

        assertThat(watchRun()).contains("400 changes indexed");
        assertThat(indexed(GRID)).hasSize(400).doesNotHaveDuplicates();

        changeMany(GRID, 2500);
        watchRun();
        assertThat(indexed(GRID).subList(400, 2900)).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"intercepted", "own in grid_view"})
    void walkerOfAnExtensionIsKeptAndReported(String walker) throws Exception {
        shop.set("walker", walker);
        shop.change(GRID, 1);
        shop.change(PRICE, 1);

        scheduledRun();

        assertThat(shop.trace()).containsSubsequence("original walker grid_view_cl", "index grid_view 1");
        assertThat(shop.trace().contains("original walker " + PRICE + "_cl")).isEqualTo(walker.equals("intercepted"));
        assertThat(report().getJsonArray("customWalkers")).contains(GRID);
    }
}
