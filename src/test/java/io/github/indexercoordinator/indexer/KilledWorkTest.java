package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the outcome of a run whose child processes were killed after its command had exited. */
final class KilledWorkTest {
    private static final String JOBS = "indexers: { a: { retries: [1s], successCodes: [0, 24] }, b: { after: [a] } }";

    private final Path folder;
    private final VirtualFleet fleet;

    KilledWorkTest(@TempDir Path folder) {
        this.folder = folder;
        fleet = new VirtualFleet(folder);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 24})
    void runFailsOnceWithoutARetryOrADependentRun(int exitCode) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        fleet.trigger("web1", "a", "t1");

        fleet.command(0).end(killed(exitCode));
        fleet.advanceSeconds(120);

        assertThat(fleet.runs()).containsExactly("a@web1#1");
        assertThat(fleet.published("released", "outcome")).containsExactly("failed");
        assertThat(fleet.published("released", "exitCode")).containsExactly(String.valueOf(exitCode));
        assertThat(shop.messages()).containsExactly("opened failing a");
        assertThat(shop.summaries()).containsExactly("a failed on web1: killed child processes (curl, gzip)");
        assertThat(shop.remedies()).singleElement().asString().contains("waitForChildren");
    }

    @Test
    void commandThatFailsByItselfKeepsItsCauseAndItsRetry() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, JOBS);
        fleet.trigger("web1", "a", "t1");
        fleet.command(0).end(killed(3));
        fleet.advanceSeconds(30);

        fleet.command(1).end(killed(3));
        fleet.advanceSeconds(120);

        assertThat(shop.messages()).containsExactly("opened failing a");
        assertThat(shop.lastMail()).contains("exit code 3; killed child processes (curl, gzip)");
    }

    @Test
    void runWithoutAWaitForChildrenSucceedsWithAWarning() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { waitForChildren: 0s }, b: { after: [a] } }");
        fleet.trigger("web1", "a", "t1");

        fleet.command(0).end(killed(0));
        fleet.advanceSeconds(120);

        assertThat(fleet.published("released", "outcome")).containsExactly("succeeded");
        assertThat(fleet.runs()).hasSize(2);
        assertThat(shop.messages()).containsExactly("opened killed-children a");
        assertThat(shop.summaries()).singleElement().asString().contains("(curl, gzip)");
    }

    @Test
    void cleanLastCommandDoesNotHideTheKillAfterAnEarlierOne() throws Exception {
        VirtualFleet planned = new VirtualFleet(
                folder,
                (root, discover) -> {
                    throw new AssertionError("there is no Magento in this test");
                },
                configuration -> (start, settings) -> new TwoCommands());
        planned.start(JOBS, "web1");
        planned.trigger("web1", "a", "t1");

        planned.command(0).end(killed(0));
        planned.advanceSeconds(1);
        planned.exit(1, 0);
        planned.advanceSeconds(120);

        assertThat(planned.runs()).hasSize(2);
        assertThat(planned.published("released", "outcome")).containsExactly("failed");
        assertThat(planned.published("released", "detail")).containsExactly("killed child processes (curl, gzip)");
    }

    private static Ending killed(int exitCode) {
        return new Ending(exitCode, /* byItself= */ true, /* killedChildren= */ true)
                .withKilledPrograms(List.of("curl", "gzip"));
    }

    private static final class TwoCommands implements RunPlan {
        private boolean secondStarted;

        @Override
        public Future<Next> begin() {
            return Future.succeededFuture(new Next.Command(List.of("first"), Duration.ZERO));
        }

        @Override
        public void onOutput(String line) {
            // The commands print nothing.
        }

        @Override
        public Future<Next> ended(int exitCode) {
            if (secondStarted) {
                return Future.succeededFuture(new Next.Done(RunResult.of(exitCode)));
            }
            secondStarted = true;
            return Future.succeededFuture(new Next.Command(List.of("second"), Duration.ZERO));
        }
    }
}
