package io.github.indexercoordinator.indexer.followup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AfterTest {
    private static final String JOBS = "indexers: { a: {}, b: { after: [a] } }";

    private final VirtualFleet fleet;

    AfterTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void dependentJobRunsOncePerFleetAndOnlyAfterASuccess() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        fleet.advanceSeconds(10);
        fleet.trigger("web1", "a", "t2");
        fleet.exit(1, 0);
        fleet.advanceSeconds(2);
        fleet.exit(2, 0);
        fleet.advanceSeconds(300);

        assertThat(fleet.published("lock-won", "source")).containsExactly("test", "test", "after:a");
    }

    @Test
    void successesDuringTheDependentsRunLeadToOneMoreRun() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 0);
        fleet.advanceSeconds(2);
        fleet.trigger("web1", "a", "t2");
        fleet.exit(2, 0);
        fleet.advanceSeconds(2);
        fleet.trigger("web1", "a", "t3");
        fleet.exit(3, 0);
        fleet.advanceSeconds(2);
        fleet.exit(1, 0);
        fleet.advanceSeconds(5);
        fleet.exit(4, 0);
        fleet.advanceSeconds(300);

        assertThat(fleet.published("lock-won", "indexer")).containsExactly("a", "b", "a", "a", "b");
    }

    @Test
    void dependentRunSurvivesTheLossOfTheUpstreamJobsNode() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 0);
        fleet.kill("web1");
        fleet.start(JOBS, "web2");

        assertThat(fleet.runs()).containsExactly("a@web1#1", "b@web2#1");
    }

    @Test
    void newDependencyIgnoresAnOldSuccess() throws Exception {
        fleet.start("indexers: { a: {} }", "web1");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 0);
        fleet.start(JOBS, "web1");
        fleet.advanceSeconds(60);

        assertThat(fleet.runs()).containsExactly("a@web1#1");
    }
}
