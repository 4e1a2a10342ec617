package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.lock.AbandonedRun;
import io.github.indexercoordinator.lock.LedgerJson;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.ObservedFleet.ExecProcess;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code cancel} stops the current run, and drops the queued trigger and the retry. */
final class CancelTest {
    private final VirtualFleet fleet;

    CancelTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void cancelStopsTheRunAndDropsTheQueuedTrigger() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { whenBusy: queue, retries: [5s] } }");
        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(1);
        fleet.trigger("web2", "a", "t2");

        Canceller.Result result = shop.cancel("a");
        fleet.advanceSeconds(20);
        assertThat(result.droppedTrigger()).isTrue();
        assertThat(fleet.command(0).stopped().succeeded()).isTrue();
        assertThat(fleet.store().owner("a"))
                .as("its processes are still running")
                .isNotEmpty();

        fleet.command(0).ended(143);
        assertThat(fleet.store().owner("a")).isEmpty();
        fleet.advanceSeconds(300);
        assertThat(fleet.runs()).hasSize(1);
        assertThat(shop.status("a").cancelledBy("t2")).contains("ops");
        assertThat(shop.messages()).isEmpty();
    }

    @Test
    void droppedRetryMakesTheFailureFinal() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { retries: [1m] } }");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);

        assertThat(shop.cancel("a").droppedRetry()).isTrue();
        fleet.advanceSeconds(300);

        assertThat(fleet.runs()).hasSize(1);
        assertThat(shop.messages()).containsExactly("opened failing a");
    }

    @Test
    void cancelAffectsNeitherADeploymentNorLaterTriggers() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {} }");
        ExecProcess deployment = shop.exec("--all");
        fleet.trigger("web1", "a", "t1");

        assertThat(shop.cancel("a").otherHolder()).isPresent();
        fleet.trigger("web1", "a", "t2");
        fleet.advanceSeconds(60);
        assertThat(deployment.result().isComplete()).isFalse();

        deployment.exit(0);
        fleet.advanceSeconds(5);
        fleet.exit(0, 0);
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("t2");
        assertThat(shop.status("a").cancelledBy("t2")).isEmpty();
    }

    @Test
    void cancelledAtMostOnceRunIsNotReportedAsAbandoned() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { onInterrupt: fail } }");
        fleet.trigger("web1", "a", "t1");

        shop.cancel("a");
        fleet.advanceSeconds(20);
        fleet.command(0).ended(143);
        fleet.advanceSeconds(300);

        assertThat(shop.messages()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("gate")
    void cancelledSlotIsNeitherMissedNorOverdue(boolean paused) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { schedule: '5 1 * * *' } }");
        if (paused) {
            shop.pause("a", Duration.ofMinutes(7));
        }
        ExecProcess deployment = shop.exec("--all");
        fleet.advanceSeconds(300);
        fleet.trigger("web1", "a", "slot");
        fleet.advanceSeconds(60);

        assertThat(shop.cancel("a").dismissedMissedRun()).isEqualTo(paused);
        deployment.exit(0);
        fleet.advanceSeconds(1800);

        assertThat(fleet.runs()).isEmpty();
        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void freeLockIsAnUnknownResultWhileAnotherStoreIsUnreachable() throws Exception {
        fleet.start("indexers: { a: { onInterrupt: fail } }", "web1");
        fleet.trigger("web1", "a", "t1");
        SilenceableStore withoutLock =
                new SilenceableStore("redis", () -> fleet.time().now().toNanos() / 1000);
        withoutLock.setLedger("a", LedgerJson.of(fleet.ledger("a")));
        LockOperations both = operationsOn(withoutLock, fleet.store());
        fleet.store().unreachable = true;

        assertThat(AbandonedRun.newest(both.dropPending("a", "ops").result().ledger()))
                .hasValueSatisfying(run -> assertThat(run.unknown()).isTrue());
    }

    @Test
    void cancelSucceedsWhileAStoreThatRefusesWritesShowsTheEndedRun() throws Exception {
        fleet.start("indexers: { a: {} }", "web1");
        fleet.trigger("web1", "a", "t1");
        LockStore frozen = readOnlyCopyOfLock();
        fleet.exit(0, 0);

        Canceller.Result result = Eventually.answer(cancelIn(fleet.store(), frozen));

        assertThat(result.stopped()).isEmpty();
        assertThat(result.otherHolder()).isEmpty();
        assertThat(result.unavailable()).containsOnlyKeys("redis");
    }

    @Test
    void cancelExplainsARevocationThatNoStoreHasConfirmed() throws Exception {
        fleet.start("indexers: { a: {} }", "web1");
        fleet.trigger("web1", "a", "t1");
        LockStore frozen = readOnlyCopyOfLock();
        fleet.store().forget();

        assertThat(LockOperations.explain(cancelIn(fleet.store(), frozen).cause()))
                .startsWith("the lock may not be revoked")
                .contains("redis: read-only");
    }

    private LockStore readOnlyCopyOfLock() {
        SilenceableStore copy =
                new SilenceableStore("redis", () -> fleet.time().now().toNanos() / 1000);
        copy.running("a", fleet.store().owner("a"), LedgerJson.of(fleet.ledger("a")), Duration.ofMinutes(1));
        copy.refusesWrites = true;
        return copy;
    }

    private Future<Canceller.Result> cancelIn(LockStore... stores) throws Exception {
        LockOperations locks = operationsOn(stores);
        Revoker revoker = new Revoker(fleet.configuration("shell"), locks, new EventJson("shell"), fleet.wallClock());
        return new Canceller(locks, revoker, job -> Future.succeededFuture(false)).cancel("a", "ops");
    }

    private static LockOperations operationsOn(LockStore... stores) {
        return new LockOperations(new LockStores(Stream.of(stores)
                .map(store -> new LockStores.Member(store, /* required= */ false, Duration.ofSeconds(1)))
                .toList()));
    }
}
