package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The traces of a whole node. */
final class TracingIT {
    /** Sets {@code GlobalOpenTelemetry}, as the OpenTelemetry agent would. */
    @RegisterExtension
    private static final OpenTelemetryExtension TELEMETRY = OpenTelemetryExtension.create();

    private static final String SETTINGS = "redis: { topology: none }\n"
            + Fleet.settings("30s", "price", "stock").replace("stock: {}", "stock: { whenBusy: queue }");

    private final Node node;

    TracingIT() throws Exception {
        node = new Node(Fleet.configuration("web1", SETTINGS));
    }

    @BeforeEach
    void start() throws Exception {
        node.deploy();
        node.awaitReady();
    }

    @AfterEach
    void stop() throws Exception {
        node.stop();
    }

    @Test
    void triggerLockAcquisitionRunAndReleaseFormOneTrace() throws Exception {
        node.request("price", "nightly-1");
        node.command("price").exit(3);
        eventually("the trace is whole", () -> TELEMETRY.getSpans().size() == 4);

        SpanData trigger = span("trigger");
        assertEquals(SpanId.getInvalid(), trigger.getParentSpanId());
        for (String step : List.of("race", "run", "release")) {
            assertEquals(trigger.getSpanId(), span(step).getParentSpanId(), step);
        }
        assertEquals(1, traces().size());
        assertEquals("nightly-1", text(trigger, "indexer.trigger.id"));
        assertEquals("failed", text(span("run"), "indexer.run.outcome"));
        assertEquals(StatusCode.ERROR, span("run").getStatus().getStatusCode());
        assertInOrder(span("race"), span("run"), span("release"));
        assertEquals(span("release").getEndEpochNanos(), trigger.getEndEpochNanos());
    }

    @Test
    void skippedTriggerHasItsOwnTraceWithTheReason() throws Exception {
        node.request("price", "nightly-1");
        node.request("price", "nightly-2");
        eventually("it is decided", () -> spans("trigger").size() == 1);

        assertEquals("held", text(span("trigger"), "indexer.reason"));
        assertEquals("web1", text(span("trigger"), "indexer.holder"));
        node.command("price").exit(0);
        eventually("the run has ended", () -> spans("release").size() == 1);
        assertEquals(2, traces().size());
    }

    @Test
    void queuedRunHasItsOwnTrace() throws Exception {
        node.request("stock", "nightly-1");
        node.request("stock", "nightly-2");
        node.command("stock").exit(0);
        node.command("stock").exit(0);
        eventually("both runs have ended", () -> spans("release").size() == 2);

        assertEquals(span("queued").getSpanId(), spans("run").get(1).getParentSpanId());
        assertEquals(3, traces().size());
    }

    private static void assertInOrder(SpanData... spans) {
        for (int i = 1; i < spans.length; i++) {
            assertFalse(spans[i].getStartEpochNanos() < spans[i - 1].getEndEpochNanos(), spans[i].getName());
        }
    }

    private static Set<String> traces() {
        return TELEMETRY.getSpans().stream().map(SpanData::getTraceId).collect(Collectors.toSet());
    }

    private static SpanData span(String name) {
        return spans(name).get(0);
    }

    private static List<SpanData> spans(String name) {
        return TELEMETRY.getSpans().stream()
                .filter(span -> span.getName().equals(name))
                .toList();
    }

    private static String text(SpanData span, String attribute) {
        return String.valueOf(span.getAttributes().get(AttributeKey.stringKey(attribute)));
    }
}
