package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.lock.Contender.HEARTBEAT;
import static io.github.indexercoordinator.lock.Contender.JOB;
import static io.github.indexercoordinator.lock.Contender.LEASE;
import static io.github.indexercoordinator.lock.Contender.OTHER_NODE;
import static io.github.indexercoordinator.lock.Contender.STOP_TIME;
import static io.github.indexercoordinator.lock.Contender.TTL;
import static io.github.indexercoordinator.lock.Contender.anyOf;
import static io.github.indexercoordinator.lock.Contender.delayReplies;
import static io.github.indexercoordinator.lock.Contender.grantOf;
import static io.github.indexercoordinator.lock.Contender.refusalOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.Lease.Loss;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what a lease does when a store refuses its heartbeat. */
final class LeaseLossTest {
    private final VirtualTime time = new VirtualTime();
    private final Duration start = time.now();
    private final SilenceableStore redis = Contender.store("redis", time);
    private final SilenceableStore mysql = Contender.store("mysql", time);
    private final Contender web1 = new Contender("web1", time, anyOf(1, redis, mysql));
    /** A node that cannot reach MySQL. */
    private final Contender web2 = new Contender("web2", time, anyOf(1, redis));

    private final Grant grant = grantOf(web1.trigger());
    private final Lease lease = web1.lease(grant);
    private final String token = grant.run().ownerToken();

    private void replaceLockInRedis(String owner, Duration ttl) {
        redis.forget();
        redis.setLock(JOB, owner, ttl);
    }

    private void revoke(String owner) {
        LockOperations.Revoke request =
                new LockOperations.Revoke(List.of(JOB), owner, false, "ops", web1.neverStarted(grant.run()));
        assertThat(new LockOperations(web1.stores).revoke(request).result())
                .isInstanceOf(LockOperations.Revocation.Revoked.class);
    }

    /** Erases the data in Redis, and then lets web2 complete a run of the given length. */
    private Grant runUnnoticed(Duration length) {
        redis.forget();
        Grant second = grantOf(web2.trigger());
        Lease secondLease = web2.lease(second);
        time.advance(length);
        web2.complete(secondLease, second);
        return second;
    }

    @Test
    void externalLockInOneStoreEndsTheLeaseAndIsReported() {
        replaceLockInRedis("script", TTL);

        time.advance(HEARTBEAT);

        assertThat(web1.losses).containsExactly(Loss.TAKEN);
        assertThat(Overlap.newest(web1.memory.ledger())).map(Overlap::node).contains("web1");
    }

    @Test
    void secondHolderThatRenewsItsLockEndsTheLease() {
        replaceLockInRedis(OTHER_NODE, TTL);
        time.advance(HEARTBEAT.plusSeconds(2));
        assertThat(web1.losses).isEmpty();

        redis.setLock(JOB, OTHER_NODE, TTL);
        time.advance(ofMillis(250));

        assertThat(web1.losses).containsExactly(Loss.TAKEN);
        assertThat(Overlap.newest(web1.memory.ledger())).map(Overlap::otherNode).contains("web9");
    }

    @Test
    void heartbeatAppliedLateAfterAnOutageIsNotASecondHolder() {
        replaceLockInRedis(OTHER_NODE, TTL);
        time.advance(HEARTBEAT.plusSeconds(2));
        redis.unreachable = true;
        time.advance(ofSeconds(2));

        redis.setLock(JOB, OTHER_NODE, TTL);
        redis.unreachable = false;
        time.advance(HEARTBEAT);

        assertThat(web1.losses).isEmpty();
    }

    @Test
    void leftoverLockInOneStoreIsReplacedWhenItExpires() {
        replaceLockInRedis(OTHER_NODE, ofSeconds(30));
        time.advance(HEARTBEAT);
        assertThat(lease.heldIn()).containsExactly("mysql");
        redis.writes.clear();

        time.advanceTo(start.plusSeconds(31));

        assertThat(web1.losses).isEmpty();
        assertThat(lease.heldIn()).containsExactly("redis", "mysql");
        assertThat(redis.writes).as("at most four attempts a second").hasSizeLessThan(4 * 21);
    }

    @Test
    void storeWithAnotherOwnersLockNoLongerCountsForTheDeadline() {
        var unused = delayReplies(mysql);
        time.advance(ofSeconds(25));
        replaceLockInRedis(OTHER_NODE, TTL);
        Duration endInMysql = start.plus(LEASE);

        time.advanceTo(endInMysql.minus(STOP_TIME).minusMillis(1));
        assertThat(web1.deadlines).last().isEqualTo(endInMysql);
        assertThat(web1.losses).isEmpty();
        time.advance(ofMillis(1));

        assertThat(web1.losses).hasSize(1);
    }

    @Test
    void anotherOwnersLockEndsTheLeaseIfTheOtherStoreLeavesNoTimeToStop() {
        mysql.unreachable = true;
        time.advance(ofSeconds(44));
        lease.renewNow();
        time.advance(ofSeconds(1));
        replaceLockInRedis(OTHER_NODE, TTL);

        time.advanceTo(start.plusSeconds(54));

        assertThat(lease.heldIn()).contains("mysql");
        assertThat(web1.losses).containsExactly(Loss.TAKEN);
    }

    @Test
    void completedLaterRunEndsTheLeaseAndIsReportedAsAnOverlap() {
        time.advance(ofSeconds(1));
        Grant second = runUnnoticed(ofSeconds(6));

        time.advanceTo(start.plus(HEARTBEAT));

        assertThat(web1.losses).containsExactly(Loss.MISSING);
        assertThat(Overlap.newest(web1.memory.ledger()))
                .map(Overlap::otherRunId)
                .contains(second.run().id());
    }

    @Test
    void takeoverAfterTheLeaseHasEndedIsNotAnOverlap() {
        time.freeze(TTL);
        Grant takeover = grantOf(web2.poll());
        time.freeze(ofSeconds(30));

        web1.complete(lease, grant);

        assertThat(Overlap.newest(web1.memory.ledger())).isEmpty();
        assertThat(redis.owner(JOB)).isEqualTo(takeover.run().ownerToken());
    }

    @Test
    void overlapWithAnEarlierRunIsReportedWhenItsStoreReturns() {
        time.advance(ofSeconds(1));
        redis.forget();
        Grant second = grantOf(web2.trigger());
        web2.lease(second);
        time.freeze(ofSeconds(6));
        LastRun ended = grant.run().ended(RunOutcome.SUCCEEDED, "", time.now().toMillis());
        lease.stop();

        redis.setLedger(
                JOB,
                new JsonObject(Copy.NONE.textOf(Ledger.NONE.started(grant.run()).ended(ended, true))));
        time.advance(HEARTBEAT);

        assertThat(Overlap.newest(web2.memory.ledger())).map(Overlap::node).contains("web1");
    }

    @Test
    void leaseSurvivesALaterRunInAStoreWhereItsLockHadExpired() {
        redis.unreachable = true;
        time.advance(TTL);
        redis.unreachable = false;
        var unused = runUnnoticed(Duration.ZERO);

        time.advance(HEARTBEAT);

        assertThat(web1.losses).isEmpty();
        assertThat(lease.heldIn()).containsExactly("redis", "mysql");
    }

    @Test
    void refusalThatArrivesAfterTheLeaseHasEndedCountsAsExpiry() {
        replaceLockInRedis("script", TTL);
        mysql.unreachable = true;
        Promise<Void> reply = delayReplies(redis);
        time.advance(HEARTBEAT);
        time.freeze(LEASE.minus(HEARTBEAT));

        reply.complete();

        assertThat(web1.losses).containsExactly(Loss.EXPIRED);
    }

    @Test
    void revokedRunIsSettledAndItsLockIsNoLongerRenewed() {
        revoke(token);

        time.advance(HEARTBEAT);
        assertThat(web1.losses).containsExactly(Loss.REVOKED);
        assertThat(web1.memory.ledger().hasPendingRun()).isFalse();
        lease.renewNow();
        time.advanceTo(start.plus(TTL));

        assertThat(redis.owner(JOB)).isEmpty();
        assertThat(mysql.read(List.of(JOB)).result().locks().get(0).lapse()).isPresent();
    }

    @Test
    void revokedHandlerKeepsItsLockUntilItEnds() {
        web1.keepsRevokedLocks = true;
        revoke(token);

        time.advance(TTL.multipliedBy(3));
        assertThat(web1.revoked).isTrue();
        assertThat(web1.losses).isEmpty();
        assertThat(refusalOf(web2.trigger()).kind()).isEqualTo(Kind.WAITS);
        web1.complete(lease, grant);

        assertThat(List.of(redis.owner(JOB), mysql.owner(JOB))).containsOnly("");
    }

    @Test
    void revokedHandlerDoesNotRetakeALockThatAnOperatorHasFreed() {
        web1.keepsRevokedLocks = true;
        revoke(token);
        time.advance(HEARTBEAT.plusSeconds(1));

        revoke(OwnerToken.REVOKED + token);
        time.advance(HEARTBEAT);

        assertThat(web1.losses).containsExactly(Loss.REVOKED);
        assertThat(List.of(redis.owner(JOB), mysql.owner(JOB))).containsOnly("");
    }

    @Test
    void revokedHandlerDoesNotRetakeALockThatWasDeleted() {
        web1.keepsRevokedLocks = true;
        revoke(token);
        time.advance(HEARTBEAT.plusSeconds(1));

        assertThat(new LockOperations(web1.stores)
                        .expire(List.of(JOB), OwnerToken.REVOKED + token)
                        .result())
                .isTrue();
        time.advance(HEARTBEAT);

        assertThat(web1.losses).containsExactly(Loss.REVOKED);
        assertThat(List.of(redis.owner(JOB), mysql.owner(JOB))).containsOnly("");
    }

    @Test
    void handlerLosesItsLeaseToAnotherOwner() {
        web1.keepsRevokedLocks = true;
        replaceLockInRedis("script", TTL);

        time.advance(HEARTBEAT);

        assertThat(web1.losses).containsExactly(Loss.TAKEN);
    }
}
