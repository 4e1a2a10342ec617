package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.OutageMarks;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A new node starts two hours after a release stored the jobs' records and the effects of two outages. */
@Tag("slow")
final class StoredResultsIT {
    @ParameterizedTest
    @EnumSource(names = "V2_0")
    void recordsAndDelayedRunsSurviveTheUpgrade(Release release, @TempDir Path folder) throws Exception {
        try (TestStores stores = new TestStores();
                JarNode node = new JarNode("web2", folder, stores.yaml(Setup.BOTH) + ResultsScenario.SETTINGS)) {
            StoredData.restore(release, ResultsScenario.FIXTURES, Duration.ofHours(2), stores, Setup.BOTH);
            deleteEvents(stores);
            LockOperations jobs =
                    stores.connect(stores.yaml(Setup.BOTH)).stores().operations();
            Ledger late = answer(jobs.status("late")).ledger();
            assertThat(OutageMarks.excuseIn(late, Instant.EPOCH)).isPresent();
            node.start(Release.CURRENT_JAR);

            assertThat(list(node, "nightly", "runs"))
                    .extracting(run -> run.getString("outcome"), run -> run.getString("triggerId"))
                    .containsExactlyInAnyOrder(tuple("succeeded", "by-hand"), tuple("succeeded", null));
            assertThat(list(node, "paused", "dropped"))
                    .extracting(run -> run.getString("pauseReason"))
                    .containsExactly("stocktaking");
            pollSlowly("the dropped run is listed", () -> node.problems().contains("missed-run missed"));
            node.awaitDone("deferred", "without-mysql");
            assertThat(folder.resolve("ran-deferred")).exists();
            assertThat(folder.resolve("ran-nightly")).doesNotExist();
        }
    }

    /** Leaves the record as the only source of the lists. */
    private static void deleteEvents(TestStores stores) throws Exception {
        for (String key : stores.redis().list("KEYS", "*")) {
            if (stores.redis().command("TYPE", key).equals("stream")) {
                stores.redis().command("DEL", key);
            }
        }
    }

    private static List<JsonObject> list(JarNode node, String job, String member) throws Exception {
        return node.get("/api/runs?indexer=" + job).getJsonArray(member).stream()
                .map(JsonObject.class::cast)
                .toList();
    }
}
