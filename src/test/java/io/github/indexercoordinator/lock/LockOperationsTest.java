package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.testing.LockInputs.observation;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.LockOperations.Revocation;
import io.github.indexercoordinator.lock.LockOperations.Revoke;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.testing.SilenceableStore;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests lock operations. Unless a test has its own store, they use three Redlock servers, of which only one responds.
 */
final class LockOperationsTest {
    private final LockOperations operations = new LockOperations(new LockStores(
            IntStream.range(0, 3).mapToObj(LockOperationsTest::server).toList(), 2));

    private static LockStores.Member server(int index) {
        SilenceableStore store = new SilenceableStore("redis-" + index, () -> 1_000_000);
        store.unreachable = index > 0;
        return new LockStores.Member(store, false, Duration.ofSeconds(1));
    }

    @Test
    void pauseNeedsAMajorityOfStores() {
        assertThat(operations
                        .pause("price", new Pause.Order(Duration.ofHours(1), "operator", ""))
                        .cause())
                .isInstanceOf(LockOperations.UnconfirmedException.class);
    }

    @Test
    void freeingTheLockOfAnEndedExecKeepsItsResult() {
        String token = "shell:1:0000000000000001";
        LockObservation free = observation(false, false, 1_000_000, Duration.ZERO);
        Ledger held = Decision.exec(Ledger.NONE, free, RunInfo.exec("shell", "").withStart(500), token)
                .ledger();
        SilenceableStore store = new SilenceableStore("redis", () -> 1_000_000);
        store.running(
                "price",
                token,
                LedgerJson.of(held.ended(held.last().execFailed("exit code 137", 900), /* completed= */ false)),
                Duration.ofSeconds(10));
        LockOperations single = new LockOperations(
                new LockStores(List.of(new LockStores.Member(store, false, Duration.ofSeconds(1))), 1));
        LockEvent event = new LockEvent(token, "price", "lock-revoked", "{}", false);

        assertThat(single.revoke(new Revoke(List.of("price"), token, true, "ops", event))
                        .result())
                .isInstanceOf(Revocation.Revoked.class);
        assertThat(single.status("price").result().ledger().last().info().outcome())
                .isEqualTo(RunOutcome.FAILED);
    }

    @Test
    void earlyExpiryReturnsFalseIfAStoreIsUnreachable() {
        assertThat(operations
                        .expire(List.of("price"), "web1:1:0000000000000000")
                        .result())
                .isFalse();
    }
}
