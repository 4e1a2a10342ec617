package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.AwaitedByRun;
import io.github.indexercoordinator.lock.Interruptions;
import io.github.indexercoordinator.lock.Reservation;
import io.github.indexercoordinator.lock.SavedProgress;
import io.github.indexercoordinator.magento.plan.MagentoPlans;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run of Magento's view updates that works in slices, with a scripted command. */
final class SavedProgressTest {
    private static final String SLICE = "slice 2: 200 indexed in 1.5 s; remaining: price 900";

    private final VirtualFleet fleet;

    SavedProgressTest(@TempDir Path folder) {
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

    private Command startRun(String onInterrupt) throws Exception {
        fleet.start(
                "jobs: { views: { command: [php, update-views.php], onInterrupt: %s } }".formatted(onInterrupt),
                "web1");
        fleet.trigger("web1", "views", "first");
        return fleet.command(0);
    }

    private void reserveForDeployment() {
        fleet.store().held(Reservation.FLEET, "shell:1:0000000000000099", Duration.ofSeconds(30));
    }

    @Test
    void endOfASliceReachesTheLedger() throws Exception {
        Command command = startRun("repeat");
        fleet.advanceSeconds(100);
        assertThat(SavedProgress.of(fleet.ledger("views"))).isEmpty();

        Instant now = fleet.wallClock().instant();
        command.print(SLICE);
        fleet.advanceSeconds(60);

        assertThat(SavedProgress.of(fleet.ledger("views"))).contains(now);
        assertThat(command.stopped().isComplete()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"repeat", "fail"})
    void runYieldsToDeploymentsBetweenSlicesAndIsNotCountedAsInterrupted(String onInterrupt) throws Exception {
        startRun(onInterrupt).print(SLICE);

        for (int run = 0; run < 4; run++) {
            Command command = fleet.command(run);
            reserveForDeployment();
            command.print("price: 200 changes indexed in 1.0 s");
            assertThat(command.stopped().isComplete()).isFalse();
            command.print(SLICE);
            assertThat(command.stopped().isComplete()).isTrue();
            command.ended(143);

            fleet.advanceSeconds(29);
            assertThat(fleet.runs()).hasSize(run + 1);
            fleet.advanceSeconds(5);
            assertThat(fleet.runs()).hasSize(run + 2);
        }

        assertThat(Interruptions.of(fleet.ledger("views"))).isZero();
    }

    /** It would start again at once, and the deployment would still wait for the run that awaits it. */
    @Test
    void runThatAnotherRunAwaitsDoesNotYield() throws Exception {
        Command command = startRun("repeat");
        assertThat(AwaitedByRun.mark(fleet.operations(), "views").succeeded()).isTrue();
        fleet.advanceSeconds(60);
        reserveForDeployment();

        command.print(SLICE);

        assertThat(command.stopped().isComplete()).isFalse();
    }

    @Test
    void lastSliceIsNotInterrupted() throws Exception {
        Command command = startRun("repeat");
        reserveForDeployment();

        command.print("slice 3: 40 indexed in 0.5 s");

        assertThat(command.stopped().isComplete()).isFalse();
    }
}
