package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the memory use of a view update with the backlog of a very large shop. */
@Tag("slow")
final class LargeBacklogIT extends PhpScriptFixture {
    @Test
    void backlogOfAMillionIdsFitsIntoMemory() throws Exception {
        shop.set("walker", "standard");
        shop.addStorefront();
        shop.set("discard", "on");
        shop.database().execute("UPDATE m2_mview_state SET status = 'suspended' WHERE view_id = '" + SEARCH + "'");
        // Of a 256 MB memory limit, a real Magento needs the rest for itself.
        memoryLimit = "170M";
        shop.database()
                .execute("INSERT INTO m2_%s_cl (entity_id) SELECT seq * 3 FROM seq_1_to_1000000".formatted(PRICE));

        assertThat(watchRun()).contains(PRICE + ": 20000 changes indexed");
        assertThat(shop.database().query("SELECT COUNT(*) FROM m2_" + SEARCH + "_cl"))
                .containsExactly("1000000");
    }
}
