package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PlacementTest {
    private static final String PINNED = "indexers: { a: { nodes: ['db*'], onInterrupt: repeat } }";
    private static final String LIMITED = "maxRuns: 1\nindexers: { a: { whenBusy: queue }, b: {}, c: {} }";

    private final VirtualFleet fleet;

    PlacementTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void triggerAtAnIneligibleNodeIsStoredForAnEligibleNode() throws Exception {
        fleet.start(PINNED, "web1", "db1");

        assertThat(fleet.trigger("web1", "a", "t1")).isEqualTo("queued nodes");
        fleet.advanceSeconds(4);
        assertThat(fleet.runs()).containsExactly("a@db1#1");
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 21, 22, 23, 24})
    void storedTriggerStartsWithinThreeSecondsAfterAReloadHasRestrictedTheJob(int idleSeconds) throws Exception {
        fleet.start("indexers: { a: {} }", "web1", "db1");
        fleet.reload(PINNED);
        fleet.advanceSeconds(idleSeconds);

        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(3);

        assertThat(fleet.runs()).containsExactly("a@db1#1");
    }

    @Test
    void triggerIsRefusedIfNoEligibleNodeIsUp() throws Exception {
        fleet.start(PINNED, "web1");

        assertThat(fleet.trigger("web1", "a", "t1")).isEqualTo("skipped not-eligible");
        assertThat(fleet.ledger("a").hasPendingRun()).isFalse();
    }

    @Test
    void ineligibleNodesDoNotTakeOver() throws Exception {
        fleet.start(PINNED, "web1", "db1");
        fleet.trigger("db1", "a", "t1");
        fleet.kill("db1");
        fleet.advanceSeconds(300);
        fleet.start(PINNED, "db2");
        // A new node first waits for the recovery time, in which a live holder could restore its lock.
        fleet.advanceSeconds(11);

        assertThat(fleet.runs()).containsExactly("a@db1#1", "a@db2#2");
    }

    @Test
    void jobsWaitingForMaxRunsStartInOrderOfArrival() throws Exception {
        fleet.start(LIMITED, "web1");
        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(1);
        fleet.trigger("web1", "a", "t2");
        assertThat(fleet.trigger("web1", "c", "t3")).isEqualTo("queued max-runs");
        fleet.trigger("web1", "b", "t4");
        fleet.advanceSeconds(200);

        for (int run = 0; run < 4; run++) {
            assertThat(fleet.runs()).hasSize(run + 1);
            fleet.exit(run, 0);
        }
        assertThat(fleet.runs()).containsExactly("a@web1#1", "c@web1#1", "b@web1#1", "a@web1#1");
    }

    @Test
    void runBeyondMaxRunsStartsOnAnotherNodeAndLeaksNoPermit() throws Exception {
        fleet.start(LIMITED, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.trigger("web1", "b", "t2");
        fleet.advanceSeconds(61);
        fleet.exit(0, 0);
        fleet.trigger("web1", "c", "t3");

        assertThat(fleet.runs()).containsExactly("a@web1#1", "b@web2#1", "c@web1#1");
    }

    @Test
    void queuingForAnotherNodeDoesNotEndTheWaitAfterDataLoss() throws Exception {
        fleet.start(PINNED, "web1", "db1", "db2");
        fleet.trigger("db1", "a", "t1");
        fleet.advanceSeconds(61);
        fleet.store().forget();
        fleet.trigger("web1", "a", "t2");
        fleet.advanceSeconds(120);

        assertThat(fleet.runs()).containsExactly("a@db1#1");
    }
}
