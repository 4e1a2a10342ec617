package io.github.indexercoordinator.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The configuration check for large dependency graphs assumes these sizes. */
class DependencySizeTest {
    private static final long FENCE = 1_800_000_000_000_000L;

    @Test
    void sizesAssumedByJobDependenciesMatchTheStoredLedger() {
        Ledger one = Dependents.recordSuccess(FollowUp.after("a", FENCE).acceptIn(Ledger.NONE), FENCE, List.of("x"))
                .withTriggerIds(Map.of(TriggerRequest.key("1"), FENCE));

        assertThat(size(FollowUp.after("name", FENCE).acceptIn(one)) - size(one))
                .isEqualTo(56 + "name".length());
        assertThat(size(one.withTriggerIds(Map.of(TriggerRequest.key("1"), FENCE, TriggerRequest.key("2"), FENCE)))
                        - size(one))
                .isEqualTo(36);
        assertThat(size(Dependents.recordSuccess(one, FENCE + 1, List.of("x", "y"))) - size(one))
                .isEqualTo(19);
        assertThat(TriggerIds.MAX).isEqualTo(50);
    }

    private static int size(Ledger ledger) {
        return LedgerText.write(ledger, UnknownFields.NONE).length();
    }
}
