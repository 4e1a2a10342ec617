package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.indexer.FallbackFleet.Node;
import io.github.indexercoordinator.lock.AbandonedRun;
import io.github.indexercoordinator.lock.Overlap;
import io.github.indexercoordinator.lock.Pause;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests Redis with MySQL as its fallback, when a store is down, returns, or is unreachable for one node. */
final class FallbackTest {
    private static final String ENDED_RUN = "web9:1:0000000000000000";

    private final FallbackFleet fleet;
    private final Node web1;
    private final Node web2;

    FallbackTest(@TempDir Path folder) throws Exception {
        fleet = new FallbackFleet(folder, """
                  price: { group: catalog }
                  feed: { onInterrupt: fail }
                  pinned: { nodes: [web2] }
                """);
        web1 = fleet.start("web1");
        web2 = fleet.start("web2");
    }

    private void runWhileMysqlIsDown() {
        fleet.mysql.unreachable = true;
        web1.trigger("price", "t1");
        fleet.advanceSeconds(1);
        fleet.mysql.unreachable = false;
    }

    @Test
    void staleLockInAReturningStoreDoesNotStopTheRun() {
        fleet.mysql.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(40));
        runWhileMysqlIsDown();

        fleet.advanceSeconds(45);

        assertThat(fleet.published("lock-lost", "cause")).isEmpty();
        assertThat(fleet.mysql.owner("group.catalog")).startsWith("web1:");
        assertThat(Overlap.newest(fleet.ledgerIn(fleet.mysql, "price"))).isEmpty();
    }

    @Test
    void singleDelayedHeartbeatDoesNotCountAsASecondHolder() {
        fleet.mysql.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(40));
        runWhileMysqlIsDown();
        fleet.time.advance(Duration.ofMillis(400));

        fleet.mysql.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(60));
        fleet.advanceSeconds(65);

        assertThat(fleet.published("lock-lost", "cause")).isEmpty();
    }

    @Test
    void secondHolderThatRenewsStopsTheRunAndIsRecordedAsAnOverlap() {
        fleet.mysql.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(60));
        runWhileMysqlIsDown();
        fleet.advanceSeconds(9);

        fleet.mysql.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(60));
        fleet.advanceSeconds(2);

        assertThat(fleet.published("lock-lost", "cause")).containsExactly("taken");
        assertThat(Overlap.newest(fleet.ledgerIn(fleet.redis, "price")))
                .hasValueSatisfying(overlap ->
                        assertThat(List.of(overlap.node(), overlap.otherNode())).containsExactly("web1", "web9"));
    }

    @Test
    void externalLockInAReturningStoreStopsTheRun() {
        fleet.mysql.setLock("price", "backup.sh", Duration.ofSeconds(40));
        runWhileMysqlIsDown();

        fleet.advanceSeconds(1);

        assertThat(fleet.published("lock-lost", "cause")).containsExactly("taken");
    }

    @Test
    void lostRaceLeavesNoRunInTheStoreThatGrantedTheLock() {
        web2.toMysql.down = true;
        web1.toRedis.beforeNextWrite(() -> web2.trigger("feed", "t1"));

        Future<String> answer = web1.trigger("feed", "t1");
        fleet.advanceSeconds(3);

        assertThat(answer.result()).isEqualTo("skipped held");
        assertThat(fleet.mysql.owner("feed")).isEmpty();

        assertThat(fleet.ledgerIn(fleet.mysql, "feed").last().ownerToken()).doesNotStartWith("web1:");
        fleet.finish(0);
        fleet.advanceSeconds(200);
        assertThat(fleet.runs()).containsExactly("web2");
        assertThat(AbandonedRun.newest(fleet.ledgerIn(fleet.mysql, "feed"))).isEmpty();
    }

    @Test
    void nodeThatLacksAStoreLeavesTheRunToANodeWithBothStores() {
        fleet.reportingBothStores.add("web1");
        web2.toMysql.down = true;

        assertThat(web2.trigger("price", "t1").result()).isEqualTo("queued store");
        fleet.advanceSeconds(15);
        fleet.finish(0);
        fleet.advanceSeconds(120);

        assertThat(fleet.runs()).containsExactly("web1");
    }

    @Test
    void headStartOfNodesWithBothStoresEndsAfterThirtySeconds() {
        fleet.reportingBothStores.add("frozen");
        web1.toRedis.down = true;
        web1.toMysql.down = true;
        web2.toMysql.refusesWrites = true;

        assertThat(web2.trigger("price", "t1").result()).isEqualTo("queued store");
        fleet.advanceSeconds(29);
        assertThat(fleet.runs()).isEmpty();
        fleet.advanceSeconds(3);
        assertThat(fleet.runs()).containsExactly("web2");

        fleet.finish(0);
        assertThat(web2.trigger("price", "t2").result()).isEqualTo("queued store");
    }

    @Test
    void headStartExcludesTimeInWhichNoNodeCanStartTheRun() {
        fleet.reportingBothStores.add("frozen");
        web1.toRedis.down = true;
        web1.toMysql.down = true;
        web2.toMysql.down = true;
        web2.trigger("price", "t1");

        fleet.redis.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(60));
        fleet.advanceSeconds(80);
        assertThat(fleet.runs()).isEmpty();
        fleet.advanceSeconds(15);
        assertThat(fleet.runs()).containsExactly("web2");
    }

    @Test
    void statusShowsTheActiveRunAsHolderInsteadOfAStaleLock() {
        fleet.redis.setLock("price", ENDED_RUN, Duration.ofSeconds(40));
        fleet.redis.unreachable = true;
        web1.trigger("price", "t1");
        fleet.redis.unreachable = false;

        assertThat(fleet.operations().status("price").result().holder())
                .hasValueSatisfying(holder -> assertThat(holder.ownerToken()).startsWith("web1:"));
    }

    @Test
    void lostRaceOfAnOlderNodeIsNotRecordedAsAnOverlap() {
        web1.toMysql.down = true;
        web1.trigger("price", "t1");
        fleet.advanceSeconds(1);
        fleet.mysql.running("price", ENDED_RUN, Duration.ZERO, Duration.ZERO);
        fleet.advanceSeconds(20);
        fleet.finish(0);

        web1.toMysql.down = false;
        fleet.advanceSeconds(61);

        assertThat(Overlap.newest(fleet.operations().status("price").result().ledger()))
                .isEmpty();
    }

    @Test
    void headStartEndsWhenNoNodeHasBothStores() {
        fleet.reportingBothStores.add("web1");
        fleet.mysql.unreachable = true;
        web2.trigger("price", "t1");

        fleet.reportingBothStores.clear();
        fleet.advanceSeconds(2);

        assertThat(fleet.runs()).containsExactly("web2");
    }

    @Test
    void aNodeThatMayNotRunTheJobGetsNoHeadStart() {
        fleet.reportingBothStores.addAll(List.of("web1", "web2"));
        web2.toMysql.down = true;

        assertThat(web2.trigger("pinned", "t1").result()).isEqualTo("lock-won trigger");
    }

    @Test
    void jobThatNeedsMysqlIsQueuedInAnOutageWhileOtherJobsRun() {
        fleet.needingMysql.add("price");
        web1.toMysql.refusesWrites = true;
        web2.toMysql.down = true;

        assertThat(web1.trigger("price", "t1").result()).isEqualTo("queued store");
        assertThat(web1.trigger("feed", "t2").result()).isEqualTo("lock-won trigger");
        fleet.advanceSeconds(300);
        assertThat(fleet.published("lock-won", "indexer")).containsExactly("feed");

        web1.toMysql.refusesWrites = false;
        fleet.advanceSeconds(2);
        assertThat(fleet.published("lock-won", "indexer")).containsExactly("feed", "price");
    }

    @Test
    void aJobThatNeedsMysqlIsQueuedIfMysqlFailsDuringItsGrant() {
        fleet.needingMysql.add("price");
        web1.toRedis.beforeNextWrite(() -> web1.toMysql.refusesWrites = true);

        Future<String> answer = web1.trigger("price", "t1");
        fleet.advanceSeconds(1);

        assertThat(answer.result()).startsWith("queued");
        assertThat(fleet.redis.owner("price")).isEmpty();
        web1.toMysql.refusesWrites = false;
        fleet.advanceSeconds(15);
        assertThat(fleet.runs()).hasSize(1);
    }

    @Test
    void runThatNeedsMysqlStopsInAMysqlOutageAndIsReleasedInRedis() {
        fleet.needingMysql.add("price");
        web1.trigger("price", "t1");
        web1.trigger("feed", "t2");

        fleet.mysql.unreachable = true;
        fleet.advanceSeconds(59);

        assertThat(fleet.published("released", "indexer")).containsExactly("price");
        assertThat(fleet.redis.owner("price")).isEmpty();
        assertThat(fleet.redis.owner("feed")).startsWith("web1:");
    }

    @Test
    void pauseIsCopiedToAStoreThatWasDown() {
        fleet.mysql.unreachable = true;
        pause("price");
        fleet.mysql.unreachable = false;

        fleet.advanceSeconds(61);

        assertThat(fleet.ledgerIn(fleet.mysql, "price").pause().untilMicros()).isPositive();
    }

    @Test
    void pauseIsCopiedToAReturningStoreWithoutTheActiveRun() {
        fleet.mysql.unreachable = true;
        web2.toMysql.down = true;
        web2.trigger("price", "t1");
        pause("price");
        fleet.mysql.unreachable = false;

        fleet.advanceSeconds(61);

        assertThat(fleet.ledgerIn(fleet.mysql, "price").pause().untilMicros()).isPositive();
        assertThat(fleet.ledgerIn(fleet.mysql, "price").hasPendingRun()).isFalse();
    }

    private void pause(String job) {
        assertThat(fleet.operations()
                        .pause(job, new Pause.Order(Duration.ofHours(1), "operator", ""))
                        .succeeded())
                .isTrue();
    }

    private void runOnBothSidesOfASplit() {
        web1.toMysql.down = true;
        web2.toRedis.down = true;
        web1.trigger("price", "t1");
        fleet.advanceSeconds(1);
        web2.trigger("price", "t2");
    }

    private void endSplit() {
        web1.toMysql.down = false;
        web2.toRedis.down = false;
    }

    @Test
    void twoRunsThatCompletedInASplitAreRecordedAsAnOverlap() {
        runOnBothSidesOfASplit();
        fleet.advanceSeconds(8);
        fleet.finish(0);
        fleet.finish(1);

        endSplit();
        fleet.advanceSeconds(61);

        assertThat(Overlap.newest(fleet.ledgerIn(fleet.redis, "price"))).isPresent();
        assertThat(Overlap.newest(fleet.ledgerIn(fleet.mysql, "price"))).isPresent();
    }

    @Test
    void runSurvivesASplitIfTheRunOnTheOtherSideHasEnded() {
        runOnBothSidesOfASplit();
        fleet.advanceSeconds(8);
        fleet.finish(1);

        endSplit();
        fleet.advanceSeconds(11);

        assertThat(fleet.published("lock-lost", "cause")).isEmpty();
        assertThat(fleet.mysql.owner("price")).startsWith("web1:");
        assertThat(Overlap.newest(fleet.ledgerIn(fleet.mysql, "price"))).isPresent();
    }

    @Test
    void briefOverlapDuringASplitIsNotRecorded() {
        runOnBothSidesOfASplit();
        fleet.advanceSeconds(3);
        fleet.finish(0);
        fleet.advanceSeconds(20);
        fleet.finish(1);

        endSplit();
        fleet.advanceSeconds(61);

        assertThat(Overlap.newest(fleet.operations().status("price").result().ledger()))
                .isEmpty();
    }

    private void announceRunOnRedis(String event, String owner) {
        web2.worker("pinned")
                .onEvent(JsonObject.of(
                        "event", event, "indexer", "pinned", "owner", owner, "stores", JsonArray.of("redis")));
    }

    @Test
    void recoveryWaitEndsWithTheKnownRunDespiteARepeatedEvent() {
        fleet.advanceSeconds(20);
        announceRunOnRedis("lock-won", ENDED_RUN);
        fleet.redis.unreachable = true;
        assertThat(web2.trigger("pinned", "t1").result()).isEqualTo("queued recovery");

        announceRunOnRedis("released", ENDED_RUN);
        announceRunOnRedis("lock-won", ENDED_RUN);
        fleet.advanceSeconds(4);

        assertThat(fleet.runs()).containsExactly("web2");
    }

    @Test
    void eventsCannotExtendTheRecoveryWaitBeyondOneTtl() {
        announceRunOnRedis("lock-won", ENDED_RUN);
        fleet.redis.unreachable = true;
        web2.worker("pinned").onStoreDown("redis");
        web2.trigger("pinned", "t1");
        for (int i = 0; i < 59; i++) {
            announceRunOnRedis("lock-won", "forged" + i);
            fleet.advanceSeconds(1);
        }
        assertThat(fleet.runs()).isEmpty();

        fleet.advanceSeconds(4);

        assertThat(fleet.runs()).containsExactly("web2");
    }

    @Test
    void runThatEndedDuringAStoreOutageIsNotReportedAsInterrupted() {
        web1.trigger("feed", "t0");
        fleet.mysql.unreachable = true;
        for (int i = 0; i < 3; i++) {
            fleet.finish(i);
            web1.trigger("feed", "next" + i);
        }
        fleet.finish(3);
        web1.toMysql.down = true;
        fleet.mysql.unreachable = false;
        fleet.advanceSeconds(130);

        assertThat(AbandonedRun.newest(fleet.ledgerIn(fleet.mysql, "feed"))).isEmpty();
    }
}
