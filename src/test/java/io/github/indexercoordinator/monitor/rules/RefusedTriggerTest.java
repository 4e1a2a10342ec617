package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Cancellation;
import io.github.indexercoordinator.monitor.status.ActionText;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.Trigger;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests triggers that a node refuses during a store outage. Such a trigger is reported as a missed run until a run
 * covers it or an operator dismisses it.
 */
@Tag("gate")
final class RefusedTriggerTest {
    private static final String JOB = "indexers: { a: {} }";
    private static final String NIGHTLY = "indexers: { a: { schedule: '5 1 * * *' } }";

    private final VirtualFleet fleet;

    RefusedTriggerTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void refusedTriggerThatAnotherNodeHasRunIsNotAMissedRun() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        runOnOtherNode("slot");
        refuse("slot");

        assertThat(shop.problems()).isEmpty();
        fleet.advanceSeconds(60);
        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void refusedTriggerThatAnotherNodeHasQueuedIsNotAMissedRun() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        shop.exec("--all");
        fleet.trigger("web2", "a", "slot");
        refuse("slot");
        fleet.advanceSeconds(30);

        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void runBetweenArrivalAndRefusalCoversATriggerWithoutAnId() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        fleet.store().unreachable = true;
        fleet.job("web1", "a").trigger(new Trigger("a", Optional.empty(), "redis"), decision -> {});
        fleet.advanceSeconds(1);
        fleet.store().unreachable = false;
        fleet.trigger("web2", "a", "copy");
        fleet.exit(0, 0);
        fleet.store().unreachable = true;
        fleet.advanceSeconds(5);
        fleet.store().unreachable = false;
        fleet.advanceSeconds(60);

        assertThat(fleet.published("skipped", "reason")).containsExactly("unavailable");
        assertThat(shop.problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"skip", "queue"})
    void runThatStartedBeforeTheTriggerCoversItUnlessTheJobQueues(String whenBusy) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { whenBusy: " + whenBusy + " } }");
        fleet.trigger("web2", "a", "earlier");
        fleet.advanceSeconds(1);
        fleet.store().unreachable = true;
        fleet.job("web1", "a").trigger(new Trigger("a", Optional.of("new"), "test"), decision -> {});
        fleet.advanceSeconds(1);
        fleet.exit(0, 0);
        fleet.advanceSeconds(24);
        fleet.store().unreachable = false;
        fleet.advanceSeconds(60);

        assertThat(fleet.published("skipped", "reason")).containsExactly("unavailable");
        assertThat(shop.problems()).isEqualTo(whenBusy.equals("queue") ? List.of("missed-run a") : List.of());

        fleet.trigger("web2", "a", "later");
        fleet.exit(1, 0);
        fleet.advanceSeconds(30);
        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void refusedDuplicateDoesNotHideAMissedRun() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        runOnOtherNode("old");
        refuse("new");
        refuse("old");
        fleet.advanceSeconds(60);

        assertThat(shop.problems()).containsExactly("missed-run a");
    }

    @Test
    void refusedTriggerWhoseIdIsNoLongerRememberedIsAMissedRun() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "triggers: { remember: 10m }\n" + JOB);
        runOnOtherNode("nightly");
        fleet.advanceSeconds(700);
        refuse("nightly");
        fleet.advanceSeconds(60);

        assertThat(shop.problems()).containsExactly("missed-run a");
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 1800})
    void cancelDismissesTheSlotWhetherItIsListedAsMissedOrOverdue(int seconds) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, NIGHTLY);
        fleet.advanceSeconds(300);
        refuse("slot");
        fleet.advanceSeconds(seconds);
        assertThat(shop.problems()).containsExactly(seconds == 60 ? "missed-run a" : "overdue a");

        assertThat(ActionText.cancelled("a", shop.cancel("a"))).isEqualTo("a: dismissed the missed run");
        fleet.advanceSeconds(30);
        assertThat(shop.problems()).isEmpty();
        fleet.advanceSeconds(1800);
        assertThat(shop.problems()).isEmpty();

        refuse("next");
        fleet.advanceSeconds(60);
        assertThat(shop.problems()).containsExactly("missed-run a");
    }

    @Test
    void cancelDoesNotDismissOverdueIfTheJobWasNeverTriggered() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, NIGHTLY);
        fleet.advanceSeconds(1800);

        assertThat(ActionText.cancelled("a", shop.cancel("a"))).isEqualTo("a: nothing to cancel");
        fleet.advanceSeconds(30);
        assertThat(shop.problems()).containsExactly("overdue a");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1200})
    void droppedRunIsNotifiedFifteenMinutesAfterTheOutageHasEnded(int furtherSeconds) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        refuse("slot");
        fleet.store().unreachable = true;
        fleet.advanceSeconds(furtherSeconds);
        fleet.store().unreachable = false;

        fleet.advanceSeconds(14 * 60);
        assertThat(shop.messages()).doesNotContain("opened missed-run a");
        fleet.advanceSeconds(90);
        assertThat(shop.messages()).containsOnlyOnce("opened missed-run a");

        runOnOtherNode("later");
        fleet.advanceSeconds(40);
        assertThat(shop.messages()).endsWith("recovered missed-run a");
    }

    @Test
    void laterOutageDoesNotPostponeTheMessageAboutADroppedRun() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        refuse("slot");
        fleet.advanceSeconds(12 * 60);
        fleet.store().unreachable = true;
        fleet.advanceSeconds(20);
        fleet.store().unreachable = false;
        fleet.advanceSeconds(3 * 60);

        assertThat(shop.messages()).containsExactly("opened missed-run a");
    }

    @Test
    void shortOutageSendsNothingIfTheJobRunsAgainSoon() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        refuse("slot");
        fleet.advanceSeconds(600);
        runOnOtherNode("later");
        fleet.advanceSeconds(1200);

        assertThat(shop.messages()).isEmpty();
    }

    @Test
    void droppedSlotIsNotifiedOnlyAsOverdue() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, NIGHTLY);
        fleet.advanceSeconds(300);
        refuse("slot");
        fleet.advanceSeconds(1800);

        assertThat(shop.messages()).containsExactly("opened overdue a");
    }

    @Test
    void cancelReportsAndStoresTheDismissalForAJobWithoutASchedule() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOB);
        refuse("by-hand");
        fleet.advanceSeconds(60);
        assertThat(shop.problems()).containsExactly("missed-run a");

        assertThat(ActionText.cancelled("a", shop.cancel("a"))).isEqualTo("a: dismissed the missed run");

        // Nodes of 1.1.0 read only this time.
        assertThat(Cancellation.lastTime(shop.status("a").ledger())).isAfter(Instant.EPOCH);
        assertThat(ActionText.cancelled("a", shop.cancel("a"))).isEqualTo("a: nothing to cancel");
    }

    private void runOnOtherNode(String id) {
        fleet.trigger("web2", "a", id);
        fleet.exit(0, 0);
        fleet.advanceSeconds(1);
    }

    private void refuse(String id) {
        fleet.store().unreachable = true;
        fleet.job("web1", "a").trigger(new Trigger("a", Optional.of(id), "test"), decision -> {});
        fleet.advanceSeconds(25);
        fleet.store().unreachable = false;
        assertThat(fleet.published("skipped", "reason")).last().isEqualTo("unavailable");
    }
}
