package io.github.indexercoordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation may excuse only what the manual allows, and only rarely. */
final class ExemptionTest {
    @ParameterizedTest
    @EnumSource
    void manualStatesTheExemption(Exemption exemption) throws IOException {
        String page = Files.readString(Path.of("docs/reference", exemption.page + ".md"));

        assertThat(page.replaceAll("\\s+", " ").contains(exemption.quotation))
                .as("%s.md says: %s", exemption.page, exemption.quotation)
                .isTrue();
    }

    @Test
    void exemptionAboveItsCeilingFailsTheSearch() {
        assertThat(withLostLocks(40).faults()).isEmpty();
        assertThat(withLostLocks(100).faults())
                .singleElement()
                .asString()
                .startsWith("FAULT too often exempt: lock lost with data: 100 (10.00% of the schedules");
    }

    private static Findings withLostLocks(int ofThousand) {
        Findings all = new Findings();
        for (int seed = 1; seed <= 1000; seed++) {
            Findings one = new Findings(seed);
            if (seed <= ofThousand) {
                one.exempt(Exemption.LOCK_LOST_WITH_DATA);
            }
            all.add(one);
        }
        return all;
    }
}
