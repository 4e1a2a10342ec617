package io.github.indexercoordinator.store.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.testing.Delegate;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MigratingStoreTest {
    private final SilenceableStore store = new SilenceableStore("redis", () -> 1_000_000);
    private final PendingReads format1 = new PendingReads();
    private final LockStore migrating = new MigratingStore(store, format1, Duration.ofHours(1));

    /** A source whose read of a job completes only when the test completes that job's promise. */
    private static final class PendingReads implements Format1Source {
        private final Map<String, Promise<Optional<Format1Job>>> reads = new HashMap<>();

        Promise<Optional<Format1Job>> of(String job) {
            return reads.computeIfAbsent(job, missing -> Promise.promise());
        }

        @Override
        public Future<Optional<Format1Job>> read(String job) {
            return of(job).future();
        }

        @Override
        public Future<Map<String, Duration>> usedIds(String job, long clock) {
            return Future.succeededFuture(Map.of());
        }
    }

    @Test
    void migratingStoreForwardsEverythingButReads() throws Exception {
        Delegate<LockStore> inner = new Delegate<>(
                LockStore.class,
                new LockStore.Lapse(7, Optional.empty()),
                new LockStore.Write(List.of("a"), "old", "new", "token", "", Duration.ZERO, Optional.empty()));
        Format1Source unread = new Delegate<>(Format1Source.class).instance();

        inner.assertReceivesAllExcept(new MigratingStore(inner.instance(), unread, Duration.ZERO), "read", "readEach");
    }

    @Test
    void batchReadWaitsForEachImportAndAFailedImportAffectsNoOtherJob() {
        store.setLedger("stock", JsonObject.of("fence", 7));

        List<Future<View>> looks = migrating.readEach(List.of("price", "group.catalog", "stock"));
        assertThat(looks).map(Future::isComplete).containsExactly(false, true, false);
        format1.of("price").fail("unreadable");
        format1.of("stock").complete(Optional.empty());

        assertThat(looks.get(0).cause()).hasMessage("unreadable");
        assertThat(looks.get(2).result().ledgerText()).isEqualTo(store.ledger("stock"));
    }

    @Test
    void importsRunAFewAtATimeAndLaterBatchesTakeOneRequest() {
        List<String> jobs = IntStream.range(0, 100).mapToObj(job -> "job" + job).toList();

        List<Future<View>> first = migrating.readEach(jobs);
        assertThat(store.requests).hasValue(8);
        jobs.forEach(job -> format1.of(job).complete(Optional.empty()));
        assertThat(first).hasSize(100).allMatch(Future::succeeded);

        store.requests.set(0);
        assertThat(migrating.readEach(jobs)).hasSize(100).allMatch(Future::succeeded);
        assertThat(store.requests).hasValue(1);
    }
}
