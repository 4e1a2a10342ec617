package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.monitor.status.StatusReport;
import io.github.indexercoordinator.node.StatusDetailsReader;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands that send many statements to MySQL, which is their only lock store. */
@Tag("slow")
final class MysqlCommandsIT {
    @Test
    void queuedMysqlReadsDoNotTimeOutWhileTheEventLoopIsBusy(@TempDir Path folder) throws Exception {
        Configuration configuration = configure(folder, "busy_command", 5);
        try (StoreSession session = open(configuration)) {
            StatusReport report = session.ask(servers -> {
                // The first response is processed for longer than the timeout, as when classes load slowly.
                Future<?> slow = servers.stores()
                        .records()
                        .list("node")
                        .map(nodes -> new CompletableFuture<>()
                                .completeOnTimeout(nodes, 1500, TimeUnit.MILLISECONDS)
                                .join());
                Future<?> queued = Future.all(configuration.indexers().keySet().stream()
                        .map(servers.stores().operations()::status)
                        .toList());
                return Future.all(slow, queued)
                        .compose(read -> new StatusDetailsReader(configuration, servers).report(List.of()));
            });
            assertThat(report.jobNames()).hasSize(5);
            assertThat(report.toJson().getJsonArray("missing")).doesNotContain("jobs");
        }
    }

    @Test
    void unreadableJobIsExplainedAndFailsTheCheck(@TempDir Path folder) throws Exception {
        Configuration configuration = configure(folder, "unreadable_job", 1);
        try (StoreSession session = open(configuration)) {
            // An incomplete format 1 table fails the read of a job that has a row, but not the store probe.
            String alter = "ALTER TABLE " + configuration.mysql().orElseThrow().table()
                    + " ADD run_owner INT, ADD pending_mark INT";
            assertThat(run(folder, 0, "pause", "job0")).contains("paused");
            Object unused = session.ask(
                    servers -> servers.stores().mysql().orElseThrow().link().query(alter));
        }
        assertThat(run(folder, 69, "status")).startsWith("could not read the state of 1 job: ");
        assertThat(run(folder, 3, "status", "--check")).startsWith("UNKNOWN: could not read the state of 1 job: ");
    }

    @Test
    void twoThousandJobsArePausedAndListed(@TempDir Path folder) throws Exception {
        int jobs = configure(folder, "many_jobs", 2000).indexers().size();
        assertThat(run(folder, 0, "pause", "--all")).hasLineCount(jobs);
        assertThat(run(folder, 0, "status").lines().filter(line -> line.matches("job\\d+ +paused .*")))
                .hasSize(jobs);
    }

    private static StoreSession open(Configuration configuration) throws Exception {
        return StoreSession.open(configuration, () -> Duration.ofNanos(System.nanoTime()));
    }

    private static String run(Path folder, int exitCode, String... arguments) throws Exception {
        String[] line = Stream.concat(Stream.of("-c", "web1.yaml"), Stream.of(arguments))
                .toArray(String[]::new);
        try (CoordinatorProcess command = CoordinatorProcess.start(folder, line)) {
            assertThat(command.exitCode()).as(command::err).isEqualTo(exitCode);
            return command.out();
        }
    }

    private static Configuration configure(Path folder, String database, int jobs) throws Exception {
        String uri = MariadbProcess.shared().uri(database);
        Vertx vertx = Vertx.vertx();
        try {
            new MysqlProbe(vertx, uri).close();
        } finally {
            Eventually.answer(vertx.close());
        }
        StringBuilder yaml = new StringBuilder("""
                redis: { topology: none }
                mysql: { uri: '%s', commandTimeout: 1s }
                http: { port: 0, token: not-a-secret }
                defaults: { command: ['true'] }
                indexers:
                """.formatted(uri));
        for (int job = 0; job < jobs; job++) {
            yaml.append("  job%d: {}\n".formatted(job));
        }
        Path file = Files.writeString(folder.resolve("web1.yaml"), yaml);
        return new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1").load(file);
    }
}
