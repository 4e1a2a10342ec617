package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands that reach Redis, which has no record of the local node because that node cannot resolve its name. */
@Tag("gate")
final class LookupTimeoutCommandsIT {
    private final Vertx vertx = Vertx.vertx();
    private final HttpClient client = vertx.createHttpClient();
    private final RedisProcess redis = new RedisProcess();
    private HttpServer node;
    private Path folder;

    @BeforeEach
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        redis.start();
        JsonObject problem = Problem.critical(
                        ProblemKind.STORE_DOWN,
                        "redis",
                        "redis is down: the DNS lookup timed out",
                        "Check the name servers")
                .toJson();
        node = answer(vertx.createHttpServer()
                .requestHandler(request -> {
                    var unused = request.response()
                            .end(JsonObject.of(
                                            "problems",
                                            JsonArray.of(problem),
                                            "stores",
                                            JsonArray.of(JsonObject.of("store", "redis")))
                                    .encode());
                })
                .listen(0, "127.0.0.1"));
        Files.writeString(folder.resolve("node.yaml"), """
                node: web1
                http: { port: %d, token: not-a-secret }
                redis: { waitAfterStart: false, uris: ["redis://localhost:%d"], commandTimeout: 10s }
                jobs: { feed: { command: "true", directory: /, schedule: "* * * * *" } }
                """.formatted(node.actualPort(), redis.port()));
        // Warms up the HTTP client and server. On a busy machine, loading them can exceed the 3 s that commands wait
        // for the node.
        answer(client.request(HttpMethod.GET, node.actualPort(), "127.0.0.1", "/")
                .compose(request -> request.send().compose(HttpClientResponse::body)));
    }

    @AfterEach
    void stop() throws Exception {
        answer(vertx.close());
        redis.close();
    }

    private String run(int exitCode, String arguments) throws Exception {
        ConfigurationLoader loader =
                new ConfigurationLoader(Map.of(), folder, List.of(folder.resolve("node.yaml")), () -> "web1");
        CliEnvironment host = new CliEnvironment(
                () -> Duration.ofNanos(System.nanoTime()),
                Map.of("PATH", System.getenv("PATH")),
                ScriptedLauncher::new);
        CommandResult command = CommandResult.by(CommandLines.create(loader, configuration -> 0, host), arguments);
        assertThat(command.exitCode()).as(command.out() + command.err()).isEqualTo(exitCode);
        return command.out();
    }

    @Test
    void statusAndDoctorShowADnsLookupThatFailsOnlyInTheNode() throws Exception {
        assertThat(run(2, "status --check")).contains("DNS").doesNotContain("No node is running");
        assertThat(run(78, "doctor")).contains("DNS");
    }

    @Test
    void doctorWarnsOfAMalformedNodeUrlAndCompletesItsChecks() throws Exception {
        CoordinatorProcess doctor = CoordinatorProcess.start(
                folder,
                builder -> builder.environment().put("COORDINATOR_NODE", "htp://admin:hunter2@127.0.0.1"),
                "-c",
                "node.yaml",
                "doctor");

        assertThat(doctor.exitCode()).as(doctor.out() + doctor.err()).isZero();
        assertThat(doctor.out())
                .containsPattern("warning +nodes +COORDINATOR_NODE is not a valid URL")
                .contains("commands can be started and stopped on this host")
                .doesNotContain("hunter2");
    }

    @Test
    void withoutALocalNodeStatusReportsNoNodes() throws Exception {
        answer(node.close());

        assertThat(run(2, "status --check")).contains("No node is running");
    }
}
