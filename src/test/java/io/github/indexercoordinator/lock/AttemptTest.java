package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.lock.Contender.JOB;
import static io.github.indexercoordinator.lock.Contender.LEASE;
import static io.github.indexercoordinator.lock.Contender.OTHER_NODE;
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

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.RaceOutcome.Refused;
import io.github.indexercoordinator.lock.RaceOutcome.Unavailable;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when an attempt to take a job's locks grants a run, refuses it, or reads the store again. */
final class AttemptTest {
    private final VirtualTime time = new VirtualTime();
    private final SilenceableStore redis = Contender.store("redis", time);
    private final Contender web1 = node("web1", job -> {});
    private final Contender web2 = node("web2", job -> {});

    private Contender node(String name, Consumer<Contender.Settings> settings) {
        return new Contender(name, time, anyOf(1, redis), settings);
    }

    private TriggerRequest request(String id) {
        return new TriggerRequest(Optional.of(id), "test", time.now());
    }

    private void pause(Duration length) {
        assertThat(new LockOperations(web2.stores)
                        .pause(JOB, new Pause.Order(length, "ops", ""))
                        .succeeded())
                .isTrue();
    }

    /**
     * Runs the job for 100 ms. After such a short run, the node's next race predicts the store's state instead of
     * reading it.
     */
    private void runInstantly(Contender node) {
        Grant grant = grantOf(node.trigger());
        time.advance(ofMillis(100));
        node.complete(node.lease(grant), grant);
        time.advance(ofMillis(100));
    }

    @Test
    void unreleasedOwnRunBlocksANewRunEvenIfItsLockHasExpired() {
        Contender node = node("web3", job -> job.queuesWhenBusy = false);
        node.granted();
        time.advance(TTL);

        Future<RaceOutcome> outcome = node.race.run(() -> List.of(request("t")), () -> true);

        assertThat(refusalOf(outcome).kind()).isEqualTo(Kind.COVERED);
        assertThat(redis.owner(JOB)).isEmpty();
    }

    @Test
    void deadRunCoversNoTriggerWhileAnotherProcessHasItsLock() {
        web1.granted();
        time.advance(TTL);
        redis.setLock(JOB, OTHER_NODE, TTL);

        Future<RaceOutcome> outcome =
                node("web3", job -> job.queuesWhenBusy = false).trigger();

        assertThat(refusalOf(outcome).kind()).isEqualTo(Kind.WAITS);
        assertThat(ledgerIn(redis).hasQueuedTrigger()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {JOB, "group.a", Deployment.LOCK})
    void eachObservedLockQueuesTheTriggerUntilItExpires(String lock) {
        Contender node = node("web3", job -> {
            job.locks = List.of(JOB, "group.a");
            job.yieldsTo = List.of(Deployment.LOCK);
        });
        redis.setLock(lock, OTHER_NODE, ofSeconds(30));

        assertThat(node.trigger().result())
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.blockedFor()).isEqualTo(ofSeconds(30)));
        time.advance(ofSeconds(30));

        assertThat(grantOf(node.poll()).run().ownerToken()).isEqualTo(redis.owner("group.a"));
    }

    @ParameterizedTest
    @CsvSource({"true, WAITS", "false, COVERED"})
    void externalLockQueuesOrCoversATrigger(boolean waits, Kind expected) {
        Contender node = node("web3", job -> job.waitsForExternalLocks = waits);
        redis.setLock(JOB, "script", TTL);

        assertThat(refusalOf(node.trigger()).perTrigger()).containsExactly(expected);
        assertThat(ledgerIn(redis).hasPendingRun()).isEqualTo(waits);
    }

    @Test
    void lockThatIsTakenBetweenTheReadAndTheWriteQueuesTheTrigger() {
        redis.beforeWrite = write -> redis.setLock(JOB, OTHER_NODE, TTL);

        Future<RaceOutcome> outcome = web1.trigger();
        time.advance(ofSeconds(1));

        assertThat(refusalOf(outcome).kind()).isEqualTo(Kind.WAITS);
        assertThat(ledgerIn(redis).hasQueuedTrigger()).isTrue();
    }

    @Test
    void grantThatLeavesOnlyTheStopTimeStartsNoRun() {
        Promise<Void> reply = delayReplies(redis);
        Future<RaceOutcome> outcome = web1.trigger();

        time.advance(LEASE.minus(STOP_TIME));
        reply.complete();

        assertThat(outcome.result()).isInstanceOf(Unavailable.class);
    }

    @Test
    void storeThatRestartsBetweenTheReadAndTheWriteStartsNoRun() {
        redis.beforeWrite = write -> redis.age = Duration.ZERO;

        assertThat(web1.trigger().result()).isInstanceOf(Unavailable.class);
    }

    @Test
    void grantWhoseReplyWasLostIsRepeatedAsTheSameRun() {
        TriggerRequest trigger = request("t");
        redis.answersLost = true;
        assertThat(web1.trigger(trigger).result()).isInstanceOf(Unavailable.class);
        LastRun stored = ledgerIn(redis).last();
        redis.answersLost = false;
        time.advance(ofSeconds(1));

        assertThat(grantOf(web1.trigger(trigger)).run()).isEqualTo(stored);
    }

    @Test
    void unconfirmedGrantIsFreedIfTheJobHasBeenPaused() {
        redis.answersLost = true;
        assertThat(web1.trigger().result()).isInstanceOf(Unavailable.class);
        redis.answersLost = false;
        pause(TTL);

        assertThat(refusalOf(web1.poll()).kind()).isEqualTo(Kind.PAUSED);

        assertThat(redis.owner(JOB)).isEmpty();
        assertThat(ledgerIn(redis).hasPendingRun()).isTrue();
    }

    @Test
    void closedRaceRetractsItsUnconfirmedGrantWhenTheStoreReturns() {
        redis.answersLost = true;
        assertThat(web1.trigger().result()).isInstanceOf(Unavailable.class);
        assertThat(web1.race.mayHoldPartialLocks()).isTrue();
        redis.answersLost = false;
        redis.unreachable = true;

        assertThat(web1.race.close().succeeded()).isTrue();
        time.advance(ofSeconds(25));
        redis.unreachable = false;
        time.advance(ofSeconds(10));

        assertThat(redis.owner(JOB)).isEmpty();
        assertThat(ledgerIn(redis).hasPendingRun()).isTrue();
    }

    @Test
    void eachRunHasItsOwnToken() {
        assertThat(web1.runOnce().run().ownerToken())
                .isNotEqualTo(web1.runOnce().run().ownerToken());
    }

    @Test
    void failedTriggerIsRetriedWithinASecondButAFailedPollWaitsLonger() {
        redis.unreachable = true;

        assertThat(((Unavailable) web1.trigger().result()).retryIn()).isBetween(ofMillis(500), ofSeconds(1));
        assertThat(web1.poll().result()).isEqualTo(new Unavailable(web1.race.recoveryTime()));
    }

    @Test
    void pausedJobIsReadAgainJustAfterItsPause() {
        pause(ofSeconds(30));

        assertThat(((Refused) web1.trigger().result()).blockedFor()).isEqualTo(ofMillis(30_001));
        assertThat(DroppedTrigger.outstanding(ledgerIn(redis))).isPresent();
    }

    @Test
    void pauseReadByAFailedAttemptSurvivesADataLoss() {
        pause(TTL);
        redis.answersLost = true;
        assertThat(web1.trigger().result()).isInstanceOf(Unavailable.class);
        redis.answersLost = false;
        redis.forget();

        assertThat(refusalOf(web1.trigger()).kind()).isEqualTo(Kind.PAUSED);
    }

    @Test
    void triggerJustAfterARunNeedsOnlyTheWrite() {
        runInstantly(web1);
        redis.requests.set(0);

        grantOf(web1.trigger());

        assertThat(redis.requests).hasValue(1);
    }

    @Test
    void wrongStatePredictionIsCorrectedByTheReplyToTheWrite() {
        runInstantly(web1);
        String holder = grantOf(web2.trigger()).run().ownerToken();
        time.advance(ofMillis(100));
        redis.requests.set(0);

        assertThat(refusalOf(web1.trigger()).kind()).isEqualTo(Kind.WAITS);

        assertThat(redis.owner(JOB)).isEqualTo(holder);
        assertThat(redis.requests).as("the grant and the queued trigger").hasValue(2);
    }

    @Test
    void pollReadsTheStoreInsteadOfPredictingARefusal() {
        runInstantly(web1);
        grantOf(web2.trigger());

        assertThat(refusalOf(web1.poll()).kind()).isEqualTo(Kind.COVERED);
    }

    @Test
    void storeIsReadBeforeAnOldTriggerIsSettled() {
        TriggerRequest old = request("old");
        runInstantly(web1);
        redis.requests.set(0);

        grantOf(web1.trigger(old, request("new")));

        assertThat(redis.requests).as("a read and the grant").hasValue(2);
    }

    @Test
    void deploymentThatAPollHasSeenPreventsAPredictedGrant() {
        Contender node = node("web3", job -> job.yieldsTo = List.of(Deployment.LOCK));
        runInstantly(node);
        redis.setLock(Deployment.LOCK, OTHER_NODE, TTL);
        assertThat(refusalOf(node.poll()).kind()).isEqualTo(Kind.SETTLED);

        assertThat(refusalOf(node.trigger()).kind()).isEqualTo(Kind.WAITS);
    }

    @Test
    void pollsAndRepeatedTriggersWriteNothing() {
        web2.runOnce();
        redis.writes.clear();
        assertThat(refusalOf(web1.poll()).kind()).isEqualTo(Kind.SETTLED);
        assertThat(redis.writes).isEmpty();

        web2.granted();
        TriggerRequest trigger = request("t");
        assertThat(refusalOf(web1.trigger(trigger)).kind()).isEqualTo(Kind.WAITS);
        redis.writes.clear();
        assertThat(refusalOf(web2.trigger(trigger)).kind()).isEqualTo(Kind.WAITS);
        assertThat(redis.writes).isEmpty();
    }

    @Test
    void skippedTriggerIsStoredAndItsLockHolderIsRemembered() {
        web2.granted();
        Contender node = node("web3", job -> job.queuesWhenBusy = false);
        TriggerRequest trigger = request("t");

        assertThat(refusalOf(node.trigger(trigger)).kind()).isEqualTo(Kind.COVERED);

        assertThat(ledgerIn(redis).triggerIds()).containsKey(TriggerRequest.key("t"));
        assertThat(node.race.coveredBy(trigger).flatMap(Holder::node)).contains("web2");
    }

    @Test
    void runThatIsGivenUpIsStoredAsFailed() {
        for (int node = 0; node < Decision.MAX_DEATHS; node++) {
            Contender dying = node("dying" + node, job -> {});
            grantOf(node == 0 ? dying.trigger() : dying.poll());
            time.advance(TTL);
        }

        assertThat(refusalOf(web1.poll()).kind()).isEqualTo(Kind.GIVEN_UP);

        assertThat(ledgerIn(redis).last().info().outcome()).isEqualTo(RunOutcome.GIVEN_UP);
        assertThat(ledgerIn(redis).last().info().endedAtMillis())
                .isEqualTo(time.now().toMillis());
    }

    @Test
    void newTriggerStartsARunAfterTheLastPermittedDeath() {
        for (int death = 0; death < Decision.MAX_DEATHS; death++) {
            node("dying" + death, job -> {}).granted();
            time.advance(TTL);
        }

        assertThat(grantOf(web1.trigger(request("new"))).run().info().triggerId())
                .isEqualTo("new");
    }

    @Test
    void jobThatARunAwaitsStillYieldsToADeployment() {
        Contender node = node("web3", job -> job.yieldsTo = List.of(Deployment.LOCK, Reservation.FLEET));
        assertThat(AwaitedByRun.mark(new LockOperations(node.stores), JOB).succeeded())
                .isTrue();
        redis.setLock(Deployment.LOCK, OTHER_NODE, TTL);

        assertThat(refusalOf(node.trigger()).kind()).isEqualTo(Kind.WAITS);
    }

    @Test
    void externalHolderOfAGroupDoesNotCoverATriggerBehindARun() {
        Contender node = node("web3", job -> {
            job.locks = List.of(JOB, "group.catalog");
            job.waitsForExternalLocks = false;
        });
        web2.granted();
        redis.setLock("group.catalog", "external", TTL);

        assertThat(refusalOf(node.trigger()).perTrigger()).containsExactly(Kind.WAITS);
        assertThat(ledgerIn(redis).hasQueuedTrigger()).isTrue();
    }
}
