package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A guard stops its command without a request from the node, as after a TERM to every process of the service. */
final class SignalledGuardTest {
    private static final String JOBS = "indexers: { a: { onInterrupt: repeat } }";
    private static final int RESTARTS = 5;

    private final VirtualFleet fleet;

    SignalledGuardTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void restartsThatSignalTheNodeFirstNeverAbandonTheRun() throws Exception {
        startRun(JOBS);

        for (int run = 0; run < RESTARTS; run++) {
            var unused = fleet.job("web1", "a").drain();
            fleet.command(run).ended(0);
            restart(JOBS);
        }

        assertHandedOffEachTime();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 999})
    void restartsThatSignalTheGuardFirstNeverAbandonTheRun(int millisUntilStop) throws Exception {
        startRun(JOBS);

        for (int run = 0; run < RESTARTS; run++) {
            fleet.command(run).ended(143);
            fleet.time().advance(Duration.ofMillis(millisUntilStop));
            var unused = fleet.job("web1", "a").drain();
            restart(JOBS);
        }

        assertHandedOffEachTime();
    }

    @Test
    void jobThatSignalsItsGuardIsGivenUp() throws Exception {
        fleet.start(JOBS, "web1");
        fleet.onStart(command -> command.ended(143));

        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(300);

        assertThat(fleet.published("lock-won", "reason")).containsExactly("trigger", "takeover", "takeover");
        assertThat(fleet.published("skipped", "reason")).containsExactly("given-up");
    }

    @Test
    void signalledAtMostOnceRunIsReportedAsAbandoned() throws Exception {
        String jobs = "indexers: { a: { onInterrupt: fail } }";
        startRun(jobs);

        fleet.command(0).ended(0);
        var unused = fleet.job("web1", "a").drain();
        restart(jobs);

        assertThat(fleet.runs()).hasSize(1);
        assertThat(fleet.published("released", "abandoned")).containsExactly("true");
    }

    @Test
    void commandThatExitsWith143ByItselfFailsWithoutAWait() throws Exception {
        startRun(JOBS);

        fleet.exit(0, 143);

        assertThat(fleet.published("released", "outcome")).containsExactly("failed");
    }

    private void startRun(String jobs) throws Exception {
        fleet.start(jobs, "web1");
        fleet.trigger("web1", "a", "t1");
    }

    private void restart(String jobs) throws Exception {
        fleet.advanceSeconds(2);
        fleet.start(jobs, "web1");
        fleet.advanceSeconds(10);
    }

    private void assertHandedOffEachTime() {
        assertThat(fleet.published("released", "outcome")).hasSize(RESTARTS).containsOnly("interrupted");
        assertThat(fleet.published("lock-won", "reason")).hasSize(RESTARTS + 1).containsOnly("trigger", "handoff");
    }
}
