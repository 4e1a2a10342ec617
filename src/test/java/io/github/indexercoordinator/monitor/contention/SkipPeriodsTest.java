package io.github.indexercoordinator.monitor.contention;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SkipPeriodsTest {
    private final HistoryBuilder history = new HistoryBuilder();
    private Optional<Instant> runsSince = Optional.of(HistoryBuilder.START);

    @Test
    void lostRacesCreateNoSkipPeriod() {
        history.receivedByTwoNodes(ofMinutes(1), "web1", "web2", ofMillis(40), "a");
        history.receivedByTwoNodes(ofMinutes(2), "web1", "web2", ofSeconds(20), "b");
        history.skipped(ofMinutes(3), "web2", "duplicate");

        assertThat(periods()).isEmpty();
    }

    @Test
    void runSeparatesTwoPausesAndEachTriggerCountsOnce() {
        onBothNodes("skipped", "paused", 1, 2, 3);
        history.won(ofMinutes(4), "web1");
        onBothNodes("skipped", "paused", 5, 6);

        assertThat(periods()).containsExactly("SKIPPED paused 00:05-00:06 x2", "SKIPPED paused 00:01-00:03 x3");
    }

    @Test
    void triggersWithoutIdsCountOncePerBurst() {
        history.skipped(ofSeconds(60), "web1", "paused");
        history.skipped(ofSeconds(61), "web2", "paused");
        history.skipped(ofSeconds(62), "web2", "paused");
        history.skipped(ofMinutes(2), "web1", "paused");

        assertThat(periods()).containsExactly("SKIPPED paused 00:01-00:02 x3");
    }

    @Test
    void pausesStaySeparateAfterTheRunBetweenThemWasTrimmed() {
        runsSince = Optional.of(HistoryBuilder.START.plus(ofHours(12)));
        onBothNodes("skipped", "paused", 1, 2, 3, 5, 6, 7);
        history.held(ofSeconds(390), "web2", "web1", ofMillis(40));

        assertThat(periods())
                .containsExactly(
                        "SKIPPED paused 00:07-00:07 x1",
                        "SKIPPED paused 00:05-00:06 x2",
                        "SKIPPED paused 00:01-00:03 x3");
        assertThat(json().getInstant("skipPeriodsCompleteSince")).isEqualTo(runsSince.orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(strings = {"draining", "not-eligible", "unavailable", "disabled"})
    void nodeSpecificSkipCountsOnlyIfNoOtherNodeRanTheTrigger(String reason) {
        onBothNodes("skipped", reason, 1, 2);
        history.storedSlotStarted(ofSeconds(61), "web3", "slot-1");

        assertThat(periods()).containsExactly("SKIPPED " + reason + " 00:02-00:02 x1");
    }

    @Test
    void skipPeriodsDistinguishKindsOfLockHolder() {
        history.held(ofMinutes(1), "web2", "web1", ofMinutes(1));
        history.held(ofMinutes(2), "web2", JsonObject.of("holderOwner", "a script"));
        history.held(ofMinutes(3), "web2", JsonObject.of("holderOwner", "revoked:web1:7:a"));
        String dead = history.won(ofMinutes(4), "web1");
        history.held(ofMinutes(5), "web2", heldBy(dead).put("intoRunMs", 60_000));
        history.takenOver(ofMinutes(6), "web2", "web1", dead);

        assertThat(periods())
                .containsExactly(
                        "SKIPPED holder-vanished 00:05-00:05 x1",
                        "SKIPPED revoked 00:03-00:03 x1",
                        "SKIPPED foreign-holder 00:02-00:02 x1",
                        "SKIPPED held 00:01-00:01 x1");
    }

    @Test
    void slotSkippedSecondsAfterAnotherRunStartedIsASkipPeriod() {
        String run = history.won(ofSeconds(57), "web1");
        history.held(
                ofMinutes(1),
                "web2",
                heldBy(run).put("intoRunMs", 3000).put("source", "schedule").put("triggerId", "slot-1"));

        assertThat(periods()).containsExactly("SKIPPED held 00:01-00:01 x1");
    }

    @Test
    void longWaitLastsUntilItsRunButBriefAndCancelledWaitsAreOmitted() {
        onBothNodes("queued", "group", 1, 2, 3, 10, 30);
        history.storedSlotStarted(ofSeconds(62), "web1", "slot-1");
        history.storedSlotStarted(ofMinutes(4), "web1", "slot-3");
        history.won(ofMinutes(20), "web1");
        history.storedSlotStarted(ofMinutes(40), "web1", "slot-30");

        assertThat(periods()).containsExactly("QUEUED group 00:30-00:40 x1", "QUEUED group 00:02-00:04 x2");
    }

    @Test
    void waitForADeploymentsLockHasTheReasonDeployment() {
        String run = "0123456789abcdef";
        history.addEvent("lock-won", ofMinutes(1), "ci", JsonObject.of("source", "exec", "scope", "all", "runId", run));
        history.addEvent("queued", ofMinutes(2), "web1", heldBy(run).put("reason", "held"));
        history.queuedRunStarted(ofMinutes(3), "web1");

        assertThat(periods()).containsExactly("QUEUED deployment 00:02-00:03 x1");
    }

    @Test
    void withoutRedisTriggersThatOtherNodesMayHaveRunAreOmitted() {
        runsSince = Optional.empty();
        onBothNodes("queued", "nodes", 1, 2, 3);
        onBothNodes("skipped", "not-eligible", 4, 5);
        onBothNodes("skipped", "paused", 6, 7);

        assertThat(periods()).containsExactly("SKIPPED paused 00:06-00:07 x2");
        assertThat(json().getValue("skipPeriodsCompleteSince")).isNull();
    }

    @Test
    void withoutRedisEachDeploymentIsOneSkipPeriod() {
        runsSince = Optional.empty();
        onBothNodes("skipped", "duplicate", 1, 2, 3, 4, 5, 6);
        onBothNodes("queued", "deployment", 7, 8, 9, 20, 21);

        assertThat(periods()).containsExactly("QUEUED deployment 00:20-00:21 x2", "QUEUED deployment 00:07-00:09 x3");
    }

    @Test
    void hourlyCountersSupplyPausesThatTheStreamHasLost() {
        history.countedOnBothNodes(ofHours(1), "paused", 10);
        history.countedOnBothNodes(ofHours(2), "paused", 5);
        history.countedOnBothNodes(ofHours(3), "duplicate", 60);
        history.countedOnBothNodes(ofHours(5), "paused", 6);
        onBothNodes("skipped", "paused", 330, 331);

        assertThat(periods())
                .containsExactly(
                        "SKIPPED paused 05:30-05:31 x2",
                        "COUNTED paused 05:00-05:30 x4",
                        "COUNTED paused 01:00-03:00 x15");
        assertThat(json().getString("skipPeriodsCompleteSince")).contains("T05:30:00");
    }

    @Test
    void skipInBothCountersAndEventsIsCountedOnce() {
        history.countedOnBothNodes(ofHours(0), "paused", 2);
        onBothNodes("skipped", "paused", 1, 2);

        assertThat(periods()).containsExactly("SKIPPED paused 00:01-00:02 x2");
        assertThat(json().getInstant("skipPeriodsCompleteSince")).isEqualTo(HistoryBuilder.START);
    }

    @Test
    void pauseStaysListedAmongManyNewerSkipPeriods() {
        onBothNodes("skipped", "paused", 1);
        for (int minute = 2; minute <= 20; minute += 2) {
            history.won(ofMinutes(minute), "web1");
            history.held(ofMinutes(minute + 1), "web2", "web1", ofMinutes(1));
        }

        assertThat(json().getJsonArray("skipPeriods").getJsonObject(3).getString("reason"))
                .isEqualTo("paused");
        assertThat(json().getInteger("skipPeriodsOmitted")).isEqualTo(7);
    }

    private static JsonObject heldBy(String run) {
        return JsonObject.of("holder", "web1", "holderOwner", "web1:7:" + run);
    }

    private void onBothNodes(String event, String reason, int... minutes) {
        for (int minute : minutes) {
            for (String node : List.of("web1", "web2")) {
                history.addEvent(
                        event, ofMinutes(minute), node, JsonObject.of("reason", reason, "triggerId", "slot-" + minute));
            }
        }
    }

    private JsonObject json() {
        return new TimelineJson(history.timeline(runsSince)).skipPeriods(3);
    }

    private List<String> periods() {
        SkipPeriods periods = new SkipPeriods(new Evidence(history.timeline(runsSince)));
        return periods.newestFirst().stream()
                .map(period -> "%s %s %s-%s x%d"
                        .formatted(
                                period.kind(),
                                period.reason(),
                                LocalTime.ofInstant(period.from(), ZoneOffset.UTC),
                                LocalTime.ofInstant(period.to(), ZoneOffset.UTC),
                                period.triggers()))
                .toList();
    }
}
