package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.lock.Contender.JOB;
import static io.github.indexercoordinator.lock.Contender.OTHER_NODE;
import static io.github.indexercoordinator.lock.Contender.TTL;
import static io.github.indexercoordinator.lock.Contender.anyOf;
import static io.github.indexercoordinator.lock.Contender.delayReplies;
import static io.github.indexercoordinator.lock.Contender.grantOf;
import static io.github.indexercoordinator.lock.Contender.ledgerIn;
import static io.github.indexercoordinator.lock.Contender.refusalOf;
import static io.github.indexercoordinator.lock.Contender.withRequired;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.lock.RaceOutcome.Unavailable;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the two write rounds of a grant, and the writes of a refusal, with several stores. MySQL is written before
 * Redis.
 */
final class SeveralStoresTest {
    private final VirtualTime time = new VirtualTime();
    private final SilenceableStore redis = Contender.store("redis", time);
    private final SilenceableStore mysql = Contender.store("mysql", time);
    private final Contender web1 = new Contender("web1", time, anyOf(1, redis, mysql));
    private final Contender web2 = new Contender("web2", time, anyOf(1, redis, mysql));

    private static boolean recordsRun(Write write) {
        return Copy.of(write.newLedger()).ledger().fence() > 0;
    }

    /** Makes the store accept the locks, and then fail when the run is recorded. */
    private static void failInSecondRound(SilenceableStore store) {
        store.beforeWrite = write -> store.unreachable |= recordsRun(write);
    }

    private Future<RaceOutcome> afterRetries(Future<RaceOutcome> outcome) {
        time.advance(ofSeconds(5));
        return outcome;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockInEitherStoreBlocksTheRun(boolean inRedis) {
        (inRedis ? redis : mysql).setLock(JOB, OTHER_NODE, TTL);

        assertThat(refusalOf(web1.trigger()).kind()).isEqualTo(Kind.WAITS);

        assertThat(List.of(redis.owner(JOB), mysql.owner(JOB))).containsExactlyInAnyOrder(OTHER_NODE, "");
        assertThat(List.of(ledgerIn(redis), ledgerIn(mysql))).allMatch(Ledger::hasQueuedTrigger);
    }

    @Test
    void raceLostInTheSecondStoreLeavesNoLockOrRunInTheFirst() {
        redis.beforeWrite = write -> redis.setLock(JOB, OTHER_NODE, TTL);

        Future<RaceOutcome> outcome = web1.trigger();

        assertThat(mysql.owner(JOB)).isEmpty();
        assertThat(refusalOf(afterRetries(outcome)).kind()).isEqualTo(Kind.WAITS);
        assertThat(mysql.writes).noneMatch(SeveralStoresTest::recordsRun);
    }

    @Test
    void raceThatIsLostInTheFirstStoreDoesNotWriteToTheSecond() {
        mysql.beforeWrite = write -> mysql.setLock(JOB, OTHER_NODE, TTL);

        assertThat(web1.trigger().isComplete()).isFalse();

        assertThat(redis.writes).isEmpty();
    }

    @Test
    void conflictInTheSecondRoundStartsNoRunAndPublishesNothing() {
        redis.publishesEvents = true;
        mysql.beforeWrite = write -> {
            if (recordsRun(write) && write.acquires()) {
                mysql.forget();
                mysql.setLock(JOB, OTHER_NODE, TTL);
            }
        };

        assertThat(refusalOf(afterRetries(web1.trigger())).kind()).isEqualTo(Kind.WAITS);

        assertThat(redis.publishedEvents).isEmpty();
        assertThat(redis.owner(JOB)).isEmpty();
    }

    @Test
    void fencingTokenCoversATriggerThatArrivesWhileTheLocksAreTaken() {
        redis.beforeWrite = write -> time.freeze(ofMillis(10));
        long readAt = time.now().toNanos() / 1000;

        assertThat(grantOf(web1.trigger()).run().fence()).isEqualTo(readAt + 10_000);
    }

    @Test
    void triggerBetweenTheRoundsOfAGrantIsCoveredByTheGrantedRun() {
        Promise<Void> reply = delayReplies(mysql);
        Future<RaceOutcome> first = web1.trigger();
        mysql.writeReplies = Future.succeededFuture();
        Future<RaceOutcome> second = web2.trigger();
        time.advance(ofMillis(5));

        reply.complete();

        assertThat(refusalOf(afterRetries(second)).kind()).isEqualTo(Kind.COVERED);
        assertThat(ledgerIn(mysql).wantedFence()).isEqualTo(grantOf(first).run().fence());
    }

    @Test
    void triggerIsStoredIfANodeDiesBetweenTheRoundsOfAGrant() {
        var unused = delayReplies(mysql);
        assertThat(web1.trigger().isComplete()).isFalse();
        mysql.writeReplies = Future.succeededFuture();

        assertThat(refusalOf(afterRetries(web2.trigger())).kind()).isEqualTo(Kind.WAITS);

        assertThat(ledgerIn(mysql).hasQueuedTrigger()).isTrue();
    }

    @Test
    void triggerIsQueuedAtOnceBehindARunOrAnotherProcess() {
        web1.granted();
        assertThat(refusalOf(web2.trigger()).kind()).isEqualTo(Kind.WAITS);
        time.advance(TTL);

        redis.setLock(JOB, OTHER_NODE, TTL);

        assertThat(refusalOf(web2.trigger()).kind()).isEqualTo(Kind.WAITS);
    }

    @Test
    void optionalStoreThatFailsInTheSecondRoundDoesNotCountForTheLease() {
        failInSecondRound(redis);

        assertThat(grantOf(web1.trigger()).leaseEnds()).containsOnlyKeys(mysql);
    }

    @Test
    void requiredStoreThatIsDownPreventsAnyWrite() {
        mysql.unreachable = true;

        assertThat(new Contender("web3", time, withRequired(redis, mysql))
                        .trigger()
                        .result())
                .isInstanceOf(Unavailable.class);

        assertThat(redis.writes).isEmpty();
    }

    @Test
    void requiredStoreThatFailsInTheSecondRoundStartsNoRunAndPublishesNothing() {
        redis.publishesEvents = true;
        failInSecondRound(mysql);

        assertThat(new Contender("web3", time, withRequired(redis, mysql))
                        .trigger()
                        .result())
                .isInstanceOf(Unavailable.class);

        assertThat(redis.publishedEvents).isEmpty();
    }

    @Test
    void mysqlMustConfirmTheGrant() {
        failInSecondRound(mysql);

        assertThat(refusalOf(afterRetries(web1.trigger())).kind()).isEqualTo(Kind.WAITS);
        assertThat(redis.owner(JOB)).isEmpty();
        assertThat(ledgerIn(redis).hasPendingRun()).isTrue();
    }

    @Test
    void grantConfirmedByAMinorityStartsNoRunButKeepsItsLocks() {
        failInSecondRound(redis);

        assertThat(new Contender("web3", time, anyOf(2, redis, mysql)).trigger().result())
                .isInstanceOf(Unavailable.class);

        assertThat(mysql.owner(JOB)).isEqualTo(ledgerIn(mysql).last().ownerToken());
    }

    @Test
    void locksAreFreedIfTheFirstRoundReachesOnlyAMinority() {
        redis.beforeWrite = write -> redis.unreachable = true;

        assertThat(new Contender("web3", time, anyOf(2, redis, mysql)).trigger().result())
                .isInstanceOf(Unavailable.class);

        assertThat(mysql.owner(JOB)).isEmpty();
        assertThat(mysql.writes).noneMatch(SeveralStoresTest::recordsRun);
    }

    @Test
    void restartedServerDoesNotCountForTheLeaseOfAMajority() {
        SilenceableStore restarted = Contender.store("third", time);
        restarted.age = TTL.minusMillis(1);

        Grant grant = grantOf(new Contender("web3", time, anyOf(2, redis, mysql, restarted)).trigger());

        assertThat(grant.leaseEnds()).containsOnlyKeys(redis, mysql);
    }

    @Test
    void leftoverLockOfALostReplyIsFreedByTheNextRefusal() {
        mysql.answersLost = true;
        redis.unreachable = true;
        assertThat(web1.trigger().result()).isInstanceOf(Unavailable.class);
        assertThat(mysql.owner(JOB)).isNotEmpty();
        mysql.answersLost = false;

        assertThat(refusalOf(web1.poll()).kind()).isEqualTo(Kind.SETTLED);

        assertThat(mysql.owner(JOB)).isEmpty();
    }

    @Test
    void triggerCountsAsQueuedOnlyIfStoredInTheRequiredStore() {
        web2.granted();
        mysql.beforeWrite = write -> mysql.unreachable = true;

        assertThat(refusalOf(web1.trigger()).kind()).isEqualTo(Kind.WAITS);
        mysql.unreachable = false;

        assertThat(new Contender("web3", time, withRequired(redis, mysql))
                        .trigger()
                        .result())
                .isInstanceOf(Unavailable.class);
    }

    @Test
    void triggerCountsAsQueuedOnlyIfStoredInAMajorityOfStores() {
        web2.granted();
        redis.beforeWrite = write -> redis.unreachable = true;

        assertThat(new Contender("web3", time, anyOf(2, redis, mysql)).trigger().result())
                .isInstanceOf(Unavailable.class);
    }

    @Test
    void pollCopiesAMissingResultToTheOtherStore() {
        new Contender("web3", time, anyOf(1, redis)).runOnce();

        assertThat(refusalOf(web1.poll()).kind()).isEqualTo(Kind.SETTLED);

        assertThat(ledgerIn(mysql)).isEqualTo(ledgerIn(redis));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoveryWaitDoesNotSettleARunInAStoreWithoutItsResult(boolean triggered) {
        Contender holder = new Contender("web3", time, withRequired(redis, mysql));
        Grant grant = grantOf(holder.trigger(new TriggerRequest(Optional.of("t"), "test", time.now())));
        LastRun failed = grant.run().ended(RunOutcome.FAILED, "", time.now().toMillis());
        Retry retry =
                Retry.plan(ledgerIn(redis), failed, List.of(ofSeconds(2)), 0).orElseThrow();
        Ledger result = retry.storeIn(ledgerIn(redis).ended(failed, /* completed= */ true));
        assertThat(LockOperations.mergeInto(redis, JOB, Copy.of(redis.ledger(JOB)), result)
                        .succeeded())
                .isTrue();
        time.advance(TTL);
        Contender reconnected = new Contender("web4", time, withRequired(redis, mysql));
        reconnected.memory.reconnects().connected("mysql", time.now());
        if (triggered) { // A reconnect alone delays only a poll.
            redis.age = Duration.ZERO;
            mysql.age = Duration.ZERO;
        }

        Future<RaceOutcome> outcome = triggered ? reconnected.trigger() : reconnected.poll();

        assertThat(outcome.result()).isInstanceOf(RaceOutcome.Recovering.class);
        assertThat(ledgerIn(mysql).settledFence()).isEqualTo(failed.fence());
        assertThat(Retry.outstanding(ledgerIn(mysql))).contains(retry);
        assertThat(ledgerIn(mysql).last().info().outcome()).isEqualTo(RunOutcome.FAILED);
    }

    @Test
    void recoveryWaitCopiesTheResultToAStoreThatMissedTheWholeRun() {
        Contender holder = new Contender("web3", time, anyOf(1, redis));
        Grant grant = grantOf(holder.trigger(new TriggerRequest(Optional.of("t"), "test", time.now())));
        holder.complete(holder.lease(grant), grant);
        redis.age = Duration.ZERO;
        Contender restarted = new Contender("web4", time, withRequired(mysql, redis));
        assertThat(new LockOperations(anyOf(1, mysql))
                        .pause(JOB, new Pause.Order(TTL, "ops", ""))
                        .succeeded())
                .isTrue(); // Redis lacks the pause, so the poll must store its answer.

        assertThat(restarted.poll().result()).isInstanceOf(RaceOutcome.Recovering.class);

        assertThat(ledgerIn(mysql).settledFence()).isEqualTo(grant.run().fence());
        assertThat(ledgerIn(mysql).last().info().outcome()).isEqualTo(RunOutcome.SUCCEEDED);
    }

    @Test
    void pollDoesNotCopyARunInProgressWithoutItsLock() {
        new Contender("web3", time, anyOf(1, redis)).granted();

        assertThat(refusalOf(web1.poll()).kind()).isEqualTo(Kind.COVERED);

        assertThat(ledgerIn(mysql).hasPendingRun()).isFalse();
    }

    @Test
    void triggerDuringARunIsQueuedEvenIfOneStoresClockIsBehindTheRunsStart() {
        SilenceableStore lagging =
                new SilenceableStore("mysql", () -> time.now().minusSeconds(30).toNanos() / 1000);
        new Contender("web3", time, anyOf(1, redis, lagging)).granted();

        Future<RaceOutcome> outcome = new Contender("web4", time, anyOf(1, redis, lagging)).trigger();

        assertThat(refusalOf(outcome).kind()).isEqualTo(Kind.WAITS);
        assertThat(ledgerIn(redis).hasQueuedTrigger()).isTrue();
    }

    @Test
    void firstRoundContinuesWithTheRemainingStoresAfterAStoreFails() {
        SilenceableStore writtenFirst = Contender.store("third", time);
        mysql.beforeWrite = write -> mysql.unreachable = true;
        redis.beforeWrite = write -> redis.setLock(JOB, OTHER_NODE, TTL);

        Future<RaceOutcome> outcome = new Contender("web3", time, anyOf(2, redis, mysql, writtenFirst)).trigger();

        assertThat(refusalOf(afterRetries(outcome)).kind()).isEqualTo(Kind.WAITS);
        assertThat(writtenFirst.writes).noneMatch(SeveralStoresTest::recordsRun);
    }
}
