package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.lock.SlotTry;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.ObservedFleet.ExecProcess;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code exec --slot} in a fleet with nodes. The nodes must report its missed and interrupted runs, and must
 * never run the job's command in its place.
 */
@Tag("gate")
final class ExecSlotTest {
    private static final String JOBS = "indexers: { a: { retries: [1s], group: g }, b: { group: g } }";

    private final VirtualFleet fleet;

    ExecSlotTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    private static Kind verdict(ObservedFleet shop, SlotCall call) {
        ExecProcess attempt = shop.attempt("a", call);
        return attempt.hasStarted()
                ? Kind.GRANTED
                : ((Exec.Result.SlotRefused) attempt.result().result()).kind();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0s", "1h"})
    void eachSlotRunsOnceWhateverTheMinimumInterval(String minInterval) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { minInterval: %s } }".formatted(minInterval));
        for (int minute = 0; minute < 3; minute++) {
            shop.attempt("a", shop.slotCall()).exit(0);
            fleet.advanceSeconds(30);
            assertThat(verdict(shop, shop.slotCall())).isEqualTo(Kind.COVERED);
            fleet.advanceSeconds(30);
        }
        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void slotThatWasSkippedDuringARunStaysSkipped() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        ExecProcess earlier = shop.attempt("a", shop.slotCall());
        fleet.advanceSeconds(60);
        assertThat(verdict(shop, shop.slotCall())).isEqualTo(Kind.COVERED);
        earlier.exit(0);
        fleet.advanceSeconds(1);

        assertThat(verdict(shop, shop.slotCall())).isEqualTo(Kind.COVERED);
    }

    private static SlotCall tryOf(SlotCall call, int number) {
        return call.withTry(new SlotTry("call", number, /* mayReplaceGrant= */ true));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void callRunsOnceAlthoughAnEarlierTryWasGranted(int secondsUntilRetry) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        SlotCall call = shop.slotCall();
        shop.attempt("a", tryOf(call, 0)).kill();
        fleet.advanceSeconds(secondsUntilRetry);
        if (secondsUntilRetry == 1) {
            assertThat(verdict(shop, tryOf(call, 1))).isEqualTo(Kind.WAITS);
            fleet.advanceSeconds(61);
        }

        ExecProcess run = shop.attempt("a", tryOf(call, 2));
        fleet.advanceSeconds(20);
        assertThat(shop.problems()).isEmpty();
        run.exit(0);
        fleet.advanceSeconds(60);

        assertThat(verdict(shop, call)).isEqualTo(Kind.COVERED);
        assertThat(shop.problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void callThatWasPassedOnFailsAtItsOwnGrantAndTheRunIsMissed(int secondsUntilJvm) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        SlotCall call = shop.slotCall();
        shop.attempt("a", tryOf(call, 0)).kill();
        fleet.advanceSeconds(secondsUntilJvm);

        SlotCall passedOn = call.withTry(new SlotTry("call", 1, /* mayReplaceGrant= */ false));
        assertThat(verdict(shop, passedOn)).isEqualTo(Kind.GIVEN_UP);

        fleet.advanceSeconds(180);
        assertThat(shop.problems()).containsExactly("missed-run a");
    }

    @Test
    void tryThatAStalledNodeDecidesLateDoesNotUndoALaterOne() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        SlotCall call = shop.slotCall();
        ExecProcess run = shop.attempt("a", tryOf(call, 1));

        assertThat(verdict(shop, tryOf(call, 0))).isEqualTo(Kind.COVERED);
        run.exit(0);
        assertThat(verdict(shop, tryOf(call, 0))).isEqualTo(Kind.COVERED);
    }

    @Test
    void failedExecSlotRunIsFinalAndNotRetried() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        shop.attempt("a", shop.slotCall()).exit(1);
        fleet.advanceSeconds(120);

        assertThat(shop.problems()).containsExactly("failing a");
        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void oneStartCoversMoreCallsThanALedgerHasIds() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS, Duration.ofSeconds(8));
        ExecProcess deployment = shop.exec("--all");
        List<SlotCall> waiting = new ArrayList<>();
        for (int minute = 0; minute < 55; minute++) {
            waiting.add(shop.slotCall());
            for (int half = 0; half < 2; half++) {
                assertThat(waiting).allMatch(call -> verdict(shop, call) == Kind.WAITS);
                fleet.advanceSeconds(half == 0 ? 31 : 29);
            }
        }
        deployment.exit(0);

        shop.attempt("a", waiting.get(0)).exit(0);
        fleet.advanceSeconds(5);

        assertThat(waiting).allMatch(call -> verdict(shop, call) == Kind.COVERED);
        fleet.advanceSeconds(120);
        assertThat(shop.messages()).isEmpty();
        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void refusalOfASlotCallNamesTheRunningDeployment() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        shop.exec("--all");

        Exec.Result result = shop.attempt("a", shop.slotCall()).result().result();

        assertThat(new ExecMessages(List.of("a")).slotRefused((Exec.Result.SlotRefused) result))
                .isEqualTo("a: blocked by exec --all on shell");
    }

    @Test
    void slotCallWaitsThroughADeploymentAndThePauseAfterItsFailure() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {}, b: {} }");
        fleet.trigger("web1", "b", "t1");
        ExecProcess deployment = shop.exec("--all");
        SlotCall call = shop.slotCall();
        assertThat(verdict(shop, call)).isEqualTo(Kind.WAITS);
        fleet.exit(0, 0);
        fleet.advanceSeconds(60);
        shop.pause("a", Duration.ofHours(1));
        deployment.exit(1);

        assertThat(verdict(shop, call)).isEqualTo(Kind.WAITS);
        assertThat(verdict(shop, shop.slotCall())).isEqualTo(Kind.PAUSED);
        shop.resume("a");
        assertThat(verdict(shop, call)).isEqualTo(Kind.GRANTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void killedWaitingCallIsReportedUntilARunOrACancel(boolean cancelled) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        ExecProcess sibling = shop.exec("b");
        SlotCall call = shop.slotCall();
        assertThat(verdict(shop, call)).isEqualTo(Kind.WAITS);
        sibling.exit(0);
        fleet.advanceSeconds(120);
        assertThat(shop.messages()).containsExactly("opened missed-run a");

        if (cancelled) {
            assertThat(shop.cancel("a").droppedTrigger()).isTrue();
            assertThat(verdict(shop, call)).isEqualTo(Kind.SETTLED);
        } else {
            shop.attempt("a", shop.slotCall()).exit(0);
        }
        fleet.advanceSeconds(30);

        assertThat(shop.problems()).isEmpty();
        assertThat(fleet.runs()).isEmpty();
    }

    @Test
    void laterWaitingCallDoesNotResolveAMissedRun() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        shop.exec("b");
        assertThat(verdict(shop, shop.slotCall())).isEqualTo(Kind.WAITS);
        fleet.advanceSeconds(180);

        assertThat(verdict(shop, shop.slotCall())).isEqualTo(Kind.WAITS);
        fleet.advanceSeconds(50);

        assertThat(shop.messages()).containsExactly("opened missed-run a");
    }

    @Test
    void killedExecSlotRunIsReportedAndNotRepeated() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        SlotCall call = shop.slotCall();
        shop.attempt("a", call).kill();
        fleet.advanceSeconds(240);

        assertThat(verdict(shop, call)).isEqualTo(Kind.COVERED);
        assertThat(shop.messages()).containsExactly("opened interrupted a");
        assertThat(shop.summaries()).containsExactly("a was interrupted on web1 and is not repeated (exec --slot)");
        assertThat(fleet.runs()).isEmpty();

        shop.attempt("a", shop.slotCall()).exit(0);
        fleet.advanceSeconds(30);
        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void killedExecSlotRunDoesNotConsumeAQueuedTrigger() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        ExecProcess sibling = shop.exec("b");
        assertThat(fleet.trigger("web1", "a", "t1")).startsWith("queued");
        sibling.exit(0);
        shop.attempt("a", shop.slotCall()).kill();
        fleet.advanceSeconds(240);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("t1");
    }

    @Test
    void cancelledExecSlotRunIsNotReportedAsAProblem() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        ExecProcess run = shop.attempt("a", shop.slotCall());
        shop.cancel("a");
        fleet.advanceSeconds(240);

        assertThat(run.result().result()).isEqualTo(new Exec.Result.Ended(143, true));
        assertThat(shop.messages()).isEmpty();
    }

    @Test
    void execSlotSharesItsSlotWithTriggersAndCatchUp() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { schedule: '1 1 * * *', catchUp: 1h } }");
        fleet.advanceSeconds(60);
        SlotCall first = shop.slotCall();
        shop.attempt("a", first).exit(0);
        assertThat(fleet.trigger("web1", "a", first.slotId())).isEqualTo("skipped duplicate");
        fleet.advanceSeconds(120);
        assertThat(fleet.runs()).isEmpty();

        SlotCall second = shop.slotCall();
        assertThat(fleet.trigger("web1", "a", second.slotId())).startsWith("lock-won");
        fleet.exit(0, 0);
        fleet.advanceSeconds(1);
        assertThat(verdict(shop, second)).isEqualTo(Kind.COVERED);
    }

    @Test
    void remediesForAPlaceholderCommandPointToTheCrontabLine() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { command: ['false'], expectEvery: 10m } }");
        shop.pause("a", Duration.ofHours(1));
        assertThat(verdict(shop, shop.slotCall())).isEqualTo(Kind.PAUSED);
        shop.resume("a");
        fleet.advanceSeconds(30);
        assertThat(shop.remedies()).containsExactly("run its crontab line");

        fleet.advanceSeconds(1800);
        assertThat(shop.problems()).contains("overdue a");
        assertThat(shop.remedies()).allMatch(remedy -> remedy.endsWith("run its crontab line"));

        shop.pause("a", Duration.ofHours(1));
        fleet.advanceSeconds(30);
        assertThat(shop.remedies()).isNotEmpty().allMatch(remedy -> remedy.endsWith("run its crontab line"));
    }

    @Test
    void execSlotRunCountsForExpectEveryAndHungAfter() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { expectEvery: 1m, hungAfter: 2m } }");
        for (int minute = 0; minute < 5; minute++) {
            shop.attempt("a", shop.slotCall()).exit(0);
            fleet.advanceSeconds(60);
        }
        assertThat(shop.messages()).isEmpty();
        fleet.advanceSeconds(120);
        assertThat(shop.problems()).containsExactly("overdue a");

        shop.attempt("a", shop.slotCall());
        fleet.advanceSeconds(150);
        assertThat(shop.problems()).containsExactly("hung a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callThatCannotStartIsMissedUnlessAnotherServerRunsItsSlot(boolean healthyServerCalls) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        SlotCall call = shop.slotCall();

        assertThat(verdict(shop, new SlotCall(call.slotId(), call.calledAt(), "", /* canStart= */ false)))
                .isEqualTo(Kind.WAITS);
        if (healthyServerCalls) {
            shop.attempt("a", call).exit(0);
        }
        fleet.advanceSeconds(120);

        assertThat(shop.problems()).isEqualTo(healthyServerCalls ? List.of() : List.of("missed-run a"));
    }
}
