package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.lock.Contender.HEARTBEAT;
import static io.github.indexercoordinator.lock.Contender.JOB;
import static io.github.indexercoordinator.lock.Contender.LEASE;
import static io.github.indexercoordinator.lock.Contender.STOP_TIME;
import static io.github.indexercoordinator.lock.Contender.TIMEOUT;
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

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.Lease.Loss;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualTime;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the deadlines and heartbeats of a lease. */
final class LeaseTest {
    private final VirtualTime time = new VirtualTime();
    private final Duration start = time.now();
    private final SilenceableStore redis = Contender.store("redis", time);
    private final SilenceableStore mysql = Contender.store("mysql", time);
    private final Contender web1 = new Contender("web1", time, anyOf(1, mysql));

    @CanIgnoreReturnValue
    private static Lease startRun(Contender node) {
        return node.lease(grantOf(node.trigger()));
    }

    /**
     * Asserts that the loss is reported exactly {@code STOP_TIME} before the end of a lease requested at {@code sent}.
     */
    private void assertLostInTime(Contender node, Duration sent) {
        time.advanceTo(sent.plus(LEASE).minus(STOP_TIME).minusMillis(1));
        assertThat(node.losses).isEmpty();
        time.advance(ofMillis(1));
        assertThat(node.losses).containsExactly(Loss.STORES_SILENT);
    }

    @Test
    void leaseIsCountedFromTheGrantRequestAndNotFromTheReply() {
        Promise<Void> reply = delayReplies(mysql);
        Future<RaceOutcome> outcome = web1.trigger();
        time.advance(ofSeconds(20));
        reply.complete();
        mysql.unreachable = true;

        assertThat(web1.lease(grantOf(outcome)).validUntil()).isEqualTo(start.plus(LEASE));
        assertLostInTime(web1, start);
    }

    @Test
    void renewalIsCountedFromItsRequestAndNotFromItsReply() {
        Lease lease = startRun(web1);
        Duration sent = start.plus(HEARTBEAT);
        Promise<Void> reply = delayReplies(mysql);
        time.advanceTo(sent.plusSeconds(20));
        reply.complete();
        mysql.unreachable = true;

        assertThat(lease.validUntil()).isEqualTo(sent.plus(LEASE));
        assertThat(web1.deadlines).containsExactly(sent.plus(LEASE));
        assertLostInTime(web1, sent);
        time.advance(STOP_TIME);
        assertThat(mysql.owner(JOB)).as("the lock outlasts the work").isNotEmpty();
    }

    @Test
    void leaseEndsBeforeItsLockEvenIfTheStoresClockIsOnePercentFast() {
        SilenceableStore fast = new SilenceableStore("fast", () -> time.now().toNanos() / 1000 * 101 / 100);
        Lease lease = startRun(new Contender("web1", time, anyOf(1, fast)));
        fast.unreachable = true;

        time.advanceTo(lease.validUntil());

        assertThat(fast.owner(JOB)).isNotEmpty();
    }

    @Test
    void eachHeartbeatPassesItsDeadlineToTheGuard() {
        startRun(web1);

        time.advance(HEARTBEAT.multipliedBy(2));

        assertThat(web1.deadlines)
                .containsExactly(
                        start.plus(HEARTBEAT).plus(LEASE),
                        start.plus(HEARTBEAT.multipliedBy(2)).plus(LEASE));
        assertThat(mysql.writes).extracting(Write::ttl).containsOnly(TTL);
    }

    @Test
    void heartbeatRenewsGroupLocks() {
        Contender node = new Contender("web1", time, anyOf(1, mysql), job -> job.locks = List.of(JOB, "group.a"));
        startRun(node);

        time.advance(TTL.multipliedBy(2));

        assertThat(mysql.owner("group.a")).isNotEmpty().isEqualTo(mysql.owner(JOB));
    }

    @Test
    void hangingHeartbeatDoesNotDelayTheLeaseLoss() {
        startRun(web1);
        var unused = delayReplies(mysql);

        assertLostInTime(web1, start);
    }

    @Test
    void heartbeatWithALostReplyDoesNotExtendTheLease() {
        startRun(web1);
        mysql.answersLost = true;

        assertLostInTime(web1, start);
        assertThat(web1.deadlines).isEmpty();
    }

    @Test
    void failedHeartbeatIsRetriedBeforeTheNextInterval() {
        Lease lease = startRun(web1);
        mysql.unreachable = true;
        time.advance(HEARTBEAT);
        mysql.unreachable = false;

        time.advance(ofMillis(250));

        assertThat(lease.validUntil()).isEqualTo(time.now().plus(LEASE));
    }

    @Test
    void heartbeatConflictingWithAQueuedTriggerExtendsTheLeaseOnlyOnRetry() {
        Lease lease = startRun(web1);
        time.advance(ofSeconds(1));
        assertThat(refusalOf(new Contender("web2", time, anyOf(1, mysql)).trigger())
                        .kind())
                .isEqualTo(Kind.WAITS);

        time.advanceTo(start.plus(HEARTBEAT));
        assertThat(lease.validUntil()).isEqualTo(start.plus(LEASE));
        time.advance(ofMillis(5));

        assertThat(lease.validUntil()).isGreaterThan(start.plus(HEARTBEAT).plus(LEASE));
        assertThat(ledgerIn(mysql).hasQueuedTrigger()).isTrue();
        assertThat(web1.memory.ledger().hasQueuedTrigger()).isTrue();
    }

    @Test
    void heartbeatRestoresAQueuedTriggerThatTheStoreHasLost() {
        startRun(web1);
        time.advance(ofSeconds(1));
        assertThat(refusalOf(new Contender("web2", time, anyOf(1, mysql)).trigger())
                        .kind())
                .isEqualTo(Kind.WAITS);
        time.advance(HEARTBEAT);
        mysql.forget();

        time.advance(HEARTBEAT);

        assertThat(ledgerIn(mysql).hasQueuedTrigger()).isTrue();
    }

    @Test
    void deadlineTimerThatFiresEarlyIsSetAgain() {
        Timers early = (delay, action) -> time.after(delay.toSeconds() > 0 ? delay.minusMillis(5) : delay, action);
        Grant grant = grantOf(web1.trigger());
        new Lease(web1.terms, grant, web1.stores, web1.memory, early, time, new Random(1), web1).start();
        var unused = delayReplies(mysql);

        assertLostInTime(web1, start);
    }

    @Test
    void frozenNodeLosesTheLeaseEvenIfTheStoreIsUp() {
        startRun(web1);

        time.freeze(LEASE.minus(STOP_TIME));
        time.advance(Duration.ZERO);

        assertThat(web1.losses).containsExactly(Loss.EXPIRED);
    }

    @Test
    void lostLeaseIsReportedOnceAndKeepsItsLockWhileTheWorkStops() {
        startRun(web1);
        mysql.unreachable = true;
        assertLostInTime(web1, start);
        mysql.unreachable = false;

        time.advance(TTL.multipliedBy(2));

        assertThat(mysql.owner(JOB)).isNotEmpty();
        assertThat(web1.losses).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 11", "4, 10", "20, 20"})
    void slowReplyBringsTheNextHeartbeatForward(int replySeconds, int nextHeartbeatSeconds) {
        Promise<Void> reply = delayReplies(mysql);
        Future<RaceOutcome> outcome = web1.trigger();
        time.advance(ofSeconds(replySeconds));
        reply.complete();
        web1.lease(grantOf(outcome));

        Duration next = start.plusSeconds(nextHeartbeatSeconds);
        time.advanceTo(next);

        assertThat(web1.deadlines).containsExactly(next.plus(LEASE));
    }

    @Test
    void renewNowRestoresALostLockAtOnceAndReplacesTheNextHeartbeat() {
        Lease lease = startRun(web1);
        time.advance(ofSeconds(5));
        mysql.forget();

        lease.renewNow();
        time.advance(ofMillis(5));
        assertThat(mysql.owner(JOB)).isNotEmpty();

        time.advanceTo(start.plusSeconds(14));
        assertThat(web1.deadlines).hasSize(1);
    }

    @Test
    void storeHasAtMostOneHeartbeatInFlight() {
        Lease lease = startRun(web1);
        var unused = delayReplies(mysql);
        time.advance(HEARTBEAT);
        mysql.writes.clear();

        lease.renewNow();
        time.advance(HEARTBEAT.multipliedBy(2));

        assertThat(mysql.writes).isEmpty();
    }

    @Test
    void leaseIsLostIfARequiredStoreIsDown() {
        Contender node = new Contender("web1", time, withRequired(redis, mysql));
        startRun(node);
        mysql.unreachable = true;

        assertLostInTime(node, start);
        assertThat(node.deadlines).containsOnly(start.plus(LEASE));
    }

    @Test
    void leaseIsLostIfAStoreThatOnlyItsJobRequiresIsDown() {
        Contender node =
                new Contender("web1", time, anyOf(1, redis, mysql), job -> job.requiredStore = Optional.of("mysql"));
        startRun(node);
        mysql.unreachable = true;

        assertLostInTime(node, start);
    }

    @Test
    void leaseLastsWhileAMajorityOfStoresConfirmsRenewals() {
        SilenceableStore third = Contender.store("third", time);
        Contender node = new Contender("web1", time, anyOf(2, redis, mysql, third));
        Lease lease = startRun(node);
        third.unreachable = true;
        time.advance(TTL);
        assertThat(lease.heldIn()).containsExactly("redis", "mysql");
        mysql.unreachable = true;

        assertLostInTime(node, start.plus(TTL));
    }

    @Test
    void leaseIsAboutToEndFiveTimeoutsBeforeItsEnd() {
        Lease lease = startRun(web1);
        time.freeze(LEASE.minus(TIMEOUT.multipliedBy(5)).minusMillis(1));
        assertThat(lease.isAboutToEnd()).isFalse();

        time.freeze(ofMillis(1));

        assertThat(lease.isAboutToEnd()).isTrue();
    }

    @Test
    void amendmentIsStoredWithTheNextHeartbeat() {
        Lease lease = startRun(web1);
        Pause pause = new Pause(1, 2, "ops", "", 0);

        lease.amend(ledger -> ledger.paused(pause));
        assertThat(web1.memory.ledger().pause()).isEqualTo(pause);
        time.advance(HEARTBEAT);

        assertThat(ledgerIn(mysql).pause()).isEqualTo(pause);
    }
}
