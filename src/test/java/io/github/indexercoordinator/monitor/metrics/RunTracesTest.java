package io.github.indexercoordinator.monitor.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.SampleEvents;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the spans of runs that end abnormally. */
class RunTracesTest {
    @RegisterExtension
    private static final OpenTelemetryExtension TELEMETRY = OpenTelemetryExtension.create();

    private final RunTraces traces = new RunTraces(() -> SampleEvents.AT, GlobalTelemetry::isProvided);

    @Test
    void spanOfARunLeftToExpireEndsWhenTheNextRunBegins() {
        publish(SampleEvents.won());
        assertEquals(List.of(), TELEMETRY.getSpans());
        publish(SampleEvents.won());
        assertEquals("left to run out", run().getStatus().getDescription());
    }

    @Test
    void spanRecordsWhyTheRunLostItsLease() {
        publish(SampleEvents.won());
        publish(SampleEvents.lost());
        publish(SampleEvents.released());
        assertEquals(
                List.of("stores-silent"),
                run().getEvents().stream()
                        .map(event -> event.getAttributes().get(AttributeKey.stringKey("indexer.cause")))
                        .toList());
    }

    private void publish(CoordinatorEvent event) {
        traces.publish(event, false);
    }

    private static SpanData run() {
        return TELEMETRY.getSpans().stream()
                .filter(span -> span.getName().equals("run"))
                .findFirst()
                .orElseThrow();
    }
}
