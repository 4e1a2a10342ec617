package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node is upgraded two hours after an earlier release stored a deployment, a silence and runs on disk. */
@Tag("slow")
final class StoredOperationsIT {
    private static final Duration AGE = Duration.ofHours(2);

    @ParameterizedTest
    @CsvSource({
        "V0_3, REDIS",
        "V0_3, MYSQL",
        "V0_4, REDIS",
        "V0_4, MYSQL",
        "V0_5, REDIS",
        "V0_5, MYSQL",
        "V0_6, REDIS",
        "V0_6, MYSQL",
        "V0_7, REDIS",
        "V0_7, MYSQL",
        "V0_8, REDIS",
        "V0_8, MYSQL",
        "V0_9, REDIS",
        "V0_9, MYSQL",
        "V1_0, REDIS",
        "V1_0, MYSQL",
        "V1_1, REDIS",
        "V1_1, MYSQL",
        "V1_2, REDIS",
        "V1_2, MYSQL",
        "V2_0, REDIS",
        "V2_0, MYSQL"
    })
    void deploymentsSilencesAndRunsOnDiskSurviveTheUpgrade(Release release, Setup setup, @TempDir Path folder)
            throws Exception {
        try (TestStores stores = new TestStores();
                JarNode node = new JarNode("web1", folder, stores.yaml(setup) + OperationsScenario.SETTINGS)) {
            StoredData.restore(release, OperationsScenario.FIXTURES, AGE, stores, setup);
            StoredData.restoreRuns(release, AGE, node, setup);
            node.start(Release.CURRENT_JAR);

            checkSilence(node);
            checkRuns(node);
            checkDeployment(node);
        }
    }

    private static void checkSilence(JarNode node) throws Exception {
        pollSlowly("the failure is a problem", () -> node.problems().contains("failing feed"));
        JsonObject failing = node.get("/api/status").getJsonArray("problems").stream()
                .map(JsonObject.class::cast)
                .filter(problem -> problem.getString("subject").equals("feed"))
                .findFirst()
                .orElseThrow();

        assertThat(failing.getString("silenceReason")).isEqualTo("supplier is down");
        assertThat(Duration.between(Instant.now(), Instant.parse(failing.getString("silencedUntil"))))
                .isBetween(Duration.ofHours(21), Duration.ofHours(22));
    }

    /**
     * Checks the runs on disk. Only the disk has their complete output and, without Redis, any record of the older run
     * of {@code feed}.
     */
    private static void checkRuns(JarNode node) throws Exception {
        List<String> feeds = finishedRuns(node, "feed");
        assertThat(feeds).hasSize(2);
        assertThat(List.of(output(node, "feed", feeds.get(0)), output(node, "feed", feeds.get(1))))
                .containsExactlyInAnyOrder("first is broken\n", "second is broken\n");
        assertThat(output(node, "report", finishedRuns(node, "report").get(0)))
                .isEqualTo(IntStream.rangeClosed(1, OperationsScenario.REPORT_LINES)
                        .mapToObj(line -> line + "\n")
                        .collect(joining()));
    }

    private static void checkDeployment(JarNode node) throws Exception {
        pollSlowly("the deployment is a problem", () -> node.problems().contains("exec-failed deployment"));
        node.command("exec", "--all", "--wait=1m", "--", "true");
        pollSlowly("the next deployment resolves it", () -> !node.problems().contains("exec-failed deployment"));
    }

    private static List<String> finishedRuns(JarNode node, String job) throws Exception {
        return node.get("/api/history?indexer=" + job).getJsonArray("events").stream()
                .map(JsonObject.class::cast)
                .filter(event -> event.getString("event").equals("released") && !event.containsKey("scope"))
                .map(event -> event.getString("runId"))
                .toList();
    }

    private static String output(JarNode node, String job, String runId) throws Exception {
        JsonObject chunk = node.get("/api/runs/" + runId + "/full-output?indexer=" + job);
        assertThat(chunk.getString("partial")).isNull();
        return chunk.getString("text");
    }
}
