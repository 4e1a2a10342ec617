package io.github.indexercoordinator.node;

import io.github.indexercoordinator.event.RecentEvents;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Where a node exposes its API, meters and events.
 *
 * @param http whether the node runs its HTTP server
 * @param applicationMeters a registry that also receives the node's meters, until the node stops
 * @param listeners receive the fleet's events, until the node stops
 * @param ownsJvm whether no application shares the node's JVM
 */
public record NodeExposure(
        boolean http, Optional<MeterRegistry> applicationMeters, List<ListenerQueue> listeners, boolean ownsJvm) {
    public static final NodeExposure HTTP_ONLY =
            new NodeExposure(true, Optional.empty(), List.of(), /* ownsJvm= */ false);
    public static final NodeExposure STANDALONE =
            new NodeExposure(true, Optional.empty(), List.of(), /* ownsJvm= */ true);

    private static final Duration MAX_WAIT_FOR_LISTENERS = Duration.ofSeconds(5);

    void publish(RecentEvents.EncodedEvent event) {
        if (!event.isHeartbeat()) {
            listeners.forEach(listener -> listener.offer(event.text()));
        }
    }

    Future<?> closeListeners(Context context) {
        return Future.join(listeners.stream()
                .map(listener -> Future.fromCompletionStage(listener.close(MAX_WAIT_FOR_LISTENERS), context))
                .toList());
    }

    /**
     * Returns the registry for the node's meters. A composite registry tracks which meters are the node's, so that the
     * node never removes a meter of the application.
     */
    MeterRegistry openMeters(HostResources host) {
        if (http && applicationMeters.isEmpty()) {
            return host.metrics();
        }
        CompositeMeterRegistry meters = new CompositeMeterRegistry();
        applicationMeters.ifPresent(meters::add);
        return http ? meters.add(host.metrics()) : meters;
    }

    /** Does not call {@code close}, which would also close the application's registry. */
    void removeMeters(MeterRegistry opened) {
        if (opened instanceof CompositeMeterRegistry meters) {
            meters.clear();
            applicationMeters.ifPresent(meters::remove);
        }
    }
}
