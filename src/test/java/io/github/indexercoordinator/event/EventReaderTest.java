package io.github.indexercoordinator.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.PreviousRun;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class EventReaderTest {
    private static final EventJson JSON = new EventJson("web1");

    static List<CoordinatorEvent> samples() {
        LockWon won = SampleEvents.won();
        Optional<String> web2 = Optional.of("web2");
        return List.of(
                won,
                new LockWon(
                        "price",
                        won.at(),
                        won.run(),
                        "takeover",
                        won.ttl(),
                        Optional.of(new PreviousRun("r0", web2, 2))),
                new Queued(
                        "price",
                        won.at(),
                        Optional.of("t-1"),
                        "cli",
                        QueueReason.GROUP,
                        7,
                        web2,
                        Optional.of("owner"),
                        Optional.of(won.ttl()),
                        Optional.of("redis")),
                SampleEvents.skipped(),
                SampleEvents.released(),
                SampleEvents.lost(),
                SampleEvents.revoked(),
                SampleEvents.rejected(),
                SampleEvents.heartbeat(),
                SampleEvents.storeDown(),
                SampleEvents.storeUp());
    }

    @ParameterizedTest
    @MethodSource("samples")
    void everyEventSurvivesARoundTrip(CoordinatorEvent event) {
        JsonObject json = new JsonObject(JSON.write(event).put("futureField", 1).encode());
        assertThat(EventReader.read(json)).contains(new PublishedEvent("web1", event, json));
    }

    @ParameterizedTest
    @MethodSource("samples")
    void missingAndMistypedFieldsAreTolerated(CoordinatorEvent event) {
        JsonObject json = JSON.write(event);
        json.fieldNames().stream()
                .filter(field -> !Set.of("v", "event").contains(field))
                .forEach(field -> {
                    assertThat(EventReader.read(json.copy().put(field, new JsonObject())))
                            .as(field)
                            .isPresent();
                    assertThat(EventReader.read(json.copy().putNull(field)))
                            .as(field)
                            .isPresent();
                });
    }

    @Test
    void unknownOutcomePassesThroughAsAFinalResult() {
        JsonObject json = JSON.write(SampleEvents.released()).put("outcome", "Out_of-memory");
        CoordinatorEvent.Released end =
                EventReader.read(json, CoordinatorEvent.Released.class).orElseThrow();

        assertThat(JSON.write(end).encode()).isEqualTo(json.encode());
        assertThat(List.of(end.succeeded(), end.failed(), end.awaitsRepeat())).containsOnly(false);
    }

    @Test
    void unknownEventIsIgnoredAndUnknownSkipReasonIsReadAsHeld() {
        JsonObject skipped = JSON.write(SampleEvents.skipped()).put("reason", "future");
        assertThat(EventReader.read(skipped, Skipped.class).map(Skipped::reason))
                .contains(SkipReason.HELD);
        assertThat(EventReader.read(skipped.put("event", "future"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"cli,JOB", "executive,JOB", "exec,EXEC", "exec php 7 of root,HOLD"})
    void sourceDeterminesTheRunKindButATriggerIsAlwaysAJobRun(String source, RunKind kind) {
        assertThat(RunKind.of(source)).isEqualTo(kind);
        assertThat(RunKind.of(new Trigger("price", Optional.empty(), source).source()))
                .isEqualTo(RunKind.JOB);
    }
}
