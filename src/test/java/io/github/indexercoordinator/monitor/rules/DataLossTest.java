package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a lock store that loses its data during a deployment or a pause. The randomized simulation produces these cases
 * only rarely.
 */
final class DataLossTest {
    private static final String JOBS = "indexers: { a: {}, b: {} }";

    private final VirtualFleet fleet;

    DataLossTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void runningDeploymentIsNotReportedAsDeadAfterADataLoss() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        ObservedFleet.ExecProcess deployment = shop.exec("--all");
        fleet.advanceSeconds(30);

        fleet.store().forget();
        fleet.advanceSeconds(60);
        deployment.exit(0);
        fleet.advanceSeconds(60);

        assertThat(shop.messages()).isEmpty();
    }

    @Test
    void failedDeploymentStaysReportedAfterADataLossUntilASuccess() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        shop.exec("--all").exit(1);
        fleet.advanceSeconds(30);

        fleet.store().forget();
        ObservedFleet.ExecProcess next = shop.exec("--all");
        fleet.advanceSeconds(60);
        assertThat(shop.messages()).containsExactly("opened exec-failed deployment");

        next.exit(0);
        fleet.advanceSeconds(60);
        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void failureStaysReportedWhenAnExecReplacesTheLostRun() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        fleet.advanceSeconds(30);

        fleet.store().forget();
        shop.exec("a", "b").exit(0);
        fleet.advanceSeconds(300);

        assertThat(shop.messages()).containsExactly("opened failing a");
    }

    @Test
    void missedRunOfAJobThatNeverRanSurvivesADataLoss() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        shop.pause("a", Duration.ofMinutes(10));
        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(30);

        fleet.kill("web1");
        fleet.kill("web2");
        fleet.store().forget();
        fleet.advanceSeconds(30);

        assertThat(shop.problems()).containsExactly("missed-run a");
    }

    @Test
    void triggerDuringADeploymentIsQueuedAfterARunsResultWasLost() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        fleet.trigger("web1", "a", "t1");
        fleet.trigger("web2", "a", "t1");
        fleet.exit(0, 0);

        fleet.store().forget();
        shop.exec("--all");

        assertThat(fleet.trigger("web2", "a", "t2")).startsWith("queued");
    }

    @Test
    void triggerDroppedByAnOutdatedPauseIsReported() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        shop.pause("a", Duration.ofMinutes(10));
        fleet.trigger("web2", "a", "t1");
        fleet.advanceSeconds(1);
        shop.resume("a");
        fleet.trigger("web1", "a", "t2");
        fleet.exit(0, 0);
        fleet.advanceSeconds(5);
        fleet.store().forget();

        assertThat(fleet.trigger("web2", "a", "t3")).isEqualTo("skipped paused");
        fleet.advanceSeconds(300);
        assertThat(shop.problems()).containsExactly("missed-run a");
    }
}
