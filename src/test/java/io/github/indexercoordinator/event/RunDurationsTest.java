package io.github.indexercoordinator.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.e2e.Fleet;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunDurationsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                         | 1 1 1      | PT15M
            ''                         | 20 1200 50 | PT40M
            ''                         | ''         | PT6H
            timeout: 0s                | ''         |
            timeout: 0s                | 26         |
            hungAfter: 2m              | 1200       | PT2M
            hungAfter: 2m, timeout: 0s | ''         | PT2M
            hungAfter: 0s              | 26         |
            hungAfter: auto            | 26         | PT15M
            """)
    void hungAfterFollowsTheSettingsAndTheLongestSuccessfulRun(
            String settings, String seconds, @Nullable Duration limit) throws Exception {
        List<JsonObject> runs = new ArrayList<>(List.of(run("failed", 9_000)));
        Stream.of(seconds.split(" ", -1))
                .filter(text -> !text.isEmpty())
                .forEach(text -> runs.add(run("succeeded", Long.parseLong(text))));
        assertThat(RunDurations.of(runs, job(settings)).hungAfter()).isEqualTo(Optional.ofNullable(limit));
    }

    @Test
    void usualDurationIsTheMedianOfSuccessfulRuns() throws Exception {
        List<JsonObject> runs =
                List.of(run("succeeded", 50), run("failed", 3), run("succeeded", 70), run("succeeded", 20));
        assertThat(RunDurations.of(runs, job("")).median()).contains(Duration.ofSeconds(50));
    }

    @Test
    void medianIgnoresSocketLocksAndUsesExecOnlyWithoutJobRuns() throws Exception {
        JsonObject hold = run("succeeded", 0).put("source", "exec of root");
        JsonObject exec = run("succeeded", 5).put("source", "exec");
        assertThat(RunDurations.of(List.of(hold, hold, exec, run("succeeded", 600)), job(""))
                        .median())
                .contains(Duration.ofMinutes(10));
        assertThat(RunDurations.of(List.of(hold, hold, exec), job("")).median()).contains(Duration.ofSeconds(5));
    }

    private static IndexerSettings job(String settings) throws Exception {
        return Objects.requireNonNull(Fleet.configuration("web1", "indexers: { price: { " + settings + " } }")
                .indexers()
                .get("price"));
    }

    private static JsonObject run(String outcome, long seconds) {
        return new JsonObject().put("event", "released").put("outcome", outcome).put("durationMs", seconds * 1000);
    }
}
