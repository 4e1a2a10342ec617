package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.monitor.metrics.NodeRegistry;
import io.github.indexercoordinator.time.BootClock;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Future;
import java.time.Clock;
import java.util.List;

/**
 * What a node needs from its host.
 *
 * @param clock measures leases and deadlines
 * @param wallClock supplies the times of events and schedules
 * @param launcher starts commands under the guard
 * @param metrics the registry behind {@code /metrics}, to which the node adds its meters
 * @param statusPage replaces the socket's status page, unless it is {@link StatusPage#NONE}
 */
public record HostResources(
        BootClock clock,
        Clock wallClock,
        CommandLauncher launcher,
        PrometheusMeterRegistry metrics,
        StatusPage statusPage) {
    /** Renders the fleet's status as text. */
    @FunctionalInterface
    public interface StatusPage {
        /**
         * Reads and renders the status.
         *
         * @param configuration the node's configuration
         * @param servers the node's store connections
         * @param named the jobs to show; empty for all
         * @param coloured whether to use ANSI colors
         * @return the lines of the page
         */
        Future<List<String>> read(Configuration configuration, Servers servers, List<String> named, boolean coloured);

        /** Selects the default page, which is the text of {@code status}. Its own {@code read} always fails. */
        StatusPage NONE = (configuration, servers, named, coloured) ->
                Future.failedFuture("this node has no status page; run the status command");
    }

    /**
     * Uses a new meter registry and the default status page.
     *
     * @param clock measures leases and deadlines
     * @param wallClock supplies the times of events and schedules
     * @param launcher starts commands under the guard
     */
    public HostResources(BootClock clock, Clock wallClock, CommandLauncher launcher) {
        this(clock, wallClock, launcher, NodeRegistry.empty(), StatusPage.NONE);
    }
}
