package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.PhpRun;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Since Magento 2.4.7, the coordinator supplies a view's entity ids, unless an extension has changed the view's
 * changelog walker.
 */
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

        slow.query("COMMIT");
        watchRun();
        assertThat(indexed(PRICE)).containsExactly(2, 1);
    }

    @Test
    void viewThatRequestsOneBatchOfVersionsLosesNoChange() throws Exception {
        shop.set("view-asks-for-one-batch", "on");
        // The rows span more than one batch of versions, but have too few distinct entities to count as a large
        // backlog.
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

    @Test
    void viewThatLeavesItsBatchLoopEarlyKeepsItsChanges() throws Exception {
        shop.set("view-stops-early", "on");
        shop.change(GRID, 7);
        assertThat(watchRun()).contains("The view has stopped before");

        shop.set("view-stops-early", "");
        scheduledRun();

        assertThat(indexed(GRID)).containsExactly(7);
    }

    @Test
    void sliceDoesNotRewindAViewVersionThatARebuildHasAdvanced() throws Exception {
        changeMany(PRICE, 1500);
        sql("""
                CREATE TRIGGER rebuild BEFORE UPDATE ON m2_mview_state FOR EACH ROW
                SET NEW.version_id = IF(NEW.status = 'working', 1500, NEW.version_id)""");

        PhpRun php = new PhpRun(PhpScript.UPDATE_VIEWS.command(List.of("php"), List.of()), shop.root(), 1);

        assertThat(php.output()).contains("changes indexed");
        assertThat(shop.database().query("SELECT version_id FROM m2_mview_state WHERE view_id = '%s'".formatted(PRICE)))
                .containsExactly("1500");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "m2_indexer_state SET status = 'working' WHERE indexer_id",
                "m2_mview_state SET version_id = 1 WHERE view_id"
            })
    void viewUpdateIsSkippedIfARebuildHasJustStarted(String rebuild) throws Exception {
        shop.change(PRICE, 7);
        sql("""
                CREATE TRIGGER rebuild AFTER INSERT ON m2_flag FOR EACH ROW
                UPDATE %s = JSON_VALUE(NEW.flag_data, '$.view')""".formatted(rebuild));

        assertThat(watchRun()).contains("skipped by Magento");

        assertThat(indexed(PRICE)).isEmpty();
    }
}
