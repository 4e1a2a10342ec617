package io.github.indexercoordinator.node.takeover;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.guard.RunProcessIds;
import io.github.indexercoordinator.testing.FakeSessions;
import io.github.indexercoordinator.testing.VirtualTime;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ActiveRunsTest {
    private static final Path PROC = Path.of("/proc");
    private static final String ID = "0123456789abcdef";

    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1);

    @AfterEach
    void stop() throws InterruptedException {
        thread.shutdownNow();
        assertThat(thread.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"false, false, 0", "true, false, 1", "false, true, 1"})
    void runIsSampledOnlyWithMysqlOrEarlyTakeover(
            boolean mysql, boolean earlyTakeover, int scheduledSamples, @TempDir Path state) throws Exception {
        String settings =
                "jobs: { dump: { command: [dump], directory: /, earlyTakeover: %s } }".formatted(earlyTakeover);
        IndexerSettings job =
                requireNonNull(Fleet.configuration("web1", settings).indexers().get("dump"));
        ActiveRuns runs = new ActiveRuns(
                new RunRecordFiles(state, PROC, ProcessHandle.current().pid(), ""),
                PROC,
                mysql ? Optional.of(new FakeSessions()) : Optional.empty(),
                address -> false,
                new VirtualTime(),
                thread);

        runs.started(job, "web1:7:" + ID, /* repeat= */ false, new RunProcessIds(ID, Optional.empty(), Set.of()));

        assertThat(thread.submit(() -> thread.getQueue().size()).get(30, TimeUnit.SECONDS))
                .isEqualTo(scheduledSamples);
        assertThat(state.resolve(ID)).exists();
    }
}
