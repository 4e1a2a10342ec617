package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.lock.AwaitedByRun;
import io.github.indexercoordinator.lock.Interruptions;
import io.github.indexercoordinator.lock.Reservation;
import io.github.indexercoordinator.lock.SavedProgress;
import io.github.indexercoordinator.magento.plan.MagentoPlans;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.testing.FakeSessions;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a run of Magento's view updates that takes several passes, with scripted commands. */
final class RunPassesTest {
    private static final String SLICE = "[indexer-coordinator-pass:next 1 0 c3RhdGU=]";
    private static final String RETRY = "[indexer-coordinator-pass:next 0 0 c3RhdGU=]";
    private static final String LAST = "[indexer-coordinator-pass:last 1]";

    private final VirtualFleet fleet;

    RunPassesTest(@TempDir Path folder) {
        fleet = new VirtualFleet(
                folder,
                (root, discover) -> {
                    throw new AssertionError("not needed");
                },
                configuration -> new MagentoPlans(
                        () -> new ShopJobs(configuration, name -> Future.failedFuture("not needed")),
                        Optional.empty(),
                        job -> Future.succeededFuture(false),
                        () -> {},
                        InstantSource.system(),
                        new Random(1)));
    }

    @CanIgnoreReturnValue
    private Command startRun(String onInterrupt) throws Exception {
        fleet.start(
                "jobs: { views: { command: [php, update-views.php], onInterrupt: %s } }".formatted(onInterrupt),
                "web1");
        fleet.trigger("web1", "views", "first");
        return fleet.command(0);
    }

    private void reserveForDeployment() {
        fleet.store().setLock(Reservation.FLEET, "shell:1:0000000000000099", Duration.ofSeconds(30));
    }

    private void endPass(int number, String report) {
        fleet.command(number).print(report);
        fleet.command(number).exit(report.equals(LAST) ? 0 : 75);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [php, -d, memory_limit=4G, update-views.php] | true
            [docker, exec, shop, php, update-views.php]  | false
            """)
    void onlyPhpThatEndsWithItsRunHasItsSessionMarked(String command, boolean marked) throws Exception {
        fleet.start("jobs: { views: { command: %s } }".formatted(command), "web1");
        fleet.trigger("web1", "views", "first");

        assertThat(fleet.command(0).command().command().stream().anyMatch(word -> word.matches("--locks=.+\\.views")))
                .isEqualTo(marked);
    }

    @Test
    void completedSliceIsRecordedInTheLedger() throws Exception {
        startRun("repeat");
        endPass(0, RETRY);
        fleet.advanceSeconds(100);
        assertThat(SavedProgress.of(fleet.ledger("views"))).isEmpty();

        Instant now = fleet.wallClock().instant();
        endPass(1, SLICE);
        fleet.advanceSeconds(60);

        assertThat(SavedProgress.of(fleet.ledger("views"))).contains(now);
    }

    @Test
    @Tag("gate")
    void thousandsOfPassesAreOneRun() throws Exception {
        startRun("repeat");
        for (int pass = 0; pass < 3000; pass++) {
            endPass(pass, SLICE);
        }
        endPass(3000, LAST);

        assertThat(fleet.published("lock-won", "indexer")).hasSize(1);
        assertThat(fleet.published("released", "detail")).containsExactly("no-database");
    }

    @ParameterizedTest
    @ValueSource(strings = {"repeat", "fail"})
    void runYieldsToADeploymentBetweenSlicesWithoutCountingAnInterruption(String onInterrupt) throws Exception {
        startRun(onInterrupt);

        for (int run = 0; run < 4; run++) {
            reserveForDeployment();
            endPass(run, SLICE);
            assertThat(fleet.command(run).stopped().isComplete()).isFalse();

            fleet.advanceSeconds(29);
            assertThat(fleet.runs()).hasSize(run + 1);
            fleet.advanceSeconds(5);
            assertThat(fleet.runs()).hasSize(run + 2);
        }

        assertThat(fleet.published("released", "outcome")).containsOnly("interrupted");
        assertThat(Interruptions.of(fleet.ledger("views"))).isZero();
    }

    /**
     * Yielding would not help: this run would restart at once, and the deployment would still wait for the other run.
     */
    @Test
    void runThatAnotherRunAwaitsDoesNotYield() throws Exception {
        startRun("repeat");
        assertThat(AwaitedByRun.mark(fleet.operations(), "views").succeeded()).isTrue();
        fleet.advanceSeconds(60);
        reserveForDeployment();

        endPass(0, SLICE);

        assertThat(fleet.runs()).hasSize(2);
        assertThat(fleet.published("released", "outcome")).isEmpty();
    }

    @Test
    void runWithoutAFurtherSliceDoesNotYield() throws Exception {
        startRun("repeat");
        reserveForDeployment();

        endPass(0, RETRY);
        endPass(1, LAST);

        assertThat(fleet.published("released", "detail")).containsExactly("no-database");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 75})
    void passThatDoesNotReportItsEndFailsTheRun(int exitCode) throws Exception {
        startRun("repeat");
        endPass(0, SLICE);

        fleet.command(1).exit(exitCode);

        assertThat(fleet.published("released", "detail"))
                .singleElement()
                .asString()
                .contains("did not report");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void passReportIsFoundDespiteOtherOutputAndAWrappersExitCode(int exitCode) throws Exception {
        startRun("repeat").print("an extension's text" + SLICE + "\r");

        fleet.command(0).exit(exitCode);

        assertThat(fleet.runs()).hasSize(2);
    }

    @Test
    void reportedFailureCountsEvenIfAWrapperExitsWithZero() throws Exception {
        startRun("repeat").print("[indexer-coordinator-pass:last 0]");

        fleet.command(0).exit(0);

        assertThat(fleet.published("released", "outcome")).containsExactly("failed");
        assertThat(fleet.published("released", "exitCode")).containsExactly("1");
    }

    @Test
    void passesWithoutProgressAreBounded() throws Exception {
        startRun("repeat");
        for (int pass = 0; pass < 30; pass++) {
            endPass(pass, pass == 9 ? SLICE : RETRY);
        }

        assertThat(fleet.runs()).hasSize(30);
        assertThat(fleet.published("released", "detail"))
                .singleElement()
                .asString()
                .contains("no progress");
    }

    @Test
    void nextPassWaitsUntilTheStatementsOfAKilledPassHaveEnded() throws Exception {
        var database = new FakeSessions() {
            private boolean rolledBack;

            @Override
            public Future<Remaining> kill(Set<Session> own) {
                return rolledBack ? Future.succeededFuture(Remaining.NONE) : super.kill(own);
            }
        };
        killFirstPass(database, 137);
        fleet.advanceSeconds(2);
        assertThat(database.killed).hasSize(1);
        assertThat(fleet.runs()).hasSize(1);

        database.rolledBack = true;
        fleet.advanceSeconds(1);

        assertThat(fleet.runs()).hasSize(2);
        assertThat(fleet.published("released", "outcome")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void runFailsIfTheStatementsOfAKilledPassMayStillRun(boolean behindProxy) throws Exception {
        FakeSessions database = new FakeSessions();
        database.behindProxy = behindProxy;
        killFirstPass(database, 137);

        fleet.advanceSeconds(15);
        assertThat(fleet.store().owner("views")).startsWith("web1");
        fleet.advanceSeconds(120);

        assertThat(fleet.runs()).hasSize(1);
        assertThat(fleet.published("released", "outcome")).containsExactly("failed");
    }

    @Test
    void statementsAreKilledEvenIfAWrapperHidesTheSignal() throws Exception {
        FakeSessions database = new FakeSessions();

        killFirstPass(database, 0);

        assertThat(database.killed).hasSize(1);
        assertThat(fleet.store().owner("views")).startsWith("web1");
    }

    @Test
    void refusedKillEndsTheRunAtOnce() throws Exception {
        FakeSessions database = new FakeSessions();
        database.refusesKills = true;

        killFirstPass(database, 137);

        assertThat(fleet.published("released", "outcome")).containsExactly("failed");
        assertThat(fleet.store().owner("views")).startsWith("web1");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void retryDoesNotOverlapACommandWhoseWrapperHidesTheSignal(int exitCode) throws Exception {
        fleet.useDatabase(new FakeSessions());
        fleet.start("jobs: { price: { command: [wrapper, 'indexer:reindex', price] } }", "web1");
        fleet.trigger("web1", "price", "first");
        Command rebuild = fleet.command(0);
        rebuild.connect(3306);
        rebuild.print(RunPlan.CONNECTED);
        rebuild.print("Product Price index is locked by another reindex process. Skipping.");

        rebuild.exit(exitCode);
        fleet.advanceSeconds(120);

        assertThat(fleet.runs()).hasSize(1);
        assertThat(fleet.published("released", "outcome")).containsExactly("failed");
    }

    /** Starts a run whose first pass dies before the first heartbeat. */
    private void killFirstPass(FakeSessions database, int exitCode) throws Exception {
        fleet.useDatabase(database);
        Command pass = startRun("repeat");
        pass.connect(3306);
        pass.print("an extension's text" + RunPlan.CONNECTED);
        pass.print(RunPlan.RUNNING + " e30=]");
        pass.exit(exitCode);
    }
}
