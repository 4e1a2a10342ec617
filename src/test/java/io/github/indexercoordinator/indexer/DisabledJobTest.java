package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job with {@code enabled: false} starts no run, keeps its pending run, and causes no alert. */
@Tag("gate")
final class DisabledJobTest {
    private static final String GROUP = "jobs: { a: { enabled: %s, group: g }, b: { group: g } }";

    private final VirtualFleet fleet;

    DisabledJobTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    private ObservedFleet start(String yaml) throws Exception {
        return new ObservedFleet(fleet, yaml, Duration.ofSeconds(10));
    }

    @Test
    void disabledJobSkipsTriggersButExecTakesItsLock() throws Exception {
        ObservedFleet shop = start(GROUP.formatted(false));
        assertThat(fleet.trigger("web1", "a", "t1")).isEqualTo("skipped disabled");
        shop.exec("a").exit(0);
        shop.reload(GROUP.formatted(true));
        fleet.advanceSeconds(120);

        assertThat(fleet.runs()).isEmpty();
        assertThat(shop.problems()).isEmpty();
    }

    private ObservedFleet disableWhileQueued() throws Exception {
        ObservedFleet shop = start(GROUP.formatted(true));
        fleet.trigger("web1", "b", "t1");
        assertThat(fleet.trigger("web1", "a", "t2")).isEqualTo("queued group");
        shop.reload(GROUP.formatted(false));
        return shop;
    }

    @Test
    void queuedRunOfADisabledJobWaitsWithoutAnAlertUntilEnabled() throws Exception {
        ObservedFleet shop = disableWhileQueued();
        fleet.exit(0, 0);
        fleet.advanceSeconds(4000);
        assertThat(fleet.runs()).hasSize(1);

        shop.reload(GROUP.formatted(true));
        assertThat(shop.problems()).isEmpty();
        fleet.advanceSeconds(60);
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("t1", "t2");
        assertThat(shop.messages()).isEmpty();
    }

    @Test
    void blockedTimeCountsFromTheMomentTheJobIsEnabled() throws Exception {
        ObservedFleet shop = disableWhileQueued();
        fleet.advanceSeconds(600);
        shop.reload(GROUP.formatted(true));
        fleet.advanceSeconds(3500);
        assertThat(shop.problems()).doesNotContain("blocked a");
        fleet.advanceSeconds(200);
        assertThat(shop.problems()).contains("blocked a");
    }

    @Test
    void cancelDropsTheQueuedRunOfADisabledJob() throws Exception {
        ObservedFleet shop = disableWhileQueued();
        fleet.exit(0, 0);
        fleet.advanceSeconds(120);
        assertThat(shop.cancel("a").droppedTrigger()).isTrue();
        shop.reload(GROUP.formatted(true));
        fleet.advanceSeconds(120);

        assertThat(fleet.runs()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retryOrTakeoverWaitsUntilTheJobIsEnabled(boolean nodeDies) throws Exception {
        String yaml = "jobs: { a: { enabled: %s, retries: [10s] } }";
        ObservedFleet shop = start(yaml.formatted(true));
        fleet.trigger("web2", "a", "t1");
        shop.reload(yaml.formatted(false));
        fleet.advanceSeconds(120);
        assertThat(shop.status("a").currentRun()).isPresent();
        if (nodeDies) {
            fleet.kill("web2");
        } else {
            fleet.exit(0, 1);
        }
        fleet.advanceSeconds(600);
        assertThat(fleet.runs()).hasSize(1);

        shop.reload(yaml.formatted(true));
        fleet.advanceSeconds(60);
        assertThat(fleet.runs()).hasSize(2).last().asString().endsWith("#2");
        assertThat(fleet.published("skipped", "reason")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"after: [b]", "schedule: '5 * * * *', catchUp: 1h"})
    void nothingFromTheDisabledPeriodRunsLater(String settings) throws Exception {
        String yaml = "jobs: { b: {}, a: { enabled: %s, " + settings + " } }";
        ObservedFleet shop = start(yaml.formatted(true));
        shop.reload(yaml.formatted(false));
        fleet.trigger("web1", "b", "t1");
        fleet.exit(0, 0);
        fleet.advanceSeconds(600);
        shop.reload(yaml.formatted(true));
        fleet.advanceSeconds(120);

        assertThat(fleet.runs()).containsExactly("b@web1#1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"expectEvery: 5m", "schedule: '*/5 * * * *'", "expectSchedule: '*/5 * * * *'"})
    void overdueTimeCountsFromTheMomentTheJobIsEnabled(String settings) throws Exception {
        String yaml = "jobs: { a: { enabled: %s, " + settings + " } }";
        ObservedFleet shop = start(yaml.formatted(true));
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 0);
        shop.reload(yaml.formatted(false));
        fleet.advanceSeconds(1200);
        shop.reload(yaml.formatted(true));
        assertThat(shop.problems()).isEmpty();
        fleet.advanceSeconds(540);
        assertThat(shop.messages()).isEmpty();
        fleet.advanceSeconds(120);
        assertThat(shop.problems()).containsExactly("overdue a");
    }
}
