package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how operators learn that a periodic reindex by an external script may have left an index wrong. */
@Tag("slow")
final class UnrepairedIndexIT extends ReindexFixture {
    @Test
    void wrongIndexWarningHidesNoOtherProblemAndEndsWithACleanRebuild() throws Exception {
        startSettledNode();
        Node node = nodes.get(0);
        shop.reindexDuringEachRebuild("--reset", SEARCH);

        assertThat(run(1, "reindex " + SEARCH))
                .contains("may be wrong: " + SEARCH, "script that resets or reindexes " + SEARCH)
                .doesNotContain("1 index rebuilt");
        assertThat(rebuilds()).containsExactly(SEARCH, SEARCH, SEARCH, SEARCH);
        shop.database().execute("""
                INSERT INTO m2_cron_schedule (job_code, status, executed_at)
                VALUES ('indexer_update_all_views', 'success', NOW())""");
        awaitSetupProblems(node, SEARCH, "index_cron");

        shop.reindexDuringEachRebuild();
        run(0, "reindex " + SEARCH);

        awaitSetupProblems(node, "index_cron");
    }

    private void awaitSetupProblems(Node node, String... subjects) throws Exception {
        run(0, "trigger --wait index_cron");
        eventually(
                "magento-setup is open for " + List.of(subjects),
                () -> new JsonObject(node.http("GET", "/api/status").body())
                        .getJsonArray("problems").stream()
                                .map(JsonObject.class::cast)
                                .filter(problem -> problem.getString("kind").equals("magento-setup"))
                                .map(problem -> problem.getString("subject"))
                                .sorted()
                                .toList()
                                .equals(List.of(subjects)));
    }
}
