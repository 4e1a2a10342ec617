package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.lock.Contender.JOB;
import static io.github.indexercoordinator.lock.Contender.OTHER_NODE;
import static io.github.indexercoordinator.lock.Contender.TTL;
import static io.github.indexercoordinator.lock.Contender.anyOf;
import static io.github.indexercoordinator.lock.Contender.grantOf;
import static io.github.indexercoordinator.lock.Contender.ledgerIn;
import static io.github.indexercoordinator.lock.Contender.refusalOf;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.RaceOutcome.Recovering;
import io.github.indexercoordinator.lock.RaceOutcome.Refused;
import io.github.indexercoordinator.lock.RaceOutcome.Unavailable;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock that looks free may be in use, because a store has lost it or is unreachable. */
final class HiddenHolderTest {
    private final VirtualTime time = new VirtualTime();
    private final SilenceableStore redis = Contender.store("redis", time);
    private final SilenceableStore mysql = Contender.store("mysql", time);
    private final Contender web1 = new Contender("web1", time, anyOf(1, redis));
    private final Contender web2 = new Contender("web2", time, anyOf(1, redis));
    private final Duration recoveryTime = web1.race.recoveryTime();

    private void loseDataThatWeb1HasRead() {
        assertThat(web1.poll().result()).isInstanceOf(Refused.class);
        redis.forget();
    }

    /**
     * Simulates an {@code exec} process. All such processes have the same name, so they generate the same first owner
     * token.
     */
    private Contender execProcess(LockStores stores) {
        return new Contender("exec", time, stores, job -> job.exec = true);
    }

    @Test
    void secondDataLossStartsANewRecoveryWait() {
        web2.lease(web2.granted());
        loseDataThatWeb1HasRead();
        assertThat(web1.poll().result()).isInstanceOf(Recovering.class);
        time.advance(recoveryTime);

        loseDataThatWeb1HasRead();

        assertThat(web1.poll().result()).isInstanceOf(Recovering.class);
    }

    @Test
    void dataLossAfterATakeoverStartsANewRecoveryWait() {
        web2.granted();
        loseDataThatWeb1HasRead();
        assertThat(web1.poll().result()).isInstanceOf(Recovering.class);
        time.advance(recoveryTime);
        grantOf(web1.poll());

        redis.forget();

        assertThat(web1.poll().result()).isInstanceOf(Recovering.class);
    }

    @Test
    void dataLossIsNotMistakenForARestartBeforeTheLastHeartbeat() {
        web1.lease(web1.granted());
        time.advance(TTL.multipliedBy(5));
        redis.age = TTL.multipliedBy(2);

        redis.forget();

        assertThat(web1.poll().result()).isInstanceOf(Recovering.class);
    }

    @Test
    void dataLossIsNotMistakenForARestartBeforeTheLastRead() {
        web2.lease(web2.granted());
        redis.age = TTL.multipliedBy(2);

        loseDataThatWeb1HasRead();

        assertThat(web1.poll().result()).isInstanceOf(Recovering.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runIsNotAbandonedWhileItMayRestoreItsLock(boolean deploymentWaits) {
        Contender node = new Contender("web3", time, anyOf(1, redis), job -> job.yieldsTo = List.of(Deployment.LOCK));
        Contender holder = new Contender("web4", time, anyOf(1, redis), job -> job.atMostOnce = true);
        holder.lease(holder.granted());
        assertThat(node.poll().result()).isInstanceOf(Refused.class);
        redis.forget();
        if (deploymentWaits) {
            redis.setLock(Deployment.LOCK, OTHER_NODE, TTL);
        }

        assertThat(node.trigger().result()).isInstanceOf(Recovering.class);
        time.advance(recoveryTime);

        assertThat(refusalOf(node.poll()).kind()).isEqualTo(Kind.WAITS);
        assertThat(AbandonedRun.newest(node.memory.ledger())).isEmpty();
    }

    @Test
    void queueOnlyNodeDoesNotHideADataLossFromOtherNodes() {
        Contender node = new Contender("web3", time, anyOf(1, redis), job -> job.ineligible = true);
        web2.lease(web2.granted());
        assertThat(node.poll().result()).isInstanceOf(Refused.class);
        loseDataThatWeb1HasRead();

        assertThat(node.trigger().result()).isInstanceOf(Recovering.class);

        assertThat(web1.poll().result()).isInstanceOf(Recovering.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void recoveryWaitAppliesOnlyIfAMajorityOfStoresLostTheLastRun(int flushed) {
        List<SilenceableStore> servers = List.of(redis, mysql, Contender.store("third", time));
        Contender node = new Contender("web3", time, anyOf(2, servers.toArray(LockStore[]::new)));
        node.runOnce();

        servers.subList(0, flushed).forEach(SilenceableStore::forget);

        assertThat(node.trigger().result()).isInstanceOf(flushed == 1 ? RaceOutcome.Granted.class : Recovering.class);
    }

    @Test
    void triggerIsStoredAfterAWriteConflictDuringRecovery() {
        web2.runOnce();
        loseDataThatWeb1HasRead();
        redis.beforeWrite = write -> {
            redis.beforeWrite = later -> {};
            redis.setLedger(JOB, JsonObject.of("pause", 1));
        };

        Future<RaceOutcome> outcome = web1.trigger();
        time.advance(ofSeconds(1));

        assertThat(outcome.result()).isInstanceOf(Recovering.class);
        assertThat(ledgerIn(redis).hasPendingRun()).isTrue();
    }

    @Test
    void lockThatSurvivesAStoreRestartNeedsNoRecoveryWait() {
        web2.granted();
        redis.age = Duration.ZERO;

        assertThat(refusalOf(web1.trigger()).kind()).isEqualTo(Kind.WAITS);
    }

    @Test
    void pollRestoresALostPause() {
        web2.granted();
        time.advance(TTL);
        String unpaused = redis.ledger(JOB);
        var unused = new LockOperations(web2.stores).pause(JOB, new Pause.Order(TTL, "ops", ""));
        assertThat(refusalOf(web1.poll()).kind()).isEqualTo(Kind.PAUSED);
        redis.setLedger(JOB, new JsonObject(unpaused));

        assertThat(refusalOf(web1.poll()).kind()).isEqualTo(Kind.PAUSED);

        assertThat(ledgerIn(redis).pause().by()).isEqualTo("ops");
    }

    @Test
    void triggerQueuedDuringRecoverySurvivesASecondDataLoss() {
        web2.runOnce();
        loseDataThatWeb1HasRead();
        assertThat(web1.trigger().result()).isInstanceOf(Recovering.class);

        redis.forget();
        time.advance(recoveryTime);

        grantOf(web1.poll());
    }

    @Test
    void unconfirmedTriggerWriteDuringRecoveryIsReportedAsUnavailable() {
        web2.runOnce();
        loseDataThatWeb1HasRead();
        redis.answersLost = true;

        assertThat(web1.trigger().result()).isInstanceOf(Unavailable.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void idleJobsLedgerIsRestoredOnlyAfterTheRecoveryWait(boolean groupTaken) {
        Contender node = new Contender("web3", time, anyOf(1, redis), job -> job.locks = List.of(JOB, "group.a"));
        LastRun run = web2.runOnce().run();
        assertThat(node.poll().result()).isInstanceOf(Refused.class);
        redis.forget();
        if (groupTaken) {
            redis.setLock("group.a", OTHER_NODE, TTL);
        }

        assertThat(node.poll().result()).isInstanceOf(Recovering.class);
        assertThat(redis.ledger(JOB)).isEmpty();
        time.advance(recoveryTime);

        assertThat(refusalOf(node.poll()).kind()).isEqualTo(Kind.SETTLED);
        assertThat(ledgerIn(redis).fence()).isEqualTo(run.fence());
    }

    @Test
    void restartedStoreGrantsNothingForOneTtl() {
        redis.age = TTL.minusMillis(1);
        assertThat(web1.trigger().result()).isInstanceOf(Recovering.class);
        assertThat(redis.owner(JOB)).isEmpty();

        redis.age = TTL;

        grantOf(web1.poll());
    }

    @Test
    void takeoverWaitsAfterAReconnectForTheHolderToRestoreItsLock() {
        web2.granted();
        time.advance(TTL);
        web1.memory.reconnects().connected("redis", time.now());

        assertThat(web1.poll().result()).isEqualTo(new Recovering(recoveryTime, Optional.empty()));
        time.advance(recoveryTime);

        grantOf(web1.poll());
    }

    @Test
    void resumedCommandRenewsTheLockThatARestartedStoreHasKept() {
        Grant grant = grantOf(execProcess(anyOf(1, redis)).poll());
        redis.age = Duration.ZERO;

        assertThat(grantOf(execProcess(anyOf(1, redis)).race.resume()).run()).isEqualTo(grant.run());
    }

    @Test
    void resumedCommandGetsNoNewLockFromARestartedStore() {
        grantOf(execProcess(anyOf(1, redis)).poll());
        time.advance(TTL);
        redis.age = Duration.ZERO;

        assertThat(execProcess(anyOf(1, redis)).race.resume().result()).isInstanceOf(Recovering.class);
    }

    @Test
    void refusedResumeKeepsTheLocksThatItsCommandMayStillUse() {
        LockStores both = anyOf(1, redis, mysql);
        Grant grant = grantOf(execProcess(both).poll());
        redis.forget();
        redis.setLock(JOB, OTHER_NODE, TTL);

        assertThat(execProcess(both).race.resume().result()).isInstanceOf(Refused.class);

        assertThat(mysql.owner(JOB)).isEqualTo(grant.run().ownerToken());
    }

    /** Lets a node read another node's run, erases the data of both stores, and returns the reading node. */
    private Contender loseDataInBothStores(int quorum) {
        Contender holder = new Contender("web3", time, anyOf(quorum, redis, mysql));
        Contender node = new Contender("web4", time, anyOf(quorum, redis, mysql));
        holder.lease(holder.granted());
        assertThat(node.poll().result()).isInstanceOf(Refused.class);
        time.advance(ofSeconds(1));
        redis.forget();
        mysql.forget();
        return node;
    }

    @Test
    void restartOfOneStoreDoesNotExplainTheDataLossOfAnother() {
        Contender node = loseDataInBothStores(1);
        redis.age = Duration.ZERO;

        assertThat(node.poll().result()).isInstanceOf(Recovering.class);
    }

    @Test
    void triggerDuringRecoveryIsQueuedOnlyByAMajorityOfStores() {
        Contender node = loseDataInBothStores(2);
        redis.beforeWrite = write -> redis.unreachable = true;

        assertThat(node.trigger().result()).isInstanceOf(Unavailable.class);
    }

    @Test
    void missingLedgerOfAJobIsADataLossHoweverOldTheLastReadIs() {
        web2.lease(web2.granted());
        assertThat(web1.poll().result()).isInstanceOf(Refused.class);
        time.advance(TTL.multipliedBy(5));

        redis.forget();

        assertThat(web1.poll().result()).isInstanceOf(Recovering.class);
    }

    @Test
    void ownLockOfAnUnconfirmedGrantDoesNotSkipTheWaitAfterARestart() {
        redis.beforeWrite = write -> redis.age = Duration.ZERO;
        assertThat(web1.trigger().result()).isInstanceOf(Unavailable.class);
        assertThat(redis.owner(JOB)).isNotEmpty();

        assertThat(web1.trigger().result()).isInstanceOf(Recovering.class);
    }
}
