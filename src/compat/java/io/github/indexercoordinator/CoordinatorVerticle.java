package io.github.indexercoordinator;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.node.NodeVerticle;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/**
 * Runs a complete node as one verticle.
 *
 * @deprecated Use {@code EmbeddedNode} or {@code node.NodeVerticle}.
 */
@Deprecated(since = "0.2.0")
public final class CoordinatorVerticle extends VerticleBase {
    private final NodeVerticle node;

    /**
     * Creates a node that starts when it is deployed.
     *
     * @param configuration the node's configuration
     * @param host the host's clocks, launcher and meter registry
     * @param httpToken required by the HTTP routes that change state or return output
     */
    public CoordinatorVerticle(Configuration configuration, HostResources host, Secret httpToken) {
        node = new NodeVerticle(configuration, host.current(), httpToken);
    }

    /** {@return the port of the HTTP API, once the node has started} */
    public int httpPort() {
        return node.httpPort();
    }

    @Override
    public Future<?> start() {
        return vertx.deployVerticle(node);
    }
}
