package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.AbandonedRun;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.SchedulePoller;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a schedule's slots during a store outage. The daily slot is at 01:02. */
@SuppressWarnings("NullAway.Init") // set by start()
final class WaitingSlotTest {
    private static final String DAILY = "schedule: '2 1 * * *'";
    private static final Instant SLOT = Instant.parse("1970-01-01T01:02:00Z");
    private static final String SLOT_ID = "1970-01-01T01:02Z";

    private final VirtualFleet fleet;
    private final Map<String, SchedulePoller> pollers = new LinkedHashMap<>();
    private final List<String> replies = new ArrayList<>();
    private ObservedFleet operator;
    private int sentSlots;

    WaitingSlotTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    private static String yaml(String keys) {
        return "triggers: { remember: 10s }\nindexers: { a: { scheduleZone: UTC, " + keys + " } }";
    }

    /**
     * Starts web1 and web2, and advances the clock to five seconds before the daily slot. Only the nodes in
     * {@code scheduling} receive the slots.
     */
    private void start(String keys, String... scheduling) throws Exception {
        operator = new ObservedFleet(fleet, yaml(keys));
        advanceTo(-5);
        for (String node : scheduling) {
            LiveConfiguration live = new LiveConfiguration(fleet.configuration(node));
            pollers.put(
                    node,
                    new SchedulePoller(
                            live, slot -> send(node, slot), fleet.wallClock().instant()));
        }
    }

    private void send(String node, Trigger slot) {
        sentSlots++;
        fleet.job(node, "a").trigger(Trigger.fromJson(slot.toJson()), reply -> replies.add(reply.getString("event")));
    }

    private void advanceTo(long secondsAfterSlot) {
        while (fleet.wallClock().instant().isBefore(SLOT.plusSeconds(secondsAfterSlot))) {
            fleet.advanceSeconds(1);
            pollers.values().forEach(poller -> poller.poll(fleet.wallClock().instant()));
        }
    }

    private void storeFails() {
        fleet.store().unreachable = true;
    }

    private void storeReturns() {
        fleet.store().unreachable = false;
        for (String node : List.of("web1", "web2")) {
            fleet.job(node, "a").onReconnected("mysql");
        }
    }

    /**
     * Runs an action against the store during the outage. No time passes, so the nodes' own retries do not reach the
     * store.
     */
    private void whileNodesAreCutOff(Runnable action) {
        fleet.store().unreachable = false;
        action.run();
        fleet.store().unreachable = true;
    }

    @ParameterizedTest
    @CsvSource({"10, whenBusy: skip", "90, whenBusy: queue", "295, catchUp: 6h", "90, onInterrupt: fail"})
    void dailySlotRunsOnceAfterAnOutage(int seconds, String key) throws Exception {
        start(DAILY + ", " + key, "web1", "web2");
        storeFails();
        advanceTo(seconds);
        assertThat(replies).containsExactly("waiting", "waiting");

        storeReturns();
        advanceTo(seconds + 30);
        fleet.exit(0, 0);
        advanceTo(900);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly(SLOT_ID);
        assertThat(fleet.published("lock-won", "source")).containsExactly("schedule");
        assertThat(fleet.published("skipped", "reason")).doesNotContain("unavailable");
        assertThat(replies).hasSize(2);
        assertThat(operator.problems()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2 1 * * *, 300", "'2,5 1 * * *', 480", "'2,3 1 * * *', 360"})
    void newestSlotIsGivenUpAfterItsGracePeriod(String schedule, int deadline) throws Exception {
        start("schedule: '" + schedule + "'", "web1");
        storeFails();
        advanceTo(deadline);
        assertThat(fleet.published("skipped", "reason")).isEmpty();

        advanceTo(deadline + 3);
        storeReturns();
        advanceTo(deadline + 60);

        assertThat(fleet.published("skipped", "reason")).containsExactly("unavailable");
        assertThat(Long.parseLong(fleet.published("skipped", "waitedMs").get(0)))
                .isBetween(300_000L, 303_000L);
        assertThat(fleet.runs()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'@every 5s'", "'* * * * *'", "'*/2 * * * *'"})
    void waitingSlotsMergeIntoTheNewestWithoutSkippedEvents(String schedule) throws Exception {
        start("whenBusy: queue, schedule: " + schedule, "web1");
        storeFails();
        advanceTo(600);

        assertThat(replies).hasSize(sentSlots).containsOnly("waiting");
        storeReturns();
        advanceTo(603);
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("1970-01-01T01:12Z");
        assertThat(fleet.published("skipped", "triggerId")).isEmpty();
        assertThat(fleet.job("web1", "a").status().getInteger("waiting")).isZero();
    }

    @Test
    void outageKeepsOneSlotInMemory() throws Exception {
        start("schedule: '@every 5s'", "web1");
        storeFails();

        advanceTo(600);

        assertThat(fleet.job("web1", "a").status().getInteger("waiting")).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "schedule"})
    void triggerBehindAWaitingSlotIsAnsweredWithinSeconds(String source) throws Exception {
        start(DAILY, "web1");
        storeFails();
        advanceTo(20);

        send("web1", new Trigger("a", Optional.of("manual"), source, true));
        advanceTo(24);

        assertThat(replies).containsExactly("waiting", "skipped");
        assertThat(fleet.published("skipped", "triggerId")).containsExactly("manual");
    }

    /** The wait is longer than {@code triggers.remember}, and a socket lock has replaced the last run in the ledger. */
    @ParameterizedTest
    @CsvSource({SLOT_ID + ", skip", SLOT_ID + ", queue", "manual, skip", "manual, queue"})
    void cutOffNodeSkipsASlotThatARunOnAnotherNodeCovered(String id, String whenBusy) throws Exception {
        start(DAILY + ", whenBusy: " + whenBusy, "web1");
        storeFails();
        advanceTo(id.equals(SLOT_ID) ? 0 : 30);
        whileNodesAreCutOff(() -> {
            fleet.trigger("web2", "a", id);
            fleet.exit(0, 0);
            fleet.lockBriefly("a", "backup");
        });
        advanceTo(90);

        storeReturns();
        advanceTo(200);

        assertThat(fleet.runs()).containsExactly("a@web2#1");
        assertThat(fleet.published("skipped", "reason")).containsExactly("duplicate");
    }

    @Test
    void deploymentDoesNotCoverAWaitingSlot() throws Exception {
        start(DAILY, "web1");
        storeFails();
        advanceTo(30);
        whileNodesAreCutOff(() -> operator.exec("--all").exit(0));

        storeReturns();
        advanceTo(60);

        assertThat(fleet.published("lock-won", "triggerId")).contains(SLOT_ID);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0s", "6h"})
    void cancelDropsTheWaitingSlotAndItsCatchUp(String catchUp) throws Exception {
        start(DAILY + ", catchUp: " + catchUp, "web1");
        storeFails();
        advanceTo(30);
        whileNodesAreCutOff(
                () -> assertThat(operator.cancel("a").dismissedMissedRun()).isTrue());

        storeReturns();
        advanceTo(200);

        assertThat(fleet.runs()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slotDueDuringAPauseIsRecordedAsDropped(boolean resumed) throws Exception {
        start(DAILY, "web1");
        operator.pause("a", resumed ? Duration.ofHours(1) : Duration.ofSeconds(20));
        storeFails();
        advanceTo(30);
        if (resumed) {
            whileNodesAreCutOff(() -> operator.resume("a"));
        }

        storeReturns();
        advanceTo(90);

        assertThat(fleet.runs()).isEmpty();
        assertThat(fleet.published("skipped", "reason")).containsExactly("paused");
        assertThat(DroppedTrigger.outstanding(fleet.ledger("a")).orElseThrow()).isBetween(SLOT, SLOT.plusSeconds(1));
        assertThat(operator.problems()).containsExactly("missed-run a");
    }

    @Test
    void waitingSlotSurvivesAPauseThatBeganAndEndedLater() throws Exception {
        start(DAILY, "web1");
        storeFails();
        advanceTo(10);
        whileNodesAreCutOff(() -> operator.pause("a", Duration.ofSeconds(5)));
        advanceTo(30);

        storeReturns();
        advanceTo(60);

        assertThat(fleet.runs()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"skip, 1", "queue, 2"})
    void slotDuringARunFollowsWhenBusy(String whenBusy, int runs) throws Exception {
        start(DAILY + ", whenBusy: " + whenBusy, "web1");
        fleet.trigger("web2", "a", "manual");
        storeFails();
        advanceTo(10);
        whileNodesAreCutOff(() -> fleet.exit(0, 0));
        advanceTo(20);

        storeReturns();
        advanceTo(60);

        assertThat(fleet.runs()).hasSize(runs);
    }

    /** The nodes' reads succeed, but web2 can store its result only three seconds later. */
    private void storeReturnsBeforeWeb2Writes() {
        fleet.store().beforeWrite =
                write -> fleet.store().unreachable = write.ownerToken().startsWith("web2:");
        storeReturns();
        for (int i = 0; i < 300; i++) {
            fleet.time().advance(Duration.ofMillis(10));
            fleet.store().unreachable = false;
        }
        fleet.store().beforeWrite = write -> {};
    }

    @Test
    void lateSlotDoesNotRepeatARunWhoseResultIsNotStoredYet() throws Exception {
        start(DAILY, "web1");
        storeFails();
        advanceTo(0);
        whileNodesAreCutOff(() -> fleet.trigger("web2", "a", SLOT_ID));
        fleet.exit(0, 0);
        advanceTo(90);

        storeReturnsBeforeWeb2Writes();
        advanceTo(200);

        assertThat(fleet.runs()).containsExactly("a@web2#1");
    }

    /** The run's lock outlasts the shorter outage, and expires in the longer one. */
    @ParameterizedTest
    @CsvSource({"-2, 10, 2", "-2, 90, 2", "5, 10, 1", "5, 90, 1"})
    void waitingSlotIsSkippedOnlyIfTheLastRunEndedAfterTheSlotTime(int runEnd, int outageEnd, int runs)
            throws Exception {
        start(DAILY, "web1");
        fleet.trigger("web2", "a", "manual");
        storeFails();
        advanceTo(runEnd);
        fleet.exit(0, 0);
        advanceTo(outageEnd);

        storeReturnsBeforeWeb2Writes();
        advanceTo(outageEnd + 30);

        assertThat(fleet.runs()).hasSize(runs);
    }

    @Test
    void runThatTheOutageInterruptedDoesNotCoverAWaitingSlot() throws Exception {
        start(DAILY + ", onInterrupt: fail", "web1");
        fleet.trigger("web2", "a", "manual");
        storeFails();
        advanceTo(60);
        assertThat(fleet.command(0).stopped().succeeded()).isTrue();
        fleet.exit(0, 143);
        advanceTo(90);

        storeReturnsBeforeWeb2Writes();
        advanceTo(200);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("manual", SLOT_ID);
    }

    @Test
    void slotDuringARunOfAPausedJobIsNotAMissedRun() throws Exception {
        start(DAILY, "web1");
        fleet.trigger("web2", "a", "manual");
        operator.pause("a", Duration.ofHours(1));
        storeFails();
        advanceTo(10);

        storeReturns();
        advanceTo(40);

        assertThat(fleet.published("skipped", "reason")).containsExactly("paused");
        assertThat(DroppedTrigger.outstanding(fleet.ledger("a"))).isEmpty();
    }

    @Test
    void partialRunDoesNotCoverAWaitingSlot() throws Exception {
        start(DAILY, "web1");
        storeFails();
        advanceTo(30);
        whileNodesAreCutOff(() -> {
            send("web2", Trigger.from(TriggerOrigin.CHANGELOG, "a", "changes"));
            fleet.exit(0, 0);
        });

        storeReturns();
        advanceTo(60);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("changes", SLOT_ID);
    }

    @Test
    void slotThatTheNodeNoticedLateKeepsItsOwnTime() throws Exception {
        start(DAILY, "web1");
        operator.pause("a", Duration.ofSeconds(10));
        storeFails();
        fleet.advanceSeconds(25);
        advanceTo(40);

        storeReturns();
        advanceTo(90);

        assertThat(fleet.published("skipped", "reason")).containsExactly("paused");
    }

    @Test
    void slotIsTriedOnceMoreAtTheEndOfItsGracePeriod() throws Exception {
        start(DAILY, "web1");
        storeFails();
        advanceTo(299);

        fleet.store().unreachable = false;
        advanceTo(330);

        assertThat(fleet.runs()).hasSize(1);
    }

    @Test
    void cancelBeforeTheSlotDropsNothing() throws Exception {
        start(DAILY, "web1");

        assertThat(operator.cancel("a").dismissedMissedRun()).isFalse();
    }

    /**
     * Only web2 remembers the run, and web2 restores the whole ledger only after the recovery wait for lock holders.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void slotIsNotRepeatedAfterTheStoreHasLostItsRun(int secondsEarlyOnWeb2) throws Exception {
        start(DAILY, "web1");
        storeFails();
        advanceTo(-secondsEarlyOnWeb2);
        whileNodesAreCutOff(() -> {
            fleet.trigger("web2", "a", SLOT_ID);
            fleet.exit(0, 0);
        });
        advanceTo(10);
        fleet.store().forget();

        storeReturns();
        advanceTo(12);
        assertThat(fleet.ledger("a").fence()).as("the loss stays visible").isZero();
        assertThat(fleet.ledger("a").hasPendingRun()).isFalse();
        advanceTo(200);

        assertThat(fleet.runs()).containsExactly("a@web2#1");
    }

    /** Only web2 runs the slot. The store then loses that run, and web1 is the first to reconnect. */
    private void storeLosesTheRunOfWeb2(int failoverAt) {
        fleet.cutOff("web1");
        advanceTo(0);
        fleet.trigger("web2", "a", SLOT_ID);
        fleet.exit(0, 0);
        advanceTo(failoverAt);
        fleet.cutOff("web2");
        fleet.store().forget();
        fleet.reconnect("web1");
    }

    /** A store counts as up once it accepts writes, but the connection for reads can return two seconds later. */
    private void web2ReconnectsAt(int second, int readDelay) {
        advanceTo(second);
        fleet.job("web2", "a").onReconnected("mysql");
        advanceTo(second + readDelay);
        fleet.restoreLink("web2");
    }

    /** The recovery time is 11 s. */
    @ParameterizedTest
    @CsvSource({"0, 2", "5, 0", "5, 2", "11, 0", "11, 2"})
    void slotIsNotRepeatedIfTheNodeOfItsRunReconnectsWithinTheRecoveryTime(int later, int readDelay) throws Exception {
        start(DAILY + ", onInterrupt: fail", "web1");
        storeLosesTheRunOfWeb2(30);

        web2ReconnectsAt(30 + later, readDelay);
        advanceTo(200);

        assertThat(fleet.runs()).containsExactly("a@web2#1");
    }

    /** After 400 s, the slot no longer waits, and only the catch-up requests its run. */
    @ParameterizedTest
    @CsvSource({"30, 5", "400, 0", "400, 5", "400, 11"})
    void catchUpDoesNotRepeatARunThatTheStoreHasLost(int failoverAt, int later) throws Exception {
        start(DAILY + ", catchUp: 6h", "web1");
        String beforeTheRun = fleet.store().ledger("a");
        storeLosesTheRunOfWeb2(failoverAt);
        fleet.store().setLedger("a", new JsonObject(beforeTheRun));

        web2ReconnectsAt(failoverAt + later, 2);
        advanceTo(600);

        assertThat(fleet.runs()).containsExactly("a@web2#1");
    }

    @Test
    void slotIsNotRepeatedInPlaceOfTheRetryThatTheStoreHasLost() throws Exception {
        start(DAILY + ", retries: [5s], group: g", "web1");
        fleet.cutOff("web1");
        advanceTo(0);
        fleet.trigger("web2", "a", SLOT_ID);
        fleet.exit(0, 1);
        fleet.store().setLock("group.g", "a script", Duration.ofMinutes(1));
        advanceTo(15);
        fleet.cutOff("web2");
        fleet.store().forget();
        fleet.reconnect("web1");

        web2ReconnectsAt(25, 0);
        advanceTo(200);

        assertThat(fleet.published("lock-won", "source")).containsExactly("test", "retry");
    }

    @Test
    void pollDuringTheRecoveryWaitDoesNotSettleACrashedRunWithoutReportingIt() throws Exception {
        start(DAILY + ", onInterrupt: fail");
        fleet.trigger("web2", "a", SLOT_ID);
        fleet.kill("web2");
        storeFails();
        advanceTo(100);

        fleet.store().unreachable = false;
        fleet.reconnect("web1");
        advanceTo(200);

        assertThat(AbandonedRun.newest(fleet.ledger("a"))).isPresent();
    }

    @Test
    void catchUpRunsOnceAfterTheRecoveryWait() throws Exception {
        start(DAILY + ", catchUp: 6h", "web1");
        storeFails();
        advanceTo(400);

        storeReturns();
        advanceTo(420);
        fleet.exit(0, 0);
        advanceTo(600);

        assertThat(fleet.published("lock-won", "source")).containsExactly("catch-up");
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly(SLOT_ID);
    }

    @Test
    void waitingSlotSurvivesAPauseThatEndedBeforeTheSlotTime() throws Exception {
        start(DAILY, "web1");
        operator.pause("a", Duration.ofSeconds(2));
        storeFails();
        advanceTo(30);

        storeReturns();
        advanceTo(60);

        assertThat(fleet.runs()).hasSize(1);
    }

    /** The command has not started, so only the stored slot id shows that the {@code exec} has claimed the slot. */
    @Test
    void slotThatAWaitingExecHasTakenStartsNoRun() throws Exception {
        start(DAILY + ", group: g", "web1");
        fleet.cutOff("web1");
        fleet.store().setLock("group.g", "a script", Duration.ofSeconds(20));
        advanceTo(0);
        assertThat(operator.attempt("a", operator.slotCall()).hasStarted()).isFalse();
        advanceTo(30);

        fleet.reconnect("web1");
        advanceTo(90);

        assertThat(fleet.runs()).isEmpty();
        assertThat(fleet.published("skipped", "reason")).containsExactly("duplicate");
    }

    /**
     * An {@code exec} that is in progress at the slot's time does not make the job busy, so the slot is skipped as
     * paused.
     */
    @Test
    void slotDueDuringBothAnExecAndAPauseIsDropped() throws Exception {
        start(DAILY, "web1");
        operator.pause("a", Duration.ofSeconds(10));
        ObservedFleet.ExecProcess exec = operator.exec("a");
        fleet.cutOff("web1");
        advanceTo(20);
        exec.exit(0);

        fleet.reconnect("web1");
        advanceTo(90);

        assertThat(fleet.runs()).isEmpty();
        assertThat(fleet.published("skipped", "reason")).containsExactly("paused");
    }

    @Test
    void stoppingNodeGivesUpAWaitingSlotAtOnce() throws Exception {
        start(DAILY, "web1");
        storeFails();
        advanceTo(10);

        Future<Void> stopped = fleet.job("web1", "a").stop();

        assertThat(stopped.succeeded()).isTrue();
        assertThat(fleet.published("skipped", "reason")).containsExactly("unavailable");
    }

    @Test
    void removedJobDoesNotWaitForItsSlot() throws Exception {
        start(DAILY, "web1");
        storeFails();
        advanceTo(10);

        Future<Void> retired = fleet.job("web1", "a").retire();
        advanceTo(12);

        assertThat(retired.succeeded()).isTrue();
        assertThat(fleet.published("skipped", "reason")).containsExactly("unavailable");
    }

    @Test
    void disablingAJobWithAWaitingSlotLeavesNoPendingRun() throws Exception {
        start(DAILY, "web1");
        storeFails();
        advanceTo(10);

        operator.reload(yaml(DAILY + ", enabled: false"));
        advanceTo(20);
        storeReturns();
        advanceTo(60);

        assertThat(fleet.ledger("a").hasPendingRun()).isFalse();
    }
}
