package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.AwaitedByRun;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.ObservedFleet.ExecProcess;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An {@code exec} holds the locks of the jobs that it names, but counts as a run of a job only if it names exactly one.
 */
@Tag("gate")
final class DeploymentTest {
    private final VirtualFleet fleet;

    DeploymentTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--all", "a b", "group.g"})
    void triggersOfEveryLockedJobRunAfterwards(String names) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { group: g }, b: { group: g } }");
        ExecProcess exec = shop.exec(names.split(" "));
        assertThat(fleet.trigger("web1", "a", "t1")).startsWith("queued");
        assertThat(fleet.trigger("web1", "b", "t2")).startsWith("queued");
        fleet.advanceSeconds(120);
        assertThat(fleet.runs()).isEmpty();

        exec.exit(0);
        fleet.advanceSeconds(5);
        fleet.exit(0, 0);
        fleet.advanceSeconds(5);

        assertThat(fleet.published("lock-won", "triggerId")).containsExactlyInAnyOrder("t1", "t2");
    }

    @ParameterizedTest
    @CsvSource({"--all, true", "a b, true", "group.g, true", "a, false"})
    void onlyASingleJobExecResolvesTheJobsFailure(String names, boolean stillFailing) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { group: g }, b: {} }");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        fleet.advanceSeconds(30);

        ExecProcess exec = shop.exec(names.split(" "));
        fleet.advanceSeconds(30);
        exec.exit(0);
        fleet.advanceSeconds(60);

        assertThat(shop.problems().contains("failing a")).isEqualTo(stillFailing);
        assertThat(shop.messages().contains("recovered failing a")).isEqualTo(!stillFailing);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedOrKilledDeploymentIsReportedUntilOneSucceeds(boolean killed) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {}, b: {} }");
        ExecProcess first = shop.exec("--all");
        if (killed) {
            first.kill();
        } else {
            first.exit(1);
        }
        fleet.advanceSeconds(90);
        ExecProcess second = shop.exec("--all");
        fleet.advanceSeconds(90);
        assertThat(shop.messages()).containsExactly("opened exec-failed deployment");

        second.exit(0);
        fleet.advanceSeconds(30);
        assertThat(shop.messages())
                .containsExactly("opened exec-failed deployment", "recovered exec-failed deployment");
    }

    @Test
    void waitingDeploymentHoldsBackNewRuns() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {}, b: {} }");
        fleet.trigger("web1", "a", "t1");
        ExecProcess deployment = shop.exec("--all");

        assertThat(fleet.trigger("web2", "b", "t2")).isEqualTo("queued deployment");
        fleet.advanceSeconds(300);
        fleet.exit(0, 0);
        fleet.advanceSeconds(2);

        assertThat(deployment.hasStarted()).isTrue();
        assertThat(fleet.runs()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jobsResumeWhenAWaitingDeploymentDiesOrTimesOut(boolean killed) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {}, b: {} }");
        fleet.trigger("web1", "a", "t1");
        ExecProcess deployment = shop.exec("--all");
        fleet.trigger("web2", "b", "t2");
        fleet.advanceSeconds(20 * 60 - 1);
        assertThat(fleet.runs()).hasSize(1);

        if (killed) {
            deployment.kill();
        }
        fleet.advanceSeconds(10);

        assertThat(fleet.runs()).hasSize(2);
        assertThat(deployment.result().result() instanceof Exec.Result.Held).isEqualTo(!killed);
    }

    @Test
    void jobAddedDuringADeploymentWaitsForIt() throws Exception {
        ExecProcess deployment = new ObservedFleet(fleet, "indexers: { a: {} }").exec("--all");
        fleet.start("indexers: { a: {}, added: {} }", "web2");

        assertThat(fleet.trigger("web2", "added", "t1")).isEqualTo("queued deployment");
        deployment.exit(0);
        fleet.advanceSeconds(5);
        assertThat(fleet.runs()).containsExactly("added@web2#1");
    }

    @Test
    void jobAddedDuringARunOfAllGroupsWaitsForIt() throws Exception {
        fleet.start("indexers: { a: {}, full: { group: all } }", "web1");
        fleet.trigger("web1", "full", "t1");
        fleet.start("indexers: { a: {}, full: { group: all }, added: {} }", "web2");

        assertThat(fleet.trigger("web2", "added", "t2")).isEqualTo("queued group");
        fleet.exit(0, 0);
        fleet.advanceSeconds(5);
        assertThat(fleet.runs()).containsExactly("full@web1#1", "added@web2#1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--all", "a b", "a"})
    void revokingAnExecKeepsQueuedTriggersAndRetries(String names) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { retries: [15s] }, b: {} }");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        shop.exec(names.split(" "));
        shop.revoke("a");
        fleet.advanceSeconds(70);
        assertThat(fleet.runs()).as("the retry").hasSize(2);

        fleet.exit(1, 0);
        shop.exec(names.split(" "));
        fleet.trigger("web1", "a", "t2");
        shop.revoke("a");
        assertThat(shop.status("a").isSettled("t2")).isFalse();
        fleet.advanceSeconds(70);
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("t1", "t1", "t2");
    }

    @ParameterizedTest
    @CsvSource({"--all, 60, hung deployment", "a b, 60, hung a", "a, 10, hung a"})
    void hungExecIsReported(String names, long minutes, String problem) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { hungAfter: 10m }, b: {} }");
        shop.exec(names.split(" "));
        fleet.advanceSeconds(minutes * 60 - 5);
        assertThat(shop.messages()).isEmpty();

        fleet.advanceSeconds(35);
        assertThat(shop.messages()).containsExactly("opened " + problem);
    }

    @Test
    void deploymentNeitherCausesNorResolvesOverdue() throws Exception {
        ObservedFleet shop =
                new ObservedFleet(fleet, "indexers: { late: { expectEvery: 1m }, b: { expectEvery: 5m } }");
        fleet.advanceSeconds(180);
        assertThat(shop.messages()).containsExactly("opened overdue late");

        ExecProcess deployment = shop.exec("--all");
        fleet.advanceSeconds(900);
        deployment.exit(0);
        fleet.advanceSeconds(60);

        assertThat(shop.messages()).containsExactly("opened overdue late");
    }

    @Test
    void jobAwaitedByARunBypassesAWaitingDeploymentOnce() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { importer: {}, b: {} }");
        fleet.trigger("web1", "importer", "t1");
        shop.exec("--all");

        Eventually.answer(AwaitedByRun.mark(fleet.operations(), "b"));
        fleet.advanceSeconds(1);
        assertThat(fleet.trigger("web2", "b", "awaited")).startsWith("lock-won");
        fleet.exit(1, 0);
        fleet.advanceSeconds(30);

        assertThat(fleet.trigger("web2", "b", "later")).isEqualTo("queued deployment");
    }

    @Test
    void failedDeploymentIsWrittenBackAfterADataLoss() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {} }");
        shop.exec("--all").exit(1);
        fleet.advanceSeconds(30);

        fleet.store().forget();
        fleet.advanceSeconds(30);

        assertThat(new Deployment(shop.status(Deployment.LOCK)).newestFailure()).isPresent();
    }
}
