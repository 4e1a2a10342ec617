package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.Ports;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that nodes, embedded nodes and CLI commands mask configured secrets in their output, notifications and stored
 * data. Each secret here contains "hunter".
 */
@Tag("slow")
final class SecretsIT {
    private static final String MASKED = "true: shop is 3600 s behind *** mysql://app:***@db/x --password=***";

    @TempDir
    Path folder;

    @AutoClose
    private final TestStores stores = new TestStores();

    @AutoClose
    private final NotificationSink sink = new NotificationSink();

    private final HttpClient http = HttpClient.newHttpClient();
    private final int port = Ports.free();

    SecretsIT() throws IOException {}

    @ParameterizedTest
    @ValueSource(strings = {"", "door: { socket: node.sock }"})
    void aNodeMasksSecretsBeforeAndAfterAReload(String socket) throws Exception {
        Path file = configure("first", socket);
        try (CoordinatorProcess node = CoordinatorProcess.start(folder, "-c", file.toString(), "run")) {
            eventually("the node is up", () -> (node.out() + node.err()).contains("indexers=2"));
            assertFailureIsMasked("first");

            configure("second", socket);
            node.signal("HUP");
            eventually("the node has reloaded", () -> status().contains("second-typo"));
            assertFailureIsMasked("second");

            Files.writeString(file, "redis: {topology: none}\nlock: {ttl: hunter-misplaced}");
            node.signal("HUP");
            eventually("the reload is reported", () -> notifications().contains("lock.ttl"));
            Files.writeString(file, "redis: {topology: none}\nhttp: {token:hunter-new}");
            node.signal("HUP");
            eventually("the next error is shown", () -> status().contains("add a space"));

            assertThat(status() + notifications()).doesNotContain("hunter");
            assertThat((node.out() + node.err()).replace("hunter-misplaced", ""))
                    .contains(MASKED)
                    .doesNotContain("hunter");
        }
    }

    @Test
    void anEmbeddedNodeAndTheCommandsMaskSecrets() throws Exception {
        Path file = configure("first", "");
        Vertx vertx = Vertx.vertx();
        try (LogCapture log = new LogCapture("indexer.output")) {
            answer(EmbeddedNode.start(vertx, file));
            assertFailureIsMasked("first");
            assertThat(log.messages(Level.INFO).toString()).contains(MASKED).doesNotContain("hunter");
            assertThat(log.events())
                    .anyMatch(line -> List.of(LogLine.JOB_OUTPUT).equals(line.getMarkerList()));

            for (String command : List.of("logs first", "runs", "status", "config show", "doctor")) {
                try (CoordinatorProcess process =
                        CoordinatorProcess.start(folder, ("-c c.yaml " + command).split(" ", -1))) {
                    assertThat(process.exitCode()).isIn(0, 78);
                    assertThat(process.out() + process.err())
                            .as(command)
                            .contains("***")
                            .doesNotContain("hunter");
                }
            }
        } finally {
            answer(vertx.close());
        }
    }

    private void assertFailureIsMasked(String job) throws Exception {
        eventually("the stores are up", () -> request("GET", "/health/ready").statusCode() == 200);
        assertThat(request("POST", "/api/triggers/" + job).statusCode()).isEqualTo(202);
        assertThat(request("POST", "/api/triggers/" + job + "-typo").statusCode())
                .isEqualTo(202);
        eventually(
                "both failures are notified",
                () -> notifications().contains(job + " failed")
                        && notifications().contains(job + "-typo failed"));

        String mysql = stores.mysql()
                .query("SELECT CAST(ledger AS CHAR) FROM indexer_lock WHERE name = 'indexer_lock:" + job + "'");
        String history = stores.redis().command("XRANGE", "indexer:history", "-", "+");
        assertThat(List.of(notifications(), status(), stores.redis().ledger(job).encode(), history, mysql))
                .allSatisfy(text -> assertThat(text).contains(MASKED).doesNotContain("hunter"));
    }

    private String notifications() {
        return sink.requests("/hook").toString();
    }

    private String status() throws Exception {
        return request("GET", "/api/status").body();
    }

    private HttpResponse<String> request(String method, String path) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .header("Authorization", "Bearer hunter-token")
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @CanIgnoreReturnValue
    private Path configure(String job, String more) throws Exception {
        Files.writeString(folder.resolve("fail.sh"), """
                last=$(echo "$PRIVATE_KEY" | tail -n 1)
                echo "$AUTH_ENABLED: $CACHE_KEY_PREFIX is $TOKEN_TTL s behind $last $DATABASE_URL $1"
                exit 1
                """);
        String yaml = """
                http: { port: %d, token: hunter-token }
                notify: { targets: [webhook: "%s"] }
                defaults: { directory: "%s" }
                indexers:
                  JOB-typo: { command: ["mysqldump -phunter-JOB-dump shop"] }
                  JOB:
                    command: [sh, fail.sh, "--password=${FEED_PASSWORD:-hunter-JOB-feed}"]
                    env:
                      PRIVATE_KEY: "hunter-JOB-line1\\nhunter-JOB-line2"
                      DATABASE_URL: mysql://app:hunter-JOB-url@db/x
                      AUTH_ENABLED: "true"
                      CACHE_KEY_PREFIX: shop
                      TOKEN_TTL: "3600"
                """.replace("JOB", job).formatted(port, sink.url("/hook"), folder);
        return Files.writeString(folder.resolve("c.yaml"), yaml + stores.yaml(TestStores.Setup.BOTH) + "\n" + more);
    }
}
