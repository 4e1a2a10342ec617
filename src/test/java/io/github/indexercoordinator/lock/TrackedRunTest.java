package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.testing.LockInputs.observation;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.testing.SilenceableStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TrackedRunTest {
    private final LockStores stores = new LockStores(Stream.of("redis", "mysql")
            .map(name -> new LockStores.Member(new SilenceableStore(name, () -> 0), false, Duration.ZERO))
            .toList());

    private Ledger started(String node, long clock, String missingStore) {
        Ledger granted = Decision.decide(
                        Ledger.NONE,
                        List.of(new TriggerRequest(Optional.empty(), "test", Duration.ZERO)),
                        observation(false, false, clock, Duration.ZERO),
                        new Decision.Terms(node, false, Duration.ZERO, /* atMostOnce= */ true),
                        node + ":1:" + node.repeat(16))
                .ledger();
        return TrackedRun.track(granted, stores, List.of(missingStore));
    }

    private Ledger afterALaterReportWasWithdrawn(Ledger earlier) {
        Ledger later = started("c", 2_000_000, "redis");
        Ledger completed = AbandonedRun.withdraw(AtMostOnce.abandon(later, later.last(), 3_000), later.fence())
                .ended(later.last().ended(RunOutcome.SUCCEEDED, "", 4_000), /* completed= */ true);
        return TrackedRun.abandonReplaced(completed.merge(earlier), Set.of(), 5_000);
    }

    @Test
    void withdrawnReportDoesNotHideAnEarlierInterruption() {
        Ledger healed = afterALaterReportWasWithdrawn(started("a", 1_000_000, "mysql"));

        assertThat(AbandonedRun.newest(healed)
                        .filter(run -> run.isOpenIn(healed))
                        .map(AbandonedRun::node))
                .contains("a");
        assertThat(TrackedRun.abandonReplaced(healed, Set.of(), 6_000)).isEqualTo(healed);
    }

    @Test
    void interruptionIsNotReportedTwice() {
        Ledger dead = started("a", 1_000_000, "mysql");

        assertThat(AbandonedRun.newest(afterALaterReportWasWithdrawn(AtMostOnce.abandon(dead, dead.last(), 1_500))))
                .isEmpty();
    }
}
