package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.lock.Contender.HEARTBEAT;
import static io.github.indexercoordinator.lock.Contender.JOB;
import static io.github.indexercoordinator.lock.Contender.LEASE;
import static io.github.indexercoordinator.lock.Contender.STOP_TIME;
import static io.github.indexercoordinator.lock.Contender.TTL;
import static io.github.indexercoordinator.lock.Contender.anyOf;
import static io.github.indexercoordinator.lock.Contender.delayReplies;
import static io.github.indexercoordinator.lock.Contender.grantOf;
import static io.github.indexercoordinator.lock.Contender.ledgerIn;
import static io.github.indexercoordinator.lock.Contender.refusalOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.Lease.Loss;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a lease ends: its locks are either released or left to expire. */
final class LeaseReleaseTest {
    private static final Pause REASON = new Pause(1, 2, "ops", "", 0);

    private final VirtualTime time = new VirtualTime();
    private final Duration start = time.now();
    private final SilenceableStore redis = publishingStore();
    private final SilenceableStore mysql = Contender.store("mysql", time);
    private final Contender web1 = new Contender("web1", time, anyOf(1, redis, mysql));
    private final Contender web2 = new Contender("web2", time, anyOf(1, redis, mysql));

    private SilenceableStore publishingStore() {
        SilenceableStore store = Contender.store("redis", time);
        store.publishesEvents = true;
        return store;
    }

    private List<String> owners() {
        return List.of(redis.owner(JOB), mysql.owner(JOB));
    }

    private void assertExpired() {
        assertThat(redis.owner(JOB)).isEmpty();
        assertThat(mysql.read(List.of(JOB)).result().locks().get(0).lapse()).isPresent();
    }

    private void setUnreachable(boolean silent) {
        redis.unreachable = silent;
        mysql.unreachable = silent;
    }

    @Test
    void releaseFreesTheLocksStoresTheResultAndEndsTheHeartbeats() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);
        time.advance(HEARTBEAT);

        assertThat(web1.complete(lease, grant).result()).as("published").isTrue();

        assertThat(lease.isResultStored()).isTrue();
        assertThat(owners()).containsOnly("");
        assertThat(List.of(ledgerIn(redis), ledgerIn(mysql))).noneMatch(Ledger::hasPendingRun);
        assertThat(redis.publishedEvents).containsExactly("lock-won", "released");
        assertThat(mysql.publishedEvents).isEmpty();
        assertThat(time.armed()).isZero();
    }

    @Test
    void heartbeatWhoseReplyArrivesAfterTheReleaseDoesNotRetakeTheLock() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);
        Promise<Void> reply = delayReplies(mysql);
        time.advance(HEARTBEAT);
        mysql.writeReplies = Future.succeededFuture();
        web1.complete(lease, grant);
        web1.deadlines.clear();

        reply.complete();
        lease.renewNow();
        time.advance(TTL);

        assertThat(owners()).containsOnly("");
        assertThat(web1.deadlines).isEmpty();
        assertThat(web1.losses).isEmpty();
    }

    @Test
    void triggerThatWasQueuedDuringTheRunSurvivesTheRelease() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);
        assertThat(refusalOf(web2.trigger()).kind()).isEqualTo(Kind.WAITS);

        web1.complete(lease, grant);

        assertThat(owners()).containsOnly("");
        assertThat(List.of(ledgerIn(redis), ledgerIn(mysql))).allMatch(Ledger::hasQueuedTrigger);
    }

    @Test
    void lateReleaseKeepsTheLockAndPendingRunOfATakeover() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);
        time.freeze(TTL);
        Grant takeover = grantOf(web2.poll());

        web1.complete(lease, grant);

        assertThat(owners()).containsOnly(takeover.run().ownerToken());
        assertThat(ledgerIn(mysql).last()).isEqualTo(takeover.run());
        assertThat(ledgerIn(mysql).hasPendingRun()).isTrue();
    }

    @Test
    void resultCountsAsStoredOnlyInAMajorityOfStores() {
        Contender node = new Contender("web3", time, anyOf(2, redis, mysql));
        Grant grant = node.granted();
        Lease lease = node.lease(grant);
        mysql.unreachable = true;

        Future<Boolean> released = node.complete(lease, grant);
        time.advance(TTL);
        assertThat(released.isComplete()).isFalse();
        assertThat(lease.isResultStored()).isFalse();
        mysql.unreachable = false;
        time.advance(ofSeconds(1));

        assertThat(released.succeeded()).isTrue();
        assertThat(lease.isResultStored()).isTrue();
    }

    @Test
    void releaseWithAllStoresDownGivesUpOneTtlAfterTheLease() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);
        setUnreachable(true);

        Future<Boolean> released = web1.complete(lease, grant);
        time.advanceTo(start.plus(LEASE).plus(TTL).minusMillis(1));
        assertThat(released.isComplete()).isFalse();
        time.advance(ofSeconds(1));

        assertThat(released.result()).as("published").isFalse();
        assertThat(lease.isResultStored()).isFalse();
        assertThat(web1.memory.ledger().hasPendingRun()).isFalse();
    }

    @Test
    void storeThatStillHasTheLockReceivesTheReleaseDespiteALaterRun() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);
        redis.unreachable = true;
        web1.complete(lease, grant);
        web1.runOnce();

        time.advance(ofSeconds(1));
        redis.unreachable = false;
        time.advance(ofSeconds(1));

        assertThat(redis.owner(JOB)).isEmpty();
    }

    @Test
    void releasesDoNotPileUpWhileAStoreIsDown() {
        redis.unreachable = true;

        for (int run = 0; run < 10; run++) {
            web1.runOnce();
        }

        assertThat(time.armed()).isOne();
    }

    @Test
    void releaseIsNotPublishedBeforeTheGrant() {
        redis.unreachable = true;
        Grant grant = web1.granted();
        redis.unreachable = false;

        assertThat(web1.complete(web1.lease(grant), grant).result()).isFalse();

        assertThat(redis.publishedEvents).isEmpty();
    }

    @Test
    void locksThatAreLeftToExpireSurviveTheRelease() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);

        lease.letExpire();
        web1.complete(lease, grant);
        time.advanceTo(start.plus(LEASE).minusMillis(1));

        assertThat(ledgerIn(mysql).hasPendingRun()).isFalse();
        assertThat(owners()).containsOnly(grant.run().ownerToken());
        assertThat(mysql.releasedSessionLocks).isEmpty();
    }

    @Test
    void locksThatAreLeftToExpireAreNoLongerRenewed() {
        Grant grant = web1.granted();

        web1.lease(grant).letExpire();
        time.advanceTo(start.plus(TTL));

        assertExpired();
        assertThat(mysql.releasedSessionLocks).containsExactly(grant.run().ownerToken());
    }

    @Test
    void revokedLocksThatAreLeftToExpireSurviveTheRelease() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);
        String token = grant.run().ownerToken();
        var unused = new LockOperations(web2.stores)
                .revoke(new LockOperations.Revoke(List.of(JOB), token, false, "ops", web1.neverStarted(grant.run())));
        time.advance(HEARTBEAT);

        lease.letExpire();

        assertThat(web1.complete(lease, grant).succeeded()).isTrue();
        assertThat(owners()).containsOnly(OwnerToken.REVOKED + token);
    }

    @Test
    void resumedLeaseKeepsTheLocksAndStoresItsLedgerChange() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);
        lease.stop();
        time.advanceTo(start.plus(LEASE).minusSeconds(1));

        lease.resume(ledger -> ledger.paused(REASON));
        time.advance(TTL.multipliedBy(2));

        assertThat(owners()).containsOnly(grant.run().ownerToken());
        assertThat(ledgerIn(mysql).pause()).isEqualTo(REASON);
        assertThat(web1.losses).isEmpty();
    }

    @Test
    void resumedLeaseIsLostAgainAtItsEnd() {
        Lease lease = web1.lease(web1.granted());
        var unused = List.of(delayReplies(redis), delayReplies(mysql));
        time.advanceTo(start.plus(LEASE).minus(STOP_TIME));
        lease.stop();
        web1.losses.clear();

        lease.resume(ledger -> ledger);
        time.advanceTo(start.plus(LEASE).minusMillis(1));
        assertThat(web1.losses).isEmpty();
        time.advance(ofMillis(1));

        assertThat(web1.losses).containsExactly(Loss.EXPIRED);
    }

    @Test
    void leaseThatHasEndedIsNotResumed() {
        Lease lease = web1.lease(web1.granted());
        lease.stop();
        time.advanceTo(start.plus(LEASE));

        lease.resume(ledger -> ledger);
        time.advance(ofSeconds(1));

        assertExpired();
    }

    /**
     * If a heartbeat has already copied the revocation's ledger from another store, the revocation changes only the
     * lock's owner.
     */
    @Test
    void releaseFreesALockThatWasRevokedWithoutAConflict(@TempDir Path folder) throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        fleet.start("jobs: { work: {} }", "web1");
        fleet.trigger("web1", "work", "first");
        String token = fleet.store().owner("work");
        String ledger = fleet.store().ledger("work");
        Write revoke = new Write(
                List.of("work"), ledger, ledger, token, OwnerToken.REVOKED + token, Duration.ZERO, Optional.empty());
        assertThat(fleet.store().write(revoke).result().applied()).isTrue();

        fleet.exit(0, 0);

        assertThat(fleet.store().owner("work")).isEmpty();
    }

    @Test
    void releaseRestoresAQueuedTriggerThatTheStoresHaveLost() {
        Grant grant = web1.granted();
        Lease lease = web1.lease(grant);
        assertThat(refusalOf(web1.trigger()).kind()).isEqualTo(Kind.WAITS);
        redis.forget();
        mysql.forget();

        web1.complete(lease, grant);

        assertThat(List.of(ledgerIn(redis), ledgerIn(mysql))).allMatch(Ledger::hasQueuedTrigger);
    }
}
