package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.e2e.InstalledFleet.Call;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without a shared lock store, the CLI commands work through the local node. */
@Tag("slow")
final class OneMachineIT extends InstalledFleetSite {
    private static final String OPERATOR = "\\S+@web1";

    @BeforeEach
    void startNode() throws Exception {
        fleet.define("feed", "command: 'echo exported; exec sh job.sh', group: shop");
        fleet.define("other", "ttl: 10m, heartbeat: 2m");
        fleet.start("redis: { topology: none }\n", 1);
    }

    @Test
    void pauseAndResumeHonorTheirOptionsWithoutASharedStore() throws Exception {
        assertThat(fleet.operate("pause", "feed", "--for=2h", "--reason=a & b")).isEqualTo("feed: paused for 2 h\n");
        assertThat(fleet.trigger("feed", "first").getString("reason")).isEqualTo("paused");
        assertThat(fleet.operate("pause", "--all", "--keep-longer", "--reason=deploy"))
                .containsPattern("feed: stays paused by " + OPERATOR)
                .contains("other: paused for 1 h");
        assertThat(fleet.operate("resume", "--all", "--reason=deploy"))
                .contains("feed: stays paused", "other: resumed");
        assertThat(fleet.operate("resume", "feed", "--reason", "")).contains("feed: stays paused");
        assertThat(fleet.operate("resume", "feed", "--reason=a & b")).contains("feed: resumed; it missed a trigger");
        assertThat(fleet.operate("trigger", "--wait", "feed")).contains("feed: succeeded");
        assertThat(fleet.operate("resume", "--all")).isEqualTo("No job needed to be resumed.\n");
    }

    @Test
    void runIsShownAndCancelledWithoutRedisOrWarningsAboutIt() throws Exception {
        assertThat(fleet.problems()).isEmpty();
        assertThat(fleet.operate("status")).startsWith("No problems.");
        assertThat(fleet.operate("logs", "feed")).isEqualTo("No run of feed found.\n");
        startLongRun();

        assertThat(fleet.operate("runs")).containsPattern("running \\(triggered by " + OPERATOR + "\\)\n$");
        assertThat(fleet.operate("logs", "feed")).startsWith("exported\n").contains("Still running");
        assertThat(fleet.operate("cancel", "feed")).isEqualTo("feed: stopping the run on web1\n");
        pollSlowly("the lock is free", () -> !fleet.lock("feed").getBoolean("held"));
        assertThat(fleet.operate("runs"))
                .containsPattern("cancelled by " + OPERATOR)
                .doesNotContain("Redis");
    }

    @Test
    void restartWithoutASharedStoreKeepsRunsAndForgetsPauses() throws Exception {
        fleet.operate("pause", "other");
        startLongRun();
        pollSlowly(
                "the output is on the disk",
                () -> fleet.shell("grep -rq exported state").process().waitFor() == 0);

        fleet.node(1).process().close();
        assertThat(fleet.command("pause feed").awaitExit(69)).contains("no node at");
        fleet.restart(1);

        pollSlowly(
                "the run counts as lost",
                () -> fleet.operate("runs", "--failed").contains("lost"));
        assertThat(fleet.operate("logs", "feed")).startsWith("exported\n");
        assertThat(fleet.operate("resume", "other")).isEqualTo("other: was not paused\n");
    }

    @Test
    void cancelWithoutASharedStoreDoesNotWaitForAHeartbeat() throws Exception {
        Files.createFile(fleet.file("other.hold"));
        fleet.operate("trigger", "other");
        fleet.awaitJournal("other");

        assertThat(fleet.operate("cancel", "other")).contains("stopping the run");

        pollSlowly("the lock is free", () -> !fleet.lock("other").getBoolean("held"));
    }

    /** With {@code -c}, the launcher starts a JVM instead of its socket client. */
    @ParameterizedTest
    @ValueSource(strings = {"exec", "-c web1.yaml exec"})
    void execWithoutASharedStoreHoldsItsLockOnlyWhileTheNodeRuns(String exec) throws Exception {
        Call first = startExec(exec, "first");
        assertThat(fleet.trigger("feed", "held").getString("reason")).isEqualTo("held");
        assertThat(fleet.command(exec + " feed -- echo ran").awaitExit(75))
                .contains("held by web1")
                .doesNotContain("ran");
        Call waiting = fleet.command(exec + " --wait other --group=shop -- printenv INDEXER_ID");
        pollSlowly("it has outlived its first lease", () -> fleet.lock("feed").getLong("intoRunMs") > 9_000);
        fleet.finishDeployment("first", 3);
        assertThat(first.awaitExit(3)).isEmpty();
        assertThat(waiting.awaitExit(0)).isEqualTo("other\n");
        assertThat(fleet.operate("runs", "feed")).contains("exec failed: exit code 3");
        // The queued run must not compete with the next exec.
        fleet.awaitDone("feed", "held");
        assertThat(fleet.journal()).containsExactly("first started", "first ended", "feed");

        Call signalled = startExec(exec, "signalled");
        signalled.process().destroy();
        signalled.awaitExit(143);

        Call cancelled = startExec(exec, "cancelled");
        fleet.operate("cancel", "feed");
        assertThat(cancelled.awaitExit(76)).contains("cancelled by an operator");

        Call orphaned = startExec(exec, "orphaned");
        fleet.node(1).process().close();
        assertThat(orphaned.awaitExit(76))
                .as("it does not first try to resume, because a restarted node would grant the lock again")
                .startsWith("feed: the lease is lost");
        assertThat(fleet.command(exec + " feed -- true").awaitExit(69)).contains("cannot reach the local node");
        assertThat(fleet.shell("XDG_STATE_HOME=$PWD/state indexer-coordinator runs feed")
                        .awaitExit(0))
                .as("from the disk")
                .contains("exec failed: exit code 3");
        assertThat(fleet.journal()).filteredOn(line -> line.endsWith("ended")).containsExactly("first ended");
    }

    private Call startExec(String exec, String name) throws Exception {
        Call call = fleet.command(exec + " feed -- sh deploy.sh " + name);
        eventually(name + " has started", () -> {
            assertThat(call.process().isAlive()).as(call.output()).isTrue();
            return fleet.journal().contains(name + " started");
        });
        return call;
    }

    private void startLongRun() throws Exception {
        Files.createFile(fleet.file("feed.hold"));
        fleet.operate("trigger", "feed");
        eventually("the node has read the output", () -> fleet.node(1).printed().contains("exported"));
    }
}
