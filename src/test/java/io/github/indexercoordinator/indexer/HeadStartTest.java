package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.ObservedFleet.ExecProcess;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.Trigger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests scheduled runs on two nodes. The clock of web1 is 0.3 s ahead. */
final class HeadStartTest {
    private static final Duration AHEAD = Duration.ofMillis(300);
    private static final String TWO_JOBS = "indexers: { a: {}, b: {} }";

    private final VirtualFleet fleet;

    HeadStartTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    private void slotOn(String node, int minute, List<String> jobs) {
        for (String job : jobs) {
            fleet.job(node, job).trigger(new Trigger(job, Optional.of("slot" + minute), "schedule", true), reply -> {});
        }
    }

    private void slot(int minute, List<String> jobs) {
        slotOn("web1", minute, jobs);
        fleet.time().advance(AHEAD);
        slotOn("web2", minute, jobs);
    }

    @Test
    void jobsThatAreDueTogetherSpreadOverTheNodes() throws Exception {
        List<String> jobs = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        fleet.start("indexers: { " + String.join(": {}, ", jobs) + ": {} }", "web1", "web2");

        for (int minute = 0; minute < 3; minute++) {
            slot(minute, jobs);
            fleet.advanceSeconds(2);
            assertThat(fleet.runs()).hasSize(8 * (minute + 1));
            for (int run = 8 * minute; run < 8 * (minute + 1); run++) {
                fleet.exit(run, 0);
            }
            fleet.advanceSeconds(58);
        }

        assertThat(fleet.runs())
                .hasSize(24)
                .filteredOn(run -> run.contains("@web1"))
                .hasSizeBetween(9, 15);
    }

    @Test
    void nextSlotAvoidsTheNodeOnWhichTheJobJustFailed() throws Exception {
        fleet.start(TWO_JOBS, "web1", "web2");
        slot(0, List.of("a"));
        fleet.exit(0, 1);
        fleet.advanceSeconds(60);

        slot(1, List.of("a"));
        fleet.exit(1, 0);
        fleet.advanceSeconds(60);

        assertThat(fleet.runs()).containsExactly("a@web1#1", "a@web2#1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void soleEligibleNodeStartsAScheduledRunWithoutDelay(boolean pinned) throws Exception {
        if (pinned) {
            fleet.start("indexers: { a: {}, b: { nodes: [web1] } }", "web1", "web2");
        } else {
            fleet.start(TWO_JOBS, "web1");
        }

        slotOn("web1", 0, List.of("a", "b"));

        assertThat(fleet.runs()).containsExactly("a@web1#1", "b@web1#1");
    }

    @Test
    void triggerIsNotDelayedLikeAScheduledRun() throws Exception {
        fleet.start(TWO_JOBS, "web1", "web2");
        slotOn("web1", 0, List.of("a"));

        assertThat(fleet.trigger("web1", "b", "t1")).isEqualTo("lock-won trigger");
    }

    /** Only web1 receives the slot, so only the state that web1 has stored can keep the run from being lost. */
    @ParameterizedTest
    @ValueSource(strings = {"nothing", "stop", "kill", "reload", "pause", "deployment"})
    @Tag("gate")
    void delayedSlotRunsOnce(String disruption) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, TWO_JOBS);
        slotOn("web1", 0, List.of("a", "b"));
        assertThat(fleet.runs()).containsExactly("a@web1#1");
        fleet.exit(0, 0);
        JobWorker worker = fleet.job("web1", "b");

        switch (disruption) {
            case "stop" ->
                assertThat(worker.drain().compose(drained -> worker.stop()).succeeded())
                        .isTrue();
            case "kill" -> fleet.kill("web1");
            case "reload" ->
                worker.reconfigure(Objects.requireNonNull(
                        fleet.configuration("web1").indexers().get("b")));
            case "pause" -> shop.pause("b", Duration.ofSeconds(30));
            case "deployment" -> {
                ExecProcess deployment = shop.exec("--all");
                fleet.advanceSeconds(30);
                assertThat(fleet.runs()).hasSize(1);
                deployment.exit(0);
            }
            default -> {}
        }
        fleet.advanceSeconds(90);
        fleet.exit(1, 0);
        fleet.advanceSeconds(180);

        assertThat(fleet.published("lock-won", "indexer")).containsExactly("a", "b");
        assertThat(fleet.published("lock-won", "triggerId")).containsOnly("slot0");
    }
}
