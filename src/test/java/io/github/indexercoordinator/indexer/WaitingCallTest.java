package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.CallGrace;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerDecisions;
import io.github.indexercoordinator.trigger.TriggerParser;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests calls of {@code trigger --slot} during a store outage. The daily crontab line runs at 01:02. */
@SuppressWarnings("NullAway.Init") // set by start()
final class WaitingCallTest {
    private static final String DAILY = "expectSchedule: '2 1 * * *'";
    private static final Instant SLOT = Instant.parse("1970-01-01T01:02:00Z");
    private static final String ID = "1970-01-01T01:02Z";

    private final VirtualFleet fleet;
    private ObservedFleet operator;
    private TriggerParser parser;
    private boolean loginIsRefused;

    WaitingCallTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    /** Starts web1 and web2, and advances the clock to five seconds before the crontab line runs. */
    private void start(String keys) throws Exception {
        operator = new ObservedFleet(fleet, "indexers: { a: { scheduleZone: UTC, " + keys + " } }");
        LiveConfiguration live = new LiveConfiguration(fleet.configuration("web1"));
        parser = new TriggerParser(new KnownJobs(live), CallGrace.of(live, fleet.wallClock(), () -> loginIsRefused));
        advanceTo(-5);
    }

    private void advanceTo(long secondsAfterSlot) {
        fleet.time().advance(Duration.between(fleet.wallClock().instant(), SLOT.plusSeconds(secondsAfterSlot)));
    }

    private void storeFails() {
        fleet.cutOff("web1");
        fleet.cutOff("web2");
    }

    private void storeReturns() {
        fleet.reconnect("web1");
        fleet.reconnect("web2");
    }

    /** A call that repeats its request as the launcher does, until the trigger is decided or the grace period ends. */
    private final class Call {
        private final String node;
        private final String id;
        private final Duration calledAt = fleet.time().now();
        private String result = "waiting";
        private Duration waited = Duration.ZERO;

        Call(String node, String id) {
            this.node = node;
            this.id = id;
            send();
        }

        private void send() {
            long age = fleet.time().now().minus(calledAt).toMillis();
            submit(node, JsonObject.of("indexer", "a", "id", id, TriggerParser.CALLED_MS_AGO, age))
                    .future()
                    .onSuccess(this::onAnswer);
        }

        private void onAnswer(JsonObject answer) {
            waited = fleet.time().now().minus(calledAt);
            Duration remaining = TriggerDecisions.remainingWait(answer).orElse(null);
            if (remaining == null) {
                result = TriggerDecisions.confirms(answer) ? "confirmed" : answer.getString("reason");
            } else if (remaining.isZero()) {
                result = "gave up";
            } else {
                fleet.time().after(Duration.ofMillis(Math.min(7000, remaining.toMillis())), this::send);
            }
        }
    }

    @CanIgnoreReturnValue
    private Promise<JsonObject> submit(String node, JsonObject message) {
        Trigger trigger = parser.parse(message, "door").triggers().get(0);
        Promise<JsonObject> answer = Promise.promise();
        fleet.job(node, "a").trigger(Trigger.fromJson(trigger.toJson()), answer::complete);
        return answer;
    }

    @CanIgnoreReturnValue
    private Call callAtTheSlot(String node) {
        advanceTo(0);
        return new Call(node, ID);
    }

    @ParameterizedTest
    @CsvSource({"10, skip", "90, queue", "299, skip"})
    void callsOfTwoServersCauseOneRunAfterTheOutage(int seconds, String whenBusy) throws Exception {
        start(DAILY + ", whenBusy: " + whenBusy);
        storeFails();
        List<Call> calls = List.of(callAtTheSlot("web1"), callAtTheSlot("web2"));
        advanceTo(seconds);

        storeReturns();
        advanceTo(seconds + 20);
        fleet.exit(0, 0);
        advanceTo(900);

        assertThat(calls).extracting(call -> call.result).containsOnly("confirmed");
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly(ID);
        assertThat(fleet.published("skipped", "reason")).doesNotContain("unavailable");
        assertThat(operator.problems()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                DAILY + "                       | 300",
                "expectSchedule: '*/2 * * * *'  | 120",
                "expectSchedule: '@every 5s'    | 60",
                "schedule: '5 1 * * *'          | 180",
                "expectEvery: 1h                | 60",
                "whenBusy: skip                 | 60"
            })
    void callGivesUpAtTheNextExpectedSlotAndIsListedAsMissed(String keys, int grace) throws Exception {
        start(keys);
        storeFails();
        Call call = callAtTheSlot("web1");
        advanceTo(grace + 5);

        assertThat(call.result).isEqualTo("gave up");
        assertThat(call.waited.toSeconds()).isEqualTo(grace);
        assertThat(fleet.published("skipped", "reason")).containsExactly("unavailable");
        assertThat(Long.parseLong(fleet.published("skipped", "waitedMs").get(0)) / 1000)
                .isBetween((long) grace, grace + 3L);

        storeReturns();
        advanceTo(grace + 30);
        assertThat(fleet.runs()).isEmpty();
        assertThat(operator.problems()).containsAnyOf("missed-run a", "overdue a");
    }

    @Test
    void minutelyCallsDoNotPileUp() throws Exception {
        start("whenBusy: queue");
        storeFails();
        List<Call> calls = new ArrayList<>();
        for (int minute = 0; minute < 10; minute++) {
            advanceTo(60L * minute);
            calls.add(new Call("web1", "minute " + minute));
        }
        advanceTo(550);
        assertThat(fleet.job("web1", "a").status().getInteger("waiting")).isOne();
        assertThat(calls).filteredOn(call -> call.result.equals("waiting")).hasSize(1);

        storeReturns();
        advanceTo(580);
        fleet.exit(0, 0);
        advanceTo(700);
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("minute 9");
    }

    @Test
    void repeatedOlderCallDoesNotReplaceANewerCall() throws Exception {
        start(DAILY);
        storeFails();
        advanceTo(20);
        submit("web1", JsonObject.of("indexer", "a", "id", "newer", TriggerParser.CALLED_MS_AGO, 0));
        advanceTo(30);
        submit("web1", JsonObject.of("indexer", "a", "id", "older", TriggerParser.CALLED_MS_AGO, 30_000));

        storeReturns();
        advanceTo(60);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("newer");
    }

    @Test
    void callDoesNotWaitForAStoreThatRefusesTheLogin() throws Exception {
        start(DAILY);
        storeFails();
        loginIsRefused = true;

        Call call = callAtTheSlot("web1");
        advanceTo(5);

        assertThat(call.result).isEqualTo("unavailable");
    }

    @ParameterizedTest
    @ValueSource(strings = {ID, "manual"})
    void waitingCallIsCoveredByARunOnAnotherServer(String id) throws Exception {
        start(DAILY + ", whenBusy: queue");
        fleet.cutOff("web1");
        Call call = callAtTheSlot("web1");
        advanceTo(10);
        fleet.trigger("web2", "a", id);
        fleet.exit(0, 0);
        advanceTo(90);

        fleet.reconnect("web1");
        advanceTo(200);

        assertThat(call.result).isEqualTo("confirmed");
        assertThat(fleet.runs()).containsExactly("a@web2#1");
    }

    /** The run and the pause lie between the start of the call's slot and the call. */
    @Test
    void lateCallIsJudgedByItsOwnTimeInsteadOfTheSlotStart() throws Exception {
        start(DAILY);
        advanceTo(1);
        fleet.trigger("web2", "a", "manual");
        fleet.exit(0, 0);
        operator.pause("a", Duration.ofSeconds(10));
        advanceTo(30);
        storeFails();
        Call call = new Call("web1", ID);
        advanceTo(50);

        storeReturns();
        advanceTo(80);

        assertThat(call.result).isEqualTo("confirmed");
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("manual", ID);
    }

    @ParameterizedTest
    @ValueSource(strings = {DAILY, "expectEvery: 1h", "whenBusy: skip"})
    void cancelDropsACallThatWaitsOnACutOffNode(String keys) throws Exception {
        start(keys);
        fleet.cutOff("web1");
        Call call = callAtTheSlot("web1");
        advanceTo(20);
        operator.cancel("a");

        fleet.reconnect("web1");
        advanceTo(900);

        assertThat(call.result).isEqualTo("confirmed");
        assertThat(fleet.runs()).isEmpty();
        assertThat(operator.problems()).isEmpty();
    }

    @Test
    void callMadeDuringAPauseIsRecordedAsDropped() throws Exception {
        start(DAILY);
        operator.pause("a", Duration.ofSeconds(20));
        storeFails();
        callAtTheSlot("web1");
        advanceTo(40);

        storeReturns();
        advanceTo(90);

        assertThat(fleet.runs()).isEmpty();
        assertThat(DroppedTrigger.outstanding(fleet.ledger("a"))).isPresent();
    }

    @Test
    void waitingCallSurvivesARestartOfItsNode() throws Exception {
        start(DAILY);
        storeFails();
        Call call = callAtTheSlot("web1");
        advanceTo(30);
        operator.killNode("web1");
        operator.startNode("web1");
        advanceTo(90);

        storeReturns();
        advanceTo(120);

        assertThat(call.result).isEqualTo("confirmed");
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly(ID);
    }

    @Test
    void callWaitsOnANodeThatMayNotRunItsJob() throws Exception {
        start(DAILY + ", nodes: [web2]");
        storeFails();
        callAtTheSlot("web1");
        advanceTo(90);

        storeReturns();
        advanceTo(120);

        assertThat(fleet.runs()).containsExactly("a@web2#1");
        assertThat(fleet.published("skipped", "reason")).doesNotContain("unavailable");
    }

    /** The last run's result is missing, so the node waits first for that result, and then for the restarted store. */
    @Test
    void waitsAfterARestartDoNotUseUpTheGracePeriod() throws Exception {
        start("onInterrupt: fail");
        fleet.trigger("web2", "a", "manual");
        operator.killNode("web2");
        fleet.cutOff("web1");
        Call call = callAtTheSlot("web1");
        advanceTo(58);

        fleet.store().age = Duration.ZERO;
        fleet.reconnect("web1");
        advanceTo(118);
        fleet.store().age = Duration.ofMinutes(1);
        advanceTo(140);

        assertThat(call.result).isEqualTo("confirmed");
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("manual", ID);
    }

    @Test
    void callIsAnsweredInTimeWhileAStoreWriteHangs() throws Exception {
        start(DAILY);
        fleet.store().writeReplies = Promise.promise().future();
        advanceTo(0);

        Promise<JsonObject> answer =
                submit("web1", JsonObject.of("indexer", "a", "id", ID, TriggerParser.CALLED_MS_AGO, 0));
        advanceTo(4);

        assertThat(TriggerDecisions.remainingWait(answer.future().result())).contains(Duration.ofMillis(296_010));
    }

    /** The cut-off server's call comes later in the slot than the other server's run. */
    @ParameterizedTest
    @CsvSource({"0, 6", "5, 6", "40, 11"})
    void callDoesNotRepeatARunThatTheStoreHasLost(int calledAt, int web2ReconnectsAfter) throws Exception {
        start(DAILY + ", onInterrupt: fail");
        fleet.cutOff("web1");
        callAtTheSlot("web2");
        fleet.exit(0, 0);
        advanceTo(calledAt);
        Call late = new Call("web1", ID);
        advanceTo(50);
        fleet.cutOff("web2");
        fleet.store().forget();

        fleet.reconnect("web1");
        advanceTo(50 + web2ReconnectsAfter);
        fleet.reconnect("web2");
        advanceTo(200);

        assertThat(late.result).isEqualTo("confirmed");
        assertThat(fleet.runs()).containsExactly("a@web2#1");
    }

    @Test
    void callThatArrivesOverRedisKeepsItsAge() throws Exception {
        start(DAILY);

        Trigger copy = parser.parse(JsonObject.of("indexer", "a", "id", ID, TriggerParser.CALLED_MS_AGO, 5000), "redis")
                .broadcast()
                .triggers()
                .get(0);

        assertThat(copy.slot().orElseThrow().at()).isEqualTo(SLOT.minusSeconds(10));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "86400001", "1e30", "\"5\""})
    void invalidCallAgeIsRejected(String age) throws Exception {
        start(DAILY);

        assertThat(parser.parse("{\"indexer\":\"a\",\"calledMsAgo\":" + age + "}", "http")
                        .rejections())
                .hasSize(1);
    }
}
