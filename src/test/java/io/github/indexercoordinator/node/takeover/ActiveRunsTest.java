package io.github.indexercoordinator.node.takeover;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.guard.RunProcessIds;
import io.github.indexercoordinator.testing.FakeSessions;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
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

    /** A different program can reuse the port, and its session would be killed after a crash. */
    @Test
    void connectionThatWasResetIsNotUsedToIdentifyASession(@TempDir Path state, @TempDir Path proc) throws Exception {
        String open = "0: 0100007F:0001 0100007F:0CEA 01 0:0 0:0 0 0 0 1 1";
        String reset = "1: 0100007F:0002 0100007F:0CEA 01 0:0 0:0 0 0 0 2 1";
        Path tcp = Files.write(Files.createDirectory(proc.resolve("net")).resolve("tcp"), List.of(open, reset));
        Files.createFile(proc.resolve("net/unix"));
        Files.writeString(proc.resolve("cgroup.procs"), "7\n");
        Path descriptors = Files.createDirectories(proc.resolve("7/fd"));
        Files.createSymbolicLink(descriptors.resolve("1"), Path.of("socket:[1]"));
        Files.createSymbolicLink(descriptors.resolve("2"), Path.of("socket:[2]"));
        BlockingQueue<Set<InetSocketAddress>> lookups = new LinkedBlockingQueue<>();
        FakeSessions unreachable = new FakeSessions() {
            @Override
            public Future<Optional<Set<Session>>> identify(Set<InetSocketAddress> clients) {
                lookups.add(clients);
                return Future.failedFuture("no answer");
            }
        };
        IndexerSettings job = requireNonNull(Fleet.configuration("web1", "jobs: { dump: { directory: / } }")
                .indexers()
                .get("dump"));
        RunRecordFiles files =
                new RunRecordFiles(state, PROC, ProcessHandle.current().pid(), "");
        new ActiveRuns(files, proc, Optional.of(unreachable), address -> false, new VirtualTime(), thread)
                .started(job, "web1:7:" + ID, /* repeat= */ false, new RunProcessIds(ID, Optional.of(proc), Set.of()));
        assertThat(lookups.poll(30, TimeUnit.SECONDS)).hasSize(2);

        thread.submit(() -> {
                    lookups.clear();
                    return Files.write(tcp, List.of(open));
                })
                .get(30, TimeUnit.SECONDS);

        assertThat(lookups.poll(30, TimeUnit.SECONDS))
                .extracting(InetSocketAddress::getPort)
                .containsExactly(1);
    }
}
