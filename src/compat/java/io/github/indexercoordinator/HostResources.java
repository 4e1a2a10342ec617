package io.github.indexercoordinator;

import io.github.indexercoordinator.indexer.CommandLauncher;
import io.github.indexercoordinator.lock.BootClock;
import io.github.indexercoordinator.monitor.metrics.NodeRegistry;
import io.github.indexercoordinator.node.HostResources.StatusPage;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import java.time.Clock;
import java.util.Optional;

/**
 * What a node needs from its host. {@code tracing} is ignored: traces go to {@code GlobalOpenTelemetry}.
 *
 * @param clock the host's boot clock
 * @param wallClock supplies the times of events and schedules
 * @param launcher starts commands under the guard
 * @param metrics the registry behind {@code /metrics}
 * @param tracing ignored
 * @deprecated Use {@code EmbeddedNode} or {@code node.HostResources}.
 */
@Deprecated(since = "0.2.0")
public record HostResources(
        BootClock clock,
        Clock wallClock,
        CommandLauncher launcher,
        PrometheusMeterRegistry metrics,
        Optional<OpenTelemetry> tracing) {
    /**
     * Uses a new meter registry.
     *
     * @param clock the host's boot clock
     * @param wallClock supplies the times of events and schedules
     * @param launcher starts commands under the guard
     */
    public HostResources(BootClock clock, Clock wallClock, CommandLauncher launcher) {
        this(clock, wallClock, launcher, NodeRegistry.empty(), Optional.empty());
    }

    io.github.indexercoordinator.node.HostResources current() {
        return new io.github.indexercoordinator.node.HostResources(
                clock, wallClock, launcher, metrics, StatusPage.NONE);
    }
}
