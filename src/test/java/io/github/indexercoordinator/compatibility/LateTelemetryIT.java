package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.EmbeddedNode;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.context.propagation.ContextPropagators;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applications that register OpenTelemetry after their node has started. */
final class LateTelemetryIT {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @Test
    @Tag("gate")
    void lateRegisteredTelemetryReceivesLaterSpans() throws Exception {
        assertReceivesSpans(CLASS_PATH);
    }

    @Test
    @Tag("slow")
    void lateRegisteredTelemetryReceivesSpansWithAnOlderApi() throws Exception {
        String older = CLASS_PATH.replaceFirst(
                "[^:]*/opentelemetry-api-1[^/:]*", "target/opentelemetry-1.49/opentelemetry-api-1.49.0.jar");

        assertThat(older).isNotEqualTo(CLASS_PATH);
        assertReceivesSpans(older);
    }

    private static void assertReceivesSpans(String classPath) throws Exception {
        String output = Programs.run(Programs.java("-cp", classPath, Application.class.getName()));

        assertThat(output.lines()).contains("span trigger", "span run", "span release");
    }

    /** Runs a job before the registration, and another one after it. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws Exception {
            Semaphore released = new Semaphore(0);
            EmbeddedNode node = answer(EmbeddedNode.builder()
                    .set("redis.topology", "none")
                    .job("early", context -> {})
                    .job("late", context -> {})
                    .onEvent(event -> {
                        if (event.getString("event").equals("released")) {
                            released.release();
                        }
                    })
                    .start());
            try {
                answer(node.trigger("early"));
                released.acquire();
                GlobalOpenTelemetry.set(new PrintingTelemetry());
                answer(node.trigger("late"));
                released.acquire();
            } finally {
                node.stop();
            }
        }
    }

    /**
     * Prints the name of each span. Replaces the OpenTelemetry SDK, which works only with the API of the same version.
     */
    private static final class PrintingTelemetry implements OpenTelemetry {
        @Override
        public TracerProvider getTracerProvider() {
            return new PrintingTracers();
        }

        @Override
        public ContextPropagators getPropagators() {
            return ContextPropagators.noop();
        }
    }

    private static final class PrintingTracers implements TracerProvider {
        @Override
        public Tracer get(String scope) {
            return name -> {
                System.out.println("span " + name);
                return TracerProvider.noop().get(scope).spanBuilder(name);
            };
        }

        @Override
        public Tracer get(String scope, String version) {
            return get(scope);
        }
    }
}
