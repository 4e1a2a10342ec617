package io.github.indexercoordinator.store.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.testing.Delegate;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DatabaseTaggingStoreTest {
    private static final List<String> PRICE = List.of("price");

    private final SilenceableStore table = new SilenceableStore("mysql", () -> 1000);
    private final LockStore store = new DatabaseTaggingStore(table, "staging");

    private void storePendingRun(int fence, String database) {
        table.setLedger("price", JsonObject.of("wanted", fence, "database", database));
    }

    private String readInBatch() {
        return store.readEach(PRICE).get(0).result().ledgerText();
    }

    /** Compares by identity, because each parse would produce a new string. */
    @ParameterizedTest
    @ValueSource(strings = {"staging", "production"})
    void unchangedLedgerIsParsedOnce(String database) {
        storePendingRun(7, database);
        String first = readInBatch();

        assertThat(readInBatch()).isSameAs(first);
        assertThat(store.read(PRICE).result().ledgerText()).isSameAs(first);
    }

    /** {@code publishesEvents} and {@code dataAge} are not forwarded, because MySQL uses their defaults. */
    @Test
    void taggingStoreForwardsCallsThatConcernNoLedger() throws Exception {
        Delegate<LockStore> inner = new Delegate<>(LockStore.class, new LockStore.Lapse(7, Optional.empty()));

        inner.assertReceivesAllExcept(
                new DatabaseTaggingStore(inner.instance(), "shop"),
                "read",
                "readEach",
                "write",
                "publishesEvents",
                "dataAge");
    }

    @Test
    void restoredBackupIsNoticedByTheNextRead() {
        storePendingRun(7, "staging");
        assertThat(readInBatch()).isEqualTo("{\"wanted\":7}");

        storePendingRun(6, "staging");
        assertThat(readInBatch()).isEqualTo("{\"wanted\":6}");

        storePendingRun(6, "production");
        assertThat(readInBatch()).contains("restored", "production").doesNotContain("\"wanted\":6");
    }
}
