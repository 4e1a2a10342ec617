package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.ObservedFleet.ExecProcess;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the attempts of an {@code exec --slot} call that has waited for the lock stores. */
final class LateExecTest {
    /** The recovery time of 11 s, plus the time that other servers need to write lost state back. */
    private static final Duration WAIT = Duration.ofSeconds(15);

    private final VirtualFleet fleet;
    private final ObservedFleet shop;

    LateExecTest(@TempDir Path folder) throws Exception {
        fleet = new VirtualFleet(folder);
        shop = new ObservedFleet(fleet, "indexers: { a: {} }");
        fleet.advanceSeconds(20);
    }

    private Kind verdict(SlotCall call) {
        ExecProcess attempt = shop.attempt("a", call);
        return attempt.hasStarted()
                ? Kind.GRANTED
                : ((Exec.Result.SlotRefused) attempt.result().result()).kind();
    }

    @Test
    void lateCallStartsOnlyAfterOtherServersHaveHadTimeToReconnect() {
        SlotCall call = shop.slotCall();
        fleet.advanceSeconds(30);

        assertThat(shop.attempt("a", call.late(WAIT.minusMillis(1))).result().result())
                .isEqualTo(new Exec.Result.AwaitsOtherServers());
        assertThat(verdict(call.late(WAIT))).isEqualTo(Kind.GRANTED);
    }

    /** Other servers can restore nothing while the store is read-only, so that time must not count. */
    @Test
    void storeThatRejectsWritesCountsAsDownForALateCall() {
        SlotCall call = shop.slotCall();
        fleet.store().beforeWrite = write -> fleet.store().unreachable = true;

        ExecProcess attempt = shop.attempt("a", call.late(Duration.ZERO));
        for (int i = 0; i < 300; i++) {
            fleet.store().unreachable = false;
            fleet.time().advance(Duration.ofMillis(10));
        }

        assertThat(attempt.result().result()).isEqualTo(new Exec.Result.Unanswered(Optional.empty()));
    }

    @Test
    void runThatStartedAfterALateCallCoversTheCall() {
        SlotCall call = shop.slotCall();
        fleet.advanceSeconds(5);
        fleet.trigger("web2", "a", "manual");
        fleet.exit(0, 0);
        fleet.advanceSeconds(30);

        assertThat(verdict(call.late(WAIT))).isEqualTo(Kind.COVERED);
    }

    @ParameterizedTest
    @CsvSource({"5, GRANTED", "15, COVERED"})
    void earlierRunCoversALateCallOnlyIfActiveAtTheTimeOfTheCall(int length, Kind expected) {
        ExecProcess earlier = shop.exec("a");
        fleet.time().after(Duration.ofSeconds(length), () -> earlier.exit(0));
        fleet.advanceSeconds(10);
        SlotCall call = shop.slotCall();
        fleet.advanceSeconds(30);

        assertThat(verdict(call.late(WAIT))).isEqualTo(expected);
    }

    @Test
    void earlierRunThatDiedDoesNotCoverALateCall() {
        shop.attempt("a", new SlotCall("earlier", fleet.time().now(), "")).kill();
        fleet.advanceSeconds(10);
        SlotCall call = shop.slotCall();
        fleet.advanceSeconds(120);

        assertThat(verdict(call.late(WAIT))).isEqualTo(Kind.GRANTED);
    }

    @ParameterizedTest
    @CsvSource({"5, GRANTED", "15, PAUSED"})
    void endedPauseDropsALateCallOnlyIfMadeDuringThePause(int length, Kind expected) {
        shop.pause("a", Duration.ofSeconds(length));
        fleet.advanceSeconds(10);
        SlotCall call = shop.slotCall();
        fleet.advanceSeconds(30);

        assertThat(verdict(call.late(WAIT))).isEqualTo(expected);
        fleet.advanceSeconds(5);
        assertThat(shop.problems().contains("missed-run a")).isEqualTo(expected == Kind.PAUSED);
    }

    @Test
    void callWithAnExplicitWaitRunsAfterThePauseHasEnded() {
        shop.pause("a", Duration.ofSeconds(15));
        SlotCall call = shop.slotCall();
        fleet.advanceSeconds(30);

        assertThat(verdict(call)).isEqualTo(Kind.GRANTED);
    }

    @Test
    void cancelDropsEarlierCallsThatWereNeverStored() {
        SlotCall before = shop.slotCall();
        fleet.advanceSeconds(5);
        shop.cancel("a");
        fleet.advanceSeconds(5);
        SlotCall after = shop.slotCall();
        fleet.advanceSeconds(30);

        assertThat(verdict(before.late(WAIT))).isEqualTo(Kind.SETTLED);
        assertThat(verdict(after.late(WAIT))).isEqualTo(Kind.GRANTED);
    }

    /** Only web2 remembers the run. The server of the late call reaches the new primary at once. */
    @ParameterizedTest
    @ValueSource(ints = {0, 11})
    void lateCallDoesNotRepeatARunThatTheStoreHasLost(int web2ReconnectsAfter) {
        fleet.cutOff("web1");
        SlotCall call = shop.slotCall();
        ExecProcess run = shop.attempt("a", call);
        run.exit(0);
        fleet.job("web2", "a").onEvent(run.lastEvent());
        fleet.advanceSeconds(10);
        fleet.cutOff("web2");
        fleet.store().forget();

        fleet.advanceSeconds(web2ReconnectsAfter);
        fleet.reconnect("web2");
        fleet.advanceSeconds(WAIT.toSeconds() - web2ReconnectsAfter);

        assertThat(verdict(call.late(WAIT))).isEqualTo(Kind.COVERED);
    }
}
