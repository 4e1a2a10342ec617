package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.PhpRun;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;

/**
 * Pauses the coordinator's rebuilds and manual rebuilds at chosen indexes, so that a test can put them in any order.
 */
abstract class ManualReindexFixture extends PhpScriptFixture {
    static final String SHARED_RULE_INDEXER = "catalogrule_product";

    /** A PHP run that is paused at a fault point. */
    record Paused(PhpRun php, String point) {}

    @BeforeEach
    void addSearch() throws Exception {
        shop.addStorefront();
        sql("UPDATE m2_mview_state SET mode = 'enabled' WHERE view_id = '" + PRICE + "'");
    }

    static String ours(String index) {
        return "rebuild " + index;
    }

    static String manual(String index) {
        return "manual " + index;
    }

    void invalidate(String... indexes) throws Exception {
        for (String index : indexes) {
            shop.setStatus(index, "invalid");
        }
    }

    PhpRun startRebuild() {
        return start(PhpScript.REINDEX_INVALID, RULE, STOCK, PRICE, SEARCH);
    }

    @CanIgnoreReturnValue
    String rebuild() throws Exception {
        return finish(0, startRebuild());
    }

    Paused oursAt(String index) throws Exception {
        return pauseAt("rebuild-" + index, this::startRebuild);
    }

    Paused manualAt(String index, String... all) throws Exception {
        return pauseAt("manual-" + index, () -> reindexManually(all));
    }

    Paused pauseAt(String point, Supplier<PhpRun> start) throws Exception {
        shop.set("fault-" + point, "pause");
        PhpRun php = start.get();
        shop.awaitTrace("pause " + point);
        return new Paused(php, point);
    }

    void resume(Paused process) throws Exception {
        shop.set("fault-" + process.point(), "");
        finish(0, process.php());
    }

    void kill(Paused process) throws Exception {
        process.php().kill();
        shop.set("fault-" + process.point(), "");
    }

    void takeOver(String... marked) throws Exception {
        invalidate(marked);
        sql("UPDATE m2_mview_state SET status = 'idle'");
        run(0, PhpScript.REINDEX_INVALID, PRICE, SEARCH, "--reset=" + String.join(",", marked));
    }

    /**
     * Returns the rebuilds of the next three simulated minutes. As on a node, a rebuild starts only if an index is
     * invalid.
     */
    List<String> laterRebuilds() throws Exception {
        int earlier = shop.rebuilds().size();
        for (int minute = 0; minute < 3; minute++) {
            scheduledRun();
            if (statuses().contains("invalid")) {
                rebuild();
            }
        }
        return shop.rebuilds().stream().skip(earlier).toList();
    }

    void assertSettled() throws Exception {
        assertThat(statuses()).containsOnly("valid");
        assertThat(shop.database()
                        .query("SELECT flag_code FROM m2_flag WHERE flag_code REGEXP 'outdated_|pending_|due_'"))
                .isEmpty();
    }

    List<String> statuses() throws Exception {
        return shop.database()
                .query("SELECT status FROM m2_indexer_state WHERE indexer_id IN ('%s', '%s', '%s', '%s')"
                        .formatted(RULE, STOCK, PRICE, SEARCH));
    }
}
