package example;

import io.github.indexercoordinator.EmbeddedNode;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An application with its own OpenTelemetry SDK. The SDK works only with the API of the same version, and Gradle would
 * raise that API to the library's version.
 */
public class Application {
    public static void main(String[] arguments) throws Exception {
        InMemorySpanExporter exporter = InMemorySpanExporter.create();
        SdkTracerProvider tracers = SdkTracerProvider.builder()
                .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                .build();
        try (OpenTelemetrySdk sdk =
                OpenTelemetrySdk.builder().setTracerProvider(tracers).buildAndRegisterGlobal()) {
            sdk.getTracer("example").spanBuilder("checkout").startSpan().end();
            Job.run(EmbeddedNode.builder());
            String spans = exporter.getFinishedSpanItems().stream()
                    .map(span -> "<" + span.getName() + ">")
                    .collect(Collectors.joining());
            for (String name : List.of("checkout", "trigger", "race", "run", "release")) {
                Job.expect("the SDK's spans", spans, "<" + name + ">");
            }
        }
    }
}
