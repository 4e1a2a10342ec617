package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.lock.Contender.JOB;
import static io.github.indexercoordinator.lock.Contender.OTHER_NODE;
import static io.github.indexercoordinator.lock.Contender.TTL;
import static io.github.indexercoordinator.lock.Contender.anyOf;
import static io.github.indexercoordinator.lock.Contender.grantOf;
import static io.github.indexercoordinator.lock.Contender.refusalOf;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.LockOperations.Revoke;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a lock that has expired in MySQL counts as free, and what its holder says about Redis. */
final class LapsedLocksTest {
    private final VirtualTime time = new VirtualTime();
    private final SilenceableStore redis = Contender.store("redis", time);
    private final SilenceableStore mysql = Contender.store("mysql", time);
    private final LockStores both = anyOf(1, redis, mysql);
    private final Contender web1 = new Contender("web1", time, both);
    private final Contender web2 = new Contender("web2", time, both);

    private void takeInMysql(String lock, Duration ttl) {
        String ledger = mysql.ledger(lock);
        Write write = new Write(List.of(lock), ledger, ledger, OTHER_NODE, OTHER_NODE, ttl, Optional.empty());
        assertThat(mysql.write(write.relyingOnRedis(true)).result().applied()).isTrue();
    }

    private boolean lastStatement() {
        return mysql.writes.get(mysql.writes.size() - 1).reliesOnRedis();
    }

    @Test
    void flushedRedisCountsOnlyAfterTheTtlOfTheLapsedRun() {
        takeInMysql(JOB, TTL.multipliedBy(5));
        time.advance(TTL.multipliedBy(5));
        redis.forget();

        time.advance(TTL.multipliedBy(5).minusSeconds(1));
        assertThat(refusalOf(web2.trigger()).kind()).isEqualTo(Kind.WAITS);
        time.advance(ofSeconds(1));

        grantOf(web2.poll());
    }

    @Test
    void releasedLockDoesNotWaitForARestartedRedis() {
        web1.runOnce();

        redis.forget();
        redis.age = Duration.ZERO;

        grantOf(web2.trigger());
    }

    @Test
    void lockThatRedisShowsAsHeldIsNotGranted() {
        redis.setLock(JOB, OTHER_NODE, TTL);

        assertThat(refusalOf(web2.trigger()).kind()).isEqualTo(Kind.WAITS);
    }

    @Test
    void sweepFreesALapsedSocketLockThatRedisShowsAsFree() {
        takeInMysql("app_lock:dead", TTL);
        takeInMysql("app_lock:alive", TTL);
        time.advance(TTL);
        redis.setLock("app_lock:alive", OTHER_NODE, TTL);

        var unused = new LapsedLocks(both, TTL, time).clearSocketLocks();

        assertThat(mysql.lapsedSocketLocks().result()).containsExactly("app_lock:alive");
    }

    @Test
    void reservationExpiresWithoutRedis() {
        Contender node = new Contender("web3", time, both, job -> job.yieldsTo = List.of(Reservation.FLEET));
        takeInMysql(Reservation.FLEET, ofSeconds(5));
        redis.unreachable = true;
        time.advance(ofSeconds(5));

        grantOf(node.trigger());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAnImmediateRevocationEndsTheWait(boolean immediately) {
        String owner = web1.granted().run().ownerToken();
        redis.unreachable = true;
        time.advance(TTL);

        LockEvent event = new LockEvent(owner, JOB, "lock-revoked", "{}", false);
        assertThat(new LockOperations(both)
                        .revoke(new Revoke(List.of(JOB), owner, immediately, "ops", event))
                        .result())
                .isInstanceOf(LockOperations.Revocation.Revoked.class);
        time.advance(TTL);

        assertThat(web2.trigger().result())
                .isInstanceOf(immediately ? RaceOutcome.Granted.class : RaceOutcome.Refused.class);
    }

    @Test
    void runSurvivesARedisRestartDuringAMysqlOutage() {
        web1.lease(web1.granted());
        mysql.unreachable = true;
        time.advance(TTL.multipliedBy(2));

        redis.unreachable = true;
        time.advance(ofSeconds(20));
        redis.unreachable = false;
        time.advance(TTL.multipliedBy(2));

        assertThat(web1.losses).isEmpty();
    }

    @Test
    void runStopsRelyingOnRedisEvenIfMysqlDoesNotConfirmThat() {
        web1.lease(web1.granted());
        mysql.beforeWrite = write -> mysql.answersLost |= !write.reliesOnRedis();
        redis.unreachable = true;
        time.advance(ofSeconds(11));
        assertThat(lastStatement()).isFalse();

        mysql.unreachable = true;
        redis.unreachable = false;
        time.advance(TTL);

        assertThat(web1.losses).containsExactly(Lease.Loss.STORES_SILENT);
    }

    @Test
    void runReliesOnRedisAgainOnceMysqlHasStoredThat() {
        redis.unreachable = true;
        web1.lease(web1.granted());
        assertThat(lastStatement()).isFalse();

        redis.unreachable = false;
        time.advance(ofSeconds(1));
        mysql.unreachable = true;
        time.advance(TTL.multipliedBy(3));

        assertThat(web1.losses).isEmpty();
    }

    @Test
    void lateStatementIsRefusedAfterTheRunHasReturnedToRedis() {
        redis.unreachable = true;
        web1.lease(web1.granted());
        time.advance(ofSeconds(10));
        Write earlier = mysql.writes.get(mysql.writes.size() - 1);
        assertThat(earlier.reliesOnRedis()).isFalse();
        redis.unreachable = false;
        time.advance(ofSeconds(1));

        assertThat(mysql.write(earlier).result().applied()).isFalse();
    }

    @Test
    void execGetsNoLockWithoutMysql() {
        Contender exec = new Contender("exec", time, both, job -> job.exec = true);
        mysql.unreachable = true;

        assertThat(refusalOf(exec.poll()).kind()).isEqualTo(Kind.WAITS);
        assertThat(redis.owner(JOB)).isEmpty();
    }

    @Test
    void requiredRedisGrantsWithoutMysql() {
        LockStores stores = new LockStores(List.of(
                new LockStores.Member(redis, true, Contender.TIMEOUT),
                new LockStores.Member(mysql, false, Contender.TIMEOUT)));
        mysql.unreachable = true;

        grantOf(new Contender("web3", time, stores).trigger());
    }
}
