package io.github.indexercoordinator.monitor.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StatusTextTest {
    @Test
    void thirtyScheduledJobsTakeOneLineEachAndNameTheZone() {
        JsonArray jobs = new JsonArray();
        for (int i = 0; i < 30; i++) {
            jobs.add(JsonObject.of("indexer", "job" + i, "state", "idle", "nextScheduledAt", "2026-12-01T12:00:00Z"));
        }

        List<String> lines = text(JsonObject.of("at", "2026-11-20T12:00:00Z", "indexers", jobs));

        assertThat(lines).hasSize(31);
        assertThat(lines.get(0)).contains("NEXT (" + ZoneId.systemDefault().getId() + ")");
        assertThat(lines.get(30)).matches("job29 +idle +- +- +2026-12-0\\d \\d\\d:\\d\\d +none known");
    }

    @Test
    void unexpectedValuesFromANodeAreTreatedAsUnknownAndEscaped() {
        JsonObject job = JsonObject.of(
                "indexer", "a\u001b[2J\tb", "state", "new", "lastRun", 7, "paused", "yes", "stores", List.of());

        List<String> lines =
                text(JsonObject.of("at", 1, "indexers", JsonArray.of(job, "junk"), "problems", JsonArray.of(3)));

        assertThat(lines).hasSize(2);
        assertThat(lines.get(1)).contains("new", "none known").doesNotContain("\u001b", "\t");
    }

    @Test
    void aDeadNodeIsListedWithoutAProblem() {
        List<String> lines = text(JsonObject.of(
                "at", "2026-11-20T12:00:00Z",
                "nodes", JsonArray.of(JsonObject.of("node", "web1")),
                "gone", JsonObject.of("web3", "2026-11-20T11:00:00Z")));

        assertThat(lines).last().asString().matches("web3 +- +gone since .+");
    }

    private static List<String> text(JsonObject report) {
        return new StatusText(new StatusReport(report), Map.of(), /* coloured= */ false).lines();
    }
}
