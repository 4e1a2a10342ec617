package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.indexer.FallbackFleet.Node;
import io.github.indexercoordinator.lock.AbandonedRun;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockOperations.Revoke;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.TriggerRequest;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.trigger.Trigger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests jobs whose locks MySQL grants and either store keeps, while nodes reach different stores. */
final class SplitTest {
    private static final int TEN_TTLS = 600;

    private final FallbackFleet fleet;
    private final Node web1;
    private final Node web2;

    SplitTest(@TempDir Path folder) throws Exception {
        fleet = new FallbackFleet(folder, """
                  price: { group: catalog }
                  stock: { group: catalog }
                  feed: { onInterrupt: fail }
                  export: { whenBusy: queue }
                """);
        web1 = fleet.start("web1");
        web2 = fleet.start("web2");
        fleet.advanceSeconds(20);
    }

    private void split(Node withRedis, Node withMysql) {
        withRedis.toMysql.down = true;
        withMysql.toRedis.down = true;
    }

    private void heal() {
        for (Node node : new Node[] {web1, web2}) {
            node.toMysql.down = false;
            node.toRedis.down = false;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void runContinuesAloneOnEitherSide(boolean holderKeepsRedis) {
        web1.trigger("price", "t1");
        split(holderKeepsRedis ? web1 : web2, holderKeepsRedis ? web2 : web1);

        fleet.advanceSeconds(100);
        web2.trigger("price", "t2");
        web2.trigger("stock", "t3");
        fleet.start("web3").toRedis.down = holderKeepsRedis;
        fleet.advanceSeconds(TEN_TTLS);

        assertThat(fleet.runs()).containsExactly("web1");
        assertThat(fleet.running()).isOne();
    }

    @Test
    void runOnTheOtherSideIsNotReportedAsInterrupted() {
        web1.trigger("feed", "t1");
        split(web2, web1);

        fleet.advanceSeconds(TEN_TTLS);

        assertThat(AbandonedRun.newest(fleet.ledgerIn(fleet.redis, "feed"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"price", "export"})
    void idThatRanOnTheOtherSideDoesNotRunAgain(String job) {
        split(web1, web2);
        web2.trigger(job, "slot");
        fleet.advanceSeconds(5);
        assertThat(web1.trigger(job, "slot").result()).isEqualTo("queued store");
        fleet.finish(0);

        heal();
        fleet.advanceSeconds(TEN_TTLS);

        assertThat(fleet.runs()).containsExactly("web2");
    }

    @Test
    void runForALaterTriggerDoesNotCarryTheIdThatRanOnTheOtherSide() {
        split(web1, web2);
        web2.trigger("price", "slot");
        fleet.finish(0);
        web1.trigger("price", "slot");
        fleet.advanceSeconds(20);
        triggerWithoutId(web1, "price");

        heal();
        fleet.advanceSeconds(100);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("slot", null);
    }

    @Test
    void cancelOnTheOtherSideDoesNotDropALaterTriggerWithoutAnId() {
        web1.trigger("stock", "blocker");
        split(web1, web2);
        web2.trigger("price", "cancelled");
        Eventually.answer(new LockOperations(new LockStores(
                        List.of(new LockStores.Member(fleet.mysql, /* required= */ false, Duration.ofSeconds(1)))))
                .dropPending("price", "ops"));
        fleet.advanceSeconds(2);
        triggerWithoutId(web1, "price");

        heal();
        fleet.finish(0);
        fleet.advanceSeconds(100);

        assertThat(fleet.published("lock-won", "indexer")).containsExactly("stock", "price");
    }

    private static void triggerWithoutId(Node node, String job) {
        node.worker(job).trigger(new Trigger(job, Optional.empty(), "test"), decision -> {});
    }

    @Test
    void idRunsAgainIfItIsSentAfterTheDuplicateWindow() {
        split(web1, web2);
        web2.trigger("export", "nightly");
        fleet.finish(0);
        fleet.time.advance(Duration.ofHours(25));
        web1.trigger("export", "nightly");

        heal();
        fleet.advanceSeconds(70);

        assertThat(fleet.runs()).hasSize(2);
    }

    @Test
    void idDoesNotRunAgainIfTheSplitEndsDuringItsRun() {
        split(web1, web2);
        web2.trigger("export", "slot");
        fleet.advanceSeconds(5);
        web1.trigger("export", "slot");

        heal();
        fleet.advanceSeconds(30);
        fleet.finish(0);
        fleet.advanceSeconds(TEN_TTLS);

        assertThat(fleet.runs()).containsExactly("web2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 120})
    void queuedRunIsKeptIfOneOfItsTriggersHasNotRun(int repeatedIds) {
        split(web1, web2);
        for (int i = 0; i < repeatedIds; i++) {
            web2.trigger("export", "slot" + i);
            fleet.finish(i);
            if (i == repeatedIds - 1) {
                web1.trigger("export", "only-here");
            }
            web1.trigger("export", "slot" + i);
        }

        heal();
        fleet.advanceSeconds(70);

        assertThat(fleet.runs()).hasSize(repeatedIds + 1);
        assertThat(fleet.published("lock-won", "triggerId")).doesNotHaveDuplicates();
    }

    @Test
    void noIdRunsAgainAfterMoreIdsThanALedgerKeeps() {
        split(web1, web2);
        for (int i = 0; i < 120; i++) {
            web2.trigger("export", "slot" + i);
            fleet.finish(i);
            web1.trigger("export", "slot" + i);
        }

        heal();
        fleet.advanceSeconds(TEN_TTLS);

        assertThat(fleet.runs()).hasSize(120);
    }

    @Test
    void triggersWaitInRedisForAsLongAsMysqlIsDownAndRunOnce() {
        fleet.mysql.unreachable = true;
        assertThat(web1.trigger("feed", "t1").result()).isEqualTo("queued store");
        fleet.advanceSeconds(TEN_TTLS);
        web2.trigger("feed", "t2");
        assertThat(fleet.operations().status("feed").result().queuedTrigger()).isPresent();
        web1.vanish();
        web2.vanish();
        fleet.start("web3");
        assertThat(fleet.runs()).isEmpty();

        fleet.mysql.unreachable = false;
        fleet.advanceSeconds(15);
        fleet.finish(0);
        fleet.advanceSeconds(TEN_TTLS);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("t1");
        assertThat(fleet.operations().status("feed").result().isSettled("t2")).isTrue();
    }

    @Test
    void idThatWaitsForMysqlIsStoredWhereEveryReleaseLooksForDuplicates() {
        fleet.mysql.unreachable = true;

        web1.trigger("export", "t1");

        assertThat(fleet.ledgerIn(fleet.redis, "export").triggerIds()).containsKey(TriggerRequest.key("t1"));
    }

    @Test
    void idThatRanOnTheOtherSideDoesNotRunAgainAfterItWasQueuedTwice() {
        split(web1, web2);
        web2.trigger("export", "slot");
        fleet.finish(0);
        web1.trigger("export", "slot");
        fleet.advanceSeconds(5);
        web1.trigger("export", "slot");

        heal();
        fleet.advanceSeconds(TEN_TTLS);
        web1.trigger("export", "slot");

        assertThat(fleet.runs()).containsExactly("web2");
    }

    @Test
    void holderWithoutRedisGetsTimeToStoreItsResultAfterAMysqlOutage() {
        web1.toRedis.down = true;
        web1.trigger("price", "slot");
        fleet.advanceSeconds(1);
        fleet.mysql.unreachable = true;
        fleet.finish(0);
        fleet.advanceSeconds(100);

        web1.toMysql.down = true;
        fleet.mysql.unreachable = false;
        web2.worker("price").onReconnected("mysql");
        fleet.advanceSeconds(3);
        web1.toMysql.down = false;
        fleet.advanceSeconds(TEN_TTLS);

        assertThat(fleet.runs()).containsExactly("web1");
    }

    @Test
    void queuedJobPollsLessOftenAsAMysqlOutageLasts() {
        fleet.mysql.unreachable = true;
        web1.trigger("feed", "t1");
        fleet.advanceSeconds(TEN_TTLS);
        int before = fleet.redis.requests.get();

        fleet.advanceSeconds(TEN_TTLS);

        assertThat(fleet.redis.requests.get() - before).isLessThan(TEN_TTLS / 2);
    }

    @Test
    void cancelDropsTheTriggersThatWaitForMysql() {
        fleet.mysql.unreachable = true;
        web1.trigger("feed", "t1");

        assertThat(fleet.operations().dropPending("feed", "ops").succeeded()).isTrue();
        fleet.mysql.unreachable = false;
        fleet.advanceSeconds(TEN_TTLS);

        assertThat(fleet.runs()).isEmpty();
        assertThat(fleet.operations().status("feed").result().cancelledBy("t1")).contains("ops");
    }

    @Test
    void forcedReleaseDoesNotDropATriggerThatWaitsForMysql() {
        web1.trigger("export", "t1");
        fleet.advanceSeconds(20);
        fleet.mysql.unreachable = true;
        web2.trigger("export", "t2");
        String owner = fleet.ledgerIn(fleet.redis, "export").last().ownerToken();

        var event = new LockStore.LockEvent("", "", "", "", false);
        assertThat(fleet.operations()
                        .revoke(new Revoke(List.of("export"), owner, false, "ops", event))
                        .succeeded())
                .isTrue();
        fleet.advanceSeconds(TEN_TTLS);
        assertThat(fleet.ledgerIn(fleet.redis, "export").hasPendingRun()).isTrue();
        fleet.mysql.unreachable = false;
        fleet.advanceSeconds(TEN_TTLS);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("t1", "t2");
    }

    @Test
    void crashedRunIsTakenOverWithoutRedis() {
        web1.trigger("price", "t1");
        fleet.redis.unreachable = true;
        web1.worker("price").onStoreDown();
        fleet.advanceSeconds(1);

        web1.vanish();
        fleet.advanceSeconds(61);

        assertThat(fleet.runs()).containsExactly("web1", "web2");
    }

    @Test
    void runThatNeedsMysqlNeverWaitsForRedis() {
        fleet.needingMysql.add("price");
        web1.trigger("price", "t1");

        fleet.redis.unreachable = true;
        web1.vanish();
        fleet.advanceSeconds(62);

        assertThat(fleet.runs()).containsExactly("web1", "web2");
    }

    @Test
    void jobAndGroupWaitIfTheHolderAndRedisVanishTogether() {
        web1.trigger("price", "t1");
        fleet.redis.unreachable = true;
        web1.vanish();
        fleet.advanceSeconds(TEN_TTLS);

        assertThat(web2.trigger("price", "t2").result()).isEqualTo("queued held");
        assertThat(web2.trigger("stock", "t3").result()).isEqualTo("queued group");
        assertThat(web2.trigger("feed", "t4").result()).isEqualTo("lock-won trigger");
        assertThat(fleet.operations().status("price").result().holder())
                .map(Holder::hasLapsed)
                .contains(true);

        fleet.redis.unreachable = false;
        fleet.advanceSeconds(5);

        assertThat(fleet.runs()).containsExactly("web1", "web2", "web2");
    }

    @Test
    void oldCrashDoesNotBlockALaterFallback() {
        web1.trigger("feed", "t1");
        web1.vanish();
        fleet.advanceSeconds(TEN_TTLS);

        fleet.redis.unreachable = true;

        assertThat(web2.trigger("feed", "t2").result()).isEqualTo("lock-won trigger");
    }

    @Test
    void resultThatOnlyRedisHasIsCopiedBeforeTheLockIsFreed() {
        web1.trigger("price", "t1");
        fleet.mysql.unreachable = true;
        fleet.advanceSeconds(100);
        fleet.finish(0);
        web1.vanish();
        web2.vanish();
        fleet.mysql.unreachable = false;

        Node web3 = fleet.start("web3");
        fleet.time.advance(Duration.ofMillis(400));
        assertThat(fleet.mysql.owner("price")).isEmpty();
        web3.vanish();
        fleet.redis.unreachable = true;
        fleet.start("web4");
        fleet.advanceSeconds(TEN_TTLS);

        assertThat(fleet.runs()).containsExactly("web1");
    }
}
