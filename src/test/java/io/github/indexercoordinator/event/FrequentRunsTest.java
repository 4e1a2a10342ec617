package io.github.indexercoordinator.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Limits;
import io.vertx.core.json.JsonObject;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

final class FrequentRunsTest {
    @Test
    void frequentRunsDoNotEvictOtherEventsFromANodesMemory() {
        RecentEvents recent = new RecentEvents(new EventJson("web1"), InstantSource.system());
        for (int run = 0; run <= 2 * Limits.EVENTS; run++) {
            recent.addReceived(JsonObject.of(
                    "event",
                    "released",
                    "runId",
                    "run" + run,
                    "source",
                    run == 0 ? "schedule" : TriggerOrigin.CHANGELOG.source()));
        }
        EventEntry oldest = recent.oldestFirst().get(0);
        assertThat(recent.oldestFirst()).hasSize(Limits.EVENTS);
        assertThat(oldest.json().getString("runId")).isEqualTo("run0");
        assertThat(recent.continuesFrom(oldest.id())).isFalse();
    }

    @Test
    void jobOutputCannotMakeARunCountAsFrequent() {
        String frequent =
                JsonObject.of("source", TriggerOrigin.CHANGELOG.source()).encode();
        assertThat(FrequentRuns.includes(frequent)).isTrue();
        assertThat(FrequentRuns.includes(JsonObject.of("output", frequent).encode()))
                .isFalse();
    }
}
