package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.Trigger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A trigger without an id reaches two nodes of a job with {@code whenBusy: queue}, one after the other. */
final class BroadcastTriggerTest {
    @ParameterizedTest
    @CsvSource({"true, 40, 1", "true, 200, 2", "false, 40, 2"})
    void onlyCopiesOfAPublishedTriggerShareARun(boolean broadcast, int delayMs, int runs, @TempDir Path folder)
            throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        fleet.start("indexers: { a: { whenBusy: queue } }", "web1", "web2");
        Trigger trigger = new Trigger("a", Optional.empty(), "redis", broadcast);

        fleet.job("web1", "a").trigger(trigger, reply -> {});
        fleet.time().advance(Duration.ofMillis(delayMs));
        fleet.job("web2", "a").trigger(trigger, reply -> {});
        fleet.exit(0, 0);
        fleet.advanceSeconds(30);

        assertThat(fleet.runs()).hasSize(runs);
    }
}
