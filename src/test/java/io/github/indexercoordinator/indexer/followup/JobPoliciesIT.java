package io.github.indexercoordinator.indexer.followup;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests retries, dependents, placement and interruptions with real nodes, as the command line reports them. */
@Tag("slow")
final class JobPoliciesIT {
    private static final String JOBS = """
            lock: { ttl: 8s, heartbeat: 2s, killGrace: 500ms }
            defaults: { command: [sh, job.sh], directory: "%s" }
            indexers:
              import: { retries: [1s] }
              report: { after: [import], nodes: [web1] }
              backup: { nodes: [web2] }
              archive: { nodes: [db1] }
              mail: { nodes: [web2], onInterrupt: fail, retries: [1s] }
            """;
    private static final String SCRIPT = """
            echo "${INDEXER_LOCK_OWNER%%:*}" >>"$INDEXER_ID.runs"
            case $INDEXER_ID in
              import) [ "$INDEXER_ATTEMPT" = 2 ] ;;
              mail) sleep 600 ;;
            esac
            """;

    private final Site site = new Site("job-policies");

    JobPoliciesIT() throws IOException {}

    @AfterEach
    void close() {
        site.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis", "mysql"})
    void cliReportsTheOutcomeOfRetriesPlacementAndInterruptions(String store) throws Exception {
        Files.writeString(site.folder().resolve("job.sh"), SCRIPT);
        site.startNodes(start(store) + JOBS.formatted(site.folder()), "web1", "web2");

        expect(0, "succeeded", "trigger", "--wait", "import");
        assertThat(runs("import")).containsExactlyInAnyOrder("web1", "web2");
        eventually("the dependent job runs", () -> !runs("report").isEmpty());

        expect(0, "succeeded", "trigger", "--wait", "backup");
        assertThat(runs("backup")).containsExactly("web2");
        expect(69, "no running node can start this job", "trigger", "-q", "archive");
        expect(0, "No node that may run archive is up", "status");

        try (CoordinatorProcess waiting = command("trigger", "--wait", "mail")) {
            eventually("the mail job starts", () -> !runs("mail").isEmpty());
            site.node("web2").process().destroyForcibly();
            assertThat(waiting.exitCode()).as(waiting::err).isNotZero();
        }
        eventually(
                "the run is abandoned",
                () -> site.node("web1").lastLines(50).toString().contains("reason=given-up"));
        expect(0, "mail was interrupted on web2", "status");
        expect(0, "on web2, started ", "status");
        assertThat(runs("report")).containsExactly("web1");
    }

    private String start(String store) throws Exception {
        if (store.equals("redis")) {
            site.startRedis();
            return "redis: { waitAfterStart: false, uris: ['%s'], commandTimeout: 1s }%n"
                    .formatted(site.redis().uri());
        }
        String uri = MariadbProcess.shared().uri("job_policies");
        Vertx vertx = Vertx.vertx();
        try {
            new MysqlProbe(vertx, uri).close();
        } finally {
            Eventually.answer(vertx.close());
        }
        return "redis: { topology: none }%nmysql: { uri: '%s', commandTimeout: 1s }%n".formatted(uri);
    }

    private void expect(int exitCode, String text, String... arguments) throws Exception {
        try (CoordinatorProcess call = command(arguments)) {
            assertThat(call.exitCode()).as(() -> call.out() + call.err()).isEqualTo(exitCode);
            assertThat(call.out() + call.err()).contains(text);
        }
    }

    private CoordinatorProcess command(String... arguments) throws IOException {
        return CoordinatorProcess.start(
                site.folder(),
                Stream.concat(Stream.of("-c", "web1.yaml"), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private List<String> runs(String job) throws IOException {
        Path file = site.folder().resolve(job + ".runs");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }
}
