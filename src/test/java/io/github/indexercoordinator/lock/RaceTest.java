package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.lock.Contender.TTL;
import static io.github.indexercoordinator.lock.Contender.anyOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a run from its trigger to the end of its lease, with two fake stores in virtual time. */
final class RaceTest {
    private final VirtualTime time = new VirtualTime();
    private final SilenceableStore redis = Contender.store("redis", time);
    private final SilenceableStore mysql = Contender.store("mysql", time);
    private final Contender web1 = new Contender("web1", time, anyOf(1, redis, mysql));
    private final Contender redisOnly = new Contender("web1", time, anyOf(1, redis));
    private final Contender web2 = new Contender("web2", time, anyOf(1, redis, mysql));

    @Test
    void unknownFieldsComeFromTheNewestStoredCopyAndNotFromMemory() {
        redis.setLedger("price", JsonObject.of("pause", 1, "pausedUntil", Long.MAX_VALUE, "quota", 1, "removed", true));
        mysql.setLedger("price", new JsonObject(redis.ledger("price")));
        assertInstanceOf(RaceOutcome.Refused.class, web1.trigger().result());
        redis.setLedger("price", JsonObject.of("pause", 2, "quota", 2));

        web1.granted();

        assertThat(redis.ledger("price"))
                .contains("\"quota\":2")
                .doesNotContain("removed")
                .isEqualTo(mysql.ledger("price"));
    }

    @Test
    void corruptLedgerCopyIsRepairedEvenWhileTheJobIsPaused() {
        mysql.setLedger("price", JsonObject.of("pause", 1, "pausedUntil", Long.MAX_VALUE));
        redis.setLedger("price", JsonObject.of("pausedUntil", "garbage"));

        assertInstanceOf(RaceOutcome.Refused.class, web1.trigger().result());

        assertThat(new JsonObject(redis.ledger("price")).getLong("pausedUntil")).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void newerLedgerFormatBlocksNewRunsAndIsNotOverwritten() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);
        redis.setLedger("price", JsonObject.of("format", 3));
        time.advance(TTL.multipliedBy(2));
        assertThat(web1.losses).isEmpty();

        assertThat(lease.release(ledger -> ledger, web1.neverStarted(grant.run()))
                        .succeeded())
                .isTrue();
        assertInstanceOf(RaceOutcome.Unavailable.class, web2.trigger().result());

        assertThat(redis.owner("price")).isEmpty();
        assertThat(redis.ledger("price")).isEqualTo("{\"format\":3}");
    }

    @Test
    void loserOfTheRaceLearnsWhichNodeHoldsTheLock() {
        Grant grant = web1.granted();
        assertEquals(grant.run().ownerToken(), redis.owner("price"));
        assertEquals(grant.run().ownerToken(), mysql.owner("price"));
        RaceOutcome.Refused refused =
                assertInstanceOf(RaceOutcome.Refused.class, web2.trigger().result());
        assertEquals(Optional.of("web1"), refused.holder().flatMap(Holder::node));
    }

    @Test
    void restartedServerDoesNotCountTowardAMajorityForOneTtl() {
        Contender node = new Contender("web3", time, anyOf(2, redis, mysql));
        mysql.age = TTL.minusSeconds(1);
        assertInstanceOf(RaceOutcome.Recovering.class, node.trigger().result());
        mysql.age = TTL;
        node.granted();
    }

    @Test
    void predictedStoreClockIsNeverBeforeTheLastRun() {
        JsonObject last = new JsonObject().put("outcome", "succeeded").put("endedAt", 5);
        Copy copy = Copy.of(new JsonObject()
                .put("fence", 1_000_000)
                .put("run", "web9:1:0")
                .put("last", last)
                .encode());
        LedgerMemory memory = new LedgerMemory();
        memory.learn(copy.ledger());
        memory.startPredicting(Duration.ZERO);
        memory.recordReply(redis, copy, 1_000_001, Duration.ZERO);
        assertEquals(
                1_000_000, memory.predict(redis, 1, Duration.ZERO).orElseThrow().clockMicros());
    }

    @Test
    void oneStoreSufficesAndTheOtherIsLockedWhenItReturns() {
        redis.unreachable = true;
        Grant grant = web1.granted();
        assertEquals("", redis.owner("price"));
        redis.unreachable = false;
        Lease lease = web1.lease(grant);
        time.advance(Duration.ofSeconds(1));
        assertEquals(grant.run().ownerToken(), redis.owner("price"));
        assertEquals(List.of("redis", "mysql"), lease.heldIn());
    }

    @Test
    void triggerIsUnavailableIfNoStoreConfirmsTheWrite() {
        web1.granted();
        redis.answersLost = true;
        mysql.answersLost = true;
        assertInstanceOf(RaceOutcome.Unavailable.class, web2.trigger().result());
    }

    @Test
    void publishedRunThatNeverStartedIsPublishedAsReleased() {
        redis.publishesEvents = true;
        redis.eventRepliesLost = true;
        assertInstanceOf(RaceOutcome.Unavailable.class, redisOnly.trigger().result());
        assertEquals(List.of("lock-won"), redis.publishedEvents);
        redis.eventRepliesLost = false;
        time.advance(TTL); // web1's lock expires, and web2 acquires it first
        web2.granted();
        Future<RaceOutcome> refused = redisOnly.trigger();
        time.advance(Duration.ofSeconds(1));
        assertInstanceOf(RaceOutcome.Refused.class, refused.result());
        assertEquals(List.of("lock-won", "lock-won", "released"), redis.publishedEvents);
    }

    @Test
    void runThatNeverStartedDoesNotHideThePreviousResult() {
        JsonObject last = new JsonObject().put("outcome", "succeeded").put("endedAt", 5);
        JsonObject before =
                new JsonObject().put("fence", 7).put("run", "web9:1:0").put("last", last);
        redis.publishesEvents = true;
        redis.setLedger("price", before);
        redis.eventRepliesLost = true;
        assertInstanceOf(RaceOutcome.Unavailable.class, redisOnly.trigger().result());
        redis.eventRepliesLost = false;
        undoLastWrite();
        var pollOutcome = redisOnly.poll();
        time.advance(Duration.ofSeconds(1));
        assertInstanceOf(RaceOutcome.Refused.class, pollOutcome.result());
        JsonObject shown = new JsonObject(redis.ledger("price"));
        assertTrue(shown.getLong("fence") > 7);
        assertEquals(last, shown.getJsonObject("last"));
    }

    /** Leaves the ledger in Redis as if its last write had not arrived yet. */
    @CanIgnoreReturnValue
    private LockStore.Write undoLastWrite() {
        LockStore.Write last = redis.writes.get(redis.writes.size() - 1);
        redis.forget();
        if (!last.expectedLedger().isEmpty()) {
            redis.setLedger("price", new JsonObject(last.expectedLedger()));
        }
        return last;
    }

    @Test
    void delayedWriteOfARetractedGrantIsRefused() {
        redis.publishesEvents = true;
        redis.eventRepliesLost = true;
        assertInstanceOf(RaceOutcome.Unavailable.class, redisOnly.trigger().result());
        redis.eventRepliesLost = false;
        LockStore.Write late = undoLastWrite();
        Future<RaceOutcome> pollOutcome = redisOnly.poll();
        time.advance(Duration.ofSeconds(1));
        assertInstanceOf(RaceOutcome.Refused.class, pollOutcome.result());
        assertFalse(redis.write(late).result().applied());
    }

    @Test
    void heartbeatsKeepTheLockAndARevocationEndsTheLease() {
        Grant grant = web1.granted();
        web1.lease(grant);
        time.advance(TTL.multipliedBy(3));
        assertEquals(grant.run().ownerToken(), redis.owner("price"));
        Future<?> revoked = new LockOperations(web2.stores)
                .revoke(new LockOperations.Revoke(
                        List.of("price"), grant.run().ownerToken(), false, "ops@web2", web2.neverStarted(grant.run())));
        assertTrue(revoked.succeeded());
        time.advance(Duration.ofSeconds(10));
        assertEquals(List.of(Lease.Loss.REVOKED), web1.losses);
        assertFalse(web2.memory.ledger().hasPendingRun());
    }

    @Test
    void laterRunThatNeverStartedDoesNotEndTheLease() {
        Grant grant = redisOnly.granted();
        Lease lease = redisOnly.lease(grant);
        JsonObject later = new JsonObject(redis.ledger("price"))
                .put("fence", grant.run().fence() + 7)
                .put("run", "web2:1:0123456789abcdef")
                .put("tries", 0);
        redis.setLedger("price", later);
        time.advance(TTL);
        assertEquals(List.of(), redisOnly.losses);
        assertEquals(List.of("redis"), lease.heldIn());
    }

    @Test
    void heartbeatRestoresTheLockAfterADataLoss() {
        Grant grant = web1.granted();
        web1.lease(grant);
        redis.forget();
        time.advance(Duration.ofSeconds(11));
        assertEquals(grant.run().ownerToken(), redis.owner("price"));
        assertEquals(List.of(), web1.losses);
    }

    @Test
    void namedSocketLockIsFreeOnceItsLedgerMayHaveExpired() {
        Contender node = new Contender(
                "web3", time, anyOf(1, redis, mysql), job -> job.locks = List.of(LockKeys.chosen("report")));
        Grant grant = node.granted();
        assertTrue(node.lease(grant)
                .release(
                        ledger -> ledger.ended(grant.run().ended(RunOutcome.SUCCEEDED, "", 0), true),
                        node.neverStarted(grant.run()))
                .succeeded());
        redis.forget();
        mysql.forget();
        assertInstanceOf(RaceOutcome.Recovering.class, node.trigger().result(), "too early for a store to forget it");
        time.advance(LockStore.SOCKET_LOCK_LEDGER_RETENTION);
        node.granted();
    }

    @Test
    void resultIsStoredAfterAnOutageOfSeveralTtls() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);
        redis.unreachable = true;
        mysql.unreachable = true;
        Future<Boolean> released = lease.release(
                ledger -> ledger.ended(grant.run().ended(RunOutcome.SUCCEEDED, "", 0), true),
                web1.neverStarted(grant.run()));
        time.advance(TTL.multipliedBy(5));
        assertTrue(released.succeeded(), "the indexer goes on");
        redis.unreachable = false;
        mysql.unreachable = false;
        time.advance(Duration.ofSeconds(1));
        Future<RaceOutcome> pollOutcome = web2.poll();
        assertEquals(
                Decision.Kind.SETTLED,
                assertInstanceOf(RaceOutcome.Refused.class, pollOutcome.result())
                        .answer()
                        .kind());
    }

    @Test
    void leaseIsLostIfNoStoreResponds() {
        Lease lease = web1.lease(web1.granted());
        redis.unreachable = true;
        mysql.unreachable = true;
        Duration lockExpiry = time.now().plus(TTL);
        Duration until = lease.validUntil();
        time.advance(TTL);
        assertEquals(List.of(Lease.Loss.STORES_SILENT), web1.losses);
        assertTrue(until.compareTo(lockExpiry) < 0);
    }

    @Test
    void nodeFrozenForLongerThanItsLeaseLosesTheLease() {
        web1.lease(web1.granted());
        time.freeze(TTL);
        time.advance(Duration.ofMillis(1));
        assertEquals(List.of(Lease.Loss.EXPIRED), web1.losses);
    }

    @Test
    void newTriggerAfterALostReplyStartsItsRunUnderANewToken() {
        redis.publishesEvents = true;
        redis.eventRepliesLost = true;
        assertInstanceOf(RaceOutcome.Unavailable.class, redisOnly.trigger().result());
        String published = redis.owner("price");
        redis.eventRepliesLost = false;
        time.advance(Duration.ofSeconds(1));
        assertThat(redisOnly.granted().run().ownerToken())
                .isNotEqualTo(published)
                .isEqualTo(redis.owner("price"));
        assertThat(redis.publishedEvents).containsExactly("lock-won", "released", "lock-won");
    }

    @Test
    void retractionReachesAStoreThatWasUnreachable() {
        Contender node = new Contender("web3", time, anyOf(2, redis, mysql));
        redis.publishesEvents = true;
        mysql.publishesEvents = true;
        redis.eventRepliesLost = true;
        assertInstanceOf(RaceOutcome.Unavailable.class, node.trigger().result());
        assertThat(node.race.giveUp().succeeded()).isTrue();
        redis.publishedEvents.clear();
        redis.eventRepliesLost = false;
        time.advance(TTL);
        assertThat(redis.publishedEvents).containsExactly("released");
    }

    @Test
    void triggerIsStoredDuringTheRecoveryWaitAfterDataLoss() {
        web1.granted();
        redis.forget();
        mysql.forget();
        assertThat(assertInstanceOf(RaceOutcome.Recovering.class, web1.trigger().result())
                        .queued())
                .isPresent();
        assertThat(Copy.of(redis.ledger("price")).ledger().hasPendingRun()).isTrue();
        assertInstanceOf(RaceOutcome.Recovering.class, web1.poll().result());
        time.advance(web1.race.recoveryTime());
        assertInstanceOf(RaceOutcome.Granted.class, web1.poll().result());
    }

    @Test
    void retractionKeepsTheCurrentHoldersRunInTheLedger() {
        redis.publishesEvents = true;
        redis.eventRepliesLost = true;
        time.advance(TTL);
        assertInstanceOf(RaceOutcome.Unavailable.class, redisOnly.trigger().result());
        redis.eventRepliesLost = false;
        redis.forget();
        String holder = "web2:1:0123456789abcdef";
        redis.running("price", holder, Duration.ofSeconds(1), TTL);
        assertInstanceOf(RaceOutcome.Refused.class, redisOnly.trigger().result());
        assertThat(Copy.of(redis.ledger("price")).ledger().last().ownerToken()).isEqualTo(holder);
    }
}
