package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.Trigger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store's clock that is set back passes the last run's start again. That run must not cover a new trigger. */
final class StoreClockTest {
    private static final String JOBS = "indexers: { a: { minInterval: 10s } }";

    private final VirtualFleet fleet;

    StoreClockTest(@TempDir Path folder) throws Exception {
        fleet = new VirtualFleet(folder);
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "first");
        fleet.exit(0, 0);
    }

    private void triggerWithoutId(String node) {
        fleet.job(node, "a").trigger(new Trigger("a", Optional.empty(), "test"), decision -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"web1", "web2"})
    void triggerRunsAfterTheClockWasSetBack(String node) {
        fleet.advanceSeconds(30);
        fleet.setStoreClockBack(Duration.ofSeconds(25));

        triggerWithoutId(node);

        assertThat(fleet.runs()).hasSize(2);
    }

    @Test
    void triggerRunsOnANodeThatStartedWhileTheLastRunWasInTheFuture() throws Exception {
        fleet.setStoreClockBack(Duration.ofSeconds(25));
        fleet.start(JOBS, "web3");
        fleet.advanceSeconds(29);

        triggerWithoutId("web3");

        assertThat(fleet.runs()).hasSize(2);
    }

    @Test
    void minIntervalAppliesAgainToTheNextRun() {
        fleet.advanceSeconds(30);
        fleet.setStoreClockBack(Duration.ofSeconds(25));
        fleet.trigger("web2", "a", "second");
        fleet.exit(1, 0);
        fleet.advanceSeconds(5);

        triggerWithoutId("web2");

        assertThat(fleet.runs()).hasSize(2);
    }
}
