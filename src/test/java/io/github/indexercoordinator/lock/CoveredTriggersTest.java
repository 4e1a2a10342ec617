package io.github.indexercoordinator.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.Decision.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CoveredTriggersTest {
    private static final Holder HOLDER =
            new Holder("feed", "web1:1:aaaa", Optional.empty(), "redis", Optional.empty(), Optional.empty());

    private final CoveredTriggers covered = new CoveredTriggers();

    @Test
    void laterTriggerOfTheSameClockTickInheritsNoHolder() {
        TriggerRequest first = new TriggerRequest(Optional.empty(), "eventbus", Duration.ZERO);
        TriggerRequest later = new TriggerRequest(Optional.empty(), "eventbus", Duration.ZERO);

        decide(first, Kind.COVERED, List.of(HOLDER));
        decide(first, Kind.SETTLED, List.of());
        assertThat(covered.holderFor(first)).contains(HOLDER);

        decide(later, Kind.SETTLED, List.of());
        assertThat(covered.holderFor(later)).isEmpty();
        assertThat(covered.holderFor(first)).isEmpty();
    }

    private void decide(TriggerRequest trigger, Kind kind, List<Holder> holders) {
        covered.record(
                List.of(trigger),
                new Answer(kind, Ledger.NONE, /* mustBeStored= */ false, List.of(kind)),
                new Obstacles(holders, !holders.isEmpty(), /* groupTaken= */ false, /* heldBack= */ false, Set.of()));
    }
}
