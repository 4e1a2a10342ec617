package io.github.indexercoordinator.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunLengthsTest {
    private static final Duration TIMEOUT = Duration.ofHours(12);

    @Test
    void aRunThatTakesMoreThanTwiceAsLongAsUsualIsTooLong() {
        RunLengths lengths = RunLengths.of(
                List.of(run("succeeded", 50), run("failed", 3), run("succeeded", 70), run("succeeded", 20)), TIMEOUT);
        assertEquals(Optional.of(Duration.ofSeconds(50)), lengths.usual());
        assertEquals(Optional.of(Duration.ofSeconds(160)), lengths.tooLong());
    }

    @Test
    void whereNoneHasSucceededOneMayTakeHalfOfItsTimeout() {
        RunLengths lengths = RunLengths.of(List.of(run("failed", 3)), TIMEOUT);
        assertEquals(new RunLengths(Optional.empty(), Optional.of(Duration.ofHours(6))), lengths);
    }

    @Test
    void withoutATimeoutNobodyCanSay() {
        assertEquals(new RunLengths(Optional.empty(), Optional.empty()), RunLengths.of(List.of(), Duration.ZERO));
    }

    @Test
    void socketLocksNeverCountAndExecCountsOnlyWithoutJobRuns() {
        JsonObject hold = run("succeeded", 0).put("source", "exec of root");
        JsonObject exec = run("succeeded", 5).put("source", "exec");
        assertThat(RunLengths.of(List.of(hold, hold, exec, run("succeeded", 600)), TIMEOUT)
                        .usual())
                .contains(Duration.ofMinutes(10));
        assertThat(RunLengths.of(List.of(hold, hold, exec), TIMEOUT).usual()).contains(Duration.ofSeconds(5));
    }

    private static JsonObject run(String outcome, long seconds) {
        return new JsonObject().put("event", "released").put("outcome", outcome).put("durationMs", seconds * 1000);
    }
}
