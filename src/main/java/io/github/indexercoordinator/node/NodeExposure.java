package io.github.indexercoordinator.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.Optional;

/**
 * Where a node offers its API and its meters. This is internal, so it is not set by a public method of {@link
 * NodeVerticle}.
 *
 * @param http whether the node runs its HTTP server
 * @param applicationMeters a registry that also receives the node's meters, until the node stops
 */
public record NodeExposure(boolean http, Optional<MeterRegistry> applicationMeters) {
    public static final NodeExposure HTTP_ONLY = new NodeExposure(true, Optional.empty());

    /** Configures a node that is not deployed yet. */
    public void applyTo(NodeVerticle node) {
        node.exposure = this;
    }

    /** The composite knows which meters are the node's, so the node never removes one of the application's. */
    MeterRegistry openMeters(HostResources host) {
        if (equals(HTTP_ONLY)) {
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
