package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.PhpRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pass that is held stands for a vanished server, because its database session stays open with all of its locks. */
abstract class DeadSessionsContract extends PhpScriptFixture {
    private static final String ENDED = "ended the database session of an interrupted run";
    private static final String CATALOG_LOCKS = "--locks=fleet.price,fleet.catalog";

    @BeforeEach
    void useApplicationLock() throws Exception {
        shop.set("application-lock", "on");
    }

    @ParameterizedTest
    @ValueSource(strings = {CATALOG_LOCKS, "--locks=fleet.stock,fleet.catalog"})
    void nextHolderOfALockEndsTheSessionOfTheDeadRebuild(String locks) throws Exception {
        shop.setStatus(PRICE, "invalid");
        var unused = holdAt("rebuild-" + PRICE, PhpScript.REINDEX_INVALID, PRICE, CATALOG_LOCKS);

        assertThat(run(0, PhpScript.REINDEX_INVALID, PRICE, locks))
                .contains(ENDED)
                .doesNotContain("deferred");

        assertThat(shop.database().state(PRICE)).isEqualTo("valid");
    }

    @Test
    void takeoverEndsTheSessionOfTheDeadViewUpdate() throws Exception {
        shop.change(GRID, 7);
        var unused = holdAt(GRID, PhpScript.UPDATE_VIEWS, "--locks=fleet.index_cron");
        shop.set("trace", "");

        assertThat(run(0, PhpScript.UPDATE_VIEWS, "--locks=fleet.index_cron")).contains(ENDED);

        assertThat(indexed(GRID)).contains(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--locks=fleet.grid", "--locks=other.price,other.catalog"})
    void liveRunWithOtherLocksKeepsItsSession(String locks) throws Exception {
        shop.setStatus(PRICE, "invalid");
        PhpRun live = holdAt("rebuild-" + PRICE, PhpScript.REINDEX_INVALID, PRICE, CATALOG_LOCKS);

        assertThat(run(0, PhpScript.REINDEX_INVALID, PRICE, locks))
                .contains("deferred")
                .doesNotContain(ENDED);

        release(live);
        assertThat(shop.database().state(PRICE)).isEqualTo("valid");
    }

    @Test
    void manualCommandKeepsItsSession() throws Exception {
        shop.set("fault-manual-" + PRICE, "pause");
        PhpRun manual = reindexManually(PRICE);
        shop.awaitTrace("pause manual-" + PRICE);

        assertThat(run(0, PhpScript.REINDEX_INVALID, PRICE, CATALOG_LOCKS))
                .contains("deferred")
                .doesNotContain(ENDED);

        shop.set("fault-manual-" + PRICE, "");
        finish(0, manual);
    }
}
