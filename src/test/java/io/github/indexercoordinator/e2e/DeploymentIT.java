package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.e2e.InstalledFleet.Call;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How a deployment waits for running jobs, and how its script keeps them paused after a failure. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class DeploymentIT extends InstalledFleetSite {
    private static final String WAITING = "waiting for import on web1; new runs are held back";
    private static final String PAUSES_ON_FAILURE = """
            if sh deploy.sh "$1"; then
              indexer-coordinator resume --all --reason 'deployment failed'
            else
              indexer-coordinator pause --all --keep-longer --reason 'deployment failed'
              exit 1
            fi
            """;

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MYSQL"})
    void aWaitingDeploymentHoldsBackRunsUntilItIsKilledOrHasRun(Setup setup) throws Exception {
        startWithLongImport(setup);

        Call killed = fleet.command("exec --all --wait=10m -- sh deploy.sh killed");
        killed.awaitOutput(WAITING);
        assertHeldBack("feed");
        killed.kill();
        fleet.awaitDone("feed", "held-back");

        Call deployment = fleet.command("exec --all --wait=10m -- sh deploy.sh deploy");
        deployment.awaitOutput(WAITING);
        assertHeldBack("sitemap");
        fleet.finishRun("import");
        fleet.awaitJournal("deploy started");
        fleet.finishDeployment("deploy", 0);
        assertThat(deployment.awaitExit(0)).containsOnlyOnce(WAITING);
        fleet.awaitDone("sitemap", "held-back");

        assertThat(fleet.journal()).containsExactly("import", "feed", "deploy started", "deploy ended", "sitemap");
        assertThat(fleet.problems()).isEmpty();
        assertThat(fleet.notifications()).isEmpty();
    }

    @Test
    void runsResumeWhenADeploymentsWaitTimesOut() throws Exception {
        startWithLongImport(Setup.REDIS);

        Call deployment = fleet.command("exec --all --wait=8s -- sh deploy.sh deploy");
        deployment.awaitOutput(WAITING);
        assertHeldBack("feed");
        assertThat(deployment.awaitExit(124)).contains("import is held by web1", "the command was not started");
        fleet.awaitDone("feed", "held-back");

        assertThat(fleet.journal()).containsExactly("import", "feed");
        assertThat(fleet.lock("import").getString("holder")).isEqualTo("web1");
        assertThat(fleet.problems()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"REDIS, true", "MYSQL, true", "REDIS, false"})
    void aDeploymentWaitsForTheRunOfARenamedJob(Setup setup, boolean reloaded) throws Exception {
        startWithLongImport(setup);
        replaceInConfiguration("  import:", "  supplier:");
        if (reloaded) {
            fleet.node(1).process().signal("HUP");
            pollSlowly(
                    "the node has removed the job",
                    () -> fleet.get("/api/status").encode().contains("\"removed\":true"));
        }

        assertThat(fleet.command("exec --all -- true").awaitExit(75)).contains("import is held by web1");
        assertWaitsForImport(fleet.command("exec --all --wait=10m -- sh deploy.sh deploy"));
    }

    @Test
    void aDeploymentThatStartsDuringAnOutageAlsoWaitsForARenamedJob() throws Exception {
        startWithLongImport(Setup.REDIS);
        replaceInConfiguration("  import:", "  supplier:");
        RedisProcess redis = fleet.stores.redisServer();
        try (FaultProxy line = new FaultProxy("127.0.0.1", redis.port())) {
            replaceInConfiguration(redis.uri(), "redis://127.0.0.1:" + line.port());
            line.refuse(true);
            assertThat(fleet.command("exec --all -- true").awaitExit(69)).doesNotContain("warning");
            Call cancelled = fleet.command("exec --all --wait=10m -- sh deploy.sh cancelled");
            Call deployment = fleet.command("exec --all --wait=10m -- sh deploy.sh deploy");
            cancelled.awaitOutput("waiting for the lock stores");
            deployment.awaitOutput("waiting for the lock stores");
            cancelled.process().destroy();
            cancelled.awaitExit(143);

            line.refuse(false);

            assertWaitsForImport(deployment);
        }
    }

    private void assertWaitsForImport(Call deployment) throws Exception {
        deployment.awaitOutput(WAITING);
        fleet.finishRun("import");
        fleet.finishDeployment("deploy", 0);

        assertThat(deployment.awaitExit(0)).doesNotContain("warning");
        assertThat(fleet.journal()).containsExactly("import", "deploy started", "deploy ended");
    }

    /** Edits web1's configuration file. Commands see the change at once, and the node sees it at its next reload. */
    private void replaceInConfiguration(String text, String replacement) throws IOException {
        Path file = fleet.file("web1.yaml");
        Files.writeString(file, Files.readString(file).replace(text, replacement));
    }

    private void startWithLongImport(Setup setup) throws Exception {
        fleet.define("feed", "");
        fleet.define("import", "");
        fleet.define("sitemap", "group: catalog");
        fleet.start(setup, 1);
        fleet.startLongRun("import", "long");
    }

    private void assertHeldBack(String job) throws Exception {
        assertThat(fleet.trigger(job, "held-back").getMap())
                .containsEntry("event", "queued")
                .containsEntry("reason", "deployment");
    }

    @Test
    void pauseAfterAFailedDeploymentKeepsQueuedWorkAndAnOperatorsPause() throws Exception {
        fleet.define("feed", "");
        fleet.define("backup", "");
        fleet.define("import", "");
        fleet.start(Setup.BOTH, 1);
        Files.writeString(fleet.file("release.sh"), PAUSES_ON_FAILURE);
        fleet.operate("pause", "import", "--for", "2d", "--reason", "supplier is down");

        Call failed = fleet.command("exec --all --wait=1m -- sh release.sh broken");
        fleet.awaitJournal("broken started");
        assertThat(fleet.trigger("backup", "nightly").getString("event")).isEqualTo("queued");
        fleet.finishDeployment("broken", 1);
        assertThat(failed.awaitExit(1))
                .contains("backup: paused for 1 h", "import: stays paused by", "(supplier is down)");

        // The notification takes several seconds, in which a run that ignored the pause would have started.
        fleet.awaitNotifications(1, "opened exec-failed deployment");
        assertThat(pauseOf("backup").getString("reason")).isEqualTo("deployment failed");
        assertThat(fleet.lock("backup").getJsonObject("waiting").getString("triggerId"))
                .isEqualTo("nightly");

        fleet.finishDeployment("fixed", 0);
        assertThat(fleet.command("exec --all --wait=1m -- sh release.sh fixed").awaitExit(0))
                .contains("feed: resumed", "backup: resumed", "import: stays paused by")
                .doesNotContain("missed");
        fleet.awaitDone("backup", "nightly");

        assertThat(fleet.journal())
                .containsExactly("broken started", "broken ended", "fixed started", "fixed ended", "backup");
        assertThat(pauseOf("import").getString("reason")).isEqualTo("supplier is down");
        pollSlowly("the failure has ended", () -> !fleet.problems().contains("exec-failed deployment"));
    }

    private JsonObject pauseOf(String job) throws Exception {
        return fleet.lock(job).getJsonObject("paused");
    }

    @Test
    void lockHolderThatWaitsForAJobDoesNotDeadlockWithADeployment() throws Exception {
        fleet.define("import", "");
        fleet.define("reindex", "");
        fleet.start(Setup.REDIS, 1);
        InstalledFleet.Call importer = fleet.command(
                "exec import -- sh -c 'echo held; until test -e go; do sleep 0.1; done;  indexer-coordinator trigger --wait reindex'");
        importer.awaitOutput("held");
        InstalledFleet.Call deployment = fleet.command("exec --all --wait=20m -- echo deployed");
        deployment.awaitOutput("waiting for import");

        Files.createFile(fleet.file("go"));

        assertThat(importer.awaitExit(0)).contains("succeeded");
        assertThat(deployment.awaitExit(0)).contains("deployed");
    }
}
