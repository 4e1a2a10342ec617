package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node of the current version continues the work of an earlier release's node that was killed two hours ago. */
@Tag("slow")
final class StoredPoliciesIT {
    @ParameterizedTest
    @CsvSource({
        "V0_2, BOTH",
        "V0_3, REDIS",
        "V0_3, MYSQL",
        "V0_3, BOTH",
        "V0_4, BOTH",
        "V0_5, BOTH",
        "V0_6, BOTH",
        "V0_7, BOTH",
        "V0_8, BOTH",
        "V0_9, BOTH",
        "V1_0, BOTH",
        "V1_1, BOTH",
        "V1_2, MYSQL",
        "V1_2, BOTH",
        "V2_0, MYSQL",
        "V2_0, BOTH"
    })
    void pendingWorkAndOpenProblemsSurviveTheUpgrade(Release release, Setup setup, @TempDir Path folder)
            throws Exception {
        Files.createFile(folder.resolve("fixed"));
        Path notifications = Files.createFile(folder.resolve("notifications"));
        try (TestStores stores = new TestStores();
                JarNode node = new JarNode("web2", folder, stores.yaml(setup) + PolicyScenario.SETTINGS)) {
            StoredData.restore(release, PolicyScenario.FIXTURES, Duration.ofHours(2), stores, setup);
            node.start(Release.CURRENT_JAR);

            for (String job : List.of("retried", "downstream", "hourly")) {
                pollSlowly(job + " has run", () -> Files.exists(folder.resolve("ran-" + job)));
            }
            for (String problem :
                    List.of("failing reported", "interrupted once", "overdue expected", "node-gone web1")) {
                pollSlowly(problem, () -> node.problems().contains(problem));
            }
            node.trigger("reported", "second");
            pollSlowly(
                    "a message about the job is sent",
                    () -> !statuses(notifications).isEmpty());

            assertThat(statuses(notifications)).containsExactly("resolved");
            assertThat(folder.resolve("ran-once")).doesNotExist();
            assertThat(folder.resolve("ran-upstream")).doesNotExist();
        }
    }

    private static List<String> statuses(Path notifications) throws IOException {
        return Files.readAllLines(notifications).stream()
                .filter(line -> line.contains("\"subject\":\"reported\""))
                .map(line -> new JsonObject(line).getString("status"))
                .toList();
    }
}
