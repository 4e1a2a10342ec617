package io.github.indexercoordinator.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.chaos.ChaosOptions.Stores;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A short version of {@code scripts/chaos}. The faults differ each time, and the random seed is printed. */
@Tag("slow")
@Tag("quiet")
@Tag("chaos")
class ChaosIT {
    private static final Duration SHORT = Duration.ofSeconds(40);

    @ParameterizedTest
    @EnumSource
    void runsNeverOverlapAndNoTriggerIsLostUnderRandomFaults(Stores stores) throws Exception {
        long seed = new SecureRandom().nextLong();
        assertEquals(List.of(), Chaos.play(new ChaosOptions(SHORT, 3, stores, seed)), "seed " + seed);
    }
}
