package io.github.indexercoordinator.monitor.metrics;

import io.github.indexercoordinator.store.link.PacedAccepts;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.micrometer.Label;
import io.vertx.micrometer.MicrometerMetricsFactory;
import io.vertx.micrometer.MicrometerMetricsOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumSet;
import java.util.List;

/** Creates a process's meter registry, and adds the JVM and Vert.x metrics to it. */
public final class NodeRegistry {
    private static final List<MeterBinder> JVM_METRICS = List.of(
            new JvmMemoryMetrics(),
            new JvmThreadMetrics(),
            new ClassLoaderMetrics(),
            new ProcessorMetrics(),
            new FileDescriptorMetrics(),
            new UptimeMetrics());

    private static final int INITIAL_BUFFER_SIZE = 64 * 1024;

    private NodeRegistry() {}

    /** Creates an empty registry. */
    public static PrometheusMeterRegistry empty() {
        return new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    }

    /** Creates a registry with the JVM's metrics. */
    public static PrometheusMeterRegistry ofThisProcess() {
        PrometheusMeterRegistry registry = empty();
        JVM_METRICS.forEach(binder -> binder.bindTo(registry));
        return registry;
    }

    /** Creates a Vert.x instance that records its metrics in the registry. */
    public static Vertx vertxWithMetrics(VertxOptions options, PrometheusMeterRegistry registry) {
        // Use no label whose values an external client could choose, such as the HTTP method.
        MicrometerMetricsOptions metrics = new MicrometerMetricsOptions()
                .setEnabled(true)
                .setLabels(EnumSet.of(Label.HTTP_ROUTE, Label.HTTP_CODE, Label.POOL_TYPE, Label.EB_SIDE));
        return PacedAccepts.vertx(options.setMetricsOptions(metrics), new MicrometerMetricsFactory(registry));
    }

    /** Returns all meters in the Prometheus text format. This is slow if there are thousands. */
    public static Buffer scrape(PrometheusMeterRegistry registry) {
        ByteArrayOutputStream text = new ByteArrayOutputStream(INITIAL_BUFFER_SIZE);
        try {
            registry.scrape(text);
        } catch (IOException never) {
            throw new UncheckedIOException("memory does not fail", never);
        }
        return Buffer.buffer(text.toByteArray());
    }
}
