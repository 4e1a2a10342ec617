package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.indexer.FallbackFleet.Node;
import io.github.indexercoordinator.lock.AbandonedRun;
import io.github.indexercoordinator.lock.Overlap;
import io.github.indexercoordinator.lock.Pause;
import io.vertx.core.Future;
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

    private void runWhileRedisIsDown() {
        fleet.redis.unreachable = true;
        web1.trigger("price", "t1");
        fleet.advanceSeconds(1);
        fleet.redis.unreachable = false;
    }

    @Test
    void staleLockInAReturningStoreDoesNotStopTheRun() {
        fleet.redis.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(40));
        runWhileRedisIsDown();

        fleet.advanceSeconds(45);

        assertThat(fleet.published("lock-lost", "cause")).isEmpty();
        assertThat(fleet.redis.owner("group.catalog")).startsWith("web1:");
        assertThat(Overlap.newest(fleet.ledgerIn(fleet.redis, "price"))).isEmpty();
    }

    @Test
    void singleDelayedHeartbeatDoesNotCountAsASecondHolder() {
        fleet.redis.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(40));
        runWhileRedisIsDown();
        fleet.time.advance(Duration.ofMillis(400));

        fleet.redis.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(60));
        fleet.advanceSeconds(65);

        assertThat(fleet.published("lock-lost", "cause")).isEmpty();
    }

    @Test
    void secondHolderThatRenewsStopsTheRunAndIsRecordedAsAnOverlap() {
        fleet.redis.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(60));
        runWhileRedisIsDown();
        fleet.advanceSeconds(9);

        fleet.redis.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(60));
        fleet.advanceSeconds(2);

        assertThat(fleet.published("lock-lost", "cause")).containsExactly("taken");
        assertThat(Overlap.newest(fleet.ledgerIn(fleet.mysql, "price")))
                .hasValueSatisfying(overlap ->
                        assertThat(List.of(overlap.node(), overlap.otherNode())).containsExactly("web1", "web9"));
    }

    @Test
    void externalLockInAReturningStoreStopsTheRun() {
        fleet.redis.setLock("price", "backup.sh", Duration.ofSeconds(40));
        runWhileRedisIsDown();

        fleet.advanceSeconds(1);

        assertThat(fleet.published("lock-lost", "cause")).containsExactly("taken");
    }

    @Test
    void lostRaceLeavesNoRunInTheStoreThatGrantedTheLock() {
        web1.toRedis.beforeNextWrite(
                () -> fleet.redis.running("feed", ENDED_RUN, Duration.ZERO, Duration.ofSeconds(60)));

        Future<String> answer = web1.trigger("feed", "t1");
        fleet.advanceSeconds(3);

        assertThat(answer.result()).isEqualTo("skipped held");
        assertThat(fleet.mysql.owner("feed")).isEmpty();
        assertThat(fleet.ledgerIn(fleet.mysql, "feed").last().ownerToken()).doesNotStartWith("web1:");
    }

    @Test
    void nodeThatLacksAStoreLeavesTheRunToANodeWithBothStores() {
        fleet.reportingBothStores.add("web1");
        web2.toRedis.down = true;

        assertThat(web2.trigger("price", "t1").result()).isEqualTo("queued store");
        fleet.advanceSeconds(15);
        fleet.finish(0);
        fleet.advanceSeconds(120);

        assertThat(fleet.runs()).containsExactly("web1");
    }

    @Test
    void headStartOfNodesWithBothStoresEndsAfterThirtySeconds() {
        fleet.reportingBothStores.add("frozen");
        web1.toMysql.down = true;
        web1.toRedis.down = true;
        web2.toRedis.refusesWrites = true;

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
        web1.toMysql.down = true;
        web1.toRedis.down = true;
        web2.toRedis.down = true;
        web2.trigger("price", "t1");

        fleet.mysql.setLock("group.catalog", ENDED_RUN, Duration.ofSeconds(60));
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
        web1.toRedis.down = true;
        web1.trigger("price", "t1");
        fleet.advanceSeconds(1);
        fleet.redis.running("price", ENDED_RUN, Duration.ZERO, Duration.ZERO);
        fleet.advanceSeconds(20);
        fleet.finish(0);

        web1.toRedis.down = false;
        fleet.advanceSeconds(61);

        assertThat(Overlap.newest(fleet.operations().status("price").result().ledger()))
                .isEmpty();
    }

    @Test
    void headStartEndsWhenNoNodeHasBothStores() {
        fleet.reportingBothStores.add("web1");
        fleet.redis.unreachable = true;
        web2.trigger("price", "t1");

        fleet.reportingBothStores.clear();
        fleet.advanceSeconds(2);

        assertThat(fleet.runs()).containsExactly("web2");
    }

    @Test
    void aNodeThatMayNotRunTheJobGetsNoHeadStart() {
        fleet.reportingBothStores.addAll(List.of("web1", "web2"));
        web2.toRedis.down = true;

        assertThat(web2.trigger("pinned", "t1").result()).isEqualTo("lock-won trigger");
    }

    @Test
    void triggerIsQueuedIfMysqlFailsDuringItsGrant() {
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
        fleet.redis.unreachable = true;
        web2.toRedis.down = true;
        web2.trigger("price", "t1");
        pause("price");
        fleet.redis.unreachable = false;

        fleet.advanceSeconds(61);

        assertThat(fleet.ledgerIn(fleet.redis, "price").pause().untilMicros()).isPositive();
        assertThat(fleet.ledgerIn(fleet.redis, "price").hasPendingRun()).isFalse();
    }

    private void pause(String job) {
        assertThat(fleet.operations()
                        .pause(job, new Pause.Order(Duration.ofHours(1), "operator", ""))
                        .succeeded())
                .isTrue();
    }

    @Test
    void runThatEndedDuringAStoreOutageIsNotReportedAsInterrupted() {
        web1.trigger("feed", "t0");
        fleet.redis.unreachable = true;
        for (int i = 0; i < 3; i++) {
            fleet.finish(i);
            web1.trigger("feed", "next" + i);
        }
        fleet.finish(3);
        web1.toRedis.down = true;
        fleet.redis.unreachable = false;
        fleet.advanceSeconds(130);

        assertThat(AbandonedRun.newest(fleet.ledgerIn(fleet.redis, "feed"))).isEmpty();
    }
}
